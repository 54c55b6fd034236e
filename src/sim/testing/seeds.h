#pragma once
// The command line of the seeded tests; see chaos_test.cpp.
#include <cstdint>

namespace varpulis::sim {

inline std::uint64_t first_seed = 1, seeds = 100;
inline bool prints_traces = false;

}  // namespace varpulis::sim
