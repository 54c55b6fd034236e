#include "formats/shared/schema/row_type.h"

#include <algorithm>

#include "codec/number.h"
#include "data/typed_text.h"
#include "formats/shared/schema/language.h"

namespace varpulis::schema {
namespace {

bool is_name_character(char c) {
  return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || codec::is_digit(c) || c == '_';
}

RowType::Kind row_kind_of(const data::Value& value) {
  using enum RowType::Kind;
  switch (value.kind()) {
    case data::Kind::boolean: return boolean;
    case data::Kind::integer:
    case data::Kind::duration: return integer;
    case data::Kind::real: return real;
    case data::Kind::text: return data::is_wide_integer(value) ? real : text;
    case data::Kind::timestamp: return time;
    case data::Kind::array: return list;
    case data::Kind::map:
      return std::ranges::all_of(value.as_map().entries(), &is_identifier, &data::Map::Entry::first) ? record : map;
    default: return null;
  }
}

}  // namespace

Result<void> RowType::widen(const data::Value& value) {
  const Kind found = row_kind_of(value);
  if (found == Kind::null || (kind == Kind::real && found == Kind::integer)) return {};
  if (kind == Kind::null || (kind == Kind::integer && found == Kind::real)) {
    is_widened = kind == Kind::integer;
    kind = found;
  }
  if (kind != found && (kind != Kind::map || found != Kind::record))
    return misfit(name, value, "the type of its earlier values");
  if (kind == Kind::list || kind == Kind::map) {
    children.resize(1);
    children.front().name = name;
  }
  if (kind == Kind::list) {
    for (const data::Value& item : value.as_array()) VARPULIS_CHECK(children.front().widen(item));
  }
  if (value.kind() != data::Kind::map) return {};
  for (const auto& [key, member] : value.as_map().entries()) {
    auto child = kind == Kind::map ? children.begin() : std::ranges::find(children, key, &RowType::name);
    if (child == children.end()) child = children.insert(child, RowType{.name = key});
    VARPULIS_CHECK(child->widen(member));
  }
  return {};
}

bool is_identifier(std::string_view name) {
  return !name.empty() && !codec::is_digit(name.front()) && std::ranges::all_of(name, &is_name_character);
}

std::vector<std::string> as_identifiers(std::vector<std::string> names) {
  for (std::string& name : names) {
    if (is_identifier(name)) continue;
    std::string base = name.empty() || codec::is_digit(name.front()) ? "_" : "";
    for (const char c : name) base += is_name_character(c) ? c : '_';
    std::string valid = base;
    for (int n = 2; std::ranges::count(names, valid) > 0; ++n) valid = fmt::format("{}_{}", base, n);
    name = std::move(valid);
  }
  return names;
}

}  // namespace varpulis::schema
