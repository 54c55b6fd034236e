#include "hosting/alert_collector.h"
#include "data/text.h"

#include <algorithm>
#include <ranges>

namespace varpulis::hosting {
namespace {

void add_result(Finding& finding, const data::Rows& rows, std::size_t row) {
  if (finding.results.size() < Finding::parts_max) finding.results.push_back(ShownEvent::of(rows, row));
  else ++finding.left_out;
}

/// Under its own name, or by `.emit as`.
bool gives_type(const plan::Plan& plan, std::string_view stream, std::string_view type) {
  if (stream == type) return true;
  const auto stage = std::ranges::find(plan.stages, stream, &plan::Stage::name);
  return stage != plan.stages.end() &&
         std::ranges::any_of(stage->operators, [type](const catalog::BoundOperator& each) {
           const std::optional<catalog::EmittedEvents> emitted = each.spec->emitted();
           return emitted && emitted->type == type;
         });
}

void add_told(Finding& finding, std::string_view connector) {
  if (std::ranges::find(finding.told, connector) == finding.told.end()) finding.told.emplace_back(connector);
}

}  // namespace

void AlertCollector::use(std::shared_ptr<const plan::Plan> plan) {
  plan_ = std::move(plan);
  patterns_.clear();
  key_fields_.clear();
  matches_.clear();
  match_order_.clear();
  forgotten_ = {};
  for (const plan::Stage& stage : plan_->stages) {
    for (const catalog::BoundOperator& each : stage.operators) {
      if (const catalog::PatternPtr pattern = each.spec->pattern())
        patterns_.emplace(pattern.get(), pattern_members(*pattern, each.spec->describe()));
      else if (const catalog::ExpressionPtr key = each.spec->state_scope().key)
        key_fields_.emplace(stage.name, key->text());
    }
  }
}

void AlertCollector::match(const catalog::MatchRecord& record) {
  matches_.insert_or_assign(record.root, std::make_shared<const catalog::MatchRecord>(record));
  match_order_.push_back(record.root);
}

Finding* AlertCollector::add(Finding finding) {
  if (findings_.size() >= findings_max || !outlet_.has_room()) {
    if (std::exchange(last_missed_, finding.root) != finding.root) ++missed_;
    return nullptr;
  }
  Finding& added = findings_.emplace_back(std::move(finding));
  by_root_.emplace(added.root, &added);
  return &added;
}

/// What stems from a match belongs to it, whichever stream it comes from.
Finding* AlertCollector::find(std::uint64_t root, std::string_view stream) {
  const auto [begin, end] = by_root_.equal_range(root);
  for (auto each = begin; each != end; ++each) {
    if (each->second->match || gives_type(*plan_, each->second->stream, stream)) return each->second;
  }
  const auto match = matches_.find(root);
  if (match == matches_.end()) return nullptr;
  return add({.stream = match->second->stream, .root = root, .time = match->second->time, .match = match->second});
}

std::optional<ShownEvent> AlertCollector::input_at(std::uint64_t root) const {
  if (epoch_ == nullptr || root < epoch_->first_position || root - epoch_->first_position >= epoch_->positions)
    return std::nullopt;
  const auto position = static_cast<std::uint32_t>(root - epoch_->first_position);
  const std::uint32_t type = epoch_->type_of_position[position];
  if (type == data::Epoch::no_type) return std::nullopt;
  const data::Rows& rows = epoch_->types[type];
  const auto numbers = std::views::iota(std::size_t{0}, rows.size());
  const auto row =
      std::ranges::partition_point(numbers, [&](std::size_t each) { return rows.position(each) < position; });
  return row == numbers.end() ? std::nullopt : std::optional(ShownEvent::of(rows, *row));
}

void AlertCollector::alert(std::string_view stream, std::uint64_t root, EventTime time, std::string_view message) {
  forgotten_.take(root);
  Finding* about = find(root, stream);
  if (about == nullptr) about = add({.stream = std::string(stream), .root = root, .time = time});
  if (about == nullptr) return;
  if (!about->match && !about->event) about->event = input_at(root);
  if (about->messages.size() < Finding::parts_max) about->messages.emplace_back(message);
  else ++about->left_out;
}

void AlertCollector::output(const data::Rows& rows, std::size_t begin, std::size_t count) {
  if (by_root_.empty() && matches_.empty()) return;
  for (std::size_t row = begin; row < begin + count; ++row) {
    if (Finding* const about = find(rows.root(row), rows.type_of(row))) add_result(*about, rows, row);
    else if (forgotten_.take(rows.root(row))) ++missed_;
  }
}

void AlertCollector::write(std::size_t sink, const data::Rows& rows, std::size_t begin, std::size_t count) {
  if (by_root_.empty() && matches_.empty()) return;
  // The address of a webhook may be a secret.
  const std::string& connector = plan_->sinks[sink].connector;
  const std::string_view name = connector.empty() ? std::string_view("webhook") : connector;
  for (std::size_t row = begin; row < begin + count; ++row) {
    // Rows that `.alert` sends have a type of their own, and name their stream in a field.
    const std::string stream = plan_->sinks[sink].for_alerts
                                   ? data::display(*ShownEvent::of(rows, row).fields.find("stream"))
                                   : std::string(rows.type_of(row));
    if (Finding* const about = find(rows.root(row), stream)) add_told(*about, name);
    else if (forgotten_.take(rows.root(row))) ++missed_;
  }
}

void AlertCollector::end_epoch(bool may_be_repeated) {
  epoch_ = nullptr;
  for (; match_order_.size() > waiting_max; match_order_.pop_front()) {
    matches_.erase(match_order_.front());
    forgotten_.add(match_order_.front());
  }
  if (findings_.empty() && missed_ == 0) return;
  Alerts alerts{.program = program_, .missed = std::exchange(missed_, 0), .may_be_repeated = may_be_repeated};
  for (const Finding& finding : findings_) {
    const auto pattern = finding.match ? patterns_.find(finding.match->pattern.get()) : patterns_.end();
    const auto key_field = key_fields_.find(finding.stream);
    alerts.list.push_back(alert_of(finding, pattern == patterns_.end() ? std::string_view() : pattern->second,
                                   key_field == key_fields_.end() ? std::string_view() : key_field->second));
  }
  findings_.clear();
  by_root_.clear();
  outlet_.add(std::move(alerts));
}

}  // namespace varpulis::hosting
