#pragma once
// One pass of a program over the events, an epoch at a time, so that two can go side by side.
#include <functional>
#include <memory>
#include <unordered_map>

#include "compare/effects.h"
#include "compare/origins.h"
#include "engine/epoch_size.h"
#include "whynot/replay.h"

namespace varpulis::compare {

/// What all runs of a comparison have in common.
struct Setup {
  engine::EngineOptions engine = {};
  std::string state = {};  // in which they begin, as Engine::save() gives it; empty: anew
  /// Whether the input has ended when the reader has no more, which closes windows; null: it has.
  std::function<bool(const codec::EventReader& reader)> has_ended = nullptr;
  /// Asked between epochs; null: never.
  std::function<bool()> is_interrupted = nullptr;
  Ignored ignored = {};
  EventTime until = EventTime::max();  // alerts with a later timestamp are omitted
};

/// Of a reader that does not give the events as they are in the input.
class Course {
 public:
  enum class Restart : std::uint8_t { none, from_checkpoint, anew };

  virtual ~Course() = default;
  /// The position in the input of what the reader gave as the n-th, counted from 0.
  [[nodiscard]] virtual std::uint64_t position_in_input(std::uint64_t n) const = 0;
  /// What happens to the program before the next read; each is told once.
  [[nodiscard]] virtual Restart take_restart() = 0;
};

class Run final : engine::OutputSink, runtime::StageObserver {
 public:
  struct Parts {
    std::shared_ptr<const plan::Plan> plan;
    std::unique_ptr<codec::EventReader> reader;
    Course* course = nullptr;                // of the reader; null: it gives the input as it is
    whynot::Spectator* spectator = nullptr;  // outlives the run, and sees all fields
  };
  /// `setup` outlives it. Errors: the state cannot be loaded.
  [[nodiscard]] static Result<std::unique_ptr<Run>> open(const Setup& setup, Parts parts);
  /// Over the input of `program`, as it is.
  [[nodiscard]] static Result<std::unique_ptr<Run>> open(const Setup& setup, const whynot::Case& program,
                                                         std::shared_ptr<const plan::Plan> plan,
                                                         whynot::Spectator* spectator = nullptr);
  Run(const Setup& setup, Parts parts);

  /// The alerts of the next epoch, or of the end of the input.
  [[nodiscard]] Result<std::vector<Alert>> step();
  [[nodiscard]] bool is_over() const { return is_over_; }
  /// That were read so far.
  [[nodiscard]] std::uint64_t positions() const { return positions_; }
  [[nodiscard]] std::uint64_t events() const { return events_; }
  /// Of the rows of the last step.
  [[nodiscard]] const Origins& origins() const { return origins_; }
  [[nodiscard]] const codec::EventReader& reader() const { return *parts_.reader; }
  [[nodiscard]] std::vector<std::string> types_occurred() const { return builder_->types_occurred(); }
  /// Warnings, and what the program has dropped so far, a line each.
  [[nodiscard]] std::vector<std::string> losses() const;

 private:
  [[nodiscard]] Result<void> start(std::string_view state);
  [[nodiscard]] Result<void> restart(Course::Restart how);
  [[nodiscard]] Alert traced(std::string_view type, EventTime time, std::uint64_t root) const;
  [[nodiscard]] std::uint64_t in_input(std::uint64_t position) const;

  void rows_origin(std::string_view stream) override { stream_ = stream; }
  void output(const data::Rows& rows, std::size_t begin, std::size_t count) override;
  void alert_origin(const catalog::AlertOrigin& origin) override { next_message_ = origin; }
  void alert(std::string_view stream, std::string_view message, std::string_view webhook) override;
  void warning(std::string_view stream, std::string_view message) override;
  void match(const catalog::MatchRecord& record) override { origins_.add(record); }
  void print(std::string_view /*line*/) override {}
  void log(catalog::LogLevel /*level*/, std::string_view /*stream*/, std::string_view /*line*/) override {}
  void write(std::size_t sink, const data::Rows& rows, std::size_t begin, std::size_t count) override;

  void stage_entered(std::string_view /*stream*/, const data::Rows& /*rows*/) override {}
  void operator_ran(std::string_view /*stream*/, std::string_view /*op*/, std::size_t /*rows_in*/,
                    std::size_t /*rows_out*/) override {}
  void rows_passed(std::string_view stream, std::size_t op, const data::Rows& in, const data::Rows& out) override;
  void use_tables(const catalog::TableAccess* tables) override;
  void stage_left(std::string_view stream, const data::Rows& rows) override;

  const Setup& setup_;
  Parts parts_;
  data::Projection everything_;
  const std::vector<std::shared_ptr<const Destination>> destinations_;  // by sink
  Origins origins_;
  engine::EpochSize epoch_size_;
  std::optional<data::EpochBuilder> builder_;
  data::Epoch epoch_;  // the last one, which a spectator may look back at
  std::unique_ptr<engine::Engine> engine_;
  std::uint64_t positions_ = 0, events_ = 0;
  std::uint64_t first_ = 0;     // position of the first event of the input
  std::uint64_t shifted_ = 0;   // by so many the engine's positions are too small, since it has begun anew
  std::uint64_t untraced_ = 0;  // alerts whose origin was forgotten
  bool is_over_ = false;
  std::vector<Produced> produced_;                                // in the step
  std::unordered_map<std::uint64_t, std::size_t> last_messages_;  // by root: in produced_, of those that are sent
  std::string_view stream_;                                       // of the next rows; owned by the plan
  catalog::AlertOrigin next_message_;
  std::vector<std::string> warnings_;
};

/// Runs to the end. `take` gets the alerts of each step.
[[nodiscard]] Result<void> run_to_end(Run& run, const std::function<void(const std::vector<Alert>&)>& take);

}  // namespace varpulis::compare
