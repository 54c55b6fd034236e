#pragma once
#include <functional>

namespace varpulis::hosting {

/// Calls `borrower` on the caller's thread as soon as that has dealt with what has come. If the thread is lent, an idle
/// program of this process takes its step there; the lender has to cope with one that takes long.
using Lend = std::function<void(std::function<void(bool is_lent)> borrower)>;

}  // namespace varpulis::hosting
