#pragma once
// Calls from the merging task of a partitioned pipeline to the worker of one of its tasks.
//
// A session is one copy of a task. Its id is never reused, so a stale owner can only change its own copies.
#include <optional>
#include <string>
#include <vector>

#include "cluster/wire.h"

namespace varpulis::cluster {

/// Everything from which a worker builds a task.
struct TaskDefinition {
  std::string release = {};
  std::string tenant = {}, name = {}, source = {};  // of the pipeline
  std::uint32_t index = 0, count = 1;
  std::string settings = {};  // as in engine::TaskSpec

  static auto wire_members(auto& of) {
    return std::tie(of.release, of.tenant, of.name, of.source, of.index, of.count, of.settings);
  }
};

struct TaskReplies {
  std::vector<std::string> replies = {};
  std::optional<std::string> snapshot = {};  // the state after the last request
  std::uint64_t state_bytes = 0;
  bool is_snapshot_deferred = false;  // ReadTaskSnapshotCall returns it

  static auto wire_members(auto& of) {
    return std::tie(of.replies, of.snapshot, of.state_bytes, of.is_snapshot_deferred);
  }
};

/// A session has one call in flight. A repeated call gets the same response and is not executed again.
struct RunTaskCall {
  static constexpr std::string_view name = "run-task";
  using Answer = TaskReplies;
  std::string session = {};
  std::uint64_t sequence = 0;  // call 0 opens the session, from the next two members
  std::optional<TaskDefinition> definition = {};
  std::string snapshot = {};
  std::vector<std::string> replayed = {};  // requests whose replies the caller already has
  std::vector<std::string> requests = {};
  bool wants_snapshot = false, may_defer_snapshot = false;

  static auto wire_members(auto& of) {
    return std::tie(of.session, of.sequence, of.definition, of.snapshot, of.replayed, of.requests, of.wants_snapshot,
                    of.may_defer_snapshot);
  }
};

struct SnapshotChunk {
  std::string bytes = {};
  std::uint64_t total_bytes = 0;

  static auto wire_members(auto& of) { return std::tie(of.bytes, of.total_bytes); }
};

/// Reads the snapshot that the call `sequence` has deferred, once, beside the later calls of the session.
struct ReadTaskSnapshotCall {
  static constexpr std::string_view name = "read-task-snapshot";
  using Answer = SnapshotChunk;
  std::string session = {};
  std::uint64_t sequence = 0, offset = 0;

  static auto wire_members(auto& of) { return std::tie(of.session, of.sequence, of.offset); }
};

/// Renews a session, and distinguishes a slow task from a lost one. Fails if the worker cannot run the task.
struct PingTaskCall {
  static constexpr std::string_view name = "ping-task";
  enum class Answer : std::uint8_t { unknown, idle, busy };
  std::string session = {}, release = {};

  static auto wire_members(auto& of) { return std::tie(of.session, of.release); }
};

struct CloseTaskCall {
  static constexpr std::string_view name = "close-task";
  using Answer = Nothing;
  std::string session = {};

  static auto wire_members(auto& of) { return std::tie(of.session); }
};

}  // namespace varpulis::cluster
