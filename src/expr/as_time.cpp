#include "expr/as_time.h"

#include <algorithm>
#include <cmath>

#include "base/written_time.h"
#include "data/sql_value.h"
#include "data/text.h"
#include "data/typed_text.h"
#include "expr/by_row.h"
#include "expr/code_writer.h"
#include "expr/node.h"

namespace varpulis::expr {
namespace {

using data::Value;
using Doubt = data::TimeParser::Doubt;

/// A number of seconds, milliseconds, microseconds or nanoseconds since 1970, by its magnitude, as inputs have it.
std::optional<EventTime> time_of(const Value& number) {
  const std::int64_t unit = likely_unit_ns(std::fabs(number.as_double()));
  if (number.kind() == data::Kind::integer) {
    EventTime time;
    if (__builtin_mul_overflow(number.as_integer(), unit, &time.ns)) return std::nullopt;
    return time;
  }
  const double ns = number.as_double() * static_cast<double>(unit);
  if (!(std::fabs(ns) < 9.2e18)) return std::nullopt;
  return EventTime{std::llround(ns)};
}

const data::TimeParser* parser_of(const catalog::EvaluationContext& context) {
  return context.epoch == nullptr ? nullptr : context.epoch->time_parser.get();
}

/// The input type of that name; all that reach the stream if it is none, because a stream has made the event.
std::span<const std::string> input_types_of(const std::string& name, const catalog::EvaluationContext& context) {
  const std::span<const std::string> all = context.input_types;
  if (all.empty()) return {&name, 1};  // outside the engine
  if (all.size() == 1) return all;
  const auto found =
      std::ranges::lower_bound(all, name, {}, [](const std::string& type) { return std::string_view(type); });
  return found != all.end() && *found == name ? std::span(found, 1) : all;
}

bool stays_unparsed(const TimeSite& site, const Value& value) {
  if (value.is_number())
    return site.times == TimesIn::only_texts || (site.times == TimesIn::texts && site.field == "timestamp");
  if (value.kind() == data::Kind::timestamp || (site.keeps_null && value.is_null())) return true;
  return data::is_negative_interval(value) ||
         (site.times == TimesIn::only_texts && data::for_calculation(value).is_number());
}

Value parsed_value(const TimeSite& site, const Value& written, EventTime time) {
  return site.keeps_text ? data::typed_text(written.as_text(), Value::timestamp(time)) : Value::timestamp(time);
}

class AsTime final : public Node {
 public:
  AsTime(ExpressionPtr value, TimeSite site) : value_(std::move(value)), site_(std::move(site)) {}

  Datum run(const Scope& scope) const override {
    Datum value = as_node(value_).run(scope);
    if (!site_.may_read(scope.context)) return value;
    if (site_.is_constant && scope.context.input_types.size() < 2)
      return site_.read(value.value(0), scope.rows, 0, scope.context).value;
    if (!value.is_constant()) {
      const data::ColumnKind kind = value.column().kind;
      const bool may_change = kind == data::ColumnKind::text || kind == data::ColumnKind::dynamic ||
                              (kind == data::ColumnKind::number && site_.times != TimesIn::only_texts);
      if (kind == data::ColumnKind::timestamp ? site_.keeps_null || value.column().complete()
                                              : !may_change && !site_.or_event_time)
        return value;
    }
    return by_row(scope.size(), [&](std::size_t i) {
      TimeOfValue found = site_.read(value.value(i), scope.rows, i, scope.context);
      if (found.doubt != Doubt::none && found.doubt != Doubt::conflict)
        scope.suspect(i, catalog::Remark::Kind::doubtful_time);
      return std::move(found.value);
    });
  }
  catalog::NoValue why(const Scope& scope) const override {
    const Value value = value_of(value_, scope);
    return value.is_absent() ? as_node(value_).why(scope) : site_.why_conflict(value);
  }
  data::Bitmap lacking(const Scope& scope, const data::Bitmap& missing) const override {
    return lacking_in_operands(scope, missing, {&value_});
  }
  void compile(CodeWriter& to, Register into) const override {
    const CodeWriter::Temporaries temporaries(to);
    const Operand value = as_node(value_).operand(to);
    to.append({.opcode = Opcode::as_time, .a = into, .b = value, .c = to.time(site_)});
  }
  Structure structure() const override { return {.read_as_time = value_}; }
  Effort effort() const override {
    return std::max(site_.times == TimesIn::time_field ? Effort::cheap : Effort::costly, effort_of({&value_}));
  }
  void collect_fields(catalog::FieldUse& use) const override { value_->collect_fields(use); }
  int precedence() const override { return as_node(value_).precedence(); }
  void write(std::string& out) const override { as_node(value_).write(out); }

 private:
  ExpressionPtr value_;
  TimeSite site_;
};

}  // namespace

bool TimeSite::may_read(const catalog::EvaluationContext& context) const {
  const data::TimeParser* const parser = parser_of(context);
  return times != TimesIn::time_field ||
         (parser != nullptr && parser->is_time_field({.types = context.input_types, .field = field}));
}

TimeOfValue TimeSite::read(const Value& value, const data::Rows& rows, std::size_t i,
                           const catalog::EvaluationContext& context) const {
  const bool is_text = value.kind() == data::Kind::text;
  const bool has_time = rows.keys && !rows.keys->time.empty();
  if (stays_unparsed(*this, value)) return {.value = value};
  if (is_text || value.is_number()) {
    data::TimeParser::Parsed parsed;
    if (const data::TimeParser* const parser = parser_of(context)) {
      const std::string& owner = !type.empty() ? type
                                 : rows.types  ? (*rows.types->names)[rows.types->of_row[rows.row(i)]]
                                 : rows.type   ? *rows.type
                                               : type;
      const data::TimeParser::Origin origin{.types = input_types_of(owner, context),
                                            .field = field,
                                            .near = has_time && !is_constant ? rows.time(i) : EventTime::min()};
      if (times != TimesIn::time_field || parser->is_time_field(origin)) parsed = parser->parse(value, origin);
      if (parsed.doubt == Doubt::conflict) return {.value = {}, .doubt = parsed.doubt};
    }
    if (!parsed.time && is_text && times != TimesIn::time_field) parsed.time = parse_any_time(value.as_text());
    if (!parsed.time && !is_text && times == TimesIn::texts_and_numbers) parsed.time = time_of(value);
    if (parsed.time)
      return {.value = parsed_value(*this, value, *parsed.time), .doubt = is_constant ? Doubt::none : parsed.doubt};
  }
  if (or_event_time && has_time) return {.value = Value::timestamp(rows.time(i))};
  return {.value = value.is_null() && field == "timestamp" ? Value() : value};
}

catalog::NoValue TimeSite::why_conflict(const Value& value) const {
  return {catalog::NoValueCause::type_error,
          fmt::format("`{}` is a different time for each input of the stream, because their time zones or formats "
                      "differ. Hint: use "
                      "`parse_time({}, format, zone)`, or convert it in a stream that reads one input",
                      data::display(value), field.empty() ? "text" : field)};
}

ExpressionPtr as_time(ExpressionPtr value, TimeSite site) {
  if (const Value* const constant = value->constant()) {
    // Only a string without an offset depends on the input.
    const std::optional<WrittenTime> written =
        constant->kind() == data::Kind::text ? read_written_time(constant->as_text()) : std::nullopt;
    if (constant->kind() != data::Kind::text || (written && written->east_ns && event_time_of(*written))) return value;
    site.is_constant = true;
  }
  return std::make_shared<AsTime>(std::move(value), std::move(site));
}

}  // namespace varpulis::expr
