#include "live/input_declarations.h"

#include <algorithm>

#include "data/member_paths.h"
#include "live/sql_tables.h"
#include "plan/time_use.h"

namespace varpulis::live {
namespace {

/// What texts of a field are; none: the declaration says nothing about them.
std::optional<codec::DeclaredKind> declared_kind(std::string_view type) {
  if (type.ends_with('?')) type.remove_suffix(1);
  if (type == "int") return codec::DeclaredKind::integer;
  if (type == "float") return codec::DeclaredKind::real;
  return type == "str" ? std::optional(codec::DeclaredKind::text) : std::nullopt;
}

}  // namespace

void use_declarations(codec::ReaderOptions& options, const plan::Plan& plan) {
  for (const sema::DeclaredEvent& event : plan.events) {
    options.csv.declared.push_back({event.name, event.fields});
    if (event.time) options.times.push_back({event.name, event.time->field, event.time->format, event.time->zone});
    codec::DeclaredFields fields{.event = event.name, .fields = {}};
    for (const auto& [name, type] : event.fields) {
      if (const auto kind = declared_kind(type)) fields.fields.emplace_back(name, *kind);
    }
    if (!fields.fields.empty()) options.decode.declared.push_back(std::move(fields));
  }
  use_sql_tables(options, plan);
  if (options.decode.time_use.empty()) options.decode.time_use = plan::first_use_of_time(plan);
  options.decode.fast_paths = options.decode.fast_paths && plan.fast_paths;
  options.decode.reads_sigma_events |= plan.reads_sigma_events;
  options.decode.detects_layouts |= plan.input.sigma_layouts;
  std::vector<std::string>& names = options.decode.names_read;
  for (const std::string& type : plan.projection.types()) {
    const data::Projection::Type& read = *plan.projection.find(type);
    names.push_back(type);
    std::ranges::remove_copy_if(read.fields, std::back_inserter(names), data::is_member_path);
    options.decode.reads_parent |= std::ranges::binary_search(read.fields, "_parent");
  }
}

}  // namespace varpulis::live
