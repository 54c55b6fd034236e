#include "ops/joins/stored_fields.h"

#include <algorithm>

namespace varpulis::ops {
namespace {

constexpr std::string_view stored_fields_section = "fields";

/// The field that `name` means if it is qualified by a name of the source; else `name`.
std::string_view field_of_source(const catalog::JoinSource& source, std::string_view name) {
  const std::size_t dot = name.find('.');
  const bool is_qualified =
      dot != std::string_view::npos && std::ranges::count(source.prefixes, name.substr(0, dot)) > 0;
  return is_qualified ? name.substr(dot + 1) : name;
}

/// An array of names, or null for all fields.
data::Value stored_fields(const JoinPlan& plan, const catalog::JoinSource& source) {
  if (plan.of_output.everything) return data::Value::null();
  data::Array names;
  for (const std::string& name : plan.of_output.fields)
    names.push_back(data::Value::text(field_of_source(source, name)));
  return data::Value::array(std::move(names));
}

bool lists_field(const data::Value& stored, std::string_view field) {
  if (stored.kind() != data::Kind::array) return true;
  return std::ranges::any_of(stored.as_array(), [&](const data::Value& name) {
    return name.kind() == data::Kind::text && name.as_text() == field;
  });
}

/// Whether all sources have this field as the same component of their key, and therefore equal values.
bool is_shared_key(const JoinPlan& plan, std::string_view field) {
  for (std::size_t k = 0; k < plan.sources.front().key.size(); ++k) {
    if (std::ranges::all_of(plan.sources, [&](const catalog::JoinSource& each) { return each.key[k] == field; }))
      return true;
  }
  return false;
}

/// The sources that a name can mean, by precedence, as in JoinLayout.
std::vector<std::size_t> sources_named_by(const JoinPlan& plan, std::string_view name) {
  std::vector<std::size_t> found;
  for (std::size_t s = 0; s < plan.width(); ++s) {
    const catalog::JoinSource& source = plan.sources[s];
    if (field_of_source(source, name) == name) continue;
    found.insert(name.starts_with(source.prefixes.front() + ".") ? found.begin() : found.end(), s);
  }
  if (!found.empty()) return found;
  for (std::size_t s = 0; s < plan.width(); ++s) found.push_back(s);
  return found;
}

}  // namespace

void save_stored_fields(const JoinPlan& plan, state::SnapshotWriter& to) {
  to.section(stored_fields_section);
  for (const catalog::JoinSource& source : plan.sources) to.put(stored_fields(plan, source));
}

Result<void> load_stored_fields(const JoinPlan& plan, std::vector<data::KeptRows>& rows, state::SnapshotReader& from) {
  if (from.at_end() || !state::SnapshotReader(from).section(stored_fields_section)) return {};
  VARPULIS_CHECK(from.section(stored_fields_section));
  for (std::size_t s = 0; s < plan.width(); ++s) {
    data::Value stored;
    VARPULIS_CHECK(from.get(stored));
    if (stored.kind() != data::Kind::array) continue;
    const auto is_stored = [&](const std::string& name) {
      return lists_field(stored, field_of_source(plan.sources[s], name));
    };
    if (plan.of_output.everything || !std::ranges::all_of(plan.of_output.fields, is_stored))
      rows[s].fill_missing(stored_fields_mark, stored);
  }
  return {};
}

bool is_unknown_field(const JoinPlan& plan, const std::vector<data::KeptRows>& rows, std::span<const std::uint32_t> ids,
                      std::string_view name) {
  for (const std::size_t s : sources_named_by(plan, name)) {
    if (ids[s] == data::KeptRows::none) continue;
    const std::string_view field = field_of_source(plan.sources[s], name);
    if (!rows[s].value(field, ids[s]).is_missing()) return false;
    if (!lists_field(rows[s].value(stored_fields_mark, ids[s]), field)) return !is_shared_key(plan, field);
  }
  return false;
}

}  // namespace varpulis::ops
