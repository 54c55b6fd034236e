#include "sigma/yaml.h"

#include <algorithm>

#include "base/split.h"
#include "sigma/refusal.h"

namespace varpulis::sigma {

const Yaml& Yaml::operator[](std::string_view name) const {
  static const Yaml absent;
  for (const Yaml& item : items)
    if (item.key == name) return item;
  return absent;
}

Result<Strings> Yaml::strings() const {
  if (is_scalar()) return Strings{text};
  if (is_map() || !std::ranges::all_of(items, &Yaml::is_scalar))
    return refusal("`{}` has the wrong type", key, "write a string or a list of strings");
  Strings all;
  for (const Yaml& item : items) all.push_back(item.text);
  return all;
}

Result<bool> Yaml::flag() const {
  if (text == "true" || text == "True" || text == "TRUE" || text == "yes") return true;
  if (is_null() || text == "false" || text == "False" || text == "FALSE" || text == "no") return false;
  return refusal("`{}` is not a Boolean", text, "write true or false");
}

Result<void> Yaml::allow_keys(std::string_view names) const {
  const auto hint = [&] { return std::string("use these keys: ").append(names); };
  if (!is_null() && !is_map()) return refusal("`{}` is not a map", key.empty() ? text : key, hint());
  const auto allowed = split_at(names, ' ');
  for (const Yaml& item : items)
    if (std::ranges::count(allowed, item.key) == 0) return refusal("the key `{}` is not supported", item.key, hint());
  return {};
}

}  // namespace varpulis::sigma
