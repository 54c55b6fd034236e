#pragma once
// The options that configure an engine.
#include "apps/options/invocation.h"
#include "engine/engine.h"
#include "engine/epoch_size.h"

namespace varpulis::app {

[[nodiscard]] std::vector<Option> plain_engine_options();
[[nodiscard]] engine::EngineOptions engine_options_of(const Invocation& invocation);
/// --batch-size, or what suits programs of so many streams together; `most`: engine::epoch_events_max().
[[nodiscard]] engine::EpochSize epoch_size_of(const Invocation& invocation, std::size_t streams, std::size_t most);

}  // namespace varpulis::app
