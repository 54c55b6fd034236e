#include "formats/shared/time/sampled_field.h"

#include <algorithm>
#include <map>

#include "data/text.h"
#include "formats/csv/csv_types.h"

namespace varpulis::codec {
namespace {

class FieldGatherer {
 public:
  explicit FieldGatherer(std::size_t events) : events_(events) {}

  void add(const data::Map& members, std::size_t event, const std::string& list, const std::string& prefix) {
    for (const auto& [name, value] : members.entries()) {
      const std::string path = prefix + name;
      if (value.kind() == data::Kind::map) {
        add(value.as_map(), event, list, path + '.');
      } else if (value.kind() != data::Kind::array) {
        add_value(value, event, {.list = list, .path = path, .name = name, .texts = {}});
      } else if (!value.as_array().empty() && value.as_array().front().kind() == data::Kind::map) {
        add(value.as_array().front().as_map(), event, fmt::format("{}{}{}[]", list, list.empty() ? "" : ".", path), {});
      }
    }
  }
  [[nodiscard]] std::vector<SampledField> take() { return std::move(fields_); }

 private:
  // Maps whose keys are data bring new names with every event, and times are short.
  static constexpr std::size_t fields_max = 1024, text_bytes_max = 80;

  void add_value(const data::Value& value, std::size_t event, SampledField field) {
    // A time in the place of a name is of a table without header, of which its reader warns.
    if (value.is_absent() || read_written_time(field.name)) return;
    auto known = numbers_.find({field.list, field.path});
    if (known == numbers_.end()) {
      if (fields_.size() == fields_max) return;
      known = numbers_.emplace(std::pair(field.list, field.path), fields_.size()).first;
      field.texts.resize(events_);
      fields_.push_back(std::move(field));
    }
    const std::string text =
        value.kind() == data::Kind::timestamp ? format_time(value.as_time()) : data::display(value);
    if (!is_no_value(text)) fields_[known->second].texts[event] = text.substr(0, text_bytes_max);
  }

  std::size_t events_;
  std::vector<SampledField> fields_;
  std::map<std::pair<std::string, std::string>, std::size_t> numbers_;  // in fields_, by list and path
};

}  // namespace

std::vector<SampledField> fields_of(std::span<const SampledEvent* const> events) {
  FieldGatherer gatherer(events.size());
  for (std::size_t i = 0; i < events.size(); ++i) gatherer.add(events[i]->fields, i, {}, {});
  return gatherer.take();
}

TimeName time_name(std::string_view name) {
  static constexpr std::string_view usual[] = {"time", "timestamp", "ts", "date", "datetime", "eventtime"};
  static constexpr std::string_view likely[] = {"occurred", "occurredat", "created", "createdat", "when"};
  std::string plain;
  for (const char c : name) {
    if (std::string_view("_@ -/").find(c) == std::string_view::npos)
      plain += c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
  }
  if (std::ranges::find(usual, plain) != std::end(usual)) return TimeName::usual;
  if (std::ranges::find(likely, plain) != std::end(likely)) return TimeName::likely;
  const bool is_related = plain.find("time") != std::string::npos || plain.find("date") != std::string::npos ||
                          plain.find("epoch") != std::string::npos || name.starts_with("ts_") ||
                          name.ends_with("_ts") || name.ends_with("_at") || name.ends_with("At") || plain == "at" ||
                          plain == "t";
  return is_related ? TimeName::related : TimeName::none;
}

}  // namespace varpulis::codec
