#include "codec/input_time_parser.h"

#include <algorithm>
#include <map>

#include "codec/own_time.h"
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
      parser->add(declared.event, rule_of(declared.spelling, declared.field), true);
    parser->add(is_declared ? std::string() : type, rule_of(options.time_spelling(), options.time_field), false);
  }
  parser_ = std::move(parser);
  return parser_;
}

}  // namespace varpulis::codec
