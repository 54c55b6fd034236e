#pragma once
// The fields of sampled events one by one, at any depth, with what their names say.
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "formats/shared/time/event_sample.h"

namespace varpulis::codec {

struct SampledField {
  std::string list;                // the lists on the way to it, as --records names them; empty: none
  std::string path;                // from the event, or from an element of the list, as --time-field names it
  std::string name;                // the last part of the path
  std::vector<std::string> texts;  // by event, numbers and times as they are written; empty: it has no value there

  [[nodiscard]] bool is_nested() const { return !list.empty() || path.size() > name.size(); }
};

/// In the order in which they first come. Of a list its first element stands for all.
[[nodiscard]] std::vector<SampledField> fields_of(std::span<const SampledEvent* const> events);

/// What the name of a field says, whatever its letter case and underscores.
enum class TimeName : std::uint8_t {
  none,
  related,  // `duration_time`, `ts_ms`, `updated_at`
  likely,   // `created`, `when`
  usual,    // `time`, `ts`, `date`
};
[[nodiscard]] TimeName time_name(std::string_view name);

}  // namespace varpulis::codec
