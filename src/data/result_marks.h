#pragma once
// The marks that results carry beside their fields, as bits of Keys::flags.
#include <array>
#include <cstdint>
#include <string_view>

#include "data/batch.h"

namespace varpulis::data {

/// A result of a window that is still open. Such a row leaves the engine, and no other stream gets it.
inline constexpr std::uint8_t early_result = 8;
/// A result that lacks what came before the program was changed to ask for it.
inline constexpr std::uint8_t partial_result = 16;
/// A result of the history that a backfill has supplied.
inline constexpr std::uint8_t backfill_result = 32;
/// With `partial_result`: it reaches back before its stream began, or a stream before it. Outputs do not show it.
inline constexpr std::uint8_t lacks_history = 64;

struct ResultMark {
  std::uint8_t bit;
  std::string_view name;
};
/// As outputs show them.
inline constexpr std::array<ResultMark, 6> result_marks{{{Keys::inferred, "_inferred"},
                                                         {Keys::truncated, "_truncated"},
                                                         {Keys::rounded, "_rounded"},
                                                         {early_result, "_early"},
                                                         {partial_result, "_partial"},
                                                         {backfill_result, "_backfill"}}};

}  // namespace varpulis::data
