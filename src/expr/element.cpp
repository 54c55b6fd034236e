// Elements, slices and members of single values (arithmetic.h).
#include "codec/json_value.h"
#include "data/any_case.h"
#include "expr/arithmetic.h"
#include "expr/code_points.h"
#include "expr/operand_error.h"

namespace varpulis::expr {
namespace {

using catalog::NoValue;
using catalog::NoValueCause;
using data::Kind;
using data::Value;

Value out_of_range(NoValue* why, std::int64_t index, std::int64_t size) {
  if (why != nullptr)
    *why = {NoValueCause::out_of_range, fmt::format("index {} is out of range for {} elements", index, size)};
  return {};
}

Value unfit(NoValue* why, const char* text, const Value& value, std::string_view remedy = access_remedy) {
  if (why != nullptr)
    *why = operand_error(fmt::format(fmt::runtime(text), name(value.kind())), remedy, value.is_null());
  return {};
}

/// A bound of a slice: negative ones count from the end, and all are brought into 0 to size.
std::int64_t bound(const Value* given, std::int64_t otherwise, std::int64_t size) {
  if (given == nullptr) return otherwise;
  std::int64_t at = given->as_integer();
  if (at < 0) at = at < -size ? 0 : at + size;
  return std::min(at, size);
}

}  // namespace

Value element(const Value& a, const Value& i, NoValue* why) {
  if (a.is_missing() || i.is_missing()) return {};
  if (a.kind() == Kind::text && i.kind() == Kind::text) {
    if (const Value object = codec::json_object_in(a.as_text()); !object.is_missing()) return element(object, i, why);
  }
  if (a.kind() == Kind::map) {
    if (i.kind() != Kind::text)
      return unfit(why, "a map key must be a string, found {}", i, "convert the key with `to_string(x)`");
    const Value* found = a.as_map().find(i.as_text());
    if (found != nullptr) return *found;
    if (why != nullptr) *why = {NoValueCause::missing_field, fmt::format("the map has no entry `{}`", i.as_text())};
    return {};
  }
  if (a.kind() != Kind::array && a.kind() != Kind::text) return unfit(why, "cannot index {}", a);
  if (i.kind() != Kind::integer)
    return unfit(why, "an index must be an integer, found {}", i, "convert the index with `to_int(x)`");
  const std::int64_t size =
      a.kind() == Kind::array ? static_cast<std::int64_t>(a.as_array().size()) : count_code_points(a.as_text());
  std::int64_t at = i.as_integer();
  if (at < -size || at >= size) return out_of_range(why, at, size);
  if (at < 0) at += size;
  if (a.kind() == Kind::array) return a.as_array()[static_cast<std::size_t>(at)];
  const std::string_view text = a.as_text();
  const std::size_t begin = code_point_offset(text, at);
  return Value::text(text.substr(begin, code_point_offset(text.substr(begin), 1)));
}

Value slice(const Value& a, const Value* begin, const Value* end, NoValue* why) {
  if (a.is_missing()) return {};
  for (const Value* given : {begin, end}) {
    if (given != nullptr && given->is_missing()) return {};
  }
  if (a.kind() != Kind::array && a.kind() != Kind::text)
    return unfit(why, "cannot take a slice of {}", a, "slice an array or a string");
  for (const Value* given : {begin, end}) {
    if (given != nullptr && given->kind() != Kind::integer)
      return unfit(why, "a slice bound must be an integer, found {}", *given, "convert the bound with `to_int(x)`");
  }
  const std::int64_t size =
      a.kind() == Kind::array ? static_cast<std::int64_t>(a.as_array().size()) : count_code_points(a.as_text());
  const std::int64_t from = bound(begin, 0, size);
  const std::int64_t to = std::max(from, bound(end, size, size));
  if (a.kind() == Kind::array) {
    const data::Array& elements = a.as_array();
    return Value::array(data::Array(elements.begin() + from, elements.begin() + to));
  }
  const std::string_view rest = a.as_text().substr(code_point_offset(a.as_text(), from));
  return Value::text(rest.substr(0, code_point_offset(rest, to - from)));
}

namespace {

Value any_case_member(const Value& object, std::string_view wanted, NoValue* why) {
  const auto& entries = object.as_map().entries();
  const std::string_view written = data::unmarked(wanted);
  const auto best = data::find_name(entries, wanted, &data::Map::Entry::first);
  if (best == entries.end()) return member(object, written, false, why);
  const auto is_rival = [&](const auto& other) { return &other != &*best && data::name_matches(wanted, other.first); };
  const auto rival = best->first == written ? entries.end() : std::ranges::find_if(entries, is_rival);
  if (rival == entries.end()) return best->second;
  if (why != nullptr)
    *why = operand_error(
        fmt::format("member `{}` is ambiguous: the object has both `{}` and `{}`", written, best->first, rival->first),
        "write the exact name", false);
  return {};
}

}  // namespace

Value member(const Value& a, std::string_view entry, bool null_safe, NoValue* why) {
  if (null_safe && a.is_absent()) return Value::null();
  if (a.is_missing()) return {};
  if (a.kind() == Kind::text) {
    if (const Value object = codec::json_object_in(a.as_text()); !object.is_missing())
      return member(object, entry, null_safe, why);
  }
  if (a.kind() != Kind::map) {
    if (why != nullptr)
      *why = operand_error(fmt::format("`.{}` requires a map, found {}", data::unmarked(entry), name(a.kind())),
                           access_remedy, a.is_null());
    return {};
  }
  const Value* found = a.as_map().find(entry);
  if (found != nullptr) return *found;
  if (data::is_any_case(entry)) return any_case_member(a, entry, why);
  if (why != nullptr) *why = {NoValueCause::missing_field, fmt::format("{} `{}`", no_entry_text, entry)};
  return {};
}

}  // namespace varpulis::expr
