#pragma once
#include "catalog/split_port.h"
#include "live/fetch/fetcher.h"
#include "live/task_progress.h"

namespace varpulis::live {

/// Receives the messages and split states of one source, on that source's threads.
class Fetcher::Port final : public catalog::SourcePort, public TaskProgressPort, catalog::SplitPort {
 public:
  Port(Fetcher& fetcher, Input& input) : fetcher_(fetcher), input_(input), index_(input.spec.index) {}

  /// Source::start() has returned.
  void note_started();

  [[nodiscard]] bool take(std::span<const catalog::SourceMessage> messages, const catalog::SourcePlace& place) override;
  void end(std::optional<Error> cause) override;
  void tell(std::string_view text) override;
  void set_connected(bool is_connected) override;
  void set_lag(std::string_view part, std::uint64_t messages) override;
  void set_progress(const Report& report) override;
  [[nodiscard]] catalog::SplitPort& splits() override { return *this; }

 private:
  void expect_rounds() override;
  [[nodiscard]] bool begin_round() override;
  void end_round(bool is_complete) override;
  void set_state(std::string_view split, catalog::SplitState state) override;
  [[nodiscard]] bool is_paused(std::string_view split) override;
  void select(std::string_view split) override;

  /// Also counts as a sign of life.
  [[nodiscard]] SplitTracker& tracker() VARPULIS_REQUIRES(fetcher_.mutex_);
  void publish() VARPULIS_REQUIRES(fetcher_.mutex_);

  Fetcher& fetcher_;
  Input& input_;
  std::size_t index_;
};

}  // namespace varpulis::live
