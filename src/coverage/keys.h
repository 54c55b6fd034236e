#pragma once
// `order == o.id` in the condition of a step is a key: the engine looks the runs up by it. With a probe around it, it
// would be asked of every open run for every event. So it counts as true where its step is reached, and a run of its
// own finds out whether it is ever false (Probes::insert_until_false).
#include <vector>

#include "coverage/coverage.h"

namespace varpulis::coverage {

struct Key {
  SourceSpan at;
  Point step;
  vpl::Expression* equality = nullptr;  // in the statement
};

[[nodiscard]] std::vector<Key> keys_of(vpl::Statement& statement, const catalog::Catalog& catalog);

}  // namespace varpulis::coverage
