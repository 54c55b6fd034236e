#include "report/alert_log.h"

#include <algorithm>
#include <unordered_set>

#include "data/text.h"

namespace varpulis::report {
namespace {

/// The program's own name: what stands before a stream's first arrow is a stage of its own, named `Stream#1`.
std::string_view program_name(std::string_view stage) { return stage.substr(0, stage.find('#')); }

/// Most severe first, then the latest.
bool is_more_urgent(const FindingPtr& a, const FindingPtr& b) {
  return std::make_tuple(a->severity(), a->time.ns, a->number) > std::make_tuple(b->severity(), b->time.ns, b->number);
}

bool is_later(const FindingPtr& a, const FindingPtr& b) { return std::make_pair(a->time.ns, a->number) > std::make_pair(b->time.ns, b->number); }

}  // namespace

AlertLog::AlertLog(const plan::Plan& plan, engine::OutputSink& next, runtime::StageObserver* observer) : next_(next), observer_(observer) { use(plan); }

void AlertLog::use(const plan::Plan& plan) {
  behind_.clear();
  std::vector<bool> has_pattern(plan.stages.size());
  for (const plan::Stage& stage : plan.stages) {
    bool is_behind = std::ranges::any_of(stage.upstream, [&](std::uint32_t rank) { return has_pattern[rank]; });
    std::vector<catalog::OperatorSpecPtr> stoppers(stage.operators.size());
    for (std::size_t op = 0; op < stage.operators.size(); ++op) {
      const catalog::OperatorSpecPtr& spec = stage.operators[op].spec;
      can_have_alerts_ = can_have_alerts_ || spec->pattern() || stage.operators[op].name == "alert";
      if (spec->pattern()) has_pattern[stage.rank] = is_behind = true;
      else if (is_behind && spec->passes_event() && !spec->holds_rows()) stoppers[op] = spec;
    }
    if (std::ranges::any_of(stoppers, [](const auto& each) { return each != nullptr; })) behind_.emplace(stage.name, std::move(stoppers));
  }
}

// ---- What leaves the engine ----

FindingPtr AlertLog::add(Finding finding) {
  finding.number = ++numbers_;
  auto added = std::make_shared<Finding>(std::move(finding));
  findings_.push_back(added);
  by_root_.emplace_hint(by_root_.lower_bound(added->root), added->root, added);
  return added;
}

/// What stems from a match belongs to it, whichever stream it comes from; what stems from an event, to that stream's alert about it.
FindingPtr AlertLog::find(std::uint64_t root, std::string_view stream) const {
  const auto [begin, end] = by_root_.equal_range(root);
  for (auto each = begin; each != end; ++each) {
    if (each->second->match || each->second->stream == stream) return each->second;
  }
  return nullptr;
}

void AlertLog::match(const catalog::MatchRecord& record) {
  add({.stream = record.stream, .time = record.time, .match = std::make_shared<const catalog::MatchRecord>(record), .outputs = {}, .messages = {}, .held_back_by = {}, .root = record.root});
  next_.match(record);
}

void AlertLog::output(const data::Rows& rows, std::size_t begin, std::size_t count) {
  if (by_root_.empty()) {
    tables_.add(rows, begin, count);
    return next_.output(rows, begin, count);
  }
  for (std::size_t i = begin; i < begin + count; ++i) {
    const FindingPtr of = find(rows.root(i), rows.type_of(i));
    if (!of) {
      tables_.add(rows, i, 1);
    } else if (of->outputs.size() < Finding::outputs_max) {
      of->outputs.push_back({.type = std::string(rows.type_of(i)), .time = rows.time(i), .fields = data::row_as_map(*rows.batch, rows.row(i))});
      of->level.add_result(of->outputs.back().fields);
    } else {
      ++of->more;
    }
  }
  next_.output(rows, begin, count);
}

void AlertLog::alert_origin(const catalog::AlertOrigin& origin) {
  next_alert_ = origin;
  next_.alert_origin(origin);
}

void AlertLog::alert(std::string_view stream, std::string_view message, std::string_view webhook) {
  FindingPtr about = find(next_alert_.root, stream);
  if (!about)
    about = add({.stream = std::string(stream),
                 .time = next_alert_.time,
                 .match = nullptr,
                 .outputs = {},
                 .messages = {},
                 .held_back_by = {},
                 .root = next_alert_.root});
  about->level.add_alert(next_alert_.severity);
  if (about->messages.size() < Finding::messages_max) about->messages.emplace_back(message);
  else ++about->more;
  next_.alert(stream, message, webhook);
}

void AlertLog::end_epoch(const engine::HandedOut& so_far) {
  for (const auto& [root, stop] : stops_) {
    const auto [begin, end] = by_root_.equal_range(root);
    for (auto each = begin; each != end; ++each) {
      if (each->second->match)
        each->second->held_back_by = fmt::format("`{}` in {}", stop.by->describe(), program_name(stop.stream));
    }
  }
  stops_.clear();
  if (findings_.size() >= 2 * (alerts_max + held_back_max + waiting_max)) forget();
  next_.end_epoch(so_far);
}

/// Keeps those that the page shows, and matches that may still come out.
void AlertLog::forget() {
  struct Kind {
    bool (*are)(const Finding&);
    std::size_t most;
    std::uint64_t& dropped;
  };
  std::vector<FindingPtr> kept;
  for (const Kind& kind : {Kind{&is_alert, alerts_max, alerts_dropped_}, Kind{&is_held_back, held_back_max, held_back_dropped_}, Kind{&is_absorbed, waiting_max, absorbed_dropped_}}) {
    std::vector<FindingPtr> own = those(kind.are);
    if (own.size() > kind.most) {
      kind.dropped += own.size() - kind.most;
      own.resize(kind.most);
    }
    kept.insert(kept.end(), own.begin(), own.end());
  }
  findings_ = std::move(kept);
  by_root_.clear();
  for (const FindingPtr& each : findings_) by_root_.emplace_hint(by_root_.lower_bound(each->root), each->root, each);
}

// ---- What the page shows ----

std::uint64_t AlertLog::count(bool (*is)(const Finding&)) const {
  return static_cast<std::uint64_t>(std::ranges::count_if(findings_, [&](const FindingPtr& each) { return is(*each); }));
}

std::vector<FindingPtr> AlertLog::those(bool (*are)(const Finding&)) const {
  std::vector<FindingPtr> found;
  std::ranges::copy_if(findings_, std::back_inserter(found), [&](const FindingPtr& each) { return are(*each); });
  std::ranges::sort(found, are == &is_alert ? &is_more_urgent : &is_later);
  return found;
}

std::vector<FindingPtr> AlertLog::alerts() const {
  std::vector<FindingPtr> found = those(&is_alert);
  found.resize(std::min(found.size(), alerts_max));
  return found;
}

std::vector<FindingPtr> AlertLog::held_back() const {
  std::vector<FindingPtr> found = those(&is_held_back);
  found.resize(std::min(found.size(), held_back_max));
  return found;
}

// ---- While the engine runs ----

void AlertLog::rows_passed(std::string_view stream, std::size_t op, const data::Rows& in, const data::Rows& out) {
  if (observer_ != nullptr) observer_->rows_passed(stream, op, in, out);
  if (in.size() == out.size()) return;
  const auto found = behind_.find(stream);
  if (found == behind_.end() || !found->second[op]) return;
  std::unordered_set<std::uint64_t> passed;
  for (std::size_t i = 0; i < out.size(); ++i) passed.insert(out.root(i));
  for (std::size_t i = 0; i < in.size(); ++i) {
    if (!passed.contains(in.root(i))) stops_.insert_or_assign(in.root(i), Stop{.by = found->second[op].get(), .stream = found->first});
  }
}

void AlertLog::stage_entered(std::string_view stream, const data::Rows& rows) {
  if (observer_ != nullptr) observer_->stage_entered(stream, rows);
}

void AlertLog::operator_ran(std::string_view stream, std::string_view op, std::size_t rows_in, std::size_t rows_out) {
  if (observer_ != nullptr) observer_->operator_ran(stream, op, rows_in, rows_out);
}

void AlertLog::stage_left(std::string_view stream, const data::Rows& rows) {
  if (observer_ != nullptr) observer_->stage_left(stream, rows);
}

}  // namespace varpulis::report
