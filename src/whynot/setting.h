#pragma once
#include <memory>
#include <string>
#include <unordered_set>

#include "engine/edited_compile.h"
#include "whynot/question.h"

namespace varpulis::whynot {

using engine::Edit;

/// The program with some texts replaced, compiled to be looked at. Findings are those of the program as it is: the user
/// has seen them.
[[nodiscard]] engine::Compilation compile(const Case& of, const engine::Compilation* original, const std::vector<Edit>& edits);

/// What takes `.selection(...)` out of a stream.
[[nodiscard]] std::vector<Edit> selection_edits(const engine::Compilation& program, std::string_view stream);

/// The slack of a pass that reads the whole input.
inline constexpr std::int64_t endless_slack = INT64_MAX / 4;

/// Which events a question is about, and when.
class Setting {
 public:
  /// `where`: null: all events. `globals` outlives this.
  Setting(catalog::ExpressionPtr where, const catalog::Globals& globals, std::optional<EventTime> around, std::int64_t span)
      : where_(std::move(where)), globals_(globals), around_(around), span_(span) {}

  [[nodiscard]] bool in_window(EventTime time) const { return overlaps(time, time); }
  [[nodiscard]] bool overlaps(EventTime from, EventTime to) const {
    return !around_ || (to.ns >= around_->ns - span_ && from.ns <= around_->ns + span_);
  }
  /// Nothing that comes later can matter for runs that overlap the window; `slack` in ns.
  [[nodiscard]] bool is_over(EventTime time, std::int64_t slack) const { return around_ && time.ns - span_ - slack > around_->ns; }
  [[nodiscard]] bool has_condition() const { return where_ != nullptr; }
  [[nodiscard]] std::optional<EventTime> around() const { return around_; }
  [[nodiscard]] std::int64_t span() const { return span_; }

  /// Those that the condition reads.
  [[nodiscard]] catalog::FieldUse::Names fields() const;
  /// The rows for which the condition holds.
  [[nodiscard]] data::Bitmap fitting(const data::Rows& rows, catalog::EvaluationContext& context) const;
  /// Adds the roots of derived rows, such as aggregates, for which the condition holds in the window.
  void add_derived(const data::Rows& rows, std::unordered_set<std::uint64_t>& roots) const;
  [[nodiscard]] const catalog::Globals& globals() const { return globals_; }

 private:
  catalog::ExpressionPtr where_;
  const catalog::Globals& globals_;
  std::optional<EventTime> around_;
  std::int64_t span_;
};

/// The events of the input, as far as it was read, for which the condition holds in the window; by root.
class FittingEvents {
 public:
  /// Both outlive it.
  FittingEvents(const Setting& setting, std::string_view stream) : setting_(setting), stream_(stream) {}

  void add(const data::Epoch& epoch);
  void add_derived(const data::Rows& rows) { setting_.add_derived(rows, roots_); }
  [[nodiscard]] bool contains(std::uint64_t root) const { return roots_.contains(root); }

 private:
  const Setting& setting_;
  std::string_view stream_;
  std::unordered_set<std::uint64_t> roots_;
};

}  // namespace varpulis::whynot
