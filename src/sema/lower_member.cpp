// `a.b`: a field of the event behind an alias, a flat field of a join or match, the entry of a map.
#include <algorithm>

#include "data/any_case.h"
#include "sema/lower_expression.h"
#include "sema/sql_names.h"
#include "sema/trend_keys.h"

namespace varpulis::sema {
namespace {

/// A string may hold a JSON object.
bool may_have_members(StaticKind kind) {
  return !is_known(kind) || kind == StaticKind::map || kind == StaticKind::text;
}

class MemberLowering {
 public:
  MemberLowering(Analysis& analysis, Scope& scope, SourceSpan at) : analysis_(analysis), scope_(scope), at_(at) {}

  Typed lower_any(const vpl::Member& node) {
    if (analysis_.binds_sql) return entry(node);  // the translation has resolved table aliases
    if (std::optional<Typed> value = lower_sequence_member(analysis_, scope_, node)) return std::move(*value);
    if (std::optional<Typed> key = lower_trend_key(analysis_, scope_, node)) return std::move(*key);
    const std::string* object = bare_name(*node.object);
    if (object == nullptr || (scope_.locals != nullptr && scope_.locals->find(*object) != nullptr)) return entry(node);
    return qualified(*object, node);
  }

 private:
  Diagnostic& needs_map(SourceSpan at, std::string message) {
    Diagnostic& found = analysis_.warning(code::never_has_value, at, std::move(message));
    found.help = "remove the member access; only maps and events have members";
    return found;
  }

  /// `x.name` where x is an expression or a local variable.
  Typed entry(const vpl::Member& node) {
    const Typed object = lower(analysis_, scope_, *node.object);
    StaticType type;
    if (object.type.fields != nullptr) {
      const StaticType* field = object.type.fields->find(resolve_sql_column(analysis_, *object.type.fields, node.name));
      if (field == nullptr) {
        unknown_field(node.name, *object.type.fields, "this struct");
      } else {
        type = *field;
      }
    } else if (!may_have_members(object.type.kind)) {
      needs_map(node.name.at, fmt::format("member access `.{}` requires a map, found {}", node.name.text,
                                          describe(object.type.kind)));
    }
    if (node.name.any_case)
      return {expr::member(object.expression, data::any_case_name(node.name.text), node.null_safe), type};
    if (node.name.text == "timestamp" && may_be_element(scope_, *node.object))
      return {expr::element_timestamp(object.expression, node.null_safe), type};
    return {expr::member(object.expression, node.name.text, node.null_safe), type};
  }

  Typed qualified(const std::string& object, const vpl::Member& node) {
    const std::string& field = node.name.text;
    StaticType type;
    const bool is_made = is_over_rows(scope_) && scope_.earlier_aliases->contains(object);
    if (is_over_rows(scope_) && !is_made && !analysis_.global_slot(object)) {
      Diagnostic& found =
          analysis_.error(code::bare_field_in_aggregate, at_, "this field is used outside an aggregate function");
      found.help = "use an aggregate function such as last(...)";
      return no_value();
    }
    bool is_event = false;
    std::optional<std::size_t> variable;
    const auto alias = scope_.aliases.find(object);
    if (alias != scope_.aliases.end()) {
      if (alias->second.is_absent) return absent_event(analysis_, object, node.object->at);
      is_event = alias->second.is_event && !may_be_of_other_source(alias->second, field);
      const Shape& shape = alias->second.shape;
      if (alias->second.is_later) {
        Diagnostic& found =
            analysis_.error(code::alias_bound_later, node.object->at,
                            fmt::format("`{}` refers to a later step, which has not matched an event yet", object));
        found.help = "move the condition to the later step, which can refer to earlier steps";
      } else if (const StaticType* known = shape.find(field)) {
        type = *known;
      } else if (!shape.may_have(field) && field != "timestamp" && !(scope_.is_pattern && field == "LEN") && !is_flat_field(object, field)) {
        unknown_field(node.name, shape, fmt::format("`{}`", object));
      }
      if (scope_.captures != nullptr && alias->second.step) return captured(object, alias->second, field, type);
    } else if (scope_.shape != nullptr && scope_.shape->find(object) != nullptr) {
      return entry_of_field(*scope_.shape->find(object), object, node);
    } else if (!is_flat_field(object, field) && !is_made && (variable = variable_meant(analysis_, scope_, object))) {
      // an entry of the variable
    } else if (!is_over_rows(scope_) && !scope_.in_function &&
               (scope_.shape == nullptr || !scope_.shape->may_have(object)) && !is_flat_field(object, field)) {
      Diagnostic& found = analysis_.error(code::unknown_name, node.object->at,
                                          fmt::format("unknown alias, field or variable `{}`", object));
      std::vector<std::string> candidates;
      for (const auto& [name, known] : scope_.aliases) {
        if (known.is_declared) candidates.push_back(name);
      }
      if (scope_.shape != nullptr) {
        for (const std::string& each : names_of(scope_.shape->fields)) candidates.push_back(each);
      }
      suggest(found, node.object->at, object, candidates, "declare the alias with `as` after the event type");
    }
    return {expr::qualified(object, field, is_event, variable, node.null_safe), type};
  }

  /// In a condition of a step: a field of what another step has taken, or of the candidate itself.
  Typed captured(const std::string& object, const Alias& alias, const std::string& field, StaticType type) {
    if (alias.is_event) return {expr::field(field), type};
    Captures& captures = *scope_.captures;
    const std::uint32_t slot = captures.slot(*alias.step, field);
    captures.slots_read.insert(slot);
    if (captures.own_step == alias.step) {
      captures.own_slots.insert(slot);
    } else {
      captures.reads_earlier = true;
    }
    return {expr::captured(fmt::format("{}.{}", object, field), slot), type};
  }

  Typed entry_of_field(const StaticType& of, const std::string& object, const vpl::Member& node) {
    StaticType type;
    if (of.fields != nullptr) {
      const StaticType* known = of.fields->find(node.name.text);
      if (known == nullptr) {
        unknown_field(node.name, *of.fields, fmt::format("`{}`", object));
      } else {
        type = *known;
      }
    } else if (!may_have_members(of.kind)) {
      needs_map(node.name.at, fmt::format("`{}` is {}, not a map, and has no member `.{}`", object, describe(of.kind),
                                          node.name.text));
    }
    return {expr::qualified(object, node.name.text, false, std::nullopt, node.null_safe), type};
  }

  /// An unqualified field of a joined row comes from any source that has it, unless a later operator has computed it.
  [[nodiscard]] bool may_be_of_other_source(const Alias& alias, const std::string& field) const {
    const bool is_of_join = !alias.type.empty() && !alias.step;
    if (!is_of_join || scope_.shape == nullptr || field == "timestamp") return false;
    return scope_.shape->find(field) == nullptr || std::ranges::any_of(scope_.aliases, [&](const auto& each) {
             return scope_.shape->find(each.first + "." + field) != nullptr;
           });
  }

  /// Results of joins and patterns hold fields called "a.b" and "a_b".
  [[nodiscard]] bool is_flat_field(const std::string& object, const std::string& field) const {
    if (scope_.shape == nullptr) return false;
    const std::string joined = object + "_" + field;
    return scope_.shape->find(object + "." + field) != nullptr || scope_.shape->find(joined) != nullptr ||
           (scope_.shape->closed && scope_.shape->may_have(joined));
  }

  void unknown_field(const vpl::Name& name, const Shape& shape, std::string_view owner) {
    warn_unknown_field(analysis_, name, shape, owner);
  }

  Analysis& analysis_;
  Scope& scope_;
  SourceSpan at_;
};

}  // namespace

std::uint32_t Captures::slot(std::uint32_t step, std::string_view field) {
  for (std::uint32_t known = 0; known < slots.size(); ++known) {
    if (slots[known].step == step && slots[known].field == field) return known;
  }
  slots.push_back({.step = step, .field = std::string(field)});
  return static_cast<std::uint32_t>(slots.size() - 1);
}

void warn_unknown_field(Analysis& analysis, const vpl::Name& name, const Shape& shape, std::string_view owner) {
  Diagnostic& found = analysis.warning(code::unknown_alias_field, name.at, fmt::format("{} has no field `{}`", owner, name.text));
  const std::vector<std::string> fields = names_of(shape.fields);
  suggest_field(found, name.at, name.text, fields, fmt::format("declared fields: {}", fmt::join(fields, ", ")));
}

Typed lower_member(Analysis& analysis, Scope& scope, const vpl::Member& member, SourceSpan at) {
  return MemberLowering(analysis, scope, at).lower_any(member);
}

}  // namespace varpulis::sema
