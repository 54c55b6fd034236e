#pragma once
#include <deque>
#include <memory>
#include <optional>
#include <string>

#include "base/clock.h"
#include "base/time.h"
#include "live/port.h"
#include "live/row_ages.h"

namespace varpulis::live {

/// In front of a sink for which a program never waits. What has not arrived is held here and in checkpoints; what is too much of it, and what has not
/// arrived when the program ends, is refused.
class AlertPort final : public Port {
 public:
  static constexpr std::size_t held_bytes_max = std::size_t{4} << 20U;
  static constexpr std::int64_t patience = 15 * ns_per_s;  // at the end of a program

  /// `clock` outlives the port.
  AlertPort(std::string connector, std::unique_ptr<catalog::Sink> sink, Clock& clock, catalog::SinkHost host = {});

  void add(const data::Rows& rows, std::size_t begin, std::size_t count) override;
  [[nodiscard]] Result<void> check() const override;
  [[nodiscard]] Result<void> flush() override;
  [[nodiscard]] Result<bool> settle() override;
  void withhold(bool withholds) override { withholds_ = withholds; }
  [[nodiscard]] Result<void> deliver() override;
  void skip() override { skips_ = true; }
  [[nodiscard]] catalog::Sink& sink() override { return *sink_; }
  [[nodiscard]] std::string unsent() override;
  [[nodiscard]] std::string place_of_unsent() const override;
  void take_up(std::string_view unsent) override;
  void give_up(bool is_kept) override;
  [[nodiscard]] RefusedRows take_refused() override { return std::exchange(refused_, {}); }
  void hand_over_refused(std::string_view target, codec::DeadLetters* file) override {
    refused_.hand_over(connector_, target, file);
  }
  [[nodiscard]] std::vector<std::string> losses() const override;
  [[nodiscard]] SinkStatistics statistics() override;

 private:
  void hold(std::string_view lines);
  void take_answers();
  void offer();
  void tell();
  [[nodiscard]] std::string state() const;

  std::string connector_;
  std::unique_ptr<catalog::Sink> sink_;
  Clock& clock_;
  catalog::SinkHost host_;
  std::deque<std::string> held_;  // not answered yet
  RowAges ages_;                  // of held_, whose first row has the number answered_
  std::size_t held_bytes_ = 0;
  std::size_t offered_ = 0;       // the first ones of them: the sink has taken them
  std::uint64_t answered_ = 0, refused_later_ = 0;
  std::uint64_t failures_before_ = 0;  // the last answer
  std::int64_t waiting_since_ = 0;  // for any answer; 0: it does not
  bool has_told_ = false;           // that it waits
  std::uint64_t kept_ = 0;          // for the next run
  RefusedRows refused_;
  std::optional<Error> failure_;
  bool skips_ = false, withholds_ = false;
  std::string lines_;
};

}  // namespace varpulis::live
