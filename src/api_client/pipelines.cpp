#include "api_client/pipelines.h"

#include "base/json_writer.h"
#include "data/members.h"

namespace varpulis::api_client {
namespace {

constexpr std::string_view programs_path = "/api/v1/pipelines";
constexpr std::size_t page_size = 100;  // each comes with its text

}  // namespace

Pipeline pipeline_of(const data::Map& map) {
  return {.id = text_member(map, "id"),
          .name = text_member(map, "name"),
          .status = text_member(map, "status"),
          .uptime = number_member(map, "uptime_secs"),
          .all = map};
}

std::string Pipeline::path(std::string_view below) const { return fmt::format("{}/{}{}", programs_path, id, below); }

Result<std::vector<data::Map>> list_all(Client& server, std::string_view collection, std::size_t limit) {
  for (std::vector<data::Map> all;;) {
    const std::string path = fmt::format("/api/v1/{}?limit={}&offset={}", collection, limit, all.size());
    VARPULIS_TRY(const data::Map page, server.ask("GET", path));
    const data::Value* const list = page.find(collection);
    if (list == nullptr || list->kind() != data::Kind::array) return server.stranger();
    const std::vector<data::Map> more = objects_member(page, collection);
    all.insert(all.end(), more.begin(), more.end());
    if (more.size() < limit) return all;
  }
}

Result<std::vector<Pipeline>> list_pipelines(Client& server) {
  VARPULIS_TRY(const std::vector<data::Map> all, list_all(server, "pipelines", page_size));
  std::vector<Pipeline> pipelines(all.size());
  std::ranges::transform(all, pipelines.begin(), &pipeline_of);
  return pipelines;
}

Result<Pipeline> choose_pipeline(const std::vector<Pipeline>& programs, const std::string& wanted) {
  std::vector<std::string> ids;
  const Pipeline* found = nullptr;
  for (const Pipeline& each : programs) {
    if (each.id == wanted) return each;
    if (each.name != wanted) continue;
    found = &each;
    ids.push_back(each.id);
  }
  if (ids.size() == 1) return *found;
  if (!ids.empty())
    return Error(ErrorCode::invalid_argument, fmt::format("{} pipelines are named {}. Hint: pass an id instead: {}",
                                                          ids.size(), wanted, fmt::join(ids, " or ")));
  return Error(
      ErrorCode::not_found,
      fmt::format("no pipeline has the name or id {}. Hint: `varpulis pipelines` lists the pipelines", wanted));
}

Result<Pipeline> find_pipeline(Client& server, const std::string& wanted) {
  VARPULIS_TRY(const std::vector<Pipeline> programs, list_pipelines(server));
  return choose_pipeline(programs, wanted);
}

Result<std::string> pipeline_source(Client& server, const Pipeline& program) {
  if (program.all.find("source_omitted") == nullptr) return text_member(program.all, "source");
  VARPULIS_TRY(const data::Map whole, server.ask("GET", program.path()));
  return text_member(whole, "source");
}

ApiResult<Client::Answer> deploy_source(Client& server, std::string_view name, std::string_view source,
                                        const Pipeline* former, JsonObject settings) {
  const std::string body = settings.set("name", name).set("source", source).text();
  return server.call("POST", former == nullptr ? std::string(programs_path) : former->path("/reload"), body);
}

Result<void> remove_pipeline(Client& server, const Pipeline& program) {
  VARPULIS_CHECK(server.ask("DELETE", program.path()));
  return {};
}

}  // namespace varpulis::api_client
