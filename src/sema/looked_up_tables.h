#pragma once
#include "sema/declarations.h"

namespace varpulis::sema {

/// By stream, the tables that it looks up, also in its functions and its named pattern. From the syntax alone, because
/// the order in which streams are bound depends on it.
[[nodiscard]] Table<std::set<std::string>> looked_up_tables(const vpl::Program& program,
                                                            const Declarations& declarations);

}  // namespace varpulis::sema
