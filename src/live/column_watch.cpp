#include "live/column_watch.h"

#include <algorithm>
#include <utility>

#include "data/any_case.h"
#include "plan/field_checks.h"

namespace varpulis::live {

void ColumnWatch::configure(const plan::Plan& plan) {
  is_configured_ = true;
  plan::FieldChecks all = plan::field_checks(plan);
  for (plan::FieldCheck& check : all.checks) {
    const auto input = std::ranges::find(check.origins, false, &plan::InputField::is_stream);
    if (check.need != plan::FieldCheck::Need::column || input == check.origins.end()) continue;
    ColumnSample sample{.type = input->type, .column = std::string(data::unmarked(input->field))};
    const auto is_same = [&sample](const Watched& each) {
      return each.sample.type == sample.type && each.sample.column == sample.column;
    };
    if (std::ranges::none_of(watched_, is_same))
      watched_.push_back({.origins = std::move(check.origins), .sample = std::move(sample)});
  }
}

void ColumnWatch::Watched::observe(const data::Rows& rows, const std::string& field, std::int64_t now) {
  constexpr std::int64_t grace = 5 * ns_per_s;  // the first events may lack an optional column
  const data::ColumnPtr column = data::resolve_column(*rows.batch, field);
  for (std::size_t i = 0; column && !sample.is_present && i < rows.size(); ++i)
    sample.is_present = !column->is_missing(rows.row(i));
  if (sample.is_present) due_at = INT64_MAX;
  else if (std::exchange(sample.events, sample.events + rows.size()) == 0) due_at = now + grace;
}

void ColumnWatch::observe(const data::Epoch& epoch, const plan::Plan& plan, std::int64_t now) {
  if (!is_configured_) configure(plan);
  for (Watched& each : watched_) {
    if (each.sample.is_present) continue;
    for (const data::Rows& rows : epoch.types) {
      for (const plan::InputField& input : each.origins) {
        if (!rows.empty() && *rows.type == input.type) each.observe(rows, input.field, now);
      }
    }
  }
}

std::int64_t ColumnWatch::due_at() const {
  return watched_.empty() ? INT64_MAX : std::ranges::min_element(watched_, {}, &Watched::due_at)->due_at;
}

void ColumnWatch::update(std::int64_t now, std::vector<std::string>& warnings) {
  for (Watched& each : watched_) {
    if (now < each.due_at) continue;
    each.due_at = INT64_MAX;
    warnings.push_back(missing_column_message(each.sample));
  }
}

std::vector<ColumnSample> ColumnWatch::samples() const {
  std::vector<ColumnSample> all;
  all.reserve(watched_.size());
  for (const Watched& each : watched_) {
    all.push_back(each.sample);
    if (each.due_at != INT64_MAX) all.back().events = 0;
  }
  return all;
}

}  // namespace varpulis::live
