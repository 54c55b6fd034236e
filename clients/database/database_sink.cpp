#include "clients/database/database_sink.h"

#include <algorithm>
#include <set>

namespace varpulis::clients {
namespace {

constexpr std::string_view numbers_table = "varpulis_outputs";
/// All databases take that many values in one statement.
constexpr std::size_t values_max = 30'000;

/// The table's owner may have changed the table, so that it takes more.
constexpr std::chrono::seconds look_up_interval{1};

/// In the schema of the table for the rows: there the program may write.
std::string numbers_beside(std::string_view table) {
  const std::size_t point = table.find('.');
  return std::string(point == std::string_view::npos ? std::string_view() : table.substr(0, point + 1)) + std::string(numbers_table);
}

/// A row of its own, so that the tables of earlier releases need no further column.
std::string generation_row(const std::string& run) { return run + " generation"; }

}  // namespace

DatabaseSink::DatabaseSink(std::unique_ptr<DatabaseSession> session, const Settings& settings, std::uint64_t generation)
    : session_(std::move(session)),
      table_(session_->dialect(), settings.get("table"), names_in(settings.get("key"))),
      numbers_(session_->dialect().table(numbers_beside(settings.get("table")))),
      may_create_(settings.get("create") != "false"),
      generation_(generation) {}

Outcome DatabaseSink::last_number(std::string_view run, std::uint64_t& last) {
  if (const std::string cause = session_->connect(); !cause.empty()) return not_now(cause);
  run_ = run;
  const Dialect& dialect = session_->dialect();
  Ran ran = add_row(run_);
  if (ran.how == Ran::How::no_table) {
    const std::string creation = "CREATE TABLE " + numbers_ + " (run " + std::string(dialect.key_text) + " PRIMARY KEY, last_number " + std::string(dialect.integer) + " NOT NULL, changed_at " +
                                 std::string(dialect.time) + " NOT NULL)" + std::string(dialect.table_options);
    if (!may_create_)
      return not_now("deduplication table " + numbers_ + " does not exist and `create: false` is set. Hint: run " +
                     creation);
    const Ran made = session_->run(creation);
    // Another sink may have made it at the same moment.
    ran = add_row(run_);
    if (!ran.is_fine() && !made.is_fine())
      return not_now("cannot create deduplication table " + numbers_ + ": " + made.cause +
                     ". Hint: create the table manually: " + creation);
  }
  if (!ran.is_fine()) return not_now(ran.cause);
  if (Outcome claimed = claim(); claimed.result != varpulis_fine) return claimed;
  // A transaction whose connection broke may still be under way: the lock waits for its end.
  Rows rows;
  ran = session_->run(Statement("SELECT last_number FROM " + numbers_ + " WHERE run = ").bind(run_).add(dialect.lock_row), &rows);
  if (!ran.is_fine()) return not_now(ran.cause);
  if (rows.cells.empty() || !rows.cells[0][0].is_number_integer())
    return not_now("the deduplication row of this pipeline in " + numbers_ +
                   " was deleted concurrently. "
                   "Hint: do not delete the rows of running pipelines from this table");
  last = last_ = rows.cells[0][0].get<std::uint64_t>();
  return {};
}

Outcome DatabaseSink::claim() {
  if (generation_ == 0) return {};
  const std::string name = generation_row(run_);
  Ran ran = add_row(name);
  Statement raise("UPDATE " + numbers_ + " SET last_number = ");
  raise.bind(generation_)
      .add(", changed_at = CURRENT_TIMESTAMP WHERE run = ")
      .bind(name)
      .add(" AND last_number < ")
      .bind(generation_);
  if (ran.is_fine()) ran = session_->run(raise, nullptr);
  return ran.is_fine() ? check_generation() : not_now(ran.cause);
}

Outcome DatabaseSink::check_generation() {
  if (generation_ == 0) return {};
  Rows rows;
  const Ran ran = session_->run(Statement("SELECT last_number FROM " + numbers_ + " WHERE run = ")
                                    .bind(generation_row(run_))
                                    .add(session_->dialect().lock_row),
                                &rows);
  if (!ran.is_fine()) return not_now(ran.cause);
  const bool is_superseded = !rows.cells.empty() && rows.cells[0][0].is_number_integer() &&
                             rows.cells[0][0].get<std::uint64_t>() > generation_;
  return is_superseded ? superseded() : Outcome();
}

/// In the table of numbers, if it is not there.
Ran DatabaseSink::add_row(const std::string& name) {
  Statement statement("INSERT INTO " + numbers_ + " (run, last_number, changed_at) VALUES (");
  statement.bind(name).add(", 0, CURRENT_TIMESTAMP)");
  return session_->run(statement.add(session_->dialect().has_upsert_keys ? " ON CONFLICT (run) DO NOTHING" : " ON DUPLICATE KEY UPDATE run = run"), nullptr);
}

Ran DatabaseSink::set_last(std::uint64_t before, std::uint64_t last) {
  Statement statement("UPDATE " + numbers_ + " SET last_number = ");
  return session_->run(statement.bind(last).add(", changed_at = CURRENT_TIMESTAMP WHERE run = ").bind(run_).add(" AND last_number = ").bind(before), nullptr);
}

Outcome DatabaseSink::send(std::span<const varpulis_record> records, std::uint64_t first, std::size_t& taken) {
  if (!session_->is_connected()) return not_now("the connection to " + session_->peer() + " was lost");
  const auto read = [](const varpulis_record& record) { return Json::parse(view(record.payload), nullptr, false); };
  if (!table_.is_known()) {
    std::vector<Json> rows;
    std::ranges::transform(records, std::back_inserter(rows), read);
    if (const Ran ran = table_.look_up(*session_, rows, may_create_); !ran.is_fine()) return not_now(ran.cause);
    looked_up_ = std::chrono::steady_clock::now();
  }
  std::string refusal;
  std::vector<PlacedRow> placed;
  for (const varpulis_record& record : records) {
    refusal = table_.place(read(record), placed.emplace_back());
    if (refusal.empty()) continue;
    placed.pop_back();
    if (std::chrono::steady_clock::now() - looked_up_ >= look_up_interval) table_.forget();
    break;
  }
  if (placed.empty()) return {.text = refusal};

  Ran ran = session_->run(std::string(session_->dialect().begin));
  if (!ran.is_fine()) return give_up(ran);
  if (Outcome own = check_generation(); own.result != varpulis_fine) {
    static_cast<void>(give_up(ran));
    return own;
  }
  ran = set_last(last_, first + placed.size() - 1);
  if (!ran.is_fine()) return give_up(ran);
  if (ran.changed != 1) {
    static_cast<void>(give_up(ran));
    if (generation_ > 0)
      return not_now(
          "the node that previously ran the pipeline has already written some of these rows; the remaining rows are "
          "retried automatically");
    return never(
        "another pipeline is writing with the same state. Hint: stop one of them, or use a separate `--state-dir` for "
        "each");
  }
  std::size_t stored = 0;
  ran = store(placed, stored);
  if (ran.how == Ran::How::refused) refusal = ran.cause;
  else if (!ran.is_fine()) return give_up(ran);
  if (stored == 0) {
    static_cast<void>(give_up(ran));
    return session_->is_connected() ? Outcome{.text = refusal}
                                    : not_now("the connection to " + session_->peer() + " was lost");
  }
  const std::uint64_t last = first + stored - 1;
  if (stored < placed.size()) {
    ran = set_last(first + placed.size() - 1, last);
    if (!ran.is_fine()) return give_up(ran);
  }
  ran = session_->run("COMMIT");
  if (!ran.is_fine()) return give_up(ran);
  last_ = last;
  taken = stored;
  return {.text = refusal};
}

/// `stored` becomes the number of rows before the first that is refused.
Ran DatabaseSink::store(std::span<const PlacedRow> rows, std::size_t& stored) {
  while (stored < rows.size()) {
    // No statement can change a row twice, so it ends where a key comes again.
    std::set<std::string_view> keys;
    std::size_t count = 0;
    const std::span<const PlacedRow> rest = rows.subspan(stored);
    const std::size_t count_max = std::max<std::size_t>(1, values_max / std::max<std::size_t>(1, rest.front().columns.size()));
    while (count < std::min(rest.size(), count_max) && rest[count].columns == rest.front().columns && (rest[count].key.empty() || keys.insert(rest[count].key).second)) ++count;
    Ran ran = store_chunk(rest.first(count));
    if (ran.how == Ran::How::refused && count > 1) {
      for (std::size_t i = 0; i < count; ++i, ++stored) {
        ran = store_chunk(rest.subspan(i, 1));
        if (!ran.is_fine()) return ran;
      }
      continue;
    }
    if (!ran.is_fine()) return ran;
    stored += count;
  }
  return {};
}

Ran DatabaseSink::store_chunk(std::span<const PlacedRow> rows) {
  const bool needs_savepoint = session_->dialect().aborts_transactions;
  if (needs_savepoint) {
    if (Ran ran = session_->run("SAVEPOINT varpulis_rows"); !ran.is_fine()) return ran;
  }
  Ran ran = session_->run(table_.insertion(rows), nullptr);
  if (!needs_savepoint) return ran;
  if (ran.how == Ran::How::refused) {
    if (Ran back = session_->run("ROLLBACK TO SAVEPOINT varpulis_rows"); !back.is_fine()) return back;
  } else if (ran.is_fine()) {
    if (Ran released = session_->run("RELEASE SAVEPOINT varpulis_rows"); !released.is_fine()) return released;
  }
  return ran;
}

/// Nothing of the transaction stays.
Outcome DatabaseSink::give_up(const Ran& ran) {
  if (session_->is_connected() && !session_->run("ROLLBACK").is_fine()) session_->disconnect();
  const bool lacks_index = ran.cause.find("ON CONFLICT") != std::string::npos && ran.how == Ran::How::failed;
  std::string cause = lacks_index ? table_.unique_index() : ran.cause;
  table_.forget();
  return not_now(std::move(cause));
}

}  // namespace varpulis::clients
