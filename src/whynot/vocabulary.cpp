#include "whynot/vocabulary.h"

#include <algorithm>

#include "base/edit_distance.h"
#include "base/similar_name.h"
#include "catalog/notice.h"
#include "whynot/entrance.h"

namespace varpulis::whynot {
namespace {

constexpr std::size_t batch_size = 2048;

std::string unknown(std::string_view what, std::string_view name, const std::set<std::string, std::less<>>& known) {
  std::string text = fmt::format("no input event {} `{}`", what, name);
  const std::vector<std::string> names(known.begin(), known.end());
  std::optional<std::string> meant = nearest_name(name, names);
  if (!meant) meant = field_meant(name, names);
  if (meant) text += "; " + did_you_mean(*meant);
  return text;
}

}  // namespace

Result<Vocabulary> vocabulary(const Case& of, const plan::Plan& plan) {
  VARPULIS_TRY(const std::unique_ptr<codec::EventReader> reader, of.open_events(plan));
  const data::Projection everything = data::Projection::all();
  data::EpochBuilder builder(everything);
  Vocabulary found;
  const auto add = [](std::set<std::string, std::less<>>& to, std::string_view name) {
    if (to.size() < Vocabulary::names_max && !to.contains(name)) to.emplace(name);
  };
  for (;;) {
    VARPULIS_TRY(const bool more, reader->read(builder, batch_size));
    if (!more) return found;
    if (builder.positions() == 0) continue;
    const data::Epoch epoch = builder.finish();
    for (const data::Rows& rows : epoch.types) {
      if (rows.empty()) continue;
      add(found.types, rows.type_of(0));
      for (const std::string& name : rows.batch->schema->names()) add(found.fields, name);
    }
  }
}

std::vector<std::string> types_awaited(const plan::Plan& plan, const plan::Stage& rule) {
  std::vector<std::string> types;
  for (const std::string& type : rule.raw_types) {
    const auto makes = [&](const plan::Stage& stage) { return stage.name == type || std::ranges::find(stage.routes, type) != stage.routes.end(); };
    const catalog::PatternPtr pattern = pattern_of(rule);
    const bool is_forbidden = pattern && std::ranges::find(pattern->negations, type, &catalog::PatternNegation::type) != pattern->negations.end() &&
                              std::ranges::find(pattern->steps, type, &catalog::PatternStep::type) == pattern->steps.end();
    const bool is_tick = std::ranges::find(plan.timers, type, &plan::Timer::type) != plan.timers.end();
    if (!is_forbidden && !is_tick && std::ranges::none_of(plan.stages, makes)) types.push_back(type);
  }
  return types;
}

std::vector<std::string> unknown_names(const Vocabulary& known, const plan::Plan& plan, const plan::Stage& rule, const catalog::BoundExpression* where) {
  std::vector<std::string> lines;
  if (where != nullptr) {
    catalog::FieldUse use;
    where->collect_fields(use);
    for (const std::string& field : use.fields) {
      if (!known.fields.contains(field) && field != "timestamp" && !catalog::Notice::is_notice(field)) lines.push_back(unknown("has a field", field, known.fields));
    }
  }
  for (const std::string& type : types_awaited(plan, rule)) {
    if (!known.types.contains(type)) lines.push_back(unknown("has the type", type, known.types));
  }
  return lines;
}

}  // namespace varpulis::whynot
