#pragma once
// What coordinators say of themselves, as JSON and as the keys `m/<node>`.
#include "base/secret.h"
#include "cluster/etcd/key_values.h"
#include "data/value.h"
#include "node/directory.h"
#include "node/own_addresses.h"

namespace varpulis::node {

/// Of a cluster that machines join one by one.
inline constexpr std::size_t coordinators_wanted = 3;

/// What each coordinator says of itself, in the key `m/<node>`.
struct Member {
  std::uint64_t node = 0;  // from 1
  std::string name = {};
  std::string url = {};     // of its routes
  std::string host = {};    // of its engines
  std::uint16_t ports = 0;  // the first of four: etcd for clients, etcd for members, NATS for clients, NATS for servers
  std::string release = {};
  std::uint64_t feature_level = 0;  // see cluster/releases.h

  bool operator==(const Member&) const = default;
};

[[nodiscard]] JsonObject member_json(const Member& member);
[[nodiscard]] inline JsonList members_json(const std::vector<Member>& all) { return JsonList::of(all, &member_json); }
/// Those of the array `members` of this object.
[[nodiscard]] std::vector<Member> members_in(const data::Map& object);

/// Both wait, and make one attempt.
[[nodiscard]] Result<void> write_member(cluster::KeyValues& keys, cluster::Scheduler& scheduler, const Member& member);
/// By node.
[[nodiscard]] Result<std::vector<Member>> read_members(cluster::KeyValues& keys, cluster::Scheduler& scheduler);

/// By node, with `own` in place of another one of its node.
[[nodiscard]] std::vector<Member> members_with(std::vector<Member> members, const Member& own);

[[nodiscard]] inline std::string etcd_client_url(const Member& of) { return url_at("https", of.host, of.ports); }
[[nodiscard]] inline std::string etcd_peer_url(const Member& of) { return url_at("https", of.host, of.ports + 1U); }

/// What a coordinator remembers of its cluster. It lies outside the data of etcd, and so tells when those are lost.
struct MemberFile {
  std::uint64_t node = 0;
  std::uint16_t ports = 0;
  Secret authority_key = {};  // empty: it has never been in a cluster
  std::string etcd_id = {};   // of the member whose data it has, or had
  bool is_replaced = false;   // etcd no longer has that member
  std::vector<Member> members = {};

  [[nodiscard]] bool has_cluster() const { return !authority_key.empty(); }
  bool operator==(const MemberFile&) const = default;
};

/// An empty one where the folder has none.
[[nodiscard]] Result<MemberFile> read_member_file(const std::string& folder);
[[nodiscard]] Result<void> write_member_file(const std::string& folder, const MemberFile& file);

}  // namespace varpulis::node
