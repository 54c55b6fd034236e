#include "input/sorted_records.h"

namespace varpulis::codec {
namespace {

/// In time order, the bodies are scattered over more memory than the caches hold.
[[gnu::always_inline]] inline void prefetch_body(std::string_view body) {
  constexpr std::size_t line_bytes = 64, bytes_max = 1024;
  for (std::size_t at = 0; at < std::min(body.size(), bytes_max); at += line_bytes) __builtin_prefetch(&body[at]);
}

}  // namespace

Result<void> SortedRecords::add(const Record& record) {
  if (!entries_.empty() &&
      bodies_.size() + record.body.size() + (entries_.size() + 1) * sizeof(Entry) > memory_bytes_max_) {
    VARPULIS_CHECK(write_run());
  }
  entries_.push_back({.time = record.time.ns,
                      .line = record.line,
                      .offset = record.offset,
                      .begin = bodies_.size(),
                      .size = record.body.size()});
  // Each doubling would copy the bodies into fresh pages. Reserved pages cost nothing until they are used.
  constexpr std::size_t large_bytes = 1U << 20U, growth = 16;
  if (const std::size_t needed = bodies_.size() + record.body.size();
      needed > std::max(bodies_.capacity(), large_bytes))
    bodies_.reserve(std::max(needed, std::min(needed * growth, memory_bytes_max_)));
  bodies_ += record.body;
  return {};
}

void SortedRecords::sort_entries() {
  // Places in the input break ties: that is arrival order.
  std::ranges::sort(entries_, [this](const Entry& a, const Entry& b) {
    return a.time != b.time ? a.time < b.time : comes_first(a.offset, b.offset, a.begin < b.begin);
  });
}

Result<void> SortedRecords::write_run() {
  if (!spill_->file) { VARPULIS_TRY(spill_->file, TemporaryFile::create(temporary_directory_)); }
  sort_entries();
  Run run;
  run.next = spill_->file->size();
  std::string block;
  for (const Entry& entry : entries_) {
    const Header header{.time = entry.time, .line = entry.line, .offset = entry.offset, .size = entry.size};
    block.append(reinterpret_cast<const char*>(&header), sizeof header);
    block.append(bodies_.data() + entry.begin, entry.size);
    if (block.size() >= run_buffer_bytes) {
      VARPULIS_CHECK(spill_->file->append(block));
      block.clear();
    }
  }
  VARPULIS_CHECK(spill_->file->append(block));
  run.end = spill_->file->size();
  runs_.push_back(std::move(run));
  entries_.clear();
  bodies_.clear();
  return {};
}

Result<void> SortedRecords::finish(bool reverses_ties) {
  if (runs_.empty()) {
    reverses_ties_ = reverses_ties;
    sort_entries();
    return {};
  }
  VARPULIS_CHECK(merge_runs());
  return reverses_ties == reverses_ties_ ? Result<void>() : sort_again_with_ties_reversed();
}

/// The runs were written before the end of the input showed its direction.
Result<void> SortedRecords::sort_again_with_ties_reversed() {
  SortedRecords again(memory_bytes_max_, temporary_directory_);
  if (spill_.use_count() > 1) again.share_file_of(*this);
  again.reverses_ties_ = true;
  for (;;) {
    VARPULIS_TRY(const Record* const record, next());
    if (record == nullptr) break;
    VARPULIS_CHECK(again.add(*record));
  }
  *this = std::move(again);
  return finish(true);
}

Result<void> SortedRecords::merge_runs() {
  if (!entries_.empty()) VARPULIS_CHECK(write_run());
  std::vector<Entry>().swap(entries_);  // an assignment would keep the memory
  Bodies().swap(bodies_);
  for (std::size_t i = 0; i < runs_.size(); ++i) {
    VARPULIS_TRY(const bool has_head, advance(runs_[i]));
    if (has_head) heap_.push_back(i);
  }
  std::ranges::make_heap(heap_, [this](std::size_t a, std::size_t b) { return is_before(b, a); });
  return {};
}

Result<void> SortedRecords::need(Run& run, std::size_t bytes) {
  if (run.buffer.size() - run.used >= bytes) return {};
  run.buffer.erase(0, run.used);
  run.used = 0;
  const std::size_t have = run.buffer.size();
  const std::size_t share = std::clamp(memory_bytes_max_ / runs_.size(), run_buffer_bytes / 32, run_buffer_bytes);
  const auto more =
      static_cast<std::size_t>(std::min<std::uint64_t>(std::max(share, bytes) - have, run.end - run.next));
  run.buffer.resize(have + more);
  VARPULIS_TRY(const std::size_t count, spill_->file->read(run.next, run.buffer.data() + have, more));
  run.next += count;
  if (have + count < bytes)
    return Error(
        ErrorCode::io,
        "the temporary sort file is truncated. Hint: check the disk that holds the temporary directory, then retry");
  return {};
}

Result<bool> SortedRecords::advance(Run& run) {
  if (run.next == run.end && run.used == run.buffer.size()) {
    run.buffer = {};
    return false;
  }
  Header header{};
  VARPULIS_CHECK(need(run, sizeof header));
  std::memcpy(&header, run.buffer.data() + run.used, sizeof header);
  VARPULIS_CHECK(need(run, sizeof header + header.size));
  run.head = {.time = {header.time},
              .body = std::string_view(run.buffer).substr(run.used + sizeof header, header.size),
              .line = header.line,
              .offset = header.offset};
  run.used += sizeof header + header.size;
  return true;
}

Result<const Record*> SortedRecords::next() {
  if (runs_.empty()) {
    if (entries_read_ == entries_.size()) return static_cast<const Record*>(nullptr);
    const Entry& entry = entries_[entries_read_++];
    if (entries_read_ < entries_.size())
      prefetch_body(std::string_view(bodies_).substr(entries_[entries_read_].begin, entries_[entries_read_].size));
    current_ = {.time = {entry.time},
                .body = std::string_view(bodies_).substr(entry.begin, entry.size),
                .line = entry.line,
                .offset = entry.offset};
    return static_cast<const Record*>(&current_);
  }
  const auto comes_later = [this](std::size_t a, std::size_t b) { return is_before(b, a); };
  if (top_is_used_) {
    std::ranges::pop_heap(heap_, comes_later);
    VARPULIS_TRY(const bool has_head, advance(runs_[heap_.back()]));
    if (has_head) std::ranges::push_heap(heap_, comes_later);
    else heap_.pop_back();
  }
  top_is_used_ = !heap_.empty();
  return heap_.empty() ? static_cast<const Record*>(nullptr) : &runs_[heap_.front()].head;
}

}  // namespace varpulis::codec
