#include "live/receipts.h"

#include <algorithm>
#include <charconv>
#include <cstring>
#include <deque>

#include "base/time.h"
#include "data/xxh3.h"
#include "live/message_batch.h"
#include "state/snapshot.h"

namespace varpulis::live {
namespace {

constexpr std::int64_t look_soonest = ns_per_ms, look_latest = 50 * ns_per_ms;
constexpr std::int64_t looks_in_a_pause =
    16;  // the next look comes after this part of the time for which nothing has arrived
/// In a place, behind that of the sink itself; the entry of the next receipt follows, and how many of its rows were passed over already.
constexpr std::string_view place_mark = "\nreceipts ";

/// An entry of the kind receipt_entry. One without bytes says that the refusals in all before it are dead letters.
/// letters/change.h uses the same layout with a reserved mark.
struct Receipt {
  std::string mark;                        // of the sink
  std::string place;                       // its own, behind these rows
  std::string hashes;                      // 8 bytes of XXH3 for each row
  std::vector<catalog::Refusal> refusals;  // they count as confirmed, and their dead letters may not be on the disk yet

  [[nodiscard]] std::string bytes() const {
    state::SnapshotWriter to;
    for (const std::string* const text : {&mark, &place, &hashes}) to.put(*text);
    for (const catalog::Refusal& refusal : refusals) {
      to.put(refusal.record);
      to.put(refusal.cause);
    }
    return to.take();
  }
  [[nodiscard]] static Result<Receipt> of(std::string_view bytes) {
    Receipt receipt;
    state::SnapshotReader from(bytes);
    for (std::string* const text : {&receipt.mark, &receipt.place, &receipt.hashes}) VARPULIS_CHECK(from.get(*text));
    while (!from.at_end()) {
      catalog::Refusal& refusal = receipt.refusals.emplace_back();
      VARPULIS_CHECK(from.get(refusal.record));
      VARPULIS_CHECK(from.get(refusal.cause));
    }
    return receipt;
  }
};

/// Of the first line, which is taken off.
std::uint64_t take_hash(std::string_view& lines) {
  const std::string_view line = lines.substr(0, lines.find('\n'));
  lines.remove_prefix(std::min(lines.size(), line.size() + 1));
  return XXH3_64bits(line.data(), line.size());
}

}  // namespace

class Receipts::Sink final : public catalog::Sink {
 public:
  Sink(Receipts& receipts, std::unique_ptr<catalog::Sink> sink, std::string mark)
      : receipts_(receipts), sink_(std::move(sink)), mark_(std::move(mark)) {}
  ~Sink() override {
    receipts_.on_the_way_ -= on_the_way_.size();
    receipts_.untaken_ -= refusals_.size();
  }

  void encode(const data::Rows& rows, std::size_t begin, std::size_t count, std::string& lines) override {
    sink_->encode(rows, begin, count, lines);
  }

  Result<catalog::SinkAnswer> write(const catalog::SinkRecords& records) override {
    VARPULIS_CHECK(know_place());
    std::string_view rest = records.lines;
    std::size_t passed = 0;
    while (passed < records.count && pass_over(rest)) ++passed;
    passed_ += passed;
    if (passed == records.count) return catalog::SinkAnswer{.taken = passed};
    VARPULIS_TRY(catalog::SinkAnswer answer, sink_->write({.lines = rest, .count = records.count - passed}));
    if (answer.outcome == catalog::SinkAnswer::Outcome::done) answer.taken = records.count - passed;
    if (receipts_.on_the_way_ == 0) receipts_.moved_at_ = receipts_.clock_.now();
    receipts_.on_the_way_ += answer.taken;
    for (std::size_t i = 0; i < answer.taken; ++i) on_the_way_.push_back(take_hash(rest));
    answer.taken += passed;
    return answer;
  }

  Result<std::uint64_t> make_durable() override {
    VARPULIS_TRY(std::uint64_t durable, sink_->make_durable());
    if (durable == durable_) return passed_ + durable_;
    // The sink runs concurrently: its place and refusals match the count once that is equal before and after.
    std::string reached;
    for (std::uint64_t before = durable_; std::exchange(before, durable) != durable;) {
      VARPULIS_TRY(reached, sink_->place());
      std::ranges::move(sink_->take_refusals(), std::back_inserter(for_receipt_));
      VARPULIS_TRY(durable, sink_->make_durable());
    }
    keep_receipt(durable - durable_, std::move(reached));
    return passed_ + durable_;
  }

  [[nodiscard]] bool delivers_later() const override { return true; }
  [[nodiscard]] std::string state() const override { return sink_->state(); }
  [[nodiscard]] std::vector<catalog::Refusal> take_refusals() override {
    receipts_.untaken_ -= refusals_.size();
    return std::exchange(refusals_, {});
  }
  [[nodiscard]] catalog::SinkHealth health() const override { return sink_->health(); }
  void hurry() override { sink_->hurry(); }

  /// As of the last make_durable().
  [[nodiscard]] Result<std::string> place() override {
    VARPULIS_CHECK(know_place());
    if (earlier_.empty()) return fmt::format("{}{}{} 0", *place_, place_mark, receipts_.journal_.next_number());
    return fmt::format("{}{}{} {}", *place_, place_mark, earlier_.front().entry, earlier_.front().passed);
  }

  [[nodiscard]] Result<void> go_back(std::string_view place) override {
    const std::size_t mark = std::min(place.rfind(place_mark), place.size());
    place_ = place.substr(0, mark);
    earlier_.clear();
    if (mark < place.size()) read_receipts(place.substr(mark + place_mark.size()));
    if (!place_->empty()) return sink_->go_back(*place_);
    place_.reset();
    return {};
  }

  [[nodiscard]] bool still_has(std::string_view place) override {
    return sink_->still_has(place.substr(0, place.rfind(place_mark)));
  }

 private:
  /// Rows that an earlier run has delivered, of one receipt.
  struct Earlier {
    std::uint64_t entry = 0;
    std::string hashes;
    std::size_t passed = 0;  // rows
  };

  /// Passes the refusals of the receipt with this entry number to the port.
  void release(std::uint64_t entry, std::vector<catalog::Refusal> refusals) {
    for (std::size_t i = 0; i < refusals.size() && receipts_.letters_ != nullptr; ++i) {
      receipts_.letters_->note_receipt({.connector = {}, .target = mark_, .cause = {}, .record = refusals[i].record},
                                       {.entry = entry, .index = i});
    }
    receipts_.has_refusals_ = receipts_.has_refusals_ || !refusals.empty();
    receipts_.untaken_ += refusals.size();
    std::ranges::move(refusals, std::back_inserter(refusals_));
  }

  /// Before the sink gets its first row.
  [[nodiscard]] Result<void> know_place() {
    if (!place_) { VARPULIS_TRY(place_, sink_->place()); }
    return {};
  }

  /// Takes off the first line if it is the next one of those that were delivered. If it is another, all rows are sent from here on.
  [[nodiscard]] bool pass_over(std::string_view& lines) {
    if (earlier_.empty()) return false;
    Earlier& next = earlier_.front();
    std::uint64_t hash = 0;
    std::memcpy(&hash, next.hashes.data() + next.passed * sizeof hash, sizeof hash);
    std::string_view rest = lines;
    if (take_hash(rest) != hash) {
      earlier_.clear();
      return false;
    }
    lines = rest;
    if (++next.passed == next.hashes.size() / sizeof hash) earlier_.pop_front();
    return true;
  }

  /// Confirms the first `count` rows in flight, unless the journal is full: after a gap in the receipts, recovery would
  /// resend all later rows and duplicate their dead letters.
  void keep_receipt(std::uint64_t count, std::string reached) {
    Receipt receipt{.mark = mark_, .place = std::move(reached), .hashes = {}, .refusals = for_receipt_};
    for (std::size_t i = 0; i < count; ++i)
      receipt.hashes.append(reinterpret_cast<const char*>(&on_the_way_[i]), sizeof(std::uint64_t));
    const std::optional<std::uint64_t> entry = receipts_.append(receipt.bytes());
    if (!entry) return;
    place_ = std::move(receipt.place);
    durable_ += count;
    on_the_way_.erase(on_the_way_.begin(), on_the_way_.begin() + static_cast<std::ptrdiff_t>(count));
    receipts_.on_the_way_ -= count;
    receipts_.moved_at_ = receipts_.clock_.now();
    release(*entry, std::exchange(for_receipt_, {}));
  }

  /// As far as they can be read. The sink then goes on behind the last one, so that the rows after these keep their numbers.
  void read_receipts(std::string_view from) {
    std::uint64_t first = 0, passed = 0;
    const char* const end = from.data() + from.size();
    if (const char* const blank = std::from_chars(from.data(), from.data() + from.size(), first).ptr; blank != end)
      std::from_chars(blank + 1, end, passed);
    if (first == 0 || first >= receipts_.journal_.next_number()) return;
    const auto reader = receipts_.journal_.read_from(first);
    if (!reader) return;
    std::vector<std::pair<std::uint64_t, std::vector<catalog::Refusal>>> refusals;  // by entry
    for (auto entry = (*reader)->next(); entry && *entry; entry = (*reader)->next()) {
      if ((*entry)->kind != receipt_entry) continue;
      if ((*entry)->bytes.empty() && receipts_.trusts_letter_file()) refusals.clear();
      Result<Receipt> receipt = Receipt::of((*entry)->bytes);
      if (!receipt || receipt->mark != mark_) continue;
      place_ = std::move(receipt->place);
      if (!receipt->refusals.empty()) refusals.emplace_back((*entry)->number, std::move(receipt->refusals));
      const std::size_t skipped = (*entry)->number == first ? passed : 0;
      if (skipped < receipt->hashes.size() / sizeof(std::uint64_t))
        earlier_.push_back({.entry = (*entry)->number, .hashes = std::move(receipt->hashes), .passed = skipped});
    }
    for (auto& [number, rows] : refusals) release(number, std::move(rows));
  }

  Receipts& receipts_;
  std::unique_ptr<catalog::Sink> sink_;
  std::string mark_;
  std::optional<std::string> place_;        // the sink's own, behind the first durable_ rows
  std::deque<Earlier> earlier_;             // that have not come again yet
  std::deque<std::uint64_t> on_the_way_;    // hashes
  std::uint64_t passed_ = 0, durable_ = 0;  // rows that were passed over, and that the sink has delivered after them
  std::vector<catalog::Refusal> refusals_, for_receipt_;  // that the port has not taken yet, and that no receipt has
};

std::unique_ptr<catalog::Sink> Receipts::kept_for(std::unique_ptr<catalog::Sink> sink, std::string mark) {
  return std::make_unique<Sink>(*this, std::move(sink), std::move(mark));
}

/// A journal that fails says so when the next event is put into it.
std::optional<std::uint64_t> Receipts::append(std::string_view bytes) {
  const Result<std::optional<std::uint64_t>> number = journal_.append(receipt_entry, bytes);
  if (!number) return 0;
  static_cast<void>(journal_.write());
  return *number;
}

void Receipts::note_letters_kept() {
  has_refusals_ = false;
  append({});
}

std::optional<std::int64_t> Receipts::looks_at() const {
  if (on_the_way_ == 0) return std::nullopt;
  const std::int64_t now = clock_.now();
  return now + std::clamp((now - moved_at_) / looks_in_a_pause, look_soonest, look_latest);
}

}  // namespace varpulis::live
