#include "apps/varpulis/remote/group_file.h"

#include <filesystem>

#include <yaml-cpp/yaml.h>

#include "api_client/path.h"
#include "apps/varpulis/remote/remote_text.h"
#include "base/display_width.h"
#include "base/json_writer.h"
#include "data/members.h"
#include "os/path.h"
#include "os/text_file.h"

namespace varpulis::app {
namespace {

constexpr std::string_view groups_path = "/api/v1/cluster/pipeline-groups";

class GroupFile {
 public:
  [[nodiscard]] static Result<GroupFile> read(const std::string& path) {
    VARPULIS_TRY(const std::string text, os::read_file(path));
    try {
      GroupFile file(path, YAML::Load(text));
      VARPULIS_CHECK(file.check_fields(file.root_, {"name", "pipelines", "routes"}));
      return file;
    } catch (const YAML::Exception& error) {
      return Error(ErrorCode::invalid_data,
                   fmt::format("{}:{}: invalid YAML: {}. Hint: check the indentation, and quote `*`", path,
                               error.mark.line + 1, error.msg));
    }
  }

  [[nodiscard]] std::string name() const {
    return root_["name"] ? root_["name"].Scalar() : std::filesystem::path(path_).stem().string();
  }

  [[nodiscard]] Result<std::string> request(const std::string& group, Session& session) const {
    JsonList pipelines, routes;
    for (const YAML::Node& each : root_["pipelines"]) {
      VARPULIS_CHECK(check_fields(
          each, {"name", "file", "source", "worker_affinity", "replicas", "partition_key", "partition_mode"}));
      if (each["file"].IsDefined() == each["source"].IsDefined())
        return wrong(each, "a pipeline needs one program. Hint: set either `file` or `source`");
      VARPULIS_TRY(const JsonObject pipeline, object_of(each, session));
      pipelines.add(pipeline);
    }
    for (const YAML::Node& each : root_["routes"]) {
      VARPULIS_CHECK(check_fields(each, {"from_pipeline", "to_pipeline", "event_types", "transport", "nats_subject",
                                         "mqtt_topic", "mqtt_broker", "mqtt_profile"}));
      VARPULIS_TRY(const JsonObject route, object_of(each, session));
      routes.add(route);
    }
    return JsonObject().set("name", group).set("pipelines", pipelines).set("routes", routes).text();
  }

 private:
  GroupFile(std::string path, const YAML::Node& root) : path_(std::move(path)), root_(root) {}

  [[nodiscard]] Error wrong(const YAML::Node& at, std::string_view message) const {
    return {ErrorCode::invalid_data, fmt::format("{}:{}: {}", path_, std::max(at.Mark().line, 0) + 1, message)};
  }

  [[nodiscard]] Result<void> check_fields(const YAML::Node& node, const std::vector<std::string_view>& known) const {
    const std::string hint = fmt::format("Hint: the fields are {}", fmt::join(known, ", "));
    if (!node.IsMap()) return wrong(node, "expected a mapping. " + hint);
    for (const auto& field : node) {
      const std::string key = field.first.Scalar();
      if (std::ranges::find(known, key) == known.end())
        return wrong(field.first, fmt::format("unknown field `{}`. {}", key, hint));
      const bool is_list = key == "pipelines" || key == "routes" || key == "event_types";
      if (is_list ? !field.second.IsSequence() : !field.second.IsScalar())
        return wrong(field.first, fmt::format("`{0}` has the wrong type. Hint: write `{0}: {1}`", key,
                                              is_list ? "[A, B]" : "VALUE"));
    }
    return {};
  }

  [[nodiscard]] Result<JsonObject> object_of(const YAML::Node& node, Session& session) const {
    JsonObject object;
    for (const auto& field : node) {
      const std::string key = field.first.Scalar(), value = field.second.Scalar();
      if (key == "file") {
        VARPULIS_TRY(
            const RemoteText program,
            RemoteText::read(os::with_slashes((std::filesystem::path(path_).parent_path() / value).string()), session));
        object.set("source", program.text());
      } else if (key == "event_types") {
        object.set(key, JsonList::of(field.second, [](const YAML::Node& type) { return type.Scalar(); }));
      } else if (std::int64_t count = 0;
                 key == "replicas" && YAML::convert<std::int64_t>::decode(field.second, count)) {
        object.set(key, count);
      } else {
        object.set(key, value);
      }
    }
    return object;
  }

  std::string path_;
  YAML::Node root_;
};

Result<std::vector<std::string>> ids_of_groups(api_client::Client& server, const std::string& name) {
  constexpr std::size_t page_size = 50;
  std::vector<std::string> ids;
  for (std::size_t offset = 0;; offset += page_size) {
    VARPULIS_TRY(const data::Map page,
                 server.ask("GET", fmt::format("{}?limit={}&offset={}", groups_path, page_size, offset)));
    const std::vector<data::Map> groups = objects_member(page, "pipeline_groups");
    for (const data::Map& each : groups) {
      if (text_member(each, "name") == name) ids.push_back(text_member(each, "id"));
    }
    if (groups.size() < page_size) return ids;
  }
}

std::string deployed_group_text(const data::Map& group) {
  const auto of = [](const data::Map& object, std::string_view name) { return one_line(text_member(object, name)); };
  std::string text =
      fmt::format("Group {} is {}.\n  ID:       {}\n", of(group, "name"), of(group, "status"), of(group, "id"));
  for (const data::Map& each : objects_member(group, "placements"))
    text += fmt::format("  Pipeline: {} ({})\n", of(each, "pipeline_name"), of(each, "worker_id"));
  for (const data::Map& each : objects_member(group, "routes"))
    text += fmt::format("  Route:    {} -> {} ({})\n", of(each, "source_pipeline"), of(each, "target_pipeline"),
                        of(each, "transport"));
  return text;
}

}  // namespace

bool is_group_file(std::string_view path) {
  return path.ends_with(".yaml") || path.ends_with(".yml") || path.ends_with(".json");
}

Result<std::string> deploy_group_file(const Invocation& invocation, const std::string& path, Session& session) {
  VARPULIS_TRY(const GroupFile file, GroupFile::read(path));
  const std::string name = invocation.has("name") ? invocation.text("name") : file.name();
  VARPULIS_TRY(const std::string request, file.request(name, session));
  VARPULIS_TRY(const Remote remote, open_remote(invocation, session));
  VARPULIS_TRY(const std::vector<std::string> namesakes, ids_of_groups(*remote.server, name));
  if (!namesakes.empty() && !invocation.has("new")) {
    return Error(ErrorCode::already_exists,
                 fmt::format("group {} already exists. Hint: update one of its programs with `varpulis deploy FILE "
                             "--name PIPELINE`, or delete the group and its state with `varpulis undeploy {}`",
                             name, path));
  }
  VARPULIS_TRY(const data::Map group, remote.server->ask("POST", groups_path, request));
  return deployed_group_text(group);
}

Result<std::string> undeploy_group_file(const Invocation& invocation, const std::string& path, Session& session) {
  VARPULIS_TRY(const GroupFile file, GroupFile::read(path));
  VARPULIS_TRY(const Remote remote, open_remote(invocation, session));
  VARPULIS_TRY(const std::vector<std::string> ids, ids_of_groups(*remote.server, file.name()));
  if (ids.size() != 1) {
    return Error(
        ErrorCode::not_found,
        fmt::format(
            "expected one group named {0}, found {1}. Hint: GET {2} lists the groups, and DELETE {2}/ID deletes one",
            file.name(), ids.size(), groups_path));
  }
  VARPULIS_CHECK(remote.server->ask("DELETE", fmt::format("{}/{}", groups_path, api_client::path_part(ids.front()))));
  return fmt::format("Group {} deleted.\n", file.name());
}

}  // namespace varpulis::app
