#pragma once
// The calls from a coordinator to a worker beside those of hosting/calls.h, and the wire form of their values.
#include "cluster/protocol.h"
#include "hosting/alerts.h"
#include "hosting/calls.h"
#include "hosting/forwarded_request.h"
#include "hosting/results.h"

namespace varpulis::cluster {

struct TakeCall {
  static constexpr std::string_view name = "take";
  using Answer = std::vector<Outcome<hosting::Taken>>;
  std::string program;
  std::vector<hosting::ForwardedRequest> requests = {};
  std::string followed = {};  // the owner, where it has listeners: they must not miss the results of these events
  std::optional<Endpoint> sender = {};  // the worker that has those listeners; none: the leader
  /// By request: an id that is the same in the sender's retries, but not in the client's. Earlier releases send none.
  std::vector<std::string> deliveries = {};
};
struct CountLettersCall {
  static constexpr std::string_view name = "count-letters";
  using Answer = std::vector<std::uint64_t>;
  std::vector<std::string> programs;
};
/// Not about a program: the machine is to start its processes anew, if it has something that watches them.
struct RestartCall {
  static constexpr std::string_view name = "restart";
  using Answer = Nothing;
  bool is_dry_run = false;
};
/// Shows the leader and the worker that calls, and so events, get through.
struct ProbeCall {
  static constexpr std::string_view name = "probe";
  using Answer = Nothing;
  bool is_retry = false;  // the leader got no response to the previous probe on this path
};
/// Forwards a call to a worker that the leader cannot reach directly.
struct ForwardCall {
  static constexpr std::string_view name = "forward";
  using Answer = std::string;  // as from Link::send()
  Endpoint target;
  std::string call, bytes;
};

/// The other way: what a worker sends for listeners.
struct RelayedResults {
  std::string owner;
  hosting::Results results;
};

/// Between workers: replaces the list of tenants whose results the subscriber receives, by ResultsCall.
struct SubscribeCall {
  static constexpr std::string_view name = "subscribe";
  using Answer = Nothing;
  Endpoint subscriber;
  std::vector<std::string> owners;
};
struct ResultsCall {
  static constexpr std::string_view name = "results";
  using Answer = Nothing;
  std::vector<RelayedResults> results;
};

auto members(Wire /*wire*/, A<SubscribeCall> auto& of) { return std::tie(of.subscriber, of.owners); }
auto members(Wire /*wire*/, A<ResultsCall> auto& of) { return std::tie(of.results); }
auto members(Wire /*wire*/, A<TakeCall> auto& of) {
  return std::tie(of.program, of.requests, of.followed, of.sender, of.deliveries);
}
auto members(Wire /*wire*/, A<CountLettersCall> auto& of) { return std::tie(of.programs); }
auto members(Wire /*wire*/, A<RestartCall> auto& of) { return std::tie(of.is_dry_run); }
auto members(Wire /*wire*/, A<ProbeCall> auto& of) { return std::tie(of.is_retry); }
auto members(Wire /*wire*/, A<ForwardCall> auto& of) { return std::tie(of.target, of.call, of.bytes); }
auto members(Wire /*wire*/, A<RelayedResults> auto& of) { return std::tie(of.owner, of.results); }

auto members(Wire /*wire*/, A<hosting::ForwardedRequest> auto& of) { return std::tie(of.key, of.events, of.ids); }
auto members(Wire /*wire*/, A<hosting::Taken> auto& of) {
  return std::tie(of.results, of.bad_records, of.repeated, of.is_conflict);
}
auto members(Wire /*wire*/, A<hosting::Snapshot> auto& of) { return std::tie(of.bytes, of.events); }
auto members(Wire /*wire*/, A<hosting::Recent> auto& of) { return std::tie(of.results, of.alerts, of.notes); }
auto members(Wire /*wire*/, A<hosting::Replay> auto& of) { return std::tie(of.filter, of.all_to_input, of.mended); }
auto members(Wire /*wire*/, A<hosting::Results> auto& of) { return std::tie(of.kind, of.text, of.count, of.program); }
auto members(Wire /*wire*/, A<hosting::Sample> auto& of) { return std::tie(of.rows, of.seen); }
auto members(Wire /*wire*/, A<engine::StateQuery> auto& of) { return std::tie(of.stream, of.key, of.after, of.limit); }
auto members(Wire /*wire*/, A<engine::StateShare> auto& of) { return std::tie(of.task, of.tasks, of.is_hashed); }
auto members(Wire /*wire*/, A<engine::StatePage> auto& of) { return std::tie(of.totals, of.entries, of.has_more); }
auto members(Wire /*wire*/, A<engine::StatePage::Total> auto& of) { return std::tie(of.stream, of.kind, of.entries); }
auto members(Wire /*wire*/, A<engine::StatePage::Entry> auto& of) { return std::tie(of.cursor, of.json); }
auto members(Wire /*wire*/, A<hosting::CheckpointFile> auto& of) { return std::tie(of.name, of.bytes, of.saved_at); }
auto members(Wire /*wire*/, A<state::BlobName> auto& of) {
  return std::tie(of.stream, of.part, of.version, of.key, of.fingerprint);
}
auto members(Wire /*wire*/, A<hosting::Alert> auto& of) {
  return std::tie(of.rule, of.key, of.time, of.fingerprint, of.summary, of.details, of.values, of.position,
                  of.is_silenced, of.resolve_after, of.trackers);
}
auto members(Wire /*wire*/, A<hosting::Alerts> auto& of) {
  return std::tie(of.program, of.list, of.missed, of.may_be_repeated, of.resolutions);
}
auto members(Wire /*wire*/, A<live::Stretch> auto& of) {
  return std::tie(of.from, of.until, of.events_max, of.bytes_max);
}
auto members(Wire /*wire*/, A<live::RecentEvents> auto& of) {
  return std::tie(of.lines, of.count, of.first, of.last, of.is_cut);
}

auto members(Wire /*wire*/, A<letters::Filter> auto& of) {
  return std::tie(of.ids, of.connector, of.cause, of.from, of.until);
}
auto members(Wire /*wire*/, A<letters::Letter> auto& of) {
  return std::tie(of.id, of.timestamp, of.connector, of.target, of.source, of.line, of.offset, of.input, of.from,
                  of.cause, of.record, of.is_damaged);
}
auto members(Wire /*wire*/, A<letters::Letters::Page> auto& of) { return std::tie(of.letters, of.total); }
auto members(Wire /*wire*/, A<letters::Replayed::Failure> auto& of) { return std::tie(of.id, of.cause); }
auto members(Wire /*wire*/, A<letters::Replayed> auto& of) {
  return std::tie(of.accepted, of.failed, of.left, of.failures);
}

}  // namespace varpulis::cluster
