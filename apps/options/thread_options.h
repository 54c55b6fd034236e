#pragma once
// The threads that read files.
#include "apps/options/invocation.h"
#include "input/parallel_reading.h"
#include "plan/plan.h"

namespace varpulis::app {

[[nodiscard]] Option threads_option();
/// --threads, else --workers, else all available processors.
[[nodiscard]] std::size_t threads_of(const Invocation& invocation);

/// With a new pool, for programs of so many streams together. If there is just one, `plan` lets the pool evaluate its
/// first expressions.
[[nodiscard]] std::shared_ptr<const codec::ParallelReading> parallel_reading(
    std::size_t threads, std::size_t streams, std::shared_ptr<const plan::Plan> plan = nullptr);
/// For one program, by the options of its engine.
[[nodiscard]] std::shared_ptr<const codec::ParallelReading> parallel_reading(
    const Invocation& invocation, const std::shared_ptr<const plan::Plan>& plan);

}  // namespace varpulis::app
