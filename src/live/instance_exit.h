#pragma once
// All that leaves an instance passes here: to its driver, to sinks, to the file of dead letters, into checkpoints.
#include "catalog/alert_lifecycle.h"
#include "engine/output_time_probe.h"
#include "engine/silent_sink.h"
#include "live/backfill.h"
#include "live/instance.h"
#include "live/keyed_output.h"
#include "live/route_output.h"

namespace varpulis::live {

class Instance::Exit final : public engine::OutputSink,
                             public engine::OutputTimeProbe,
                             public catalog::AlertLifecycleObserver,
                             public Outlets {
 public:
  explicit Exit(Instance& instance) : instance_(instance) {}

  void output(const data::Rows& rows, std::size_t begin, std::size_t count) override {
    results().output(marked(rows), begin, count);
    if (routes_ && instance_.ports_) routes_->write(rows, begin, count, *instance_.ports_);
  }
  void print(std::string_view line) override { results().print(line); }
  void log(catalog::LogLevel level, std::string_view stream, std::string_view line) override {
    results().log(level, stream, line);
  }
  void alert(std::string_view stream, std::string_view message, std::string_view webhook) override {
    if (instance_.backfill().is_history())
      return results().alert(stream, fmt::format("[backfill] {}", message), webhook);
    results().alert(stream, message, webhook);
  }
  void alert_origin(const catalog::AlertOrigin& origin) override {
    alert_time_ = origin.time;
    results().alert_origin(origin);
  }
  void alert_lifecycle(std::string_view stream, const catalog::AlertLifecycle& lifecycle,
                       std::string_view message) override;
  void warning(std::string_view stream, std::string_view message) override { results().warning(stream, message); }
  void match(const catalog::MatchRecord& record) override { results().match(record); }
  void write(std::size_t sink, const data::Rows& rows, std::size_t begin, std::size_t count) override;
  void end_epoch(const engine::HandedOut& so_far) override;
  /// Only needed for routes.
  void begin_epoch(const data::Epoch& epoch);

  [[nodiscard]] Result<bool> pass_on(bool at_once) override;
  [[nodiscard]] std::optional<std::int64_t> full_until() const override;
  [[nodiscard]] std::optional<std::int64_t> looks_at() const override;
  [[nodiscard]] Result<bool> secure(std::uint64_t position) override;
  [[nodiscard]] bool awaits_checkpoint() const override { return withholds_ && instance_.answers_->check().ok(); }
  void note_checkpoint() override;
  [[nodiscard]] Result<std::vector<OutputPlace>> places() override;
  [[nodiscard]] Result<void> go_back(const std::vector<OutputPlace>& places) override;
  [[nodiscard]] Result<void> commit(const std::vector<OutputPlace>& places) override;
  [[nodiscard]] std::vector<OutputPlace> unsent() override;
  [[nodiscard]] Result<void> check_dead_letters() const override;
  [[nodiscard]] std::vector<OutputPlace> context() override;
  void take_up(const std::vector<OutputPlace>& unsent) override;
  void repeat(const std::vector<OutputPlace>& places) override;

 private:
  void write_to_port(std::size_t sink, const data::Rows& rows, std::size_t begin, std::size_t count);
  void write_unsilenced(std::size_t sink, const data::Rows& rows, std::size_t begin, std::size_t count);
  /// The driver's sink, once the answers are safe on which the next result may depend.
  [[nodiscard]] engine::OutputSink& results();
  [[nodiscard]] Result<void> check() const;
  /// With `_backfill` if the rows result from history. Valid until the next call.
  [[nodiscard]] const data::Rows& marked(const data::Rows& rows);
  [[nodiscard]] bool is_muted(std::size_t sink) const;

  Instance& instance_;
  std::unordered_map<data::KeysPtr, data::KeysPtr> marked_;  // of this epoch, whose rows may leave one by one
  data::Rows marked_rows_;
  EventTime alert_time_;                         // of the last alert_origin()
  std::vector<std::function<void()>> deferred_;  // calls to the ports, until the alert gate has decided

  std::shared_ptr<const plan::Plan> routed_plan_;
  std::unique_ptr<RouteOutput> routes_;  // of that plan; null if it has none
  std::unique_ptr<KeyedOutput> keyed_;   // in its place for a reader
  engine::SilentSink discarded_;         // for a standby
  bool withholds_ = false;               // rows from sinks, because answers behind them are not safe
};

}  // namespace varpulis::live
