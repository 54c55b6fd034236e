#pragma once
// Syntax trees of expressions to bound expressions: resolves names, looks functions up, infers kinds and reports what cannot be right.
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "catalog/operator.h"
#include "expr/as_time.h"
#include "sema/analysis.h"

namespace varpulis::sema {

/// The local variables that an expression sees. Slots are numbered as expr/build.h wants them.
struct Locals {
  struct Entry {
    std::string name;
    std::size_t slot = 0;
    StaticType type;
  };
  std::vector<Entry> entries;  // a later entry hides an earlier one of its name
  std::map<std::string, std::vector<std::size_t>, std::less<>> places;  // in `entries`, by name
  std::size_t next = 0;
  std::size_t slots = 0;  // slots ever used

  std::size_t add(std::string name, StaticType type = {});
  [[nodiscard]] const Entry* find(std::string_view name) const;
  /// Removes all entries but the first `count`.
  void keep(std::size_t count);
};

/// What a name before a dot stands for.
struct Alias {
  Shape shape;
  bool is_event = true;     // it denotes the current event: the source's alias, its type, the stream
  bool is_declared = true;  // written as `as a`: using it bare is a mistake (a type's name bare is just a field)
  bool is_later = false;    // a pattern step that is bound after this place
  std::optional<std::uint32_t> step = {};  // of a pattern, by number
  bool is_absent = false;   // of an event that must stay away for the pattern to match: it never has one
  std::string type = {};    // of the event, where a pattern or a join has several
  bool repeats = false;     // its step may take several events
  bool is_chosen = false;   // matches choose among these events, so a condition cannot aggregate them
};

/// The captured fields that conditions of a pattern's steps read, and what the expression being lowered has read of them.
struct Captures {
  std::vector<catalog::CapturedField>& slots;
  std::optional<std::uint32_t> own_step = {};  // a repeated step whose elements are compared with each other
  bool reads_earlier = false;             // some other step
  std::set<std::uint32_t> own_slots = {};      // of the own step
  std::set<std::uint32_t> slots_read = {};     // of all steps

  [[nodiscard]] std::uint32_t slot(std::uint32_t step, std::string_view field);
};

/// What operators behind `.trend_aggregate` may still say of the pattern.
struct TrendNames {
  std::vector<std::string> steps;  // aliases, and types that name a step
  std::vector<std::string> keys;   // fields of the partition that results have
};

/// What the names of an expression can mean.
struct Scope {
  const Shape* shape = nullptr;  // the current event; null: there is none (initialisers of globals)
  Table<Alias> aliases;
  Locals* locals = nullptr;
  std::size_t globals_visible = static_cast<std::size_t>(-1);  // initialisers: slots below it are set
  bool in_function = false;  // the event is the caller's: nothing is known about its fields
  /// In a function called with events whose fields hide top-level names of the program: these names.
  const std::set<std::string, std::less<>>* hidden_variables = nullptr;
  bool is_pattern = false;        // count(a), sum(a.f) ... over step aliases, a[i], a.LEN
  bool is_condition = false;      // of `.where` and its like
  Captures* captures = nullptr;   // in conditions of steps: where `a.f` of an earlier step is noted
  std::vector<catalog::SequenceValue>* sequence_values = nullptr;  // behind a pattern: where `count(a)` and its like are noted
  const TrendNames* trends = nullptr;  // behind `.trend_aggregate`; owned by the binding of the stream
  std::vector<catalog::BoundArgument>* previous = nullptr;  // where `prev(x)` is noted; null: it may not stand here
  std::string_view absent_field;  // code of the warning about unknown bare names; empty: none
  // Inside an `aggregate` argument: calls of aggregates are collected here, and bare names mean earlier aliases.
  std::vector<catalog::BoundAggregate>* aggregates = nullptr;
  const catalog::FieldUse::Names* earlier_aliases = nullptr;
  bool inside_aggregate_call = false;
};

/// Whether the expression is what an `aggregate` item makes of all rows: outside the calls of aggregates in it.
[[nodiscard]] inline bool is_over_rows(const Scope& scope) { return scope.earlier_aliases != nullptr && !scope.inside_aggregate_call; }

struct Typed {
  catalog::ExpressionPtr expression;  // never null
  StaticType type;
};

/// The top-level variable that a bare name means where it is no local: it comes after fields that are declared or that the program has made, and
/// before any other field. None: a field.
[[nodiscard]] std::optional<std::size_t> variable_meant(const Analysis& analysis, const Scope& scope, std::string_view name);

[[nodiscard]] Typed lower(Analysis& analysis, Scope& scope, const vpl::Expression& expression);

/// Lowers a condition and reports when it can be no bool.
[[nodiscard]] catalog::ExpressionPtr lower_condition(Analysis& analysis, Scope& scope,
                                                     const vpl::Expression& expression);

/// Calls of functions, methods and aggregates (lower_call.cpp).
[[nodiscard]] Typed lower_call(Analysis& analysis, Scope& scope, const vpl::CallExpression& call, SourceSpan at);

/// Calls of aggregates inside an `aggregate` argument (lower_aggregate.cpp): adds to Scope::aggregates.
[[nodiscard]] Typed lower_aggregate(Analysis& analysis, Scope& scope, const catalog::AggregateDescriptor& aggregate,
                                    const vpl::CallExpression& call, SourceSpan at);
/// Checks such a call and binds its constants. The per-event arguments are not lowered but put into `per_event`, by position.
[[nodiscard]] catalog::BoundAggregate bind_constants(Analysis& analysis, Scope& scope,
                                                     const catalog::AggregateDescriptor& aggregate,
                                                     const vpl::CallExpression& call,
                                                     std::map<std::size_t, const vpl::Expression*>& per_event);
/// A value over the events of a pattern's step (lower_sequence.cpp): `count(a)`, `sum(a.f)`, `a.LEN`, `a[1].f`, `first(a).f`; nothing if
/// the expression is something else.
[[nodiscard]] std::optional<Typed> lower_sequence_call(Analysis& analysis, Scope& scope, const vpl::CallExpression& call);
[[nodiscard]] std::optional<Typed> lower_sequence_member(Analysis& analysis, Scope& scope, const vpl::Member& member);
[[nodiscard]] std::optional<Typed> lower_sequence_index(Analysis& analysis, Scope& scope, const vpl::Index& index);
/// Whatever is asked of an alias that is absent: nothing, and a warning.
[[nodiscard]] Typed absent_event(Analysis& analysis, std::string_view alias, SourceSpan at);
/// Warns of a field that the events or values of a closed shape do not have; `owner` is what has the shape.
void warn_unknown_field(Analysis& analysis, const vpl::Name& name, const Shape& shape, std::string_view owner);
/// Whether it is the field `timestamp` of an event, which every event has (lower_time.cpp).
[[nodiscard]] bool is_event_timestamp(const Analysis& analysis, const Scope& scope, const vpl::Expression& expression);
/// Whether it may be an event that was collected into a map: a parameter, an element or a result.
[[nodiscard]] bool may_be_element(const Scope& scope, const vpl::Expression& expression);
/// An argument that a function takes as a time, read as the input reads times. `lowered` is the expression.
[[nodiscard]] Typed as_time_argument(const Analysis& analysis, const Scope& scope, const vpl::Expression& expression,
                                     Typed lowered);
/// What it is where a time is wanted, if it is that field; else as it is. `lowered` is the expression.
[[nodiscard]] Typed as_time(const Analysis& analysis, const Scope& scope, const vpl::Expression& expression, Typed lowered, expr::TimesIn times);
/// The sides of an operator: where one is a time, a field that supplies the event time on the other side is one too.
void match_times(Analysis& analysis, const Scope& scope, const vpl::Binary& node, Typed& left, Typed& right);
/// Records an input field beside a duration, where an int would be of no use. Declared and computed fields keep their type.
void note_duration_field(Analysis& analysis, const Scope& scope, vpl::BinaryOperator op,
                         const vpl::Expression& written);
/// `object.name` (lower_member.cpp).
[[nodiscard]] Typed lower_member(Analysis& analysis, Scope& scope, const vpl::Member& member, SourceSpan at);

/// An expression without value, in place of one that is wrong.
[[nodiscard]] Typed no_value();
/// The name, if the expression is nothing but a name.
[[nodiscard]] const std::string* bare_name(const vpl::Expression& expression);
[[nodiscard]] const std::string* text_literal(const vpl::Expression& expression);

}  // namespace varpulis::sema
