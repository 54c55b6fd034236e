#pragma once
// The members `level`, `issues` and `issue_count` of a response.
#include <span>
#include <string_view>
#include <vector>

#include "base/json_writer.h"
#include "server/health/assessment.h"

namespace varpulis::server {

class IssueList {
 public:
  static constexpr std::size_t listed_max = 50;

  void add(const AssessedProgram& pipeline);
  void add(const std::string& tenant, std::span<const HealthIssue> issues);
  /// Lists the worst issues first.
  JsonObject& write(JsonObject& to);

 private:
  struct Entry {
    HealthIssue issue;
    std::string tenant;
    std::shared_ptr<const tenancy::Program> program = nullptr;
  };
  [[nodiscard]] static JsonObject entry_json(const Entry& entry);

  HealthLevel level_ = HealthLevel::inactive;
  std::vector<Entry> entries_;
};

}  // namespace varpulis::server
