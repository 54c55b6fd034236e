#include "report/added_fields.h"

#include "report/term_length.h"

namespace varpulis::report {
namespace {

constexpr std::string_view lookup_status = "enrich_status";

/// The key of an operator that aggregates, from its description `... aggregate(n: count()) by user`; empty: none.
std::string aggregate_key(const catalog::BoundOperator& op) {
  if (op.name != "window" && op.name != "aggregate" && op.name != "fork") return {};
  constexpr std::string_view call = "aggregate(", by = ") by ";
  const std::string description = op.spec->describe();
  const std::size_t at = description.find(call);
  if (at == std::string::npos) return {};
  std::string_view rest = std::string_view(description).substr(at + call.size());
  for (rest.remove_prefix(term_length(rest)); rest.starts_with(','); rest.remove_prefix(term_length(rest)))
    rest.remove_prefix(1);
  if (!rest.starts_with(by)) return {};
  rest.remove_prefix(by.size());
  return std::string(rest.substr(0, std::min(term_length(rest), rest.find(" ."))));
}

/// T of `emit as T()`; empty: the events go by the name of their stream.
std::string emitted_type(const catalog::BoundOperator& op) {
  constexpr std::string_view as = "emit as ";
  const std::string description = op.spec->describe();
  return description.starts_with(as) ? description.substr(as.size(), description.find('(') - as.size()) : std::string();
}

/// Whether the row has the fields that a key such as `user` or `[site, machine]` is made of.
bool has_key_fields(const data::Map& fields, std::string_view key) {
  if (key.starts_with('[') && key.ends_with(']')) key = key.substr(1, key.size() - 2);
  constexpr std::string_view comma = ", ";
  for (std::size_t end = key.find(comma); end != std::string_view::npos; end = key.find(comma)) {
    if (fields.find(key.substr(0, end)) == nullptr) return false;
    key.remove_prefix(end + comma.size());
  }
  return fields.find(key) != nullptr;
}

void add_prefixed(AddedFields::Labels& to, std::string_view prefix, const AddedFields::Labels& from) {
  for (const auto& [name, label] : from) to.try_emplace(fmt::format("{}{}", prefix, name));
}

}  // namespace

AddedFields::AddedFields(const plan::Plan& plan) {
  for (const plan::Stage& stage : plan.stages) follow(stage);
}

void AddedFields::follow(const plan::Stage& stage) {
  Labels added;
  for (const plan::Input& input : stage.inputs) added.merge(Labels(of(input.type)));
  const auto give_out = [&] {
    by_type_[stage.name].merge(Labels(added));
    for (const std::string& type : stage.routes) by_type_[type].merge(Labels(added));
  };
  for (const catalog::BoundOperator& op : stage.operators) {
    if (const catalog::PatternPtr pattern = op.spec->pattern(); pattern && !pattern->is_row_pattern) {
      if (pattern->forecast) {
        for (const char* name : {"forecast_state", "forecast_context_depth", "forecast_time", "active_runs"})
          added.try_emplace(name);
      } else {
        added = {{"match_duration_ms", ""}, {"match_count", ""}, {"match_rate", ""}};
      }
      if (pattern->partition_field != "stream") added.try_emplace("stream");
      for (const catalog::PatternStep& step : pattern->steps) {
        if (!step.alias.empty()) add_prefixed(added, step.alias + "_", of(step.type));
      }
      if (pattern->on_timeout) {
        by_type_[stage.name].try_emplace("_timeout");
        if (pattern->on_timeout->describe() == "on_timeout()") give_out();
      }
    } else if (op.name == "join") {
      for (const plan::Input& input : stage.inputs) add_prefixed(added, input.type + ".", of(input.type));
    } else if (!op.spec->passes_event()) {
      added.clear();
      if (std::string key = aggregate_key(op); !key.empty()) added["_partition"] = std::move(key);
      if (op.name == "trend_aggregate" && !op.spec->describe().starts_with("trend_aggregate(stream:"))
        added.try_emplace("stream");
    } else if (op.name == "throttle") {
      added["_suppressed"] = "previously suppressed";
    } else if (op.name == "enrich") {
      added[std::string(lookup_status)] = "lookup";
      added.try_emplace("enrich_latency_ms");
    } else if (op.name == "emit" || op.name == "alert") {
      if (const std::string type = emitted_type(op); !type.empty()) by_type_[type].merge(Labels(added));
      else give_out();
    }
  }
  give_out();
}

const AddedFields::Labels& AddedFields::of(std::string_view type) const {
  static const Labels none;
  const auto found = by_type_.find(type);
  return found == by_type_.end() ? none : found->second;
}

bool AddedFields::contains(std::string_view type, std::string_view field) const { return of(type).contains(field); }

std::string_view AddedFields::label(std::string_view type, std::string_view field) const {
  const Labels& added = of(type);
  const auto found = added.find(field);
  return found == added.end() ? field : std::string_view(found->second);
}

data::Map AddedFields::shown(std::string_view type, const data::Map& fields) const {
  data::Map kept;
  for (const auto& [name, value] : fields.entries()) {
    const std::string_view called = label(type, name);
    if (contains(type, name)) {
      const bool went_well = name == lookup_status && value.kind() == data::Kind::text &&
                             (value.as_text() == "ok" || value.as_text() == "cached");
      if (called.empty() || went_well || has_key_fields(fields, called)) continue;
    }
    kept.set(called, value);
  }
  return kept;
}

catalog::MatchRecord AddedFields::shown(catalog::MatchRecord match) const {
  for (catalog::MatchRecord::Event& event : match.events) {
    const std::string& type = match.pattern->steps[event.step].type;
    if (!of(type).empty()) event.fields = std::make_shared<const data::Map>(shown(type, *event.fields));
  }
  return match;
}

}  // namespace varpulis::report
