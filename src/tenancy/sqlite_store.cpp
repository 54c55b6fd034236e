// The contents of a directory in SQLite.
#include "base/hinted_message.h"
#include "tenancy/database.h"
#include "tenancy/migrations.h"
#include "tenancy/store.h"

namespace varpulis::tenancy {
namespace {

template <typename Record>
constexpr std::string_view table_of() {
  if constexpr (std::same_as<Record, Tenant>) return "tenants";
  else if constexpr (std::same_as<Record, StoredKey>) return "keys";
  else if constexpr (std::same_as<Record, Program>) return "programs";
  else if constexpr (std::same_as<Record, User>) return "users";
  else if constexpr (std::same_as<Record, Version>) return "versions";
  else if constexpr (std::same_as<Record, Move>) return "moves";
  else if constexpr (std::same_as<Record, Machine>) return "machines";
  else if constexpr (std::same_as<Record, Placement>) return "placements";
  else if constexpr (std::same_as<Record, Group>) return "pipeline_groups";
  else if constexpr (std::same_as<Record, Connector>) return "connectors";
  else if constexpr (std::same_as<Record, Model>) return "models";
  else return "usage";
}

template <typename Field>
constexpr std::size_t columns_of() {
  if constexpr (HasFields<Field>) {
    return []<typename... Each>(std::type_identity<std::tuple<Each...>>) {
      return (columns_of<std::remove_reference_t<Each>>() + ...);
    }(std::type_identity<decltype(fields(std::declval<Field&>()))>());
  } else {
    return 1;
  }
}

/// Runs a statement that gives no rows.
template <typename... Values>
Result<void> run(Statement& statement, const Values&... values) {
  (put_field(values, statement), ...);
  const Result<bool> done = statement.step();
  if (!done) return done.error();
  return {};
}

template <typename Record>
Result<void> read_table(Database& database, Contents& into) {
  VARPULIS_TRY(Statement rows, database.prepare(fmt::format("SELECT * FROM {}", table_of<Record>())));
  for (;;) {
    VARPULIS_TRY(const bool has_row, rows.step());
    if (!has_row) return {};
    auto record = std::make_shared<Record>();
    Whole<Record> columns{*record};
    VARPULIS_CHECK(get_field(columns, rows));
    if constexpr (requires { record->tenant; }) {
      if (!record->tenant.empty() && !into.tenants.find(record->tenant)) {
        return Error(
            ErrorCode::invalid_data,
            fmt::format("the metadata store is inconsistent: table {} refers to the "
                        "missing tenant '{}'. Hint: keep this state directory, start with an empty --state-dir, and "
                        "run `varpulis restore`; without a backup, deploy the pipelines again",
                        table_of<Record>(), record->tenant));
      }
    }
    if constexpr (std::same_as<Record, Usage>) into.take(std::move(*record));
    else into.take(std::shared_ptr<const Record>(std::move(record)));
  }
}

class SqliteStore final : public Store {
 public:
  explicit SqliteStore(Database database) : database_(std::move(database)) {}

  [[nodiscard]] Result<Contents> read() override;
  [[nodiscard]] Result<void> write(const std::vector<Change>& changes) override;

 private:
  struct Writer;
  Result<Statement*> statement(const std::string& text);
  Database database_;
  std::map<std::string, Statement> statements_;
  std::optional<Error> broken_;
};

}  // namespace

Result<std::unique_ptr<Store>> open_sqlite_store(const std::string& path) {
  VARPULIS_TRY(Database database, Database::open(path));
  VARPULIS_CHECK(migrate(database));
  return std::unique_ptr<Store>(std::make_unique<SqliteStore>(std::move(database)));
}

Result<Contents> SqliteStore::read() {
  Contents contents;
  VARPULIS_CHECK(read_table<Tenant>(database_, contents));
  VARPULIS_CHECK(read_table<StoredKey>(database_, contents));
  VARPULIS_CHECK(read_table<Program>(database_, contents));
  VARPULIS_CHECK(read_table<User>(database_, contents));
  VARPULIS_CHECK(read_table<Usage>(database_, contents));
  VARPULIS_CHECK(read_table<Version>(database_, contents));
  VARPULIS_CHECK(read_table<Move>(database_, contents));
  VARPULIS_CHECK(read_table<Machine>(database_, contents));
  VARPULIS_CHECK(read_table<Placement>(database_, contents));
  VARPULIS_CHECK(read_table<Group>(database_, contents));
  VARPULIS_CHECK(read_table<Connector>(database_, contents));
  VARPULIS_CHECK(read_table<Model>(database_, contents));
  VARPULIS_TRY(const std::int64_t next, database_.number("SELECT value FROM numbers WHERE name = 'next program'"));
  if (next > 0) contents.next_program = static_cast<std::uint64_t>(next);
  return contents;
}

/// Writes one change.
struct SqliteStore::Writer {
  SqliteStore& store;

  template <typename Record>
  Result<void> operator()(const std::shared_ptr<const Record>& record) const {
    static const std::string text = [] {
      std::string places = "?";
      for (std::size_t i = 1; i < columns_of<Whole<Record>>(); ++i) places += ",?";
      return fmt::format("INSERT OR REPLACE INTO {} VALUES ({})", table_of<Record>(), places);
    }();
    VARPULIS_TRY(Statement * statement, store.statement(text));
    return run(*statement, Whole<const Record>{*record});
  }
  template <typename Record>
  Result<void> operator()(const Removed<Record>& removed) const {
    VARPULIS_TRY(Statement * statement,
                 store.statement(fmt::format("DELETE FROM {} WHERE id = ?", table_of<Record>())));
    return run(*statement, removed.id);
  }
  Result<void> operator()(const NextProgram& next) const {
    VARPULIS_TRY(Statement * statement, store.statement("INSERT OR REPLACE INTO numbers VALUES ('next program', ?)"));
    return run(*statement, next.number);
  }
  Result<void> operator()(const Usage& usage) const {
    VARPULIS_TRY(Statement * statement, store.statement("INSERT OR REPLACE INTO usage VALUES (?,?,?)"));
    return run(*statement, usage);
  }
  Result<void> operator()(const ForgottenUsage& forgotten) const {
    VARPULIS_TRY(Statement * statement, store.statement("DELETE FROM usage WHERE tenant = ? AND month <= ?"));
    return run(*statement, forgotten.tenant, forgotten.last_month);
  }
  Result<void> operator()(const ForgottenVersions& forgotten) const {
    VARPULIS_TRY(Statement * statement,
                 store.statement("DELETE FROM versions WHERE program = ? AND number BETWEEN ? AND ?"));
    return run(*statement, forgotten.program, forgotten.first, forgotten.last);
  }
};

Result<void> SqliteStore::write(const std::vector<Change>& changes) {
  if (broken_) return *broken_;
  if (changes.empty()) return {};
  Result<void> done = database_.execute("BEGIN IMMEDIATE");
  for (const Change& change : changes) {
    if (done) done = std::visit(Writer{*this}, change);
  }
  if (done) done = database_.execute("COMMIT");
  if (done) return {};
  // SQLite has perhaps done so already.
  (void)database_.execute("ROLLBACK");
  if (done.error().code() == ErrorCode::io) {
    broken_ =
        Error(ErrorCode::io, add_to_hint(before_hint(done.error().message(), "; the metadata store is now read-only"),
                                         "then restart the server"));
  }
  return done;
}

Result<Statement*> SqliteStore::statement(const std::string& text) {
  const auto found = statements_.find(text);
  if (found != statements_.end()) return &found->second;
  VARPULIS_TRY(Statement prepared, database_.prepare(text));
  return &statements_.emplace(text, std::move(prepared)).first->second;
}

}  // namespace varpulis::tenancy
