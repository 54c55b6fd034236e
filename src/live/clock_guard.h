#pragma once
// Keeps the wrong clocks of single senders from advancing the time of all (docs/guide/clocks.md). It reads no clock: its
// decisions follow from timestamps and journaled arrival times, so that a replay repeats them.
#include <algorithm>
#include <array>
#include <string>
#include <vector>

#include "data/epoch_builder.h"
#include "sema/bound_program.h"

namespace varpulis::live {

/// One for each connector, and one for the API.
class ClockGuard final : public data::TimeGuard {
 public:
  static constexpr std::int64_t tolerance = ns_per_s;
  /// The number of events that establish what is normal for an input.
  static constexpr std::int64_t sample = 100;

  struct Arrival {
    EventTime at;
    EventTime written;  // as the broker reports it; else `at`
  };
  struct Outlier {
    std::uint64_t position = 0;
    std::int64_t ahead_ns = 0;
  };

  void configure(const sema::InputSettings& settings, bool is_connector);
  /// The latest acceptable timestamp.
  [[nodiscard]] EventTime limit(EventTime arrival) const;
  [[nodiscard]] std::int64_t ahead_max() const { return ahead_max_; }

  /// Precedes the events that arrived together. `builder` receives them.
  void expect(const Arrival& arrival, const data::EpochBuilder& builder);
  [[nodiscard]] Times check(std::string_view type, EventTime timestamp) override;
  /// For an event that does not follow the clock.
  [[nodiscard]] Times check(EventTime timestamp);
  /// Events of these types get the engine clock if they have no timestamp; see tables_following_clock().
  void set_types_following_clock(std::vector<std::string> types) { types_following_clock_ = std::move(types); }
  [[nodiscard]] bool follows_clock(std::string_view type, EventTime timestamp) const {
    return timestamp == arrival_.written && std::ranges::count(types_following_clock_, type) > 0;
  }
  /// Since the last call.
  [[nodiscard]] std::vector<Outlier> take_outliers() { return std::exchange(outliers_, {}); }
  [[nodiscard]] bool is_protecting() const { return is_protecting_; }
  /// For a replay that begins in the middle of an input.
  void begin_protected();
  /// A sender that sees more of the input has found that the next event is an outlier.
  void expect_outlier(EventTime trusted);
  /// As check(), for the time of an event that went to another task. That task reports it if it is an outlier.
  [[nodiscard]] bool trusts_peer(EventTime timestamp);

  // The first events of an input are previewed before they are decoded. If one of them is ahead, a *probation* decides
  // by the events that follow it.
  [[nodiscard]] bool needs_preview() const { return phase_ != Phase::settled; }
  [[nodiscard]] bool is_on_probation() const { return phase_ == Phase::probation; }
  void preview(EventTime timestamp, const Arrival& arrival);
  void end_probation();

  /// The time by which the merge orders an event. `previous` is that of the event before it in its split.
  [[nodiscard]] std::int64_t merge_time(std::int64_t timestamp, const Arrival& arrival, std::int64_t previous) const;

  /// One line of numbers.
  [[nodiscard]] std::string save() const;
  [[nodiscard]] bool load(std::string_view text);

 private:
  enum class Phase : std::uint8_t { opening, probation, settled };

  [[nodiscard]] static bool is_ahead(std::int64_t time, std::int64_t of) {
    return time > INT64_MIN + tolerance && time - tolerance > of;
  }
  [[nodiscard]] bool is_undated(std::int64_t timestamp, const Arrival& arrival) const {
    return is_connector_ && timestamp == arrival.at.ns;
  }
  [[nodiscard]] Times check_undated();
  [[nodiscard]] bool is_outlier(std::int64_t timestamp);
  void note_punctual();
  static auto numbers_of(auto& of) {
    return std::array{&of.balance_,   &of.dated_,           &of.previous_,    &of.latest_,
                      &of.latest_at_, &of.punctual_at_,     &of.last_at_,     &of.resumed_at_,
                      &of.previewed_, &of.previewed_ahead_, &of.trial_events_};
  }

  bool is_connector_ = false, trusts_clocks_ = false;
  std::int64_t ahead_max_ = ns_per_day, delay_max_ = 0;
  std::vector<std::string> types_following_clock_;

  Phase phase_ = Phase::opening;
  bool is_protecting_ = false;
  std::int64_t balance_ = 0;                                // punctual events minus those ahead, between 0 and `sample`
  std::int64_t dated_ = 0;                                  // likewise, dated minus undated ones
  std::int64_t previous_ = INT64_MIN, latest_ = INT64_MIN;  // the last trusted timestamp, and the greatest
  // Arrival times: of `latest_`, of the last punctual event, of the last event, and of the first after a silence.
  std::int64_t latest_at_ = 0, punctual_at_ = 0, last_at_ = 0, resumed_at_ = 0;
  std::int64_t previewed_ = 0, previewed_ahead_ = 0;
  std::int64_t trial_events_ = 0;  // previewed since the probation began

  Arrival arrival_;
  const data::EpochBuilder* builder_ = nullptr;
  std::vector<Outlier> outliers_;
};

}  // namespace varpulis::live
