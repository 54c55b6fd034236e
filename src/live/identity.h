#pragma once
// The name of a program's state. Brokers and databases know the program again by it, on whatever machine it runs.
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>

#include "base/result.h"

namespace varpulis::live {

/// That of the state in this folder: up to 16 hexadecimal digits. If it has none yet, it gets what `make` gives, which
/// no other state may have.
[[nodiscard]] Result<std::string> identity_in(const std::string& folder, const std::function<std::string()>& make);
/// For uuid() and random().
[[nodiscard]] std::uint64_t seed_of(std::string_view identity);

}  // namespace varpulis::live
