#include "node/members/member.h"

#include "codec/json_answer.h"
#include "data/members.h"

namespace varpulis::node {
namespace {

constexpr std::int64_t member_form = 1;
constexpr const char* member_file_name = "member.json";

Member member_from(const data::Map& object) {
  return {.node = static_cast<std::uint64_t>(number_member(object, "node")),
          .name = text_member(object, "name"),
          .url = text_member(object, "url"),
          .host = text_member(object, "host"),
          .ports = static_cast<std::uint16_t>(number_member(object, "ports")),
          .release = text_member(object, "release"),
          .feature_level = static_cast<std::uint64_t>(number_member(object, "feature_level"))};
}

}  // namespace

JsonObject member_json(const Member& member) {
  JsonObject json;
  json.set("node", member.node).set("name", member.name).set("url", member.url);
  if (member.feature_level != 0) json.set("feature_level", member.feature_level);
  return json.set("host", member.host).set("ports", member.ports).set("release", member.release);
}

std::vector<Member> members_in(const data::Map& object) {
  std::vector<Member> members;
  for (const data::Map& each : objects_member(object, "members")) members.push_back(member_from(each));
  return members;
}

Result<void> write_member(cluster::KeyValues& keys, cluster::Scheduler& scheduler, const Member& member) {
  const std::string key = fmt::format("m/{}", member.node);
  return keys.apply(scheduler, {.operations = {{.key = key, .value = member_json(member).text()}}});
}

Result<std::vector<Member>> read_members(cluster::KeyValues& keys, cluster::Scheduler& scheduler) {
  VARPULIS_TRY(const cluster::KeyValues::Page page, keys.read_and_wait(scheduler, cluster::keys_below("m/")));
  std::vector<Member> members;
  for (const cluster::KeyValues::Row& row : page.rows) {
    const Result<data::Map> object = codec::read_answer(row.value);
    if (!object)
      return Error(ErrorCode::invalid_argument,
                   fmt::format("etcd key {} is not a valid coordinator record: {}. Hint: check that no other "
                               "application or newer release writes under --etcd-prefix",
                               row.key, object.error().message()));
    members.push_back(member_from(*object));
  }
  std::ranges::sort(members, {}, &Member::node);
  return members;
}

std::vector<Member> members_with(std::vector<Member> members, const Member& own) {
  std::erase_if(members, [&own](const Member& each) { return each.node == own.node; });
  members.push_back(own);
  std::ranges::sort(members, {}, &Member::node);
  return members;
}

Result<MemberFile> read_member_file(const std::string& folder) {
  VARPULIS_TRY(const std::optional<data::Map> object, read_form(folder, member_file_name, member_form));
  if (!object) return MemberFile();
  return MemberFile{.node = static_cast<std::uint64_t>(number_member(*object, "node")),
                    .ports = static_cast<std::uint16_t>(number_member(*object, "ports")),
                    .authority_key = Secret(text_member(*object, "authority_key")),
                    .etcd_id = text_member(*object, "etcd_id"),
                    .is_replaced = truth_member(*object, "is_replaced"),
                    .members = members_in(*object)};
}

Result<void> write_member_file(const std::string& folder, const MemberFile& file) {
  JsonObject json;
  json.set("form", member_form).set("node", file.node).set("ports", file.ports);
  json.set("authority_key", file.authority_key.reveal()).set("etcd_id", file.etcd_id);
  json.set("is_replaced", file.is_replaced).set("members", members_json(file.members));
  return write_private(folder, member_file_name, json.text() + "\n");
}

}  // namespace varpulis::node
