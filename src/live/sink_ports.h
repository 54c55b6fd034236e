#pragma once
// The way of a program's rows to the connectors that `.to` and `.alert` name.
#include <deque>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/clock.h"
#include "base/time.h"
#include "catalog/alert_lifecycle.h"
#include "catalog/catalog.h"
#include "live/outlets.h"
#include "live/port.h"
#include "live/receipts.h"
#include "live/row_ages.h"
#include "plan/plan.h"

namespace varpulis::live {

/// In front of one sink: puts records together, keeps their order, and passes over what the sink refuses. It holds
/// what the sink is not ready for, and waits only in deliver().
class SinkPort : public Port {
 public:
  /// `clock` outlives the port; batch_bytes as in catalog::SinkSupport.
  SinkPort(std::string connector, std::unique_ptr<catalog::Sink> sink, std::size_t batch_bytes, Clock& clock,
           catalog::SinkHost host = {});

  void add(const data::Rows& rows, std::size_t begin, std::size_t count) override;
  [[nodiscard]] Result<void> check() const override;
  [[nodiscard]] Result<void> flush() override;
  [[nodiscard]] Result<bool> settle() override;
  [[nodiscard]] std::optional<std::int64_t> retries_at() const override { return retry_at_; }
  [[nodiscard]] Result<void> deliver() override;
  void skip() override { skips_ = true; }
  [[nodiscard]] catalog::Sink& sink() override { return *sink_; }
  [[nodiscard]] std::string unsent() override;
  [[nodiscard]] std::string place_of_unsent() const override { return place_of_unsent_; }
  void take_up(std::string_view unsent) override;
  void withhold(bool withholds) override { withholds_ = withholds; }
  [[nodiscard]] RefusedRows take_refused() override { return std::exchange(refused_, {}); }
  void hand_over_refused(std::string_view target, codec::DeadLetters* file) override;
  [[nodiscard]] std::vector<std::string> losses() const override;
  [[nodiscard]] SinkStatistics statistics() override;

 private:
  /// Records that the sink took at once, and has not all delivered.
  struct OnTheWay {
    std::string lines;
    std::uint64_t first = 0, end = 0;  // as taken_ counts them
  };

  [[nodiscard]] Result<void> write();
  /// Passes the held-back records to the sink, unless SinkHost::buffer_bytes_max is reached.
  [[nodiscard]] Result<catalog::SinkAnswer> offer(std::string_view lines);
  void take_answers();
  void note_durable(std::uint64_t durable);
  void tell_wait(std::string_view cause);
  void tell_failing();
  void note_refusals();
  void end_wait();

  std::string connector_;
  std::unique_ptr<catalog::Sink> sink_;
  std::size_t batch_bytes_;
  Clock& clock_;
  catalog::SinkHost host_;
  std::int64_t delay_;                     // before the next attempt
  std::optional<std::int64_t> retry_at_;
  std::string retry_cause_;
  std::int64_t waiting_since_ = 0;  // 0: it is not
  bool has_told_ = false;           // that it waits
  std::optional<std::int64_t> failing_since_;  // attempts to deliver what the sink has taken
  bool has_told_failing_ = false;
  std::string lines_;        // held back
  std::size_t records_ = 0;  // in them
  std::uint64_t taken_ = 0;  // by the sink
  std::uint64_t durable_ = 0, retries_ = 0;
  std::deque<OnTheWay> on_the_way_;  // bounded by what the sink takes before it says try_again
  std::size_t bytes_on_the_way_ = 0;
  RowAges ages_;  // numbered as taken_ counts them
  std::string place_of_unsent_;
  std::uint64_t failures_before_ = 0;  // the last row arrived
  RefusedRows refused_;
  std::uint64_t refused_later_ = 0;  // of them, after they were taken
  std::optional<Error> failure_;
  bool skips_ = false, withholds_ = false;
};

/// For a checkpoint that is taken up after its program has gone on from it, as that of a backup is. A sink that numbers
/// its rows would take new ones for those that it has had since, so it begins with other numbers. Files go back.
/// `keeps_routes`: their receivers return to the same backup, and need the numbers to discard duplicates.
void forget_row_numbers(std::vector<OutputPlace>& places, bool keeps_routes);

/// The ports of all sinks of a program. Sinks with one target share a port.
class SinkPorts {
 public:
  /// Rows for a sink that the program does not have any more become dead letters once none has arrived for so long: where attempts fail, and where
  /// the sink is silent.
  static constexpr std::int64_t patience_with_failing = 5 * ns_per_s, patience_with_silent = 30 * ns_per_s;

  using OpenRoute = std::function<std::unique_ptr<Port>(const catalog::ConnectorSettings& settings)>;

  /// Opens the sinks through the descriptors of their connector types. `clock` and `receipts` outlive the ports; without the latter all rows since the last
  /// checkpoint are sent again after a crash.
  [[nodiscard]] static Result<SinkPorts> open(const plan::Plan& plan, const catalog::Catalog& catalog,
                                              const catalog::SinkHost& host, Clock& clock, Receipts* receipts = nullptr,
                                              const OpenRoute& open_route = nullptr,
                                              const std::shared_ptr<const catalog::AlertFeed>& feed = nullptr);
  /// Another version of the program takes over. Ports whose connector has not changed stay. So do those from which rows have not arrived yet, as
  /// former ports, for which the program does not wait.
  void change_to(SinkPorts next);

  /// Rows for plan::Plan::sinks[sink].
  void write(std::size_t sink, const data::Rows& rows, std::size_t begin, std::size_t count) { by_sink_[sink]->add(rows, begin, count); }
  [[nodiscard]] Port& port(std::size_t sink) { return *by_sink_[sink]; }
  /// Ends the alerts of this name and key that ports resend, up to this event time.
  void resolve_alerts(const std::string& name, const std::string& key, EventTime time);
  /// Without `at_once` only whether all is well.
  [[nodiscard]] Result<void> pass_on(bool at_once);
  /// Waits until all rows have arrived.
  [[nodiscard]] Result<void> deliver();
  /// The same, but it gives up once nothing has arrived for a while. `is_hurried`: it waits for no sink whose attempts fail, and for the others
  /// patience_with_failing in all, less the time for which they have held the program up.
  [[nodiscard]] Result<void> deliver_what_arrives(bool is_hurried);
  /// Waits so many ns at most, and for no sink whose attempts fail.
  [[nodiscard]] Result<void> deliver_within(std::int64_t time);
  /// As in Port, of all of them.
  [[nodiscard]] Result<bool> settle();
  [[nodiscard]] std::optional<std::int64_t> retries_at() const;
  void withhold(bool withholds);
  /// When pass_on() has something to do although no row comes, as Clock::now(); none: never.
  [[nodiscard]] std::optional<std::int64_t> looks_at() const;
  /// As in Outlets. Places of sinks that the program does not have any more are left alone.
  [[nodiscard]] Result<std::vector<OutputPlace>> places();
  [[nodiscard]] Result<void> go_back(const std::vector<OutputPlace>& places);
  [[nodiscard]] Result<void> commit(const std::vector<OutputPlace>& places);
  /// Before the sinks are closed: see catalog::Sink::commit().
  [[nodiscard]] Result<void> commit_all();
  void repeat(const std::vector<OutputPlace>& places);
  [[nodiscard]] std::vector<OutputPlace> unsent();
  void take_up(const std::vector<OutputPlace>& unsent);

  /// At the end: for which sinks rows are left, and why, a sentence each. `is_kept`: a checkpoint has them.
  struct Undelivered {
    std::string text;
    bool is_awaited = false;  // rows of `.to`, which a program promises to deliver
  };
  [[nodiscard]] std::vector<Undelivered> undelivered(bool is_kept);
  /// After the last checkpoint; `is_kept`: there is one.
  void give_up(bool is_kept);
  /// Rows that never arrive go to this file, which its owner flushes; null: they are only counted.
  void hand_over_refused(codec::DeadLetters* file);
  /// Then brings the file up to date: on the disk where `to_disk` says so, or where receipts wait for that.
  [[nodiscard]] Result<void> flush_letters(codec::DeadLetters& file, bool to_disk);
  [[nodiscard]] std::vector<std::string> losses() const;
  [[nodiscard]] std::vector<SinkStatistics> statistics();

 private:
  /// Of a port that the program does not have any more: how many rows waited, and since when none of them has arrived.
  struct Former {
    std::uint64_t waiting = 0;
    std::int64_t since = 0;
  };
  struct Named {
    std::string connector;
    std::string target;    // sink_target.h; empty: it has none
    std::string settings;  // all that its connector was opened with
    std::string mark;      // of the target, for dead letters
    bool is_awaited = true;
    std::unique_ptr<Port> port;
    std::int64_t batch_delay = 0;  // as in SinkStatistics
    std::optional<Former> former = {};
  };
  /// Rows that never arrive, of ports that are gone.
  struct Left {
    std::string connector, mark;
    RefusedRows rows;
  };
  SinkPorts(Clock& clock, std::function<void(std::string_view)> tell) : clock_(&clock), tell_(std::move(tell)) {}
  void adopt_open_alerts(std::string_view connector, Result<OpenAlerts> loaded);
  // former_ports.cpp
  [[nodiscard]] bool has_former() const;
  void look_after_former();
  [[nodiscard]] bool is_over(Named& former);
  void leave(const std::string& connector, const std::string& mark, RefusedRows rows);
  void leave_unsent(const std::string& connector, const std::string& mark, std::string_view rows, std::string_view cause);

  [[nodiscard]] Port* find(std::string_view target);
  [[nodiscard]] Port* find_stored(std::string_view target);
  /// Of a file that was moved with its whole folder: it is called alike, and has what it had.
  [[nodiscard]] Port* find_moved(const OutputPlace& place, const std::vector<OutputPlace>& places);

  Clock* clock_;
  Receipts* receipts_ = nullptr;
  std::function<void(std::string_view)> tell_;
  std::vector<Named> ports_;
  std::vector<Left> left_;
  std::vector<Port*> by_sink_;
  RefusedRows orphans_;  // that an earlier version of the program left unsent, and for whose connector this one has no use
};

}  // namespace varpulis::live
