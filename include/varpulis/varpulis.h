#pragma once
// Varpulis inside your program: compile VPL, feed events, receive what it finds. This header is the whole public interface; it needs
// nothing but the standard library. Link with find_package(varpulis) and varpulis::varpulis.
//
// Threads: an Engine belongs to one thread at a time; different engines are independent. An Engine never reads the wall clock: time comes
// with the events, so the same events always give the same outputs. A LiveEngine has connectors and a folder for its state.
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

namespace varpulis {

struct Null {
  friend bool operator==(Null, Null) = default;
};
/// Nanoseconds since the Unix epoch, UTC.
struct Timestamp {
  std::int64_t ns = 0;
  friend bool operator==(Timestamp, Timestamp) = default;
};
struct Duration {
  std::uint64_t ns = 0;
  friend bool operator==(Duration, Duration) = default;
};

struct Value;
using Array = std::vector<Value>;
/// Field names and values in order; names do not repeat.
using Fields = std::vector<std::pair<std::string, Value>>;

/// One value of the language. A field without value is simply not there.
struct Value {
  std::variant<Null, bool, std::int64_t, double, std::string, Timestamp, Duration, Array, Fields> of;

  Value() = default;
  Value(std::nullptr_t) {}                                // NOLINT(google-explicit-constructor)
  Value(bool value) : of(value) {}                        // NOLINT(google-explicit-constructor)
  Value(int value) : of(std::int64_t{value}) {}           // NOLINT(google-explicit-constructor)
  Value(std::int64_t value) : of(value) {}                // NOLINT(google-explicit-constructor)
  Value(double value) : of(value) {}                      // NOLINT(google-explicit-constructor)
  Value(const char* text) : of(std::string(text)) {}      // NOLINT(google-explicit-constructor)
  Value(std::string text) : of(std::move(text)) {}        // NOLINT(google-explicit-constructor)
  Value(Timestamp value) : of(value) {}                   // NOLINT(google-explicit-constructor)
  Value(Duration value) : of(value) {}                    // NOLINT(google-explicit-constructor)
  Value(Array elements) : of(std::move(elements)) {}      // NOLINT(google-explicit-constructor)
  Value(Fields entries) : of(std::move(entries)) {}       // NOLINT(google-explicit-constructor)
  friend bool operator==(const Value&, const Value&) = default;
};

struct Event {
  std::string type;
  std::int64_t time_ns = 0;  // event time, nanoseconds since the Unix epoch
  Fields fields;
  /// The field's value, or null when the event has no such field.
  [[nodiscard]] const Value* find(std::string_view name) const;
  /// The event as one line of JSON, as `varpulis run` writes it.
  [[nodiscard]] std::string json() const;
};

/// A mistake (or a warning) in a program.
struct Problem {
  std::string code;       // "E050"; `varpulis explain E050` tells more
  bool is_error = true;
  std::string message;
  std::string file;
  std::uint32_t line = 1, column = 1;  // from 1, columns in characters
  std::string help;
};

/// A compiled program. Immutable, cheap to copy, usable by many engines and threads.
class Program {
 public:
  struct Compiled;
  struct Result;
  /// Compiles VPL or SQL text. `name` is what problems call it; imports are read relative to its folder.
  /// `${env:NAME}` and `${file:PATH}` in the parameters of connectors are resolved.
  [[nodiscard]] static Result compile(std::string text, std::string name = "<program>");

 private:
  friend class Engine;
  friend class LiveEngine;
  explicit Program(std::shared_ptr<const Compiled> compiled) : compiled_(std::move(compiled)) {}
  std::shared_ptr<const Compiled> compiled_;
};
struct Program::Result {
  std::optional<Program> program;  // none if there are errors
  std::vector<Problem> problems;   // errors and warnings by place
};

/// What an engine calls, in order, on the thread that feeds it. Unset handlers are skipped.
struct Handlers {
  std::function<void(const Event&)> output;
  std::function<void(std::string_view line)> print;                                  // `.print`, `.log` and `.alert` lines
  std::function<void(std::string_view stream, std::string_view message)> warning;  // once per stream and cause
  /// Each alert of `.alert`, after its line for `print`. `severity`: the argument, else the row's field, else "medium".
  std::function<void(std::string_view stream, std::string_view message, std::string_view severity)> alert = nullptr;
};

struct EngineOptions {
  std::uint64_t seed = 0;          // of uuid() and random()
  std::size_t batch_events = 1;    // events per pass; more is faster, outputs come when a batch is full, at flush() or at finish()
};

/// What becomes of a stream when another version of its program takes over.
struct StreamChange {
  enum class State {
    unchanged,
    goes_on,      // under another definition, with what was kept
    begins_anew,  // for the reasons given
    is_new,
    is_gone,
  };
  std::string stream;
  State state = State::unchanged;
  std::vector<std::string> reasons;
};

/// A running program.
class Engine {
 public:
  Engine(const Program& program, Handlers handlers, EngineOptions options = {});
  ~Engine();
  Engine(Engine&&) noexcept;
  Engine& operator=(Engine&&) noexcept;

  /// Feeds one event. Arrival order is the order of the calls.
  /// If the event has a valid value in the time column of a SQL query, that replaces `time_ns`. If it has neither
  /// that nor a `time_ns` other than 0, it is rejected with a warning.
  void feed(const Event& event);
  /// Feeds the events in large batches, regardless of `batch_events`. Their outputs are delivered before it returns.
  void feed_batch(const std::vector<Event>& events);
  /// Runs what is waiting in an incomplete batch.
  void flush();
  /// End of input: flushes and closes what closes then. Nothing may be fed afterwards.
  void finish();

  /// The whole state; feeding the rest of the input after load() gives what an uninterrupted run would have given.
  [[nodiscard]] std::string save();
  /// Before the first event. Returns what is wrong, or nothing. The snapshot may be of another version of the program: then streams go on as far as
  /// what they kept still has a meaning; `changes`, where given, tells what becomes of each.
  [[nodiscard]] std::optional<std::string> load(std::string_view snapshot, std::vector<StreamChange>* changes = nullptr);
  /// From the next event on runs another version of the program, likewise. Returns what is wrong, or nothing; then the program goes on as it was.
  [[nodiscard]] std::optional<std::string> reload(const Program& program, std::vector<StreamChange>* changes = nullptr);
  /// Sets a top-level `var` from the next event on. Returns what is wrong, or nothing.
  [[nodiscard]] std::optional<std::string> set_variable(std::string_view name, const Value& value);

 private:
  struct Implementation;
  std::unique_ptr<Implementation> implementation_;
};

struct LiveOptions {
  std::string
      state_dir;  // as that of `varpulis run`, which `varpulis state` and `varpulis dlq` read; empty: nothing is kept
  Duration checkpoint_interval = {60'000'000'000};
  std::uint64_t seed = 0;  // of uuid() and random()
};

/// A program that lives as under `varpulis run` or in a server: it opens the connectors of `.from` and `.to`, its timers
/// follow the clock, and with a state folder nothing that it has taken is lost, however the process ends. It works only
/// within calls, on the caller's thread. Notes on connectors go to Handlers::warning, without a stream.
///
/// All functions return what is wrong, or nothing. After a failure that ends the program, each returns that.
class LiveEngine {
 public:
  struct Started;
  /// Goes on from what the folder has. What came behind its last checkpoint is taken again: the handlers get those
  /// results once more, and sinks as `varpulis explain` says.
  [[nodiscard]] static Started start(const Program& program, Handlers handlers, LiveOptions options = {});
  /// Without a last checkpoint, as if the process had been killed; see stop().
  ~LiveEngine();
  LiveEngine(LiveEngine&&) noexcept;
  LiveEngine& operator=(LiveEngine&&) noexcept;

  /// Takes events beside those of connectors, as the JSON that Event::json() gives. When it returns they are on the disk,
  /// and what they set off at once is out. While a sink has no room it takes none of them, and says so.
  [[nodiscard]] std::optional<std::string> feed(const std::vector<Event>& events);
  /// Takes what connectors have brought, lets time pass, hands rows to sinks and saves a checkpoint if one is due. If
  /// there was nothing to take it waits for more, so long at most. To be called again and again.
  [[nodiscard]] std::optional<std::string> step(Duration wait_max = {});
  /// Another version takes over once it has opened its connectors, with the state that still has a meaning.
  [[nodiscard]] std::optional<std::string> reload(const Program& program, std::vector<StreamChange>* changes = nullptr);
  /// Saves one now, with the rows that sinks still lack.
  [[nodiscard]] std::optional<std::string> checkpoint();
  /// Saves the last one and closes the sources. What is open stays open for the next start.
  [[nodiscard]] std::optional<std::string> stop();

 private:
  struct Implementation;
  explicit LiveEngine(std::unique_ptr<Implementation> implementation);
  std::unique_ptr<Implementation> implementation_;
};
struct LiveEngine::Started {
  std::optional<LiveEngine> engine;  // none if it cannot start
  std::string error;                 // why
};

}  // namespace varpulis
