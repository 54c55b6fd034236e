#include "server/health/issue_list.h"

#include <algorithm>

#include "server/overview_json.h"

namespace varpulis::server {

void IssueList::add(const AssessedProgram& pipeline) {
  level_ = std::max(level_, pipeline.judgement.level());
  for (const HealthIssue& issue : pipeline.judgement.issues)
    entries_.push_back({issue, pipeline.program->tenant, pipeline.program});
}

void IssueList::add(const std::string& tenant, std::span<const HealthIssue> issues) {
  level_ = worst_level(issues, level_);
  for (const HealthIssue& issue : issues) entries_.push_back({issue, tenant});
}

JsonObject& IssueList::write(JsonObject& to) {
  std::ranges::stable_sort(entries_, std::greater(), [](const Entry& entry) { return entry.issue.level; });
  JsonList list;
  for (std::size_t i = 0; i < std::min(entries_.size(), listed_max); ++i) list.add(entry_json(entries_[i]));
  return to.set("level", name(level_)).set("issues", list).set("issue_count", entries_.size());
}

JsonObject IssueList::entry_json(const Entry& entry) {
  const HealthIssue& issue = entry.issue;
  JsonObject text;
  add_cause(text.set("level", name(issue.level)), issue.cause, "message").set("tenant_id", entry.tenant);
  if (entry.program) text.set("pipeline_id", entry.program->id).set("pipeline", entry.program->name);
  if (!issue.stream.empty()) text.set("stream", issue.stream).set("counter", issue.counter);
  if (!issue.event_type.empty()) text.set("event_type", issue.event_type);
  if (issue.count > 0) text.set("count", issue.count);
  if (issue.total > 0) text.set("total", issue.total);
  if (issue.since > 0) text.set("since", date_text(issue.since));
  return text;
}

}  // namespace varpulis::server
