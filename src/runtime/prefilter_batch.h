#pragma once
#include "base/mutex.h"
#include "plan/prefilter_plan.h"

namespace varpulis::runtime {

/// The values of a group's shared expressions in one batch, as bitmaps over its rows. A value is computed when the
/// first condition needs it. Thread-safe.
class PrefilterBatch {
 public:
  /// `group` outlives this.
  explicit PrefilterBatch(const plan::PrefilterGroup& group);
  ~PrefilterBatch();

  /// As Prefilter::candidates(). `rows` belong to the same batch in every call.
  [[nodiscard]] data::Rows candidates(const plan::PrefilteredCondition& condition, const data::Rows& rows,
                                      const catalog::EvaluationContext& context);

 private:
  struct Request;
  class Values;
  struct Slot;

  [[nodiscard]] data::Bitmap selected(const data::Rows& rows);
  /// Keeps the rows in `mask` for which the formula is known to have this value. Returns false if none remain.
  bool retain(const plan::PrefilterFormula& formula, bool value, data::Bitmap& mask, const Request& request);
  /// Removes those rows instead. Returns false if none remain.
  bool remove(const plan::PrefilterFormula& formula, bool value, data::Bitmap& mask, const Request& request);

  const plan::PrefilterGroup& group_;
  std::vector<Slot> slots_;  // by shared expression
  Mutex mutex_;
  // The consumers of one stream all ask for the same selection.
  data::Selection last_selection_ VARPULIS_GUARDED_BY(mutex_) = data::Selection::all(0);
  data::Bitmap last_selected_ VARPULIS_GUARDED_BY(mutex_);
};

}  // namespace varpulis::runtime
