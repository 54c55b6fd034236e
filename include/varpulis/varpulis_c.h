#pragma once
// The C API of Varpulis (C99). Link with -lvarpulis_c, or with the CMake target varpulis::c.
//
// ABI: libvarpulis_c.so.1 only gains functions, options, status codes and JSON members. The structs never change.
// Errors: no exception crosses this interface. A null pointer is VARPULIS_INVALID_ARGUMENT unless it is documented.
// Threads: programs and outputs are immutable. An engine accepts one call at a time, from any thread.
// Lifetime: handles, buffers and streams are independent of each other. The free functions accept null.
// Options: a null-terminated array of "name=value" strings, or null. A flag is "name". Strings are UTF-8.
//
// Typed JSON extends JSON by objects with one member, for values that JSON lacks: "$vpl.timestamp" (nanoseconds since
// 1970 UTC), "$vpl.duration" (nanoseconds) and "$vpl.float" ("nan", "inf" or "-inf").
// NOLINTBEGIN(readability-identifier-naming, modernize-*)
#include <stddef.h>
#include <stdint.h>

#ifdef __GNUC__
#define VARPULIS_API __attribute__((visibility("default")))
#else
#define VARPULIS_API
#endif

#ifdef __cplusplus
extern "C" {
#endif

// The Arrow C data and stream interfaces. Their specification fixes the layout and the guards.
#ifndef ARROW_C_DATA_INTERFACE
#define ARROW_C_DATA_INTERFACE

#define ARROW_FLAG_DICTIONARY_ORDERED 1
#define ARROW_FLAG_NULLABLE 2
#define ARROW_FLAG_MAP_KEYS_SORTED 4

struct ArrowSchema {
  const char* format;
  const char* name;
  const char* metadata;
  int64_t flags;
  int64_t n_children;
  struct ArrowSchema** children;
  struct ArrowSchema* dictionary;
  void (*release)(struct ArrowSchema*);
  void* private_data;
};

struct ArrowArray {
  int64_t length;
  int64_t null_count;
  int64_t offset;
  int64_t n_buffers;
  int64_t n_children;
  const void** buffers;
  struct ArrowArray** children;
  struct ArrowArray* dictionary;
  void (*release)(struct ArrowArray*);
  void* private_data;
};

#endif

#ifndef ARROW_C_STREAM_INTERFACE
#define ARROW_C_STREAM_INTERFACE

struct ArrowArrayStream {
  int (*get_schema)(struct ArrowArrayStream*, struct ArrowSchema* out);
  int (*get_next)(struct ArrowArrayStream*, struct ArrowArray* out);
  const char* (*get_last_error)(struct ArrowArrayStream*);
  void (*release)(struct ArrowArrayStream*);
  void* private_data;
};

#endif

typedef int32_t varpulis_status;
enum {
  VARPULIS_OK = 0,
  VARPULIS_INVALID_ARGUMENT = 1,
  VARPULIS_COMPILE_ERROR = 2,
  VARPULIS_INVALID_DATA = 3,  // malformed input or state, or a limit is exceeded
  VARPULIS_NOT_FOUND = 4,
  VARPULIS_IO_ERROR = 5,
  VARPULIS_INVALID_STATE = 6,  // the engine is finished, has failed, or is in another call
  VARPULIS_INTERRUPTED = 7,
  VARPULIS_OUT_OF_MEMORY = 8,  // after this or the next, an engine can only be freed
  VARPULIS_INTERNAL_ERROR = 9
};

typedef struct varpulis_program varpulis_program;
typedef struct varpulis_engine varpulis_engine;
typedef struct varpulis_outputs varpulis_outputs;

/// Bytes that the caller frees. A zero byte follows them.
typedef struct varpulis_buffer {
  char* data;
  size_t size;
} varpulis_buffer;

/// An Arrow stream, or else bytes, or else a path.
typedef struct varpulis_input {
  struct ArrowArrayStream* stream;  // record batches; varpulis_engine_feed() releases it, even if it fails
  const char* data;                 // the content of an event file in any format
  size_t size;
  const char* path;  // a file, directory or glob; with a stream or bytes, an optional name for messages
  /// The input options of `varpulis run`, such as "event-type=Reading", "time-field=ts" and "strict", and also
  /// "format=typed-json": one object of fields per line.
  const char* const* options;
} varpulis_input;

/// Such as "0.3.0".
VARPULIS_API const char* varpulis_version(void);
/// The message of this thread's last failed call. Valid until the next failure.
VARPULIS_API const char* varpulis_last_error(void);
VARPULIS_API void varpulis_buffer_free(varpulis_buffer* buffer);
/// Where plugins are loaded from, unless VARPULIS_PARTS is set. Call it before any thread compiles a program.
VARPULIS_API varpulis_status varpulis_set_plugin_directory(const char* directory);

/// Resolves imports, `${env:NAME}` and `${file:PATH}`. Options: "name=FILE", for diagnostics and imports; "matches",
/// to record matches; "finite", if the input will end, so that SQL emits final rows instead of updates.
/// `report` may be null. On success and on VARPULIS_COMPILE_ERROR it receives a JSON object:
/// `diagnostics` as in `varpulis check --format json`, their rendering as `text`, and `usage`, null after an error:
/// - `fields`: by event type, the fields that are read, or null for all. `time_fields`: by type, the field of `@time`.
/// - For SQL, `time_fields` has the time columns, `any_case` is true because names may differ in ASCII case, and
///   `only_table` is the type of events that specify none, or empty.
/// - `ordered`: each `operation` that is known to order the values of an input `field` (empty: the event time).
/// - `in_utc`: likewise for calendar operations without a zone. Offsets that are multiples of `period_ns` do not matter.
VARPULIS_API varpulis_status varpulis_compile(const char* source, size_t size, const char* const* options,
                                              varpulis_program** program, varpulis_buffer* report);
VARPULIS_API void varpulis_program_free(varpulis_program* program);

/// The engine opens no sources or sinks. Options, as in `varpulis run`: batch-size, seed, fuel, max-matches,
/// max-state-memory, workers, threads, idle-timeout, max-delay.
/// `state` is null, or was saved by this or another version of the program.
VARPULIS_API varpulis_status varpulis_engine_new(const varpulis_program* program, const char* const* options,
                                                 const char* state, size_t state_size, varpulis_engine** engine);
VARPULIS_API void varpulis_engine_free(varpulis_engine* engine);
/// The feeding thread calls `should_stop` between batches. If it returns nonzero, feeding ends with
/// VARPULIS_INTERRUPTED. Null removes it.
VARPULIS_API varpulis_status varpulis_engine_set_interrupt(varpulis_engine* engine, int (*should_stop)(void* context),
                                                           void* context);

/// Processes the inputs, merged by time. Option: "order=time" sorts them first, which is the default for SQL
/// with a time column. After an input error or an interrupt,
/// the events before it are processed and the engine remains usable.
/// The option "complete" also finishes the engine once reading has begun, even after an error. A single Arrow stream is
/// then held in memory, which lets a new engine skip the rows that no condition accepts.
VARPULIS_API varpulis_status varpulis_engine_feed(varpulis_engine* engine, const varpulis_input* inputs, size_t count,
                                                  const char* const* options);
/// Shorthands for one input with these input options.
VARPULIS_API varpulis_status varpulis_engine_feed_json(varpulis_engine* engine, const char* json, size_t size,
                                                       const char* const* options);
VARPULIS_API varpulis_status varpulis_engine_feed_arrow(varpulis_engine* engine, struct ArrowArrayStream* stream,
                                                        const char* const* options);
/// Advances the clock without an event, as idle time does in a live run. An earlier time has no effect.
VARPULIS_API varpulis_status varpulis_engine_advance_time(varpulis_engine* engine, int64_t time_ns);
/// Ends the input. Afterwards only outputs, messages and the summary are available.
VARPULIS_API varpulis_status varpulis_engine_finish(varpulis_engine* engine);
/// The state does not include outputs that were not taken.
VARPULIS_API varpulis_status varpulis_engine_save(varpulis_engine* engine, varpulis_buffer* state);

/// Removes the outputs that the engine has collected.
VARPULIS_API varpulis_status varpulis_engine_take_outputs(varpulis_engine* engine, varpulis_outputs** outputs);
/// Removes the collected messages: a JSON array of objects with `kind` (warning, note, print, log or alert), `stream`,
/// `level` (the log level or the severity of an alert) and `text`.
VARPULIS_API varpulis_status varpulis_engine_take_messages(varpulis_engine* engine, varpulis_buffer* json);
/// A JSON object: `counters` as in `varpulis run --stats=json`, the printed summary as `text`, and those of its lines
/// that report dropped or changed data as `warnings`.
VARPULIS_API varpulis_status varpulis_engine_summary(varpulis_engine* engine, varpulis_buffer* json);

/// A JSON object with the number of rows of each event type, including the types that have none.
VARPULIS_API varpulis_status varpulis_outputs_types(const varpulis_outputs* outputs, varpulis_buffer* json);
/// JSON Lines as `varpulis run` writes them, or typed JSON if `typed` is nonzero. A null `type` selects all outputs.
/// `non_finite` may be null. It receives the number of NaN and infinities that became null.
VARPULIS_API varpulis_status varpulis_outputs_json(const varpulis_outputs* outputs, const char* type, int typed,
                                                   varpulis_buffer* lines, uint64_t* non_finite);
/// The outputs of one type: `timestamp`, any marks, and the fields. A column of mixed types holds JSON text, to which
/// `non_finite` applies. The caller releases the stream.
VARPULIS_API varpulis_status varpulis_outputs_arrow(const varpulis_outputs* outputs, const char* type,
                                                    struct ArrowArrayStream* stream, uint64_t* non_finite);
/// For programs compiled with "matches": a typed JSON object with the first 500 `matches` (id, stream, time,
/// timed_out, events, and the timeline as text and svg) and the number of those `omitted`.
VARPULIS_API varpulis_status varpulis_outputs_matches(const varpulis_outputs* outputs, varpulis_buffer* json);
VARPULIS_API void varpulis_outputs_free(varpulis_outputs* outputs);

#ifdef __cplusplus
}
#endif
// NOLINTEND(readability-identifier-naming, modernize-*)
