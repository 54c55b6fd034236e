#pragma once
// The program that runs in the simulator, and a model of it that shares no code with the engine.
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "catalog/catalog.h"
#include "plan/plan.h"

namespace varpulis::sim {

/// Versions differ in a number that their rows have.
[[nodiscard]] std::string source_of(std::int64_t version);
[[nodiscard]] std::string event_text(std::int64_t number);
/// A record that becomes a dead letter.
[[nodiscard]] std::string malformed_text(std::int64_t number);
/// Whether the receiver rejects the row, which then becomes a dead letter.
[[nodiscard]] bool is_rejected(std::string_view row);

/// An event as it has counted. The program gives one row that says so.
struct Counted {
  std::int64_t event = 0, weight = 0, version = 0;

  /// None: it is another row.
  [[nodiscard]] static std::optional<Counted> of(const std::string& row);
};
/// All rows of a server that takes these events, gets these answers, and never crashes.
[[nodiscard]] std::vector<std::string> rows_of(const std::vector<Counted>& events);
/// Its stored alerts, each as its message and its state.
[[nodiscard]] std::vector<std::string> alerts_of(const std::vector<Counted>& events);

/// Compiles each text once, for any number of runs.
class Plans {
 public:
  /// `catalog` has the operators and functions.
  explicit Plans(catalog::Catalog catalog);

  [[nodiscard]] const catalog::Catalog& catalog() const { return catalog_; }
  [[nodiscard]] std::shared_ptr<const plan::Plan> of(const std::string& source);

 private:
  catalog::Catalog catalog_;
  std::map<std::string, std::shared_ptr<const plan::Plan>> plans_;
};

}  // namespace varpulis::sim
