#pragma once
// The programs of a tenant on a server, as commands name, deploy and remove them.
#include <string>
#include <vector>

#include "api_client/client.h"
#include "base/json_writer.h"

namespace varpulis::api_client {

struct Pipeline {
  std::string id, name, status;
  std::int64_t uptime = 0;  // seconds
  data::Map all = {};       // as the server describes it
  [[nodiscard]] std::string path(std::string_view below = {}) const;
  [[nodiscard]] bool is_running() const { return status == "running"; }
  [[nodiscard]] bool is_paused() const { return status == "paused"; }
};

[[nodiscard]] Pipeline pipeline_of(const data::Map& map);
/// All objects of `/api/v1/<collection>`, requested in pages of `limit`.
[[nodiscard]] Result<std::vector<data::Map>> list_all(Client& server, std::string_view collection, std::size_t limit);
/// The oldest first.
[[nodiscard]] Result<std::vector<Pipeline>> list_pipelines(Client& server);
/// The one of this id or name. Errors: there is none (`not_found`), or several have the name.
[[nodiscard]] Result<Pipeline> choose_pipeline(const std::vector<Pipeline>& programs, const std::string& wanted);
/// The same among all that the server has.
[[nodiscard]] Result<Pipeline> find_pipeline(Client& server, const std::string& wanted);
/// The text of the program. A large one is not part of a list, and is requested.
[[nodiscard]] Result<std::string> pipeline_source(Client& server, const Pipeline& program);

/// Deploys a program, or a new version of `former`. The answer to an invalid program has `diagnostics`.
/// `settings` are further members of the request.
[[nodiscard]] ApiResult<Client::Answer> deploy_source(Client& server, std::string_view name, std::string_view source,
                                                      const Pipeline* former, JsonObject settings = {});
[[nodiscard]] Result<void> remove_pipeline(Client& server, const Pipeline& program);

}  // namespace varpulis::api_client
