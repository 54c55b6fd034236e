#pragma once
#include "data/kept_events.h"
#include "ops/windows/window_digest.h"
#include "ops/windows/windowed_operator.h"

namespace varpulis::ops {

/// `.window(...)` before anything but `.aggregate`: keeps rows, and passes on those of each window that comes out as one current list.
[[nodiscard]] std::unique_ptr<catalog::Operator> make_released_window(const std::shared_ptr<const WindowPlan>& plan,
                                                                      DigestPlanPtr digest = nullptr);

/// The stored rows `ids` as output; `release_of` tells for each of them which emission of `changes` it belongs to.
[[nodiscard]] data::Rows release_rows(const data::KeptEvents& store, std::span<const std::uint32_t> ids,
                                      std::span<const std::size_t> release_of, const WindowChanges& changes,
                                      const catalog::OperatorContext& context, std::uint8_t marks_of_rows = 0xff);

}  // namespace varpulis::ops
