#include "apps/varpulis/cluster/machine/machine_file.h"

#include "apps/varpulis/backup/backup_store.h"
#include "apps/varpulis/cluster/members/member_file.h"
#include "apps/varpulis/cluster/members/member_keys.h"
#include "apps/varpulis/remote/answer_members.h"
#include "base/base64.h"
#include "cluster/transport/etcd_client.h"
#include "connect/json_answer.h"
#include "journal/small_objects.h"

namespace varpulis::app {
namespace {

constexpr std::int64_t machine_form = 1;
constexpr const char* machine_file_name = "machine.json";
constexpr std::string_view join_token_prefix = "varpulis1.";

/// Members of a JSON object.
std::string invitation_members(const Invitation& of, const std::string& coordinators) {
  return fmt::format(R"("secret":{},"key":{},"store":{},"members":{})", json_quoted(of.secret), json_quoted(of.key),
                     json_quoted(of.store), coordinators);
}

Invitation invitation_in(const data::Map& object) {
  return {.secret = text_member(object, "secret"),
          .key = text_member(object, "key"),
          .store = text_member(object, "store"),
          .coordinators = members_in(object)};
}

}  // namespace

std::string token_of(const Invitation& invitation) {
  std::vector<std::string> engines;
  engines.reserve(invitation.coordinators.size());
  for (const Member& each : invitation.coordinators)
    engines.push_back(fmt::format(R"({{"host":{},"ports":{}}})", json_quoted(each.host), each.ports));
  const std::string members = invitation_members(invitation, fmt::format("[{}]", fmt::join(engines, ",")));
  return std::string(join_token_prefix) + to_base64("{" + members + "}", base64_url);
}

Result<Invitation> read_token(std::string_view token) {
  const std::optional<std::string> json = token.starts_with(join_token_prefix)
                                              ? from_base64(token.substr(join_token_prefix.size()), base64_url)
                                              : std::nullopt;
  if (const Result<data::Map> object = connect::read_answer(json.value_or("")); object) {
    Invitation invitation = invitation_in(*object);
    if (!invitation.secret.empty() && !invitation.key.empty() && !invitation.coordinators.empty()) return invitation;
  }
  return Error(ErrorCode::invalid_argument,
               "this is no whole token: `varpulis cluster token` on a machine of the cluster prints it");
}

Result<std::optional<MachineFile>> read_machine_file(const std::string& folder) {
  VARPULIS_TRY(const std::optional<data::Map> object, read_form(folder, machine_file_name, machine_form));
  if (!object) return std::optional<MachineFile>();
  return std::optional(MachineFile{.id = text_member(*object, "id"),
                                   .cluster = invitation_in(*object),
                                   .has_joined = truth_member(*object, "has_joined"),
                                   .node = static_cast<std::uint64_t>(number_member(*object, "node")),
                                   .name = text_member(*object, "name"),
                                   .address = text_member(*object, "address"),
                                   .port = number_member(*object, "port"),
                                   .worker_port = number_member(*object, "worker_port"),
                                   .engine_port = number_member(*object, "engine_port"),
                                   .coordinator_options = text_member(*object, "coordinator_options"),
                                   .worker_options = text_member(*object, "worker_options")});
}

Result<void> write_machine_file(const std::string& folder, const MachineFile& file) {
  std::string text =
      fmt::format(R"({{"form":{},"id":{},"has_joined":{},"node":{},"name":{},"address":{},)", machine_form,
                  json_quoted(file.id), file.has_joined, file.node, json_quoted(file.name), json_quoted(file.address));
  text += fmt::format(R"("port":{},"worker_port":{},"engine_port":{},"coordinator_options":{},"worker_options":{},)",
                      file.port, file.worker_port, file.engine_port, json_quoted(file.coordinator_options),
                      json_quoted(file.worker_options));
  text += invitation_members(file.cluster, members_json(file.cluster.coordinators)) + "}\n";
  return write_object(*folder_store(folder), machine_file_name, std::move(text));
}

}  // namespace varpulis::app
