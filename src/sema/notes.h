#pragma once
// What the analysis has understood of a program, for editors while it is written: what each name in an expression
// means, and what can be named at one place.
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "sema/static_type.h"
#include "vpl/ast.h"

namespace varpulis::sema {

struct Analysis;
struct Scope;

/// The fields of an event as far as they are known.
struct KnownFields {
  std::map<std::string, StaticKind, std::less<>> fields;
  bool is_closed = false;  // it has no others
};

enum class ValueName : std::uint8_t { field, alias, variable, local };

struct NamedValue {
  SourceSpan at;
  ValueName what{};
  std::string name;
  std::string owner;  // of a field: the name before its dot; empty: the event at hand
  StaticKind type = StaticKind::unknown;
};

/// What an expression can name.
struct Visible {
  SourceSpan at;  // the expression
  KnownFields event;
  std::map<std::string, KnownFields, std::less<>> aliases;  // also types that stand for their event
  std::vector<std::string> locals;                          // parameters and variables of a function
  bool is_of_aggregate = false;
};

struct Notes {
  /// Asked: what can be named here. Answered with the narrowest expression around it, as it is first looked at.
  std::optional<SourceSpan> place;
  std::optional<Visible> visible;

  std::vector<NamedValue> values;                          // in the order of the analysis; some several times
  std::map<std::string, KnownFields, std::less<>> events;  // declared events and streams, by name
  std::map<std::string, StaticKind, std::less<>> variables;
};

void note_expression(const Analysis& analysis, const Scope& scope, const vpl::Expression& expression, StaticKind type);
/// Of the whole program, at the end.
void note_program(const Analysis& analysis);

}  // namespace varpulis::sema
