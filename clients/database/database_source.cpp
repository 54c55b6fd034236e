#include "clients/database/database_source.h"

#include <algorithm>
#include <thread>

namespace varpulis::clients {
namespace {

constexpr std::chrono::milliseconds interval_default{100};
/// How long rows wait for open transactions before the user is told.
constexpr std::chrono::seconds wait_told{10};

std::chrono::milliseconds duration_in(const Settings& settings, const std::string& name, std::chrono::milliseconds otherwise) {
  std::int64_t ms = 0;
  return read_number(settings.get(name), ms) ? std::chrono::milliseconds(ms) : otherwise;
}

/// How long a row must have been visible before it is read.
std::chrono::milliseconds delay_in(const Settings& settings, const Dialect& dialect,
                                   std::chrono::milliseconds interval) {
  const std::chrono::milliseconds standard(dialect.delay_default_ms);
  const auto delay = duration_in(settings, "delay", standard.count() > 0 ? std::max(standard, interval) : standard);
  // A writer draws its sequence value shortly before its transaction becomes visible.
  return std::max(delay, std::min(interval, interval_default));
}

/// `2026-03-02 09:00:00.125` as ns since 1970.
std::int64_t time_in(const Json& cell) {
  if (!cell.is_string()) return varpulis_no_time;
  const std::string text = cell.get<std::string>();
  const auto number = [&](std::size_t begin, std::size_t count, auto& to) { return text.size() >= begin + count && read_number(std::string_view(text).substr(begin, count), to); };
  int year = 0;
  unsigned month = 0, day = 0, hour = 0, minute = 0, second = 0;
  if (!number(0, 4, year) || !number(5, 2, month) || !number(8, 2, day) || !number(11, 2, hour) || !number(14, 2, minute) || !number(17, 2, second)) return varpulis_no_time;
  const std::chrono::year_month_day date{std::chrono::year(year), std::chrono::month(month), std::chrono::day(day)};
  if (!date.ok()) return varpulis_no_time;
  std::int64_t ns = 0;
  constexpr std::size_t fraction_begin = 20, fraction_digits = 9;
  std::string fraction = text.size() > fraction_begin ? text.substr(fraction_begin, fraction_digits) : std::string();
  fraction.resize(fraction_digits, '0');
  if (!read_number(fraction, ns)) return varpulis_no_time;
  const std::chrono::seconds whole = std::chrono::sys_days(date).time_since_epoch() + std::chrono::hours(hour) + std::chrono::minutes(minute) + std::chrono::seconds(second);
  return std::chrono::nanoseconds(whole).count() + ns;
}

}  // namespace

std::string mistake_in_source(const Settings& settings) {
  if (!settings.get("table").empty()) return {};
  const std::string query = settings.get("query");
  if (query.empty())
    return "missing parameter `table` or `query` for `.from`. Hint: set one of them to select the rows to read";
  if (query.find("$1") != std::string::npos)
    return "`.from` cannot use a `query` that contains `$1`, the key placeholder of `.enrich`. Hint: set "
           "`table`";
  return {};
}

std::string CursorReader::subject_of(const Settings& settings) {
  const std::string table = settings.get("table");
  return table.empty() ? settings.get("query") : table;
}

CursorReader::CursorReader(const Dialect& dialect, const Settings& settings, std::string place)
    : dialect_(dialect),
      subject_(subject_of(settings)),
      cursor_(names_in(settings.get("cursor", "id"))),
      interval_(duration_in(settings, "poll_interval", interval_default)),
      delay_(delay_in(settings, dialect, interval_)),
      begins_at_end_(settings.get("begin") == "end" && place.empty()) {
  if (const std::string table = settings.get("table"); !table.empty()) {
    relation_ = dialect.table(table);
  } else {
    std::string query = settings.get("query");
    while (query.ends_with(';') || query.ends_with(' ') || query.ends_with('\n')) query.pop_back();
    relation_ = "(" + query + "\n) AS varpulis_rows";  // behind a comment
  }
  add_type(settings.get("event_type"));
  if (place.empty()) return;
  const Json known = Json::parse(place, nullptr, false);
  for (const std::string& column : cursor_) {
    if (known.is_object() && known.contains(column)) last_.push_back(known[column]);
  }
  if (known.is_object() && last_.size() == known.size() && (known.empty() || last_.size() == cursor_.size())) return;
  mistake_ = subject_ + ": the saved position " + place +
             " does not match the `cursor` columns. Hint: restore the previous `cursor`, "
             "or start with empty state in another `--state-dir`";
}

void CursorReader::add_type(std::string type) {
  if (std::ranges::find(types_, type) == types_.end()) types_.push_back(std::move(type));
}

std::string CursorReader::order(std::string_view direction) const {
  std::string text = " ORDER BY ";
  for (const std::string& column : cursor_) text += (&column == cursor_.data() ? "" : ", ") + dialect_.column(column) + std::string(direction);
  return text;
}

/// That a row is behind `place` (`>`), or not (`<`). The first column stands alone too, so that its index is used.
void CursorReader::compare(Statement& statement, const Place& place, char sign) const {
  const std::string equal_too{sign, '='};
  if (cursor_.size() > 1) statement.add(" AND " + dialect_.column(cursor_.front()) + " " + equal_too + " ").bind(place.front());
  statement.add(" AND ");
  for (std::size_t i = 0; i < cursor_.size(); ++i) {
    const std::string column = dialect_.column(cursor_[i]);
    if (i + 1 == cursor_.size()) {
      statement.add(column + " " + (sign == '<' ? equal_too : std::string(1, sign)) + " ").bind(place[i]);
    } else {
      statement.add("(" + column + " " + sign + " ").bind(place[i]).add(" OR (" + column + " = ").bind(place[i]).add(" AND ");
    }
  }
  for (std::size_t i = 1; i < cursor_.size(); ++i) statement.add("))");
}

void CursorReader::keep_place(const Taker& taker, const std::vector<varpulis_message>& messages) const {
  Json place = Json::object();
  for (std::size_t i = 0; i < last_.size(); ++i) place[cursor_[i]] = last_[i];
  taker.take(messages, subject_, as_answer(place));
}

Outcome CursorReader::look(DatabaseSession& session, const Taker& taker) {
  next_ = Clock::now() + interval_;
  bool may_read = false;
  Outcome outcome = look_ahead(session, taker, may_read);
  if (outcome.result == varpulis_fine && may_read) outcome = read(session, taker);
  if (outcome.result != varpulis_fine) return outcome;
  if (state() == varpulis_behind) {
    // Other splits wait for these rows, so the poll interval does not apply.
    const Clock::time_point now = Clock::now(), readable = horizon_->seen + delay_;
    next_ = std::min(next_, readable > now ? readable : now + interval_default);
  }
  taker.set_state(subject_, state());
  return {};
}

varpulis_split_state CursorReader::state() const {
  if (!horizon_) return varpulis_caught_up;
  return is_blocked_ ? varpulis_unreachable : varpulis_behind;
}

/// Notes the last row that there is, and finds out whether rows up to the one that was noted before can be read.
Outcome CursorReader::look_ahead(DatabaseSession& session, const Taker& taker, bool& may_read) {
  std::string columns;
  for (const std::string& column : cursor_) columns += (columns.empty() ? "" : ", ") + dialect_.column(column);
  const bool tells_writers = !dialect_.oldest_writer.empty();
  if (tells_writers) columns += ", " + std::string(dialect_.oldest_writer) + ", " + std::string(dialect_.next_writer);
  Statement statement("SELECT " + columns + " FROM " + relation_ + " WHERE " + dialect_.column(cursor_.front()) + " IS NOT NULL");
  if (!last_.empty()) compare(statement, last_, '>');
  Rows rows;
  const Ran ran = session.run(statement.add(order(" DESC") + " LIMIT 1"), &rows);
  if (!ran.is_fine()) return not_now(subject_ + ": " + ran.cause);
  if (begins_at_end_) {
    // A run that is killed early is to begin here, too.
    if (!rows.cells.empty()) last_.assign(rows.cells[0].begin(), rows.cells[0].begin() + static_cast<std::ptrdiff_t>(cursor_.size()));
    begins_at_end_ = false;
    keep_place(taker, {});
    return {};
  }
  if (rows.cells.empty()) {
    horizon_.reset();
    return {};
  }
  const std::vector<Json>& newest = rows.cells[0];
  for (std::size_t i = 0; i < cursor_.size(); ++i) {
    if (newest[i].is_null())
      return not_now(subject_ + ": cursor column " + cursor_[i] +
                     " is null in a row, so the row cannot be ordered. Hint: use "
                     "NOT NULL columns in `cursor`");
  }
  const Clock::time_point now = Clock::now();
  Horizon seen{.place = {newest.begin(), newest.begin() + static_cast<std::ptrdiff_t>(cursor_.size())}, .seen = now, .next_writer = tells_writers ? newest[cursor_.size() + 1].get<std::int64_t>() : 0};
  if (horizon_) {
    next_horizon_ = std::move(seen);
    may_read = now - horizon_->seen >= delay_ && (!tells_writers || newest[cursor_.size()].get<std::int64_t>() >= horizon_->next_writer);
    is_blocked_ = !may_read && tells_writers && now - horizon_->seen > delay_ + wait_told;
    if (is_blocked_ && !std::exchange(has_told_wait_, true)) {
      taker.tell(subject_ +
                 ": new rows are delayed by an older open transaction that could still insert earlier rows. Hint: find "
                 "the transaction "
                 "in pg_stat_activity");
    }
    return {};
  }
  has_told_wait_ = is_blocked_ = false;
  horizon_ = std::move(seen);
  return {};
}

Outcome CursorReader::read(DatabaseSession& session, const Taker& taker) {
  Statement statement("SELECT * FROM " + relation_ + " WHERE " + dialect_.column(cursor_.front()) + " IS NOT NULL");
  if (!last_.empty()) compare(statement, last_, '>');
  compare(statement, horizon_->place, '<');
  Rows rows;
  const Ran ran = session.run(statement.add(order("") + " LIMIT " + std::to_string(rows_max)), &rows);
  if (!ran.is_fine()) return not_now(subject_ + ": " + ran.cause);
  std::vector<std::size_t> places;
  for (const std::string& column : cursor_) places.push_back(static_cast<std::size_t>(std::ranges::find(rows.columns, column, &DatabaseColumn::name) - rows.columns.begin()));
  if (const auto missing = std::ranges::find(places, rows.columns.size()); missing != places.end())
    return not_now(subject_ + ": the result has no column `" +
                   cursor_[static_cast<std::size_t>(missing - places.begin())] +
                   "`. Hint: spell the name in `cursor` as the database does, including its case");

  std::vector<std::string> payloads;
  std::vector<varpulis_message> messages;
  payloads.reserve(rows.cells.size() * types_.size());
  for (const std::vector<Json>& cells : rows.cells) {
    Json row = Json::object();
    for (std::size_t i = 0; i < cells.size(); ++i)
      row[rows.columns[i].name] = annotated(rows.columns[i].kind, cells[i]);
    const bool has_time = rows.columns[places.front()].kind == ColumnKind::time;
    // A column `event_type` says what the row is, as in tables that `.to` has filled. No other column does: many tables have a `type`.
    const bool names_type = row.contains("event_type") && row["event_type"].is_string();
    for (const std::string& type : names_type ? std::vector<std::string>{""} : types_) {
      payloads.push_back(names_type ? as_answer(row) : event_text(type, row));
      messages.push_back({.payload = text(payloads.back()), .topic = text(subject_), .time = has_time ? time_in(cells[places.front()]) : varpulis_no_time, .members = {}});
    }
  }
  if (rows.cells.size() < rows_max) {
    last_ = horizon_->place;
    // Rows that are newer than one interval belong to the next poll, or a busy table would be queried continuously.
    const bool is_current = next_horizon_->place == last_ || next_horizon_->seen - horizon_->seen < interval_;
    horizon_ = is_current ? std::nullopt : std::exchange(next_horizon_, std::nullopt);
  } else {
    last_.clear();
    for (const std::size_t place : places) last_.push_back(rows.cells.back()[place]);
    next_ = {};  // there may be more
  }
  keep_place(taker, messages);
  return {};
}

DatabaseSource::DatabaseSource(std::unique_ptr<DatabaseSession> session, const std::vector<Settings>& subscriptions, const std::vector<Place>& places) : session_(std::move(session)) {
  for (const Settings& each : subscriptions) {
    const std::string subject = CursorReader::subject_of(each);
    if (const auto known = std::ranges::find(readers_, subject, &CursorReader::subject); known != readers_.end()) {
      known->add_type(each.get("event_type"));
      continue;
    }
    const auto place = std::ranges::find(places, subject, &Place::part);
    readers_.emplace_back(session_->dialect(), each, place == places.end() ? std::string() : place->place);
  }
}

std::string DatabaseSource::mistake() const {
  const auto found = std::ranges::find_if(readers_, [](const CursorReader& reader) { return !reader.mistake().empty(); });
  return found == readers_.end() ? std::string() : found->mistake();
}

/// Tables with the same interval are polled in the same round, so that their new rows are merged.
void DatabaseSource::align_polls(CursorReader::Clock::time_point now, const Taker& taker) {
  for (const CursorReader& due : readers_) {
    if (due.next() > now || due.state() != varpulis_caught_up || taker.is_paused(due.subject())) continue;
    for (CursorReader& other : readers_) {
      if (other.interval() == due.interval() && other.state() == varpulis_caught_up) other.make_due();
    }
  }
}

Outcome DatabaseSource::poll(std::int64_t wait_ms, const Taker& taker) {
  if (const std::string cause = session_->connect(); !cause.empty()) return not_now(cause);
  if (!std::exchange(has_told_, true)) taker.tell("connected to " + session_->peer());
  const CursorReader::Clock::time_point now = CursorReader::Clock::now();
  if (taker.is_survey()) {
    for (CursorReader& reader : readers_) {
      reader.make_due();
      taker.set_state(reader.subject(), varpulis_behind);
    }
  }
  align_polls(now, taker);
  CursorReader::Clock::time_point next = now + std::chrono::milliseconds(wait_ms);
  for (CursorReader& reader : readers_) {
    const bool is_due = reader.next() <= now;
    if (is_due && taker.is_paused(reader.subject())) continue;
    next = std::min(next, reader.next());  // a round with a query does not sleep
    if (!is_due) continue;
    if (Outcome outcome = reader.look(*session_, taker); outcome.result != varpulis_fine) return outcome;
  }
  std::this_thread::sleep_until(next);
  return {};
}

}  // namespace varpulis::clients
