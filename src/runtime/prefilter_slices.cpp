#include "runtime/prefilter_slices.h"

#include <algorithm>
#include <mutex>

#include "runtime/prefilter_batch.h"

namespace varpulis::runtime {

struct PrefilterSlices::Slice {
  std::once_flag computed;
  std::vector<data::Bitmap> candidates;  // by condition of the group; empty: no row
};

std::size_t PrefilterSlices::count_for(const data::Batch& batch, std::size_t threads) {
  // Every slice visits every formula, so a thread gets several only if they are large.
  constexpr std::size_t rows_min = 256, rows_wanted = 8192;
  if (threads < 2) return 1;
  return std::min(batch.rows / rows_min, threads) * std::max<std::size_t>(batch.rows / (threads * rows_wanted), 1);
}

PrefilterSlices::PrefilterSlices(const plan::PrefilterGroup& group, std::span<const std::size_t> conditions,
                                 std::size_t count)
    : group_(group), conditions_(conditions), slices_(count) {}

PrefilterSlices::~PrefilterSlices() = default;

std::size_t PrefilterSlices::slice_rows(const data::Batch& batch) const {
  return (batch.rows + slices_.size() - 1) / slices_.size();
}

void PrefilterSlices::compute(std::size_t slice, data::Rows rows, const catalog::EvaluationContext& context) {
  std::vector<data::Bitmap>& masks = slices_[slice].candidates;
  masks.resize(group_.conditions.size());
  rows.selection = data::Selection::all(rows.batch->rows);
  const std::size_t size = slice_rows(*rows.batch), begin = slice * size;
  if (begin >= rows.size()) return;
  const data::Rows own = data::compact(rows.slice(begin, std::min(size, rows.size() - begin)));
  PrefilterBatch searches(group_);
  for (const std::size_t condition : conditions_) {
    const data::Rows found = searches.candidates(group_.conditions[condition], own, context);
    if (!found.empty()) masks[condition].assign(own.size(), false);
    for (std::size_t i = 0; i < found.size(); ++i) masks[condition].set(found.row(i));
  }
}

data::Rows PrefilterSlices::candidates(std::size_t condition, const data::Rows& rows,
                                       const catalog::EvaluationContext& context) {
  const auto complete = [&](std::size_t slice) {
    std::call_once(slices_[slice].computed, [&] { compute(slice, rows, context); });
  };
  // Unclaimed slices come first, so that a thread waits only if there is nothing left to do.
  while (next_ < slices_.size()) {
    if (const std::size_t slice = next_++; slice < slices_.size()) complete(slice);
  }
  for (std::size_t slice = 0; slice < slices_.size(); ++slice) complete(slice);
  if (std::ranges::all_of(slices_, [&](const Slice& each) { return each.candidates[condition].empty(); })) return {};

  const std::size_t size = slice_rows(*rows.batch);
  data::Bitmap keep(rows.size(), false);
  if (rows.size() == rows.batch->rows) {
    for (std::size_t slice = 0; slice < slices_.size(); ++slice)
      slices_[slice].candidates[condition].for_each([&](std::size_t i) { keep.set(slice * size + i); });
    return rows.where(keep);
  }
  for (std::size_t i = 0; i < rows.size(); ++i) {
    const data::Bitmap& mask = slices_[rows.row(i) / size].candidates[condition];
    if (!mask.empty() && mask[rows.row(i) % size]) keep.set(i);
  }
  return rows.where(keep);
}

}  // namespace varpulis::runtime
