#pragma once
// Conditions and branches are measured by calls that are put around them in the syntax tree. Places stay as they are,
// and the engine knows nothing of it, so that ordinary runs pay nothing.
#include <vector>

#include "coverage/coverage.h"

namespace varpulis::coverage {

/// The catalog with the functions that probes call, which no program can name. The original has to outlive it.
[[nodiscard]] catalog::Catalog with_probe_functions(catalog::Catalog catalog);

/// The language refuses calls with an effect in some places, and any call in a few.
enum class ProbeForm : std::uint8_t {
  exact,  // evaluated for exactly the rows for which the language evaluates the condition
  pure,   // may also be evaluated where the left side of `and` or `or` has decided
  none,
};

/// The probes of one program. While it exists, it is told what they see on this thread.
class Probes {
 public:
  Probes();
  ~Probes();
  Probes(const Probes&) = delete;
  Probes& operator=(const Probes&) = delete;

  /// Into a statement of the top level.
  void insert(vpl::Statement& statement, ProbeForm form, const catalog::Catalog& catalog);
  /// Around a key (keys.h), alone. Once it was false, its step takes no more events, so that the run stays short.
  void insert_until_false(vpl::Expression& equality, const catalog::Catalog& catalog);
  void clear() { sites_.clear(); }
  /// With places as the compilation counts them.
  void add_to(Points& points) const;

  struct Site {
    Point point;
    State state = State::missed;
  };

 private:
  std::vector<Site> sites_;
};

}  // namespace varpulis::coverage
