#pragma once
// Rows of tables and queries as events, in the order of columns that grow.
#include <chrono>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "clients/database/database_session.h"

namespace varpulis::clients {

/// What one `.from` reads, and how far it has.
///
/// A transaction can end later than another that has taken a greater number. So a row is taken only when all those have ended that were open when
/// the reader saw it, or a row behind it, for the first time.
class CursorReader {
 public:
  static constexpr std::size_t rows_max = 1000;
  using Clock = std::chrono::steady_clock;

  /// `place`: where an earlier run was; empty: there was none.
  CursorReader(const Dialect& dialect, const Settings& settings, std::string place);

  [[nodiscard]] static std::string subject_of(const Settings& settings);
  /// One more type of events that the rows are.
  void add_type(std::string type);
  [[nodiscard]] const std::string& subject() const { return subject_; }
  /// Why it cannot go on from the place; else nothing.
  [[nodiscard]] const std::string& mistake() const { return mistake_; }
  /// When there may be something to do.
  [[nodiscard]] Clock::time_point next() const { return next_; }
  [[nodiscard]] std::chrono::milliseconds interval() const { return interval_; }
  /// As of the last look().
  [[nodiscard]] varpulis_split_state state() const;
  void make_due() { next_ = {}; }
  /// Looks for new rows, and hands over those that nothing can come before.
  [[nodiscard]] Outcome look(DatabaseSession& session, const Taker& taker);

 private:
  using Place = std::vector<Json>;  // what the cursor columns have
  /// The last row that was seen, and since when.
  struct Horizon {
    Place place;
    Clock::time_point seen;
    std::int64_t next_writer = 0;
  };
  [[nodiscard]] Outcome look_ahead(DatabaseSession& session, const Taker& taker, bool& may_read);
  [[nodiscard]] Outcome read(DatabaseSession& session, const Taker& taker);
  [[nodiscard]] std::string order(std::string_view direction) const;
  void compare(Statement& statement, const Place& place, char sign) const;
  void keep_place(const Taker& taker, const std::vector<varpulis_message>& messages) const;

  const Dialect& dialect_;
  std::string subject_;
  std::string relation_;  // what stands behind FROM
  std::vector<std::string> types_;  // of the events
  std::vector<std::string> cursor_;
  std::chrono::milliseconds interval_, delay_;
  bool begins_at_end_;
  Place last_;  // taken up to here; empty: nothing
  std::optional<Horizon> horizon_, next_horizon_;
  std::string mistake_;
  bool has_told_wait_ = false;
  bool is_blocked_ = false;  // by a long transaction
  Clock::time_point next_{};
};

class DatabaseSource {
 public:
  DatabaseSource(std::unique_ptr<DatabaseSession> session, const std::vector<Settings>& subscriptions, const std::vector<Place>& places);

  [[nodiscard]] Outcome poll(std::int64_t wait_ms, const Taker& taker);
  void confirm(std::uint64_t /*number*/) {}  // the rows stay where they are
  [[nodiscard]] std::string mistake() const;

 private:
  void align_polls(CursorReader::Clock::time_point now, const Taker& taker);

  std::unique_ptr<DatabaseSession> session_;
  std::vector<CursorReader> readers_;
  bool has_told_ = false;
};

/// What is wrong with a `.from`; else nothing.
[[nodiscard]] std::string mistake_in_source(const Settings& settings);

/// For the tables of connector.h.
template <typename Session>
class SourceOf final : public DatabaseSource {
 public:
  using DatabaseSource::DatabaseSource;
  static std::unique_ptr<SourceOf> open(const std::vector<Settings>& subscriptions, const Host& host, const std::vector<Place>& places, std::string& cause) {
    for (const Settings& each : subscriptions) {
      cause = mistake_in_source(each);
      if (!cause.empty()) return nullptr;
    }
    auto source = std::make_unique<SourceOf>(std::make_unique<Session>(subscriptions.front(), host.egress, false), subscriptions, places);
    cause = source->mistake();
    return cause.empty() ? std::move(source) : nullptr;
  }
};

}  // namespace varpulis::clients
