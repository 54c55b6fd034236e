#pragma once
// The plans of the parts of a pipeline whose input Varpulis divides by key. A reader has the program's sources and no
// streams. A task has the streams and sinks, and a route from each reader in place of the sources.
#include <memory>

#include "base/result.h"
#include "plan/plan.h"

namespace varpulis::live {

struct HashedPart {
  std::string pipeline;  // its id
  std::uint32_t tasks = 0, readers = 0;
  std::uint32_t index = 0;  // readers are numbered from `tasks`
};

/// The sinks of a reader are its routes, by task. Errors: those of check_readers().
[[nodiscard]] Result<std::shared_ptr<const plan::Plan>> hashed_part_plan(std::shared_ptr<const plan::Plan> program,
                                                                         const HashedPart& part);

struct ReaderRole {
  std::shared_ptr<const plan::Plan> program;
  std::uint32_t readers = 0;
};
/// Null unless hashed_part_plan() has returned this pointer for a reader.
[[nodiscard]] const ReaderRole* reader_role(const std::shared_ptr<const plan::Plan>& plan);

}  // namespace varpulis::live
