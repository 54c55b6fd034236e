#include "codec/input_time_parser.h"

#include <algorithm>
#include <map>

#include "base/assert.h"
#include "codec/time_parser_value.h"
#include "data/any_case.h"
#include "data/text.h"

namespace varpulis::codec {
namespace {

/// How one input, or one declared event type in it, writes times.
struct TimeRule {
  TimeSpelling spelling;
  std::string field;  // empty: own_time_fields
  DateOrder order = DateOrder::unknown;
  bool has_days = false, reads_zone_names = false;

  [[nodiscard]] bool equals(const TimeRule& other) const {
    const auto format_of = [](const TimeRule& rule) {
      return rule.spelling.format ? rule.spelling.format->text() : std::string();
    };
    return spelling.unit == other.spelling.unit && spelling.zone == other.spelling.zone &&
           format_of(*this) == format_of(other) && field == other.field && order == other.order &&
           has_days == other.has_days && reads_zone_names == other.reads_zone_names;
  }

  [[nodiscard]] bool is_time_field(std::string_view name) const {
    if (field.empty()) return std::ranges::find(own_time_fields, name) != std::end(own_time_fields);
    if (data::is_any_case(field)) return data::name_matches(field, name);
    // Expressions know the last name of a path.
    return !name.empty() && field.ends_with(name) &&
           (field.size() == name.size() || field[field.size() - name.size() - 1] == '.');
  }

  [[nodiscard]] data::TimeParser::Parsed parse(const data::Value& value, const data::TimeParser::Origin& origin) const {
    const bool is_text = value.kind() == data::Kind::text;
    if (is_text && spelling.zone == nullptr && !spelling.format) {
      if (const std::optional<EventTime> time = parse_time(value.as_text())) return {.time = time};
    }
    const bool is_event_time = is_time_field(origin.field);
    if (!is_text && !is_event_time) return {};
    const std::string digits = is_text ? std::string() : data::display(value);
    const std::string_view text = is_text ? value.as_text() : std::string_view(digits);
    InputTimes times{.is_judged = true,
                     .order = order,
                     .has_days = has_days,
                     .last = origin.near,
                     .reads_zone_names = reads_zone_names};
    times.is_beside_event = true;
    std::optional<EventTime> time;
    if (is_event_time || spelling.format) time = TimeReader(spelling, times).read(text);
    if (!time) {
      // Another column may have a shorter form than the format, such as the date alone.
      if (spelling.format && times.order == DateOrder::unknown) times.order = spelling.format->order();
      time = TimeReader({.unit = spelling.unit, .format = nullptr, .zone = spelling.zone}, times).read_written(text);
    }
    using enum data::TimeParser::Doubt;
    if (!time || times.doubts.empty() || is_event_time || time == origin.near) return {.time = time};
    return {.time = time, .doubt = times.doubts.back().is_skipped ? skipped : repeated};
  }
};

/// An empty `type` stands for all other types.
data::Value time_rule_value(std::string_view type, const TimeRule& rule) {
  using data::Value;
  return Value::array({Value::text(type), Value::text(rule.field),
                       Value::text(rule.spelling.format ? rule.spelling.format->text() : std::string()),
                       Value::text(rule.spelling.zone != nullptr ? rule.spelling.zone->name() : std::string()),
                       Value::integer(static_cast<std::int64_t>(rule.spelling.unit)),
                       Value::integer(static_cast<std::int64_t>(rule.order)), Value::boolean(rule.has_days),
                       Value::boolean(rule.reads_zone_names)});
}

Error invalid_time_rules() {
  return {ErrorCode::invalid_data,
          "the time formats of the inputs are corrupt. Hint: run the same release on all workers"};
}

Result<TimeRule> time_rule_of(const data::Value& value) {
  const auto has_same_kind = [](const data::Value& a, const data::Value& b) { return a.kind() == b.kind(); };
  const auto exceeds = [](const data::Value& number, auto last) {
    return static_cast<std::uint64_t>(number.as_integer()) > static_cast<std::uint64_t>(last);
  };
  if (value.kind() != data::Kind::array) return invalid_time_rules();
  const data::Array& parts = value.as_array();
  if (!std::ranges::equal(parts, time_rule_value("", {}).as_array(), has_same_kind) ||
      exceeds(parts[4], TimeUnit::nanoseconds) || exceeds(parts[5], DateOrder::month_first))
    return invalid_time_rules();
  TimeRule rule{.spelling = {.unit = static_cast<TimeUnit>(parts[4].as_integer()), .format = nullptr},
                .field = std::string(parts[1].as_text()),
                .order = static_cast<DateOrder>(parts[5].as_integer()),
                .has_days = parts[6].as_boolean(),
                .reads_zone_names = parts[7].as_boolean()};
  if (!parts[2].as_text().empty()) {
    VARPULIS_TRY(TimeFormat format, TimeFormat::compile(parts[2].as_text()));
    rule.spelling.format = std::make_shared<const TimeFormat>(std::move(format));
  }
  if (!parts[3].as_text().empty()) { VARPULIS_TRY(rule.spelling.zone, find_time_zone(parts[3].as_text())); }
  return rule;
}

/// A query may spell its time column in several ways.
std::string field_in_expressions(const DeclaredTime& declared) {
  return declared.spelling.is_sql_column ? data::any_case_name(data::unmarked(declared.field)) : declared.field;
}

class RuleParser final : public data::TimeParser {
 public:
  void add(const std::string& type, const TimeRule& rule, bool is_declared) {
    if (!type.empty()) add_to(by_type_[type], rule);
    if (type.empty() || !is_declared) add_to(general_, rule);
  }

  [[nodiscard]] bool is_time_field(const Origin& origin) const override {
    bool is_found = false;
    for_each_rule(origin, [&](const TimeRule& rule) { is_found = is_found || rule.is_time_field(origin.field); });
    return is_found;
  }

  [[nodiscard]] Parsed parse(const data::Value& value, const Origin& origin) const override {
    Parsed result;
    bool has_conflict = false;
    for_each_rule(origin, [&](const TimeRule& rule) {
      const Parsed own = rule.parse(value, origin);
      if (!own.time) return;
      has_conflict = has_conflict || (result.time && result.time != own.time);
      result = own;
    });
    return has_conflict ? Parsed{.time = std::nullopt, .doubt = Doubt::conflict} : result;
  }

  [[nodiscard]] data::Value as_value() const {
    data::Array all;
    all.reserve(general_.size() + by_type_.size());
    for (const TimeRule& rule : general_) all.push_back(time_rule_value("", rule));
    for (const auto& [type, rules] : by_type_) {
      for (const TimeRule& rule : rules) all.push_back(time_rule_value(type, rule));
    }
    return data::Value::array(std::move(all));
  }

 private:
  using Rules = std::vector<TimeRule>;

  static void add_to(Rules& rules, const TimeRule& rule) {
    if (std::ranges::none_of(rules, [&](const TimeRule& known) { return known.equals(rule); })) rules.push_back(rule);
  }

  template <typename Use>
  void for_each_rule(const Origin& origin, const Use& use) const {
    bool needs_general = origin.types.empty() || by_type_.empty();
    for (std::size_t t = 0; t < origin.types.size() && !by_type_.empty(); ++t) {
      const auto own = by_type_.find(origin.types[t]);
      if (own == by_type_.end()) needs_general = true;
      else std::ranges::for_each(own->second, use);
    }
    if (needs_general) std::ranges::for_each(general_, use);
  }

  Rules general_;
  std::map<std::string, Rules, std::less<>> by_type_;
};

}  // namespace

data::Value time_parser_value(const data::TimeParser* parser) {
  if (parser == nullptr) return {};
  const auto* const rules = dynamic_cast<const RuleParser*>(parser);
  VARPULIS_ASSERT(rules != nullptr);
  return rules->as_value();
}

Result<std::shared_ptr<const data::TimeParser>> time_parser_of(const data::Value& value) {
  if (value.is_missing()) return std::shared_ptr<const data::TimeParser>();
  if (value.kind() != data::Kind::array) return invalid_time_rules();
  auto parser = std::make_shared<RuleParser>();
  for (const data::Value& each : value.as_array()) {
    VARPULIS_TRY(const TimeRule rule, time_rule_of(each));
    parser->add(std::string(each.as_array().front().as_text()), rule, true);
  }
  return std::shared_ptr<const data::TimeParser>(std::move(parser));
}

void InputTimeParser::add_input(const DecodeOptions& options, const InputTimes& times, std::string type) {
  if (std::ranges::find(inputs_, &times, &Watched::times) != inputs_.end()) return;
  inputs_.push_back({.options = &options, .times = &times, .type = std::move(type)});
  parser_ = nullptr;
}

const std::shared_ptr<const data::TimeParser>& InputTimeParser::current() {
  const auto is_unchanged = [](const Watched& input) {
    return input.order == input.times->order && input.has_days == input.times->has_days &&
           input.is_time_found == input.options->is_time_found;
  };
  if (parser_ && std::ranges::all_of(inputs_, is_unchanged)) return parser_;
  auto parser = std::make_shared<RuleParser>();
  for (Watched& input : inputs_) {
    const DecodeOptions& options = *input.options;
    input.order = input.times->order;
    input.has_days = input.times->has_days;
    input.is_time_found = options.is_time_found;
    const auto rule_of = [&](TimeSpelling spelling, const std::string& field) {
      return TimeRule{.spelling = std::move(spelling),
                      .field = field,
                      .order = input.order,
                      .has_days = input.has_days,
                      .reads_zone_names = input.times->reads_zone_names};
    };
    const std::string type = inputs_.size() == 1 ? std::string() : input.type.empty() ? options.event_type : input.type;
    const bool is_declared =
        std::ranges::find(options.declared_times, type, &DeclaredTime::event) != options.declared_times.end();
    for (const DeclaredTime& declared : options.declared_times)
      parser->add(declared.event, rule_of(declared.spelling, field_in_expressions(declared)), true);
    parser->add(is_declared ? std::string() : type, rule_of(options.time_spelling(), options.time_field), false);
  }
  parser_ = std::move(parser);
  return parser_;
}

}  // namespace varpulis::codec
