#include "live/meter.h"

#include <algorithm>

#include "plan/time_marks.h"

namespace varpulis::live {
namespace {

void add_to(std::map<std::string, std::uint64_t, std::less<>>& counts, std::string_view type, std::uint64_t count) {
  const auto known = counts.find(type);
  if (known != counts.end()) known->second += count;
  else counts.emplace(type, count);
}

}  // namespace

void Meter::look_at(const data::Epoch& epoch, const data::Projection& read) {
  std::vector<std::uint64_t> counts(epoch.types.size());
  if (counts.size() == 1) {
    counts.front() =
        epoch.positions - static_cast<std::uint64_t>(std::ranges::count(epoch.type_of_position, data::Epoch::no_type));
  } else {
    for (const std::uint32_t type : epoch.type_of_position) {
      if (type != data::Epoch::no_type) ++counts[type];
    }
  }
  for (std::size_t i = 0; i < counts.size(); ++i) {
    if (counts[i] == 0) continue;
    // Names that the input alone knows are as many as it likes.
    const std::shared_ptr<const std::string>& type = epoch.types[i].type;
    if (type && type->starts_with(plan::time_mark_prefix)) continue;
    add_to(measured_.events, type && read.find(*type) != nullptr ? std::string_view(*type) : "_other", counts[i]);
  }
}

void Meter::add_outputs(const data::Rows& rows, std::size_t begin, std::size_t count) {
  if (!rows.types) return add_to(measured_.outputs, *rows.type, count);
  for (std::size_t i = begin; i < begin + count; ++i) add_to(measured_.outputs, rows.type_of(i), 1);
}

}  // namespace varpulis::live
