#include "hosting/alert_collector.h"
#include "data/text.h"

#include <algorithm>
#include <ranges>

namespace varpulis::hosting {
namespace {

void add_result(Finding& finding, const data::Rows& rows, std::size_t row) {
  if (finding.results.size() == Finding::parts_max) {
    ++finding.left_out;
    return;
  }
  finding.level.add_result(finding.results.emplace_back(ShownEvent::of(rows, row)).fields);
}

/// A fork may contain any operator.
bool may_alert_after_rows(const plan::Stage& stage) {
  bool has_rows = false;
  for (const catalog::BoundOperator& each : stage.operators) {
    if (each.name == "fork" || (has_rows && each.name == "alert")) return true;
    has_rows = has_rows || each.name == "emit" || each.name == "to";
  }
  return false;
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

}  // namespace

void AlertCollector::use(std::shared_ptr<const plan::Plan> plan) {
  plan_ = std::move(plan);
  patterns_.clear();
  key_fields_.clear();
  matches_.clear();
  match_order_.clear();
  forgotten_ = {};
  may_alert_after_rows_ = std::ranges::any_of(plan_->stages, &may_alert_after_rows);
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
  added.is_backfill = is_history_;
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

void AlertCollector::alert(std::string_view stream, const catalog::AlertOrigin& origin, std::string_view message) {
  const std::uint64_t root = origin.root;
  forgotten_.take(root);
  Finding* about = find(root, stream);
  if (about == nullptr) about = add({.stream = std::string(stream), .root = root, .time = origin.time});
  if (about == nullptr) return;
  about->level.add_alert(origin.severity);
  if (!about->match && !about->event) about->event = input_at(root);
  if (about->messages.size() < Finding::parts_max) about->messages.emplace_back(message);
  else ++about->left_out;
}

void AlertCollector::take(const data::Rows& rows, std::size_t begin, std::size_t end, std::optional<std::size_t> sink) {
  const auto keep = [&](std::size_t from, std::size_t to) {
    if (may_alert_after_rows_ && from < to)
      unclaimed_.push_back({.rows = rows, .begin = from, .end = to, .sink = sink});
  };
  const bool may_belong = !by_root_.empty() || !matches_.empty();
  for (std::size_t row = begin; may_belong && row < end; ++row) {
    if (attach(rows, row, sink)) keep(std::exchange(begin, row + 1), row);
    else if (forgotten_.take(rows.root(row))) ++missed_;
  }
  keep(begin, end);
}

bool AlertCollector::attach(const data::Rows& rows, std::size_t row, std::optional<std::size_t> sink) {
  // Rows that `.alert` sends have a type of their own, and name their stream in a field.
  Finding* const about = sink && plan_->sinks[*sink].for_alerts
                             ? find(rows.root(row), data::display(*ShownEvent::of(rows, row).fields.find("stream")))
                             : find(rows.root(row), rows.type_of(row));
  if (about == nullptr) return false;
  if (sink) {
    // The address of a webhook may be a secret.
    const std::string& connector = plan_->sinks[*sink].connector;
    const std::string_view name = connector.empty() ? std::string_view("webhook") : connector;
    if (std::ranges::find(about->told, name) == about->told.end()) about->told.emplace_back(name);
  } else {
    add_result(*about, rows, row);
  }
  return true;
}

void AlertCollector::end_epoch(bool may_be_repeated) {
  epoch_ = nullptr;
  for (const Unclaimed& each : std::exchange(unclaimed_, {})) {
    for (std::size_t row = each.begin; row < each.end && !by_root_.empty(); ++row) {
      if (by_root_.contains(each.rows.root(row))) attach(each.rows, row, each.sink);
    }
  }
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
