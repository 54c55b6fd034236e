#pragma once
// What differs between the texts of two versions, in parts that can be made or taken back one by one.
#include <string>
#include <vector>

#include "compare/declarations.h"
#include "whynot/setting.h"

namespace varpulis::compare {

struct Change {
  struct Side {
    std::string text;  // in one line; empty: this version has nothing there
    std::string file;  // empty: it does not have the declaration
    std::uint32_t line = 0;
    /// Makes it what the other version has; none: this one does not have the declaration.
    std::optional<whynot::Edit> edit;
  };
  std::string name;  // of the declaration; empty: it has none
  bool is_stream = false;
  Side before, after;
};

/// In the order of the later text, then the declarations that are gone. Layout and comments are no changes.
[[nodiscard]] std::vector<Change> changes_between(const engine::Compilation& before, const engine::Compilation& after);

}  // namespace varpulis::compare
