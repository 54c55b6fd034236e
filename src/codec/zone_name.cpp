#include "codec/zone_name.h"

#include <algorithm>

namespace varpulis::codec {
namespace {

// As the time zone database writes them.
constexpr ZoneName zone_names[] = {
    {"WET", "+0000"},  {"WEST", "+0100"}, {"BST", "+0100"},  {"CET", "+0100"},  {"CEST", "+0200"}, {"MET", "+0100"},
    {"MEST", "+0200"}, {"EET", "+0200"},  {"EEST", "+0300"}, {"MSK", "+0300"},  {"WAT", "+0100"},  {"CAT", "+0200"},
    {"SAST", "+0200"}, {"EAT", "+0300"},  {"IDT", "+0300"},  {"PKT", "+0500"},  {"WIB", "+0700"},  {"WITA", "+0800"},
    {"WIT", "+0900"},  {"HKT", "+0800"},  {"JST", "+0900"},  {"KST", "+0900"},  {"AWST", "+0800"}, {"ACST", "+0930"},
    {"ACDT", "+1030"}, {"AEST", "+1000"}, {"AEDT", "+1100"}, {"NZST", "+1200"}, {"NZDT", "+1300"}, {"NST", "-0330"},
    {"NDT", "-0230"},  {"AST", "-0400"},  {"ADT", "-0300"},  {"EST", "-0500"},  {"EDT", "-0400"},  {"CDT", "-0500"},
    {"MST", "-0700"},  {"MDT", "-0600"},  {"PST", "-0800"},  {"PDT", "-0700"},  {"AKST", "-0900"}, {"AKDT", "-0800"},
    {"HST", "-1000"},  {"HDT", "-0900"},  {"CST", {}},       {"IST", {}}};

}  // namespace

const ZoneName* find_zone_name(std::string_view word) {
  const auto* const found = std::ranges::find(zone_names, word, &ZoneName::name);
  return found == std::end(zone_names) ? nullptr : found;
}

std::optional<ZonedText> with_zone_offset(std::string_view text) {
  for (std::size_t blank = text.find(' '); blank != std::string_view::npos; blank = text.find(' ', blank + 1)) {
    const std::string_view rest = text.substr(blank + 1);
    const ZoneName* const zone = find_zone_name(rest.substr(0, rest.find(' ')));
    if (zone == nullptr) continue;
    std::string replaced(text);
    replaced.replace(blank + 1, zone->name.size(), zone->offset);
    return ZonedText{.text = std::move(replaced), .zone = zone};
  }
  return std::nullopt;
}

std::optional<WrittenTime> read_with_zone_name(std::string_view text) {
  const std::optional<ZonedText> zoned = with_zone_offset(text);
  return read_written_time(zoned ? zoned->text : text);
}

}  // namespace varpulis::codec
