#pragma once
// Programs that any client may try on its own events, as trials (trials.h).
#include <span>
#include <string_view>

namespace varpulis::server {

inline constexpr std::size_t playground_program_bytes_max = 50'000, playground_events_max = 10'000;

struct PlaygroundExample {
  std::string_view id, name, category, description, vpl, events;
};
/// Of the folder `examples`.
[[nodiscard]] std::span<const PlaygroundExample> playground_examples();

}  // namespace varpulis::server
