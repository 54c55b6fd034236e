#pragma once
// Stored alerts, groups and silences in requests and responses.
#include "alerts/alert_groups.h"
#include "server/call.h"

namespace varpulis::server {

/// The members of both objects, of which neither is empty.
[[nodiscard]] std::string joined_objects(std::string first, std::string_view second);
/// The shapes `StoredAlert`, `AlertGroup`, `AlertRule` and `Silence`. `silences` are the active ones.
[[nodiscard]] std::string stored_alert_json(const alerts::StoredAlert& stored, const tenancy::Program& program);
[[nodiscard]] JsonObject alert_group_json(const alerts::AlertGroup& group, const tenancy::Program& program,
                                          const std::vector<hosting::Silence>& silences);
[[nodiscard]] JsonObject alert_rule_json(const alerts::RuleSummary& rule, const tenancy::Program& program);
[[nodiscard]] JsonObject silence_json(const hosting::Silence& silence);
/// For the audit log: `rule Hot, key press-1, pipeline p`, without the empty parts.
[[nodiscard]] std::string alert_scope_text(const std::string& program, const std::string& rule, const std::string& key);

/// The filters and the page of a list. None: the call was refused.
[[nodiscard]] std::optional<alerts::AlertQuery> requested_alerts(const Call& call);

/// The body of a lifecycle change. Missing members are empty.
struct AlertRequest {
  static constexpr std::size_t text_bytes_max = 1'000;

  std::string program, rule, key, comment, through, duration;

  /// Errors: a text is too long, or `pipeline` is not the id or name of one of the caller's pipelines.
  [[nodiscard]] static Result<AlertRequest> of(const Call& call, const tenancy::Directory& directory);
  [[nodiscard]] Result<void> check_rule() const;
};

}  // namespace varpulis::server
