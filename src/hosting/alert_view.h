#pragma once
// What the alert store reports to the nodes that run pipelines. These are wire formats: new members go last.
#include <map>
#include <tuple>

#include "catalog/alert_lifecycle.h"

namespace varpulis::hosting {

struct Silence {
  std::string tenant = {}, id = {};
  std::string program = {}, rule = {}, key = {};  // an empty program or key matches all
  std::string comment = {}, created_by = {};
  std::int64_t created_at = 0, expires_at = 0;

  [[nodiscard]] bool matches(std::string_view pipeline, std::string_view alert_rule, std::string_view alert_key) const {
    return rule == alert_rule && (key.empty() || key == alert_key) && (program.empty() || program == pipeline);
  }
  static auto wire_members(auto& of) {
    return std::tie(of.tenant, of.id, of.program, of.rule, of.key, of.comment, of.created_by, of.created_at,
                    of.expires_at);
  }
};

/// The versions that a node already has.
struct AlertViewRequest {
  std::string silences_version = {};
  std::map<std::string, std::string> followed = {};  // of the sent groups, by pipeline

  static auto wire_members(auto& of) { return std::tie(of.silences_version, of.followed); }
};

/// Omits what has not changed since the request's versions.
struct AlertView {
  struct Sent {
    std::string version = {};
    std::vector<catalog::SentAlertGroup> groups = {};

    static auto wire_members(auto& of) { return std::tie(of.version, of.groups); }
  };

  std::string server_url = {};
  std::string silences_version = {};
  std::optional<std::vector<Silence>> silences = {};  // of all tenants
  std::map<std::string, Sent> sent = {};              // by pipeline

  static auto wire_members(auto& of) { return std::tie(of.server_url, of.silences_version, of.silences, of.sent); }
};

}  // namespace varpulis::hosting
