#pragma once
#include <atomic>

#include "plan/prefilter_plan.h"

namespace varpulis::runtime {

/// The candidates of many conditions in one batch, computed slice by slice by all threads that ask for them. With one
/// PrefilterBatch, those threads would wait for the one that searches the most used field. Thread-safe.
class PrefilterSlices {
 public:
  /// How many slices suit a batch. Fewer than 2: it is not worth dividing.
  [[nodiscard]] static std::size_t count_for(const data::Batch& batch, std::size_t threads);

  /// `conditions` are indexes in `group`. Both outlive this.
  PrefilterSlices(const plan::PrefilterGroup& group, std::span<const std::size_t> conditions, std::size_t count);
  ~PrefilterSlices();

  /// As Prefilter::candidates(), for one of `conditions`. `rows` belong to the same batch in every call.
  [[nodiscard]] data::Rows candidates(std::size_t condition, const data::Rows& rows,
                                      const catalog::EvaluationContext& context);

 private:
  struct Slice;

  [[nodiscard]] std::size_t slice_rows(const data::Batch& batch) const;
  void compute(std::size_t slice, data::Rows rows, const catalog::EvaluationContext& context);

  const plan::PrefilterGroup& group_;
  std::span<const std::size_t> conditions_;
  std::vector<Slice> slices_;
  std::atomic<std::size_t> next_ = 0;  // the first slice that no thread has claimed
};

}  // namespace varpulis::runtime
