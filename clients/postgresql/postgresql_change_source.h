#pragma once
// The type postgres_cdc: changes of tables as they happen, by logical replication.
#include <deque>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "clients/heartbeat.h"
#include "clients/postgresql/postgresql_slot.h"

namespace varpulis::clients {

/// A place is one in the server's log and a number: of the transaction that ends there so many changes were taken. The server keeps changes until
/// the program says that they are safe, and tells them again from there with each connection; those before the place are passed over.
class ChangeSource {
 public:
  static std::unique_ptr<ChangeSource> open(const std::vector<Settings>& subscriptions, const Host& host, const std::vector<Place>& places, std::string& cause);

  [[nodiscard]] Outcome poll(std::int64_t wait_ms, const Taker& taker);
  void confirm(std::uint64_t number);
  void look(const Taker& taker);

  [[nodiscard]] static Outcome reach(const Settings& settings, const Host& host);

 private:
  using Clock = PostgresConnection::Clock;
  /// What a `.from` asks for.
  struct Wanted {
    std::string event;  // the type of the events; empty: the table and what happened, as in `orders.INSERT`
    std::string table;
  };
  /// The tables that one is a part of.
  struct Wholes {
    std::vector<std::string> names;
    bool is_stray = false;  // it was dropped or detached since: the catalog no longer says
  };
  struct Message {
    std::string payload, topic;
    std::int64_t time = 0;
  };
  /// With that message a transaction ended, so that the server need not keep it.
  struct Ended {
    std::uint64_t message = 0;
    LogPlace end = 0;
  };

  ChangeSource(PostgresConnection connection, PostgresConnection side, PostgresSlot slot, std::vector<Wanted> wanted)
      : connection_(std::move(connection)), side_(std::move(side)), slot_(std::move(slot)), wanted_(std::move(wanted)) {}
  [[nodiscard]] Outcome connect(const Taker& taker);
  [[nodiscard]] Outcome check_place(const Taker& taker);
  void stay_paused(std::int64_t wait_ms);
  void update_state(bool is_batch_full, const Taker& taker);
  void query_log_end();
  [[nodiscard]] Outcome end_of_stream();
  [[nodiscard]] bool receive(std::string_view message);
  void read(std::string_view change);
  [[nodiscard]] bool find_wholes(const Change& change);
  void add(const Change& change);
  void add(const Change& change, const std::string& table);
  void tell_strays(const Taker& taker);
  void end_transaction();
  [[nodiscard]] bool is_all_safe() const { return confirmed_ == taken_ + messages_.size(); }
  void hand_over(const Taker& taker);
  [[nodiscard]] bool report(bool requests_reply = false);

  PostgresConnection connection_;
  PostgresConnection side_;  // for the catalog, while the other one carries changes
  PostgresSlot slot_;
  std::vector<Wanted> wanted_;
  ChangeReader reader_;
  /// Only where a table that is read has parts.
  PostgresTables catalog_;
  bool is_catalog_fresh_ = false;  // it was read after the message at hand had come
  std::map<std::uint32_t, Wholes> wholes_;       // by table
  std::map<std::string, std::uint64_t> strays_;  // changes that were passed over and not told yet, by table
  std::uint64_t strays_in_all_ = 0;
  Outcome failure_;  // of the catalog, in this poll()
  std::vector<Change> changes_;  // of one message
  std::vector<Message> messages_;
  LogPlace place_ = 0;
  std::uint64_t changes_taken_ = 0;  // of the transaction that ends there
  std::uint64_t changes_seen_ = 0;   // of the one that is being told
  bool is_in_transaction_ = false, knows_place_ = false, has_told_ = false;
  std::uint64_t taken_ = 0, confirmed_ = 0;  // messages
  std::deque<Ended> ended_;
  LogPlace safe_ = 0, reported_ = 0;  // what the server need not keep, and what it knows of that
  Clock::time_point reported_at_{};
  Heartbeat heartbeat_;
  LogPlace received_ = 0, log_end_ = 0;  // how far the server has decoded its log, and the end at the last query
  bool is_log_end_stale_ = false, is_behind_ = true, awaits_position_ = false;
};

}  // namespace varpulis::clients
