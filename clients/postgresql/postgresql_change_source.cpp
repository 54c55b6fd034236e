#include "clients/postgresql/postgresql_change_source.h"

#include <algorithm>
#include <thread>

#include "os/socket.h"

namespace varpulis::clients {
namespace {

constexpr std::chrono::seconds connect_patience{5};
/// The server gives a client up that says nothing for a minute.
constexpr std::chrono::seconds report_interval{10};
constexpr std::size_t messages_max = 1000;
constexpr std::int64_t progress_interval_ms = 20;  // between requests for the position of a silent backlog
constexpr std::string_view operations[] = {".INSERT", ".UPDATE", ".DELETE", ".TRUNCATE"};
constexpr std::string_view part = "changes";

Address address_of(const Settings& settings) {
  Address address;
  address.host = settings.get("host");
  address.port = settings.get("port");
  address.name = settings.get("dbname");
  address.user = settings.get("user");
  address.password = Secret(settings.get("password"));
  for (const auto& [parameter, name] : {std::pair("sslmode", "sslmode"), std::pair("ca_file", "sslrootcert")}) {
    if (const std::string value = settings.get(parameter); !value.empty()) address.parameters.emplace_back(name, value);
  }
  return address;
}

PostgresConnection connection_by(const Settings& settings, const Host& host) { return {address_of(settings), host.egress, {{"replication", "database"}}}; }

std::string with_remedy(std::string cause, const std::string& user) {
  if (cause.find("walsender") != std::string::npos)
    cause += ". Hint: run ALTER ROLE " + (user.empty() ? "..." : user) + " REPLICATION";
  return cause;
}

/// `varpulis_<connector>` in the characters that a slot may have.
std::string default_name(std::string_view connector) {
  std::string name = "varpulis_";
  for (const char c : connector) name += c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') ? c : '_';
  return name;
}

}  // namespace

std::unique_ptr<ChangeSource> ChangeSource::open(const std::vector<Settings>& subscriptions, const Host& host, const std::vector<Place>& places, std::string& cause) {
  std::vector<Wanted> wanted;
  std::vector<std::string> tables;
  for (const Settings& each : subscriptions) {
    Wanted& next = wanted.emplace_back(Wanted{.event = each.get("event_type"), .table = each.get("table")});
    if (next.table.empty()) {
      const auto operation = std::ranges::find_if(operations, [&](std::string_view name) { return next.event.ends_with(name); });
      if (operation == std::end(operations)) {
        cause = "`" + next.event + ".from(" + host.connector +
                ")` is missing the parameter `table`. Hint: set it to the table to capture, or use "
                "an event type such as `orders.INSERT`";
        return nullptr;
      }
      next.table = next.event.substr(0, next.event.size() - operation->size());
      next.event.clear();
    }
    if (next.table.starts_with("public.")) next.table.erase(0, std::string_view("public.").size());
    if (std::ranges::find(tables, next.table) == tables.end()) tables.push_back(next.table);
  }
  // Two `.from` of one table without a type want the same events.
  std::ranges::sort(wanted, {}, [](const Wanted& each) { return std::pair(each.table, each.event); });
  const auto doubled = std::ranges::unique(wanted, {}, [](const Wanted& each) { return std::pair(each.table, each.event); });
  wanted.erase(doubled.begin(), doubled.end());

  const Settings& settings = subscriptions.front();
  const std::string name = default_name(host.connector), slot = settings.get("slot_name", name);
  if (slot.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789_") != std::string::npos) {
    cause = "`slot_name` must contain only lowercase letters, digits and `_`, got `" + slot + "`";
    return nullptr;
  }
  std::unique_ptr<ChangeSource> source(new ChangeSource(connection_by(settings, host), PostgresConnection(address_of(settings), host.egress),
                                                        PostgresSlot(slot, settings.get("publication", name), std::move(tables)), std::move(wanted)));
  const auto known = std::ranges::find(places, part, &Place::part);
  if (known == places.end()) return source;
  const std::string_view place = known->place;
  const std::size_t blank = std::min(place.find(' '), place.size());
  source->knows_place_ = read_log_place(place.substr(0, blank), source->place_) && read_number(place.substr(std::min(blank + 1, place.size())), source->changes_taken_);
  if (source->knows_place_ && source->changes_taken_ == 0) source->safe_ = source->place_;
  if (source->knows_place_) return source;
  cause = "the saved state contains `" + known->place +
          "`, which is not a valid PostgreSQL WAL position. Hint: restore the previous connector type if you changed "
          "it, or start with empty state in another `--state-dir`";
  return nullptr;
}

Outcome ChangeSource::reach(const Settings& settings, const Host& host) {
  PostgresConnection connection = connection_by(settings, host);
  connection.set_deadline(Clock::now() + connect_patience);
  if (connection.connect({}) != PostgresConnection::End::fine) return not_now(with_remedy(connection.cause(), settings.get("user")));
  std::vector<std::vector<std::string>> rows;
  if (Outcome outcome = ask_server(connection, "SHOW wal_level", rows); outcome.result != varpulis_fine) return outcome;
  if (rows.empty() || rows[0][0] != "logical")
    return not_now(
        "logical replication is not enabled. Hint: set `wal_level = logical` in "
        "postgresql.conf and restart PostgreSQL");
  return {.text = "connected to " + connection.peer() + "; logical replication is enabled"};
}

Outcome ChangeSource::connect(const Taker& taker) {
  connection_.set_deadline(Clock::now() + connect_patience);
  if (connection_.connect({}) != PostgresConnection::End::fine) return not_now(with_remedy(connection_.cause(), {}));
  reader_ = {};
  wholes_.clear();
  received_ = log_end_ = 0;
  is_log_end_stale_ = awaits_position_ = false;
  is_behind_ = true;
  is_in_transaction_ = is_catalog_fresh_ = false;
  bool is_new = false;
  LogPlace begin = 0;
  Outcome outcome = slot_.prepare(connection_, knows_place_, is_new, begin);
  if (outcome.result == varpulis_fine && is_new) {
    // A later run knows by it that there was a slot.
    place_ = begin;
    knows_place_ = true;
    taker.take({}, part, log_place_text(place_) + " 0");
  }
  if (outcome.result == varpulis_fine) outcome = check_place(taker);
  if (outcome.result == varpulis_fine) outcome = slot_.start(connection_, place_);
  if (outcome.result != varpulis_fine) {
    connection_.close();
    return outcome;
  }
  reported_at_ = Clock::now();
  heartbeat_.heard();
  if (!std::exchange(has_told_, true)) taker.tell("connected to " + connection_.peer());
  return {};
}

/// Behind the end of its log the server would pass over all that comes until it has grown as long.
Outcome ChangeSource::check_place(const Taker& taker) {
  std::vector<std::vector<std::string>> rows;
  Outcome outcome = ask_server(connection_, "IDENTIFY_SYSTEM", rows);
  LogPlace end = 0;
  if (outcome.result != varpulis_fine || rows.empty() || rows[0].size() < 3 || !read_log_place(rows[0][2], end))
    return outcome;
  log_end_ = end;
  if (end >= place_) return outcome;
  taker.tell("the server's WAL ends at " + log_place_text(end) + ", but the pipeline has already read up to " +
             log_place_text(place_) +
             ": the server was restored to "
             "an older state or replaced; resuming with the available changes");
  place_ = safe_ = changes_taken_ = 0;
  return {};
}

Outcome ChangeSource::poll(std::int64_t wait_ms, const Taker& taker) {
  if (taker.is_survey()) is_log_end_stale_ = is_behind_ = true;
  if (!connection_.is_open()) {
    if (Outcome outcome = connect(taker); outcome.result != varpulis_fine) return outcome;
  }
  if (taker.is_paused(part)) {
    stay_paused(wait_ms);
    return {};
  }
  if (is_behind_) wait_ms = std::min(wait_ms, progress_interval_ms);
  const Clock::time_point end = Clock::now() + std::chrono::milliseconds(wait_ms);
  connection_.set_deadline(end);
  while (messages_.size() < messages_max) {
    char* bytes = nullptr;
    const int size = PQgetCopyData(connection_.get(), &bytes, 1);
    const std::unique_ptr<char, decltype(&PQfreemem)> owner(bytes, &PQfreemem);
    if (size < 0) {
      hand_over(taker);
      return end_of_stream();
    }
    if (size > 0) {
      heartbeat_.heard();
      if ((receive({bytes, static_cast<std::size_t>(size)}) && !report()) || failure_.result != varpulis_fine) break;
      continue;
    }
    is_catalog_fresh_ = false;
    // What has arrived is taken along; it waits for more only if it has no message yet.
    const auto left = messages_.empty() ? std::chrono::ceil<std::chrono::milliseconds>(end - Clock::now()).count() : 0;
    const os::Socket socket{PQsocket(connection_.get())};
    if (os::wait_for(socket, os::Readiness::readable, left) || PQconsumeInput(connection_.get()) == 0) break;
    heartbeat_.heard();  // possibly only part of a large message
  }
  const std::size_t count = messages_.size();
  hand_over(taker);
  if (failure_.result != varpulis_fine) {
    connection_.close();  // the next one begins with the change that was not taken
    return std::exchange(failure_, {});
  }
  update_state(count >= messages_max, taker);
  const bool is_ping_due = heartbeat_.is_ping_due();
  if (is_ping_due) heartbeat_.pinged();
  // The rest of the log may concern other tables. Only a keepalive then shows that the server has passed it.
  const bool asks_position = count == 0 && received_ < log_end_ && !std::exchange(awaits_position_, true);
  const bool pings = is_ping_due || asks_position;
  const bool is_due = pings || safe_ > reported_ || Clock::now() - reported_at_ >= report_interval;
  if (PQstatus(connection_.get()) != CONNECTION_BAD && (!is_due || report(pings))) {
    return heartbeat_.is_overdue() ? unresponsive(connection_.peer()) : Outcome();
  }
  connection_.lose();
  return not_now(connection_.cause());
}

void ChangeSource::stay_paused(std::int64_t wait_ms) {
  is_log_end_stale_ = is_behind_ = true;
  heartbeat_.heard();  // a response would not be read
  if (Clock::now() - reported_at_ >= std::chrono::seconds(1)) static_cast<void>(report());  // as in look()
  std::this_thread::sleep_for(std::chrono::milliseconds(wait_ms));
}

void ChangeSource::update_state(bool is_batch_full, const Taker& taker) {
  const bool has_more = is_batch_full || is_in_transaction_;
  if (!has_more && received_ >= log_end_ && std::exchange(is_log_end_stale_, false)) query_log_end();
  is_behind_ = has_more || received_ < log_end_;
  taker.set_state(part, is_behind_ ? varpulis_behind : varpulis_caught_up);
}

/// The stream does not carry the end of the log. If a second connection is refused, an empty socket counts as the end.
void ChangeSource::query_log_end() {
  side_.set_deadline(Clock::now() + connect_patience);
  std::vector<std::vector<std::string>> rows;
  const char* const query =
      "SELECT CASE WHEN pg_is_in_recovery() THEN pg_last_wal_replay_lsn() ELSE pg_current_wal_flush_lsn() END";
  const bool is_answered =
      side_.connect({}) == PostgresConnection::End::fine && ask_server(side_, query, rows).result == varpulis_fine;
  if (LogPlace end = 0; is_answered && !rows.empty() && read_log_place(rows[0][0], end)) log_end_ = end;
  side_.close();
}

Outcome ChangeSource::end_of_stream() {
  PostgresConnection::Result result(PQgetResult(connection_.get()));
  std::string cause = result == nullptr || PQresultStatus(result.get()) != PGRES_FATAL_ERROR ? std::string() : PostgresConnection::cause_of(result.get());
  connection_.lose();
  if (cause.empty()) cause = connection_.cause().empty() ? "the server closed the connection" : connection_.cause();
  if (cause.find("publication") != std::string::npos && cause.find("does not exist") != std::string::npos) {
    cause +=
        " at the time of these changes: the publication is newer than the replication slot. Hint: drop and recreate "
        "the slot";
  }
  return not_now(cause);
}

/// True: the server wants to hear from us.
bool ChangeSource::receive(std::string_view message) {
  Bytes bytes(message);
  const char kind = bytes.integer<char>();
  if (kind == 'w') {
    constexpr std::size_t header = 1 + 2 * sizeof(LogPlace) + sizeof(std::int64_t);
    read(message.substr(std::min(header, message.size())));
    return false;
  }
  if (kind != 'k') return false;
  const auto reached = bytes.integer<LogPlace>();
  received_ = std::max(received_, reached);
  awaits_position_ = false;
  bytes.take(sizeof(std::int64_t));
  if (!is_in_transaction_ && is_all_safe()) safe_ = std::max(safe_, reached);
  return bytes.integer<std::uint8_t>() != 0;
}

void ChangeSource::read(std::string_view change) {
  changes_.clear();
  switch (reader_.read(change, changes_)) {
    case ChangeReader::Kind::begin:
      is_in_transaction_ = true;
      changes_seen_ = 0;
      break;
    case ChangeReader::Kind::changes:
      for (const Change& each : changes_) {
        const LogPlace place = reader_.transaction().place;
        ++changes_seen_;
        if (place < place_ || (place == place_ && changes_seen_ <= changes_taken_)) continue;
        if (slot_.has_parts() && !find_wholes(each)) return;
        place_ = place;
        changes_taken_ = changes_seen_;
        add(each);
      }
      break;
    case ChangeReader::Kind::table: wholes_.erase(Bytes(change.substr(1)).integer<std::uint32_t>()); break;
    case ChangeReader::Kind::end: end_transaction(); break;
    case ChangeReader::Kind::other: break;
  }
}

void ChangeSource::end_transaction() {
  is_in_transaction_ = false;
  const LogPlace end = reader_.transaction().end;
  received_ = std::max(received_, end);
  if (end > place_) {
    place_ = end;
    changes_taken_ = 0;
  }
  if (is_all_safe()) safe_ = std::max(safe_, end);
  else if (const std::uint64_t last = taken_ + messages_.size(); !ended_.empty() && ended_.back().message == last) ended_.back().end = end;
  else ended_.push_back({.message = last, .end = end});
}

/// False: the catalog cannot be read now, and failure_ says why.
bool ChangeSource::find_wholes(const Change& change) {
  if (wholes_.contains(change.table_id)) return true;
  if (!is_catalog_fresh_) {
    side_.set_deadline(Clock::now() + connect_patience);
    failure_ = side_.connect({}) == PostgresConnection::End::fine ? catalog_.read(side_, slot_.publication()) : not_now(side_.cause());
    side_.close();
    if (failure_.result != varpulis_fine) return false;
    is_catalog_fresh_ = true;
  }
  Wholes& wholes = wholes_[change.table_id];
  const PostgresTables::Table* const table = catalog_.find(change.table_id);
  if (table != nullptr) {
    for (const PostgresTables::Table* const whole : catalog_.above(*table)) wholes.names.push_back(whole->name);
  }
  wholes.is_stray = wholes.names.empty() && (table == nullptr || !table->is_listed) && std::ranges::count(wanted_, change.table, &Wanted::table) == 0;
  return true;
}

void ChangeSource::add(const Change& change) {
  add(change, change.table);
  const auto wholes = wholes_.find(change.table_id);
  if (wholes == wholes_.end()) return;
  if (wholes->second.is_stray) ++strays_[change.table];
  for (const std::string& name : wholes->second.names) add(change, name);
}

/// As a change of `table`, which is its own or one that this is a part of.
void ChangeSource::add(const Change& change, const std::string& table) {
  for (const Wanted& wanted : wanted_) {
    if (wanted.table != table) continue;
    Json fields = {{"_table", table}, {"_op", change.operation}};
    if (table != change.table) fields["_partition"] = change.table;
    if (!change.old.is_null()) fields["_old"] = change.old;
    for (const auto& [name, value] : change.fields.items()) fields[name] = value;
    const std::string type = wanted.event.empty() ? table + "." + change.operation : wanted.event;
    messages_.push_back({.payload = event_text(type, fields), .topic = table, .time = reader_.transaction().time});
  }
}

void ChangeSource::tell_strays(const Taker& taker) {
  if (strays_.empty()) return;
  // A new table may be in the log a moment before other connections see it: the next change asks again.
  std::erase_if(wholes_, [](const auto& each) { return each.second.is_stray; });
  for (const auto& [table, count] : std::exchange(strays_, {})) {
    strays_in_all_ += count;
    taker.tell(std::to_string(count) +
               (count == 1 ? " change to " + table + " was" : " changes to " + table + " were") + " skipped, " +
               std::to_string(strays_in_all_) +
               " since startup: the table was dropped or detached, and may have been a partition of a captured table. "
               "Hint: to capture such "
               "changes in future, run ALTER PUBLICATION " +
               slot_.publication() + " SET (publish_via_partition_root = true)");
  }
}

void ChangeSource::hand_over(const Taker& taker) {
  tell_strays(taker);
  if (messages_.empty()) return;
  std::vector<varpulis_message> all;
  all.reserve(messages_.size());
  for (const Message& each : messages_) all.push_back({.payload = text(each.payload), .topic = text(each.topic), .time = each.time, .members = {}});
  taken_ += messages_.size();
  taker.take(all, part, log_place_text(place_) + " " + std::to_string(changes_taken_));
  messages_.clear();
  knows_place_ = true;
}

void ChangeSource::confirm(std::uint64_t number) {
  confirmed_ = number;
  for (; !ended_.empty() && ended_.front().message <= number; ended_.pop_front()) safe_ = std::max(safe_, ended_.front().end);
  // Also while the program takes nothing more, and when it ends.
  if (connection_.is_open() && safe_ > reported_) static_cast<void>(report());
}

/// Without status updates during backpressure, the server would disconnect after `wal_sender_timeout`.
void ChangeSource::look(const Taker& /*taker*/) {
  if (connection_.is_open()) static_cast<void>(report());  // the next poll() reports a failure
}

/// Tells the server how far it can forget. False: the connection broke.
bool ChangeSource::report(bool requests_reply) {
  constexpr std::chrono::seconds year_2000 = std::chrono::sys_days(std::chrono::year(2000) / 1 / 1).time_since_epoch();
  const auto now = std::chrono::duration_cast<std::chrono::microseconds>(std::chrono::system_clock::now().time_since_epoch() - year_2000).count();
  std::string message = "r";
  const auto append = [&](std::uint64_t number) {
    for (int shift = 56; shift >= 0; shift -= 8) message += static_cast<char>(number >> static_cast<unsigned>(shift) & 0xffU);
  };
  for (int i = 0; i < 3; ++i) append(safe_);  // written, on the disk, applied
  append(static_cast<std::uint64_t>(now));
  message += requests_reply ? '\1' : '\0';
  reported_ = safe_;
  reported_at_ = Clock::now();
  return PQputCopyData(connection_.get(), message.data(), static_cast<int>(message.size())) == 1 && PQflush(connection_.get()) >= 0;
}

}  // namespace varpulis::clients
