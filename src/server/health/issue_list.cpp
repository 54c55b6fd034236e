#include "server/health/issue_list.h"

#include <algorithm>

#include "live/source_quality.h"
#include "server/overview_json.h"

namespace varpulis::server {
namespace {

void add_order_parameters(JsonObject& to, const HealthIssue& issue) {
  const auto add_names = [&](std::string_view member, const std::vector<std::string>& names) {
    JsonList list;
    for (const std::string& each : names) list.add(each);
    if (!names.empty()) to.set(member, list);
  };
  add_names("streams", issue.streams);
  add_names("event_types", issue.event_types);
  if (!issue.split.empty()) to.set("split", issue.split);
  if (issue.blocking_ns > 0) to.set("blocking_seconds", issue.blocking_ns / ns_per_s);
  if (issue.is_wait_expired) to.set("wait_expired", true);
  if (!issue.key.empty()) to.set("key", issue.key);
  if (issue.ahead_ns > 0) to.set("ahead_ms", issue.ahead_ns / static_cast<std::uint64_t>(ns_per_ms));
  if (issue.delay_ns == 0) return;
  to.set("delay_ms", (issue.delay_ns - 1) / static_cast<std::uint64_t>(ns_per_ms) + 1);
  to.set("watermark", live::suggested_watermark(issue.delay_ns));
}

}  // namespace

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
  if (!issue.stream.empty()) text.set("stream", issue.stream);
  if (!issue.counter.empty()) text.set("counter", issue.counter);
  if (issue.cause.used_bytes > 0)
    text.set("used_bytes", issue.cause.used_bytes).set("growth_bytes_per_minute", issue.cause.growth_bytes_per_minute);
  if (!issue.event_type.empty()) text.set("event_type", issue.event_type);
  if (issue.count > 0) text.set("count", issue.count);
  if (issue.total > 0) text.set("total", issue.total);
  if (issue.since > 0) text.set("since", date_text(issue.since));
  add_order_parameters(text, issue);
  return text;
}

}  // namespace varpulis::server
