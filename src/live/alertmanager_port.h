#pragma once
// Alertmanager ends an alert that is not resent, so this port sends the state of the open alerts, not each row
// (docs/adr/0047).
#include "live/alert_port.h"
#include "live/open_alerts.h"

namespace varpulis::live {

class AlertmanagerPort final : public Port {
 public:
  /// `clock` outlives the port. `feed` is null where alerts are not stored.
  AlertmanagerPort(const catalog::ConnectorSettings& settings, std::unique_ptr<catalog::Sink> opened, Clock& clock,
                   const catalog::SinkHost& host, std::shared_ptr<const catalog::AlertFeed> feed);

  void add(const data::Rows& rows, std::size_t begin, std::size_t count) override;
  [[nodiscard]] Result<void> flush() override;
  [[nodiscard]] Result<bool> settle() override;
  [[nodiscard]] Result<void> deliver() override;
  void skip() override { skips_ = true; }
  void take_up(std::string_view records) override;
  void give_up(bool is_kept) override;
  [[nodiscard]] std::vector<std::string> losses() const override;
  [[nodiscard]] SinkStatistics statistics() override;
  [[nodiscard]] std::optional<std::int64_t> flushes_at() const override;
  [[nodiscard]] OpenAlerts* open_alerts() override { return &open_; }

  [[nodiscard]] Result<void> check() const override { return queue_.check(); }
  void withhold(bool withholds) override { queue_.withhold(withholds); }
  [[nodiscard]] catalog::Sink& sink() override { return queue_.sink(); }
  [[nodiscard]] std::string unsent() override { return queue_.unsent(); }
  [[nodiscard]] RefusedRows take_refused() override { return queue_.take_refused(); }
  void hand_over_refused(std::string_view target, codec::DeadLetters* file) override {
    queue_.hand_over_refused(target, file);
  }

 private:
  /// As in Prometheus: three resends may fail before an alert expires.
  [[nodiscard]] std::int64_t lifetime() const { return 4 * resend_interval_; }
  [[nodiscard]] std::string overflow_message() const;
  [[nodiscard]] OpenAlerts::Raised raised_by(const data::Rows& rows, std::size_t i, std::int64_t now);
  void follow_store();
  [[nodiscard]] bool awaits_store();

  std::string connector_;
  Clock& clock_;
  std::function<void(std::string_view)> tell_;
  std::shared_ptr<const catalog::AlertFeed> feed_;
  AlertPort queue_;
  OpenAlerts open_;
  std::int64_t resend_interval_ = 60 * ns_per_s;
  std::int64_t resent_at_, flushed_at_, follows_at_;  // as Clock::now()
  std::int64_t recovers_until_;
  // Since when alerts have been due without interruption, and the same for those that are now in queue_.
  std::optional<std::int64_t> due_since_, queued_due_since_;
  std::uint64_t last_sequence_ = 0, overflowed_ = 0;
  bool is_sending_ = false, skips_ = false;
};

}  // namespace varpulis::live
