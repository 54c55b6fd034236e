#include "formats/shared/table/batch_queue.h"

#include <algorithm>

#include "os/thread_pool.h"

namespace varpulis::codec {
namespace {

constexpr std::uint64_t prefetch_task_bytes = 2U << 20U, prefetch_group_bytes = 6U << 20U;
constexpr std::uint64_t prefetch_bytes_per_thread = 48U << 20U, prefetch_bytes_max = 512U << 20U;
constexpr std::uint64_t prefetch_page_bytes_per_thread = 4U << 20U, prefetch_page_bytes_max = 24U << 20U;

}  // namespace

struct BatchQueue::Group {
  Group(std::size_t number, ArrowArrayStream exported) : index(number), stream(exported) {}
  Group(const Group&) = delete;
  Group& operator=(const Group&) = delete;
  ~Group() { charge(nullptr, 0); }

  void charge(std::uint64_t* to, std::uint64_t bytes) {
    if (account != nullptr) *account -= charged;
    account = to;
    charged = bytes;
    if (account != nullptr) *account += charged;
  }

  Result<TableBatch> read() {
    is_finished = true;  // also after an error
    VARPULIS_TRY(ArrowBatchPtr arrays, stream.next());
    is_finished = arrays == nullptr;
    return TableBatch{.arrays = std::move(arrays), .stream_bytes = stream.held_bytes()};
  }

  void import_columns(TableBatch& batch) {
    const ArrowArray& arrays = *batch.arrays;
    const auto begin = static_cast<std::size_t>(arrays.offset), rows = static_cast<std::size_t>(arrays.length);
    bool is_cut = false;
    for (std::size_t i = 0; i < importers.size(); ++i) {
      ReadCounts counts;
      const Result<data::ColumnPtr> column =
          importers[i].convert({*arrays.children[i], begin, rows, batch.arrays}, counts);
      is_cut = is_cut || !column ||
               counts.texts_cut + counts.arrays_cut + counts.fields_dropped + counts.values_too_deep > 0;
      if (!column) break;  // the reader finds the error again, at its row
      batch.bytes += sizeof(data::Column) + 2 * table_column_bytes(**column);  // with the array
      batch.imported.push_back({*column, counts});
    }
    if (is_cut) batch.bytes += sizeof(TableBatch) + batch.stream_bytes;  // the arrays may far exceed the columns
  }

  void decode() {
    while (!is_finished && decoded_bytes < prefetch_task_bytes) {
      Result<TableBatch>& batch = decoded.emplace_back(read());
      if (is_finished) return;
      import_columns(*batch);
      decoded_bytes += batch->bytes;
    }
  }

  void collect() {
    task.wait();
    ready.splice(ready.end(), decoded);
    ready_bytes += std::exchange(decoded_bytes, 0);
  }

  std::size_t index;
  std::vector<ArrowField> fields;
  bool is_open = false;
  std::list<Result<TableBatch>> ready;
  std::uint64_t ready_bytes = 0, page_bytes = 0, charged = 0;
  std::uint64_t* account = nullptr;

  // These belong to the task while it is pending.
  ArrowStream stream;
  std::vector<ColumnImporter> importers;
  std::list<Result<TableBatch>> decoded;
  std::uint64_t decoded_bytes = 0;
  bool is_finished = false;

  os::ThreadPool::Task task;  // last, so that it ends first
};

BatchQueue::BatchQueue(TableFile& file, const DecodeOptions& options, std::vector<std::size_t> selected,
                       const TablePrefetch* prefetch)
    : file_(file), options_(options), selected_(std::move(selected)), prefetch_(prefetch) {}

BatchQueue::~BatchQueue() = default;

bool BatchQueue::can_prefetch() const {
  return prefetch_ != nullptr && prefetch_->pool != nullptr && prefetch_->pool->threads() > 1 && !selected_.empty() &&
         file_.is_concurrent();
}

std::uint64_t BatchQueue::bytes_max() const {
  return std::min<std::uint64_t>(prefetch_->pool->threads() * prefetch_bytes_per_thread, prefetch_bytes_max);
}

bool BatchQueue::can_spare(std::uint64_t bytes) const { return *prefetch_->used_bytes + bytes <= bytes_max() / 2; }

Result<std::unique_ptr<BatchQueue::Group>> BatchQueue::make_group(std::size_t index) {
  PagePrefetch pages;
  if (can_prefetch()) {
    const auto bytes =
        std::min<std::uint64_t>(prefetch_->pool->threads() * prefetch_page_bytes_per_thread, prefetch_page_bytes_max);
    if (can_spare(bytes)) pages = {.pool = prefetch_->pool, .bytes_max = bytes};
  }
  VARPULIS_TRY(const ArrowArrayStream stream, file_.read_prefetching(index, selected_, pages));
  auto group = std::make_unique<Group>(index, stream);
  group->page_bytes = pages.bytes_max;
  VARPULIS_TRY(group->fields, group->stream.columns());
  return group;
}

Result<std::vector<ArrowField>> BatchQueue::open(std::size_t group) {
  if (groups_.empty() || groups_.front()->index != group) {
    VARPULIS_TRY(std::unique_ptr<Group> made, make_group(group));
    groups_.push_front(std::move(made));
  }
  next_group_ = std::max(next_group_, group + 1);
  groups_.front()->is_open = true;
  return groups_.front()->fields;
}

Result<TableBatch> BatchQueue::next() {
  Group& group = *groups_.front();
  if (group.ready.empty()) {
    prefetch();
    if (group.ready.empty()) group.collect();
    if (group.ready.empty()) group.ready.push_back(group.read());
  }
  VARPULIS_TRY(TableBatch batch, Result<TableBatch>(group.ready.front()));
  group.ready.pop_front();
  group.ready_bytes -= batch.bytes;
  stream_bytes_ = batch.stream_bytes;
  batch_bytes_ = batch.bytes > 0 ? batch.bytes : batch.stream_bytes;
  prefetch();
  return batch;
}

void BatchQueue::drop_before(std::size_t group) {
  while (!groups_.empty() && groups_.front()->index < group) groups_.pop_front();
  next_group_ = std::max(next_group_, group);
}

void BatchQueue::refill(Group& group) {
  using Priority = os::ThreadPool::Priority;
  if (group.task.is_done()) group.collect();
  const std::uint64_t task_bytes = prefetch_task_bytes + batch_bytes_;
  // The stream of the open group would exist without prefetching, too.
  const std::uint64_t held = group.ready_bytes + group.page_bytes + (group.is_open ? 0 : stream_bytes_);
  group.charge(prefetch_->used_bytes, held);
  const bool has_room = group.ready.empty()
                            ? *prefetch_->used_bytes < bytes_max()
                            : group.ready_bytes < prefetch_group_bytes && can_spare(group.is_open ? 0 : task_bytes);
  if (has_room && !group.task.is_pending() && !group.is_finished) {
    for (std::size_t i = group.importers.size(); i < group.fields.size(); ++i)
      group.importers.emplace_back(group.fields[i], options_);
    group.task =
        prefetch_->pool->submit([&group] { group.decode(); }, group.is_open ? Priority::urgent : Priority::normal);
  }
  if (group.task.is_pending()) group.charge(prefetch_->used_bytes, held + task_bytes);
}

void BatchQueue::prefetch() {
  if (!can_prefetch()) return;
  for (const std::unique_ptr<Group>& group : groups_) refill(*group);
  // The size of a stream is unknown until a batch has been read.
  const std::size_t groups_max = stream_bytes_ == 0 ? 1 : prefetch_->pool->threads() + 1;
  for (; next_group_ < file_.group_count() && groups_.size() < groups_max; ++next_group_) {
    if (prefetch_->pruned != nullptr && prefetch_->pruned->contains(next_group_)) continue;
    // A group that began without memory for its pages would be slow to its end.
    if (!can_spare(stream_bytes_ + prefetch_page_bytes_max)) return;
    Result<std::unique_ptr<Group>> group = make_group(next_group_);
    if (!group) return;  // open() finds the error again
    refill(*groups_.emplace_back(std::move(*group)));
  }
}

std::size_t table_column_bytes(const data::Column& column) {
  std::size_t sum = column.heap_bytes();
  if (column.owners.empty()) return sum;
  for (const data::TextView& text : column.texts) sum += text.size();
  return sum;
}

}  // namespace varpulis::codec
