#pragma once
// What a loadable part offers that gives events to `.from` or takes rows of `.to`: tables of C functions.
//
// A part knows one connection and waits in its calls, for about a second at most. Threads, queues, pauses between attempts, and what was sent already,
// are the business of the callers (src/connect/loaded_source.h, loaded_sink.h). Each object is used by one thread at a
// time.
#include <cstddef>
#include <cstdint>

#include "client/lookup_abi.h"

extern "C" {

/// Parameters of one `.from` or `.to`, with those of the declaration. For `.from`, `event_type` is the type before it.
struct varpulis_settings {
  const varpulis_setting* settings;
  std::size_t count;
};

/// The state of a bearer token that the program keeps current. Valid during the call that passes it.
struct varpulis_token {     // NOLINT(readability-identifier-naming): a name of the C ABI
  varpulis_text value;      // the latest one, which may have expired; empty: none was issued yet
  std::int64_t expires_ms;  // since 1970
  varpulis_settings extensions;
  varpulis_text failure;  // why there is no newer one; empty: the last attempt succeeded
};
// NOLINTNEXTLINE(readability-identifier-naming): a name of the C ABI
using varpulis_take_token = void (*)(void* to, const varpulis_token* token);

/// Thread-safe; outlives the source or sink. `take` must not call these functions.
struct varpulis_tokens {  // NOLINT(readability-identifier-naming): a name of the C ABI
  void* from;
  /// Calls `take` at once, and then from another thread after each attempt to renew the token, until unsubscribe().
  void (*subscribe)(void* from, void* to, varpulis_take_token take);
  void (*unsubscribe)(void* from, void* to);
  /// A server has rejected the token, which is therefore renewed early.
  void (*reject)(void* from);
  varpulis_text rejection_hint;
};

/// The program that asks.
struct varpulis_host {
  varpulis_text connector;        // its name there
  varpulis_text identity;         // of the program's state, for ever: by this the other side may know it again; empty: it has none
  const varpulis_egress* egress;  // null: every address and file can be used
  std::uint64_t generation;       // of sinks, as in src/catalog/sink.h
  const varpulis_tokens* tokens;  // null: the program supplies none
  /// Whether the regular expression matches in the text. Any thread.
  bool (*matches)(varpulis_text pattern, varpulis_text text);
};

enum varpulis_result : int {
  varpulis_fine,
  varpulis_not_now,  // the text says why; it is tried again after a pause, with a new connection if need be
  varpulis_never,    // the text says why: trying again would change nothing, and the user has to act
};

/// How far one part of a source was taken, as the source finds it again: a partition, a table. Without a place the other side keeps what is not confirmed.
struct varpulis_place {
  varpulis_text part, place;
};

inline constexpr std::int64_t varpulis_no_time = INT64_MIN;

/// A message as it came.
struct varpulis_message {
  varpulis_text payload;
  varpulis_text topic;    // under which it came
  std::int64_t time;      // when it was written, ns since 1970; varpulis_no_time: unknown
  varpulis_text members;  // what else is known, as members of a JSON object whose names begin with `_`: `"_key": "a", "_partition": 3`
};

/// As SplitState in src/catalog/split_port.h.
// NOLINTNEXTLINE(readability-identifier-naming): a C interface
enum varpulis_split_state : std::uint8_t { varpulis_caught_up, varpulis_behind, varpulis_unreachable, varpulis_closed };

/// Takes what a source has. Everything that is passed is copied.
struct varpulis_taker {
  void* to;
  /// `place` is behind the last of the messages.
  void (*take)(void* to, const varpulis_message* messages, std::size_t count, varpulis_place place);
  /// What the operator on duty should know, a sentence.
  void (*tell)(void* to, varpulis_text text);
  /// How many messages of a part the other side has beyond those that were taken; now and then, where it is known.
  void (*behind)(void* to, varpulis_text part, std::uint64_t count);

  // As SplitPort in src/catalog/split_port.h. Each poll() is one round.
  void (*set_state)(void* to, varpulis_text split, varpulis_split_state state);
  bool (*is_paused)(void* to, varpulis_text split);
  void (*select)(void* to, varpulis_text split);
  bool is_survey;
};

struct varpulis_source_client {
  /// Does not connect. `subscriptions` are all `.from` of one connector, `places` those of an earlier run. Null: the text says why.
  void* (*open)(const varpulis_settings* subscriptions, std::size_t count, const varpulis_host* host, const varpulis_place* places, std::size_t place_count,
                varpulis_take_text take, void* to);
  /// Connects if it is not, waits so long for messages, and hands over what there is: some thousand at most.
  varpulis_result (*poll)(void* source, std::int64_t wait_ms, const varpulis_taker* taker, varpulis_take_text take, void* to);
  /// The messages up to this number, counted from 1 since open(), are safe: the other side may forget them. Null: it need not know.
  void (*confirm)(void* source, std::uint64_t number);
  /// Tells by `behind` how far it is, while the program has no room for more and poll() is not called. Null: it does not know.
  void (*look)(void* source, const varpulis_taker* taker);
  void (*close)(void* source);
};

/// A row for a sink.
struct varpulis_record {
  varpulis_text topic;    // where it goes, as the parameter `topic` or what the sink has in its place says
  varpulis_text key;      // what belongs together; empty: nothing is said
  varpulis_text payload;  // in the format that the program asks for, mostly a JSON object
  varpulis_text headers;  // name and value of each, as texts of client/packed_members.h
};

/// Of last_number(): the other side cannot say it, but knows records that come again by run and number, and drops them.
inline constexpr std::uint64_t varpulis_unknown_number = UINT64_MAX;

struct varpulis_sink_client {
  /// Does not connect. Null: the text says why.
  void* (*open)(const varpulis_settings* settings, const varpulis_host* host, varpulis_take_text take, void* to);
  /// For sinks that keep the number of the last record beside the data, so that none comes twice; others have none. Called before the first send() and
  /// after each that failed: `run` names the numbers, `last` comes with the number that the program knows of, and becomes the last one that the other side
  /// has, 0 without any.
  varpulis_result (*last_number)(void* sink, varpulis_text run, std::uint64_t* last, varpulis_take_text take, void* to);
  /// Sends records, in their order, and waits until the other side has stored them. They have the numbers from `first` on, without gaps. `taken` becomes how
  /// many it has. With fewer than `count`, `varpulis_fine` says that it never takes the next one, and the text why: that one is passed over.
  /// Its number must not be stored, because its dead letter is not durable yet.
  /// varpulis_never: another process writes under the same `run`, or has taken it over.
  varpulis_result (*send)(void* sink, const varpulis_record* records, std::size_t count, std::uint64_t first, std::size_t* taken, varpulis_take_text take, void* to);
  void (*close)(void* sink);
  std::size_t records_max;  // in one send()
  std::int64_t gather_ms;   // how long records may wait for others to come along; where each send() is dear
};

struct varpulis_connector {
  const varpulis_source_client* source;  // null: it gives no events
  const varpulis_sink_client* sink;      // null: it takes no rows
  /// Connects and signs in as a program with these settings would. Sends nothing and takes nothing. The text is what it found, or why not.
  varpulis_result (*reach)(const varpulis_settings* settings, const varpulis_host* host, varpulis_take_text take, void* to);
};

/// The entry point of such a part: by the connector type, as a part may have several. Null: it has another one. The number counts versions of this header.
[[gnu::visibility("default")]] const varpulis_connector* varpulis_connector_4(varpulis_text type);
}

namespace varpulis::client {
inline constexpr const char* connector_symbol = "varpulis_connector_4";
}
