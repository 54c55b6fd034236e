#pragma once
// The files of a node. They contain keys, so only their owner may read them.
#include "base/json_writer.h"
#include "base/result.h"
#include "data/members.h"

namespace varpulis::node {

/// In the state directory of a coordinator, and as a prefix in etcd.
inline constexpr std::string_view coordinator_folder = "coordinator";
/// The records of a server or a single coordinator; the file that marks the state of a coordinator or a worker.
inline constexpr std::string_view directory_file = "tenancy.db", role_file = "varpulis-role";

/// Atomic and durable. Creates the directory if necessary.
[[nodiscard]] Result<void> write_private(const std::string& folder, std::string_view name, std::string_view text);
[[nodiscard]] inline JsonObject compact_object() { return JsonObject(JsonStyle::compact); }
/// A JSON object whose member `form` is at most `form_max`; none: there is no such file.
[[nodiscard]] Result<std::optional<data::Map>> read_form(const std::string& folder, const std::string& name,
                                                         std::int64_t form_max);
/// With its parents; for its owner alone.
[[nodiscard]] Result<void> make_private_folder(const std::string& folder);
/// It is there afterwards, has nothing, and is for its owner alone.
[[nodiscard]] Result<void> make_empty_folder(const std::string& folder);
/// Low, because JetStream has to run in order to purge its own data.
inline constexpr std::uint64_t required_disk_bytes = std::uint64_t{4} << 20U;
/// Of the disk on which `directory` is or would be created. None: it is unknown, or the path is empty.
[[nodiscard]] std::optional<std::uint64_t> free_disk_space(const std::string& directory);
/// Fails only if the disk is known to be full: other faults of `directory` are reported by the code that uses it.
[[nodiscard]] Result<void> check_disk_space(const std::string& directory);

}  // namespace varpulis::node
