#include "hosting/alert_collector.h"

#include <algorithm>
#include <ranges>

#include "data/text.h"
#include "hosting/alert_queue.h"
#include "hosting/rolling_results.h"
#include "live/backfill.h"

namespace varpulis::hosting {
namespace {

void add_result(Finding& finding, const data::Rows& rows, std::size_t row) {
  if (finding.results.size() == Finding::parts_max) {
    ++finding.left_out;
    return;
  }
  finding.level.add_result(finding.results.emplace_back(ShownEvent::of(rows, row)).fields);
}

void add_connector(std::vector<std::string>& names, const sema::BoundSink& sink) {
  // The address of a webhook may be a secret.
  const std::string_view name = sink.connector.empty() ? std::string_view("webhook") : sink.connector;
  if (std::ranges::find(names, name) == names.end()) names.emplace_back(name);
}

/// One event may resolve a group and then raise it again.
void exclude_position(AlertResolution& resolution, std::uint64_t position) {
  if (resolution.position != position) return;
  if (position > 0) --resolution.position;
  else resolution.time = INT64_MIN;
}

/// A rule may resolve on every normal reading. Of a group's consecutive resolutions, only the latest matters.
std::vector<AlertResolution> resolutions_in(const std::deque<Finding>& findings) {
  std::vector<AlertResolution> all;
  std::map<std::pair<std::string_view, std::string_view>, std::size_t> latest;
  for (const Finding& each : findings) {
    if (each.is_missed && !each.lifecycle.resolves) continue;
    if (!each.lifecycle.resolves) {
      const auto preceding = latest.extract({each.rule, each.key});
      if (preceding) exclude_position(all[preceding.mapped()], each.position);
      continue;
    }
    const auto [entry, is_new] = latest.try_emplace({each.rule, each.key}, all.size());
    if (is_new) all.push_back({.rule = each.rule, .key = each.key, .time = each.time.ns});
    AlertResolution& resolution = all[entry->second];
    resolution.time = std::max(resolution.time, each.time.ns);
    resolution.position = each.position;
  }
  return all;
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

AlertCollector::AlertCollector(const AlertSource& source, const Surroundings& surroundings)
    : program_(source.id),
      outlet_(surroundings.outlet),
      findings_max_(findings_max(surroundings.memory_limit)),
      needs_details_(surroundings.needs_details),
      gate_(std::make_shared<PipelineAlertGate>(source, outlet_.cache(), surroundings.clock, surroundings.journal)),
      outlets_(source.id, outlet_, *gate_, surroundings.clock) {}

void AlertCollector::use(std::shared_ptr<const plan::Plan> plan) {
  plan_ = std::move(plan);
  gate_->use(*plan_);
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

Result<void> AlertCollector::begin_step(live::Instance& instance) {
  if (!std::exchange(has_recovered_silences_, true))
    VARPULIS_CHECK(gate_->history().recover(live::first_entry_of(instance.intake()->places())));
  // The step may journal events that it does not process yet.
  gate_->refresh(instance.engine().next_position(), !instance.intake()->has_started());
  return gate_->check();
}

void AlertCollector::begin_epoch(const data::Epoch& epoch, live::Instance& instance) {
  if (instance.is_standby()) return;
  is_history_ = instance.backfill().is_history();
  is_replay_ = instance.intake() == nullptr || !instance.intake()->has_started();
  begin_epoch(epoch);
}

void AlertCollector::begin_epoch(const data::Epoch& epoch) {
  epoch_ = &epoch;
  first_position_ = epoch.first_position;
  gate_->begin_epoch(first_position_, is_replay_);
}

void AlertCollector::match(const catalog::MatchRecord& record) {
  matches_.insert_or_assign(record.root, std::make_shared<const catalog::MatchRecord>(record));
  match_order_.push_back(record.root);
}

Finding* AlertCollector::add(Finding finding, bool resolves) {
  if (findings_.size() >= findings_max_) {
    if (!resolves && std::exchange(last_missed_, finding.root) != finding.root) ++missed_;
    if (!resolves && !gate_->is_active()) return nullptr;
    finding.is_missed = true;
  }
  Finding& added = findings_.emplace_back(std::move(finding));
  added.is_backfill = is_history_;
  added.position = position_;
  by_root_.emplace_hint(by_root_.lower_bound(added.root), added.root, &added);
  return &added;
}

/// What stems from a match belongs to it, whichever stream it comes from.
Finding* AlertCollector::find(std::uint64_t root, std::string_view stream, bool resolves) {
  const auto [begin, end] = by_root_.equal_range(root);
  for (auto each = begin; each != end; ++each) {
    if (each->second->match || gives_type(*plan_, each->second->stream, stream)) return each->second;
  }
  const auto match = matches_.find(root);
  if (match == matches_.end()) return nullptr;
  return add({.stream = match->second->stream, .root = root, .time = match->second->time, .match = match->second},
             resolves);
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

std::vector<Finding*> AlertCollector::siblings(const Finding& finding) const {
  std::vector<Finding*> found;
  const auto [begin, end] = by_root_.equal_range(finding.root);
  for (auto each = begin; each != end; ++each) {
    if (each->second->stream == finding.stream) found.push_back(each->second);
  }
  return found;
}

std::string_view AlertCollector::key_field_of(const Finding& finding) const {
  const auto found = key_fields_.find(finding.stream);
  return found == key_fields_.end() ? std::string_view() : found->second;
}

Finding* AlertCollector::find_for_alert(std::string_view stream, const catalog::AlertOrigin& origin,
                                        const catalog::AlertLifecycle& lifecycle) {
  const Finding* const known = find(origin.root, stream, lifecycle.resolves);
  if (known == nullptr)
    return add({.stream = std::string(stream), .root = origin.root, .time = origin.time}, lifecycle.resolves);
  const auto group = [&](const catalog::AlertLifecycle& of) {
    return std::pair(rule_and_key(*known, of, key_field_of(*known)), of.resolves);
  };
  for (Finding* const each : siblings(*known)) {
    if (each->raised == 0 || group(each->lifecycle) == group(lifecycle)) return each;
  }
  return add({.stream = known->stream,
              .root = known->root,
              .time = known->time,
              .match = known->match,
              .results = known->results},
             lifecycle.resolves);
}

void AlertCollector::alert(std::string_view stream, const catalog::AlertOrigin& origin,
                           const catalog::AlertLifecycle& lifecycle, std::string_view message) {
  const std::uint64_t root = origin.root;
  forgotten_.take(root);
  position_ = first_position_ + origin.position;
  Finding* const about = find_for_alert(stream, origin, lifecycle);
  if (about == nullptr) return;
  if (about->raised == 0 || lifecycle.resolve_after != 0) about->lifecycle = lifecycle;
  about->raised = ++raised_;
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
  position_ = first_position_ + rows.position(row);
  if (sink && plan_->sinks[*sink].for_alerts) return attach_sent_alert(rows, row, plan_->sinks[*sink]);
  if (const auto match = matches_.find(rows.root(row)); match != matches_.end() && !by_root_.contains(match->first)) {
    if (is_rolling_result(*plan_, *match->second, rows.type_of(row))) return false;
  }
  const Finding* const known = find(rows.root(row), rows.type_of(row));
  if (known == nullptr) return false;
  for (Finding* const about : siblings(*known)) {
    if (sink) {
      add_connector(about->told, plan_->sinks[*sink]);
      add_connector(about->written, plan_->sinks[*sink]);
    } else {
      add_result(*about, rows, row);
    }
  }
  return true;
}

bool AlertCollector::attach_sent_alert(const data::Rows& rows, std::size_t row, const sema::BoundSink& sink) {
  // Rows that `.alert` sends have a type of their own, and name their stream in a field.
  const ShownEvent sent = ShownEvent::of(rows, row);
  const Finding* const known = find(rows.root(row), data::display(*sent.fields.find("stream")));
  if (known == nullptr) return false;
  // The row follows its alert, unless several rows of one event pass the operator together.
  const std::string text = data::display(*sent.fields.find("text"));
  Finding& about = *std::ranges::max(siblings(*known), {}, [&text](const Finding* each) {
    return std::pair(!each->messages.empty() && each->messages.back() == text, each->raised);
  });
  add_connector(about.told, sink);
  if (tracks_alerts(sink)) add_connector(about.trackers, sink);
  gate_->add_row(rows, row, about);
  return true;
}

Alerts AlertCollector::complete_findings() {
  Alerts alerts{.program = program_, .missed = std::exchange(missed_, 0), .may_be_repeated = is_replay_};
  for (Finding& finding : findings_) {
    std::tie(finding.rule, finding.key) = rule_and_key(finding, finding.lifecycle, key_field_of(finding));
    finding.is_silenced = gate_->silences(finding);
    if (finding.is_missed || finding.lifecycle.resolves) continue;
    const auto pattern = finding.match ? patterns_.find(finding.match->pattern.get()) : patterns_.end();
    const std::string_view members = pattern == patterns_.end() ? std::string_view() : pattern->second;
    alerts.list.push_back(needs_details_ ? alert_of(finding, members) : summarized_alert_of(finding));
  }
  alerts.resolutions = resolutions_in(findings_);
  return alerts;
}

void AlertCollector::end_epoch() {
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
  if (findings_.empty() && missed_ == 0) return gate_->end_epoch(0);
  outlets_.add(complete_findings());
  gate_->end_epoch(outlet_.queue().added());
  findings_.clear();
  by_root_.clear();
}

}  // namespace varpulis::hosting
