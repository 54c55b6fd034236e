#include "tenancy/database.h"

#include <sqlite3.h>

#include "base/out_of_memory.h"
#include "os/file_system.h"
#include "os/path.h"

namespace varpulis::tenancy {
namespace {

Error database_error(sqlite3* database, int code) {
  if (code == SQLITE_NOMEM) allocation_failed();
  const char* const file = database != nullptr ? ::sqlite3_db_filename(database, "main") : nullptr;
  const std::string name = file != nullptr && *file != '\0' ? file : "the in-memory database";
  const std::string text = database != nullptr ? ::sqlite3_errmsg(database) : ::sqlite3_errstr(code);
  switch (code & 0xff) {
    case SQLITE_BUSY:
    case SQLITE_LOCKED:
      return {ErrorCode::unavailable,
              fmt::format("{} is in use by another process. Hint: stop that process first", name)};
    case SQLITE_FULL:
      return {ErrorCode::unavailable,
              fmt::format("cannot write to {}: the disk is full. Hint: free up disk space", name)};
    case SQLITE_READONLY:
    case SQLITE_PERM:
      return {ErrorCode::permission_denied,
              fmt::format("cannot write to {}: {}. Hint: check the permissions of the file and its "
                          "directory",
                          name, text)};
    case SQLITE_CORRUPT:
    case SQLITE_NOTADB:
      // A corrupt alert store is replaced automatically.
      return {ErrorCode::invalid_data,
              fmt::format("{} is corrupt or is not a Varpulis database: {}{}", name, text,
                          name.ends_with("/tenancy.db")
                              ? ". Hint: keep this state directory, start with an empty --state-dir, and run `varpulis "
                                "restore`; without a backup, deploy the pipelines again"
                              : "")};
    case SQLITE_CONSTRAINT:
    case SQLITE_ERROR: return {ErrorCode::internal, fmt::format("{}: {}", name, text)};
    default:
      return {ErrorCode::io,
              fmt::format("cannot read or write {}: {}. Hint: check the disk and the file's permissions", name, text)};
  }
}

/// Makes the file, if it is not there, so that only its owner can read it: it has hashes of secrets. SQLite gives files beside it the same rights.
Result<void> make_private_file(const std::string& path) {
  // One that is there stays closed: closing it would end the locks that this process has on it.
  const std::error_code error = os::create_private_file(path).error;
  return error && error != std::errc::file_exists ? os::file_error("open", path, error) : Result<void>();
}

}  // namespace

void Statement::Finalize::operator()(sqlite3_stmt* statement) const { ::sqlite3_finalize(statement); }

void Statement::note(int code) {
  if (failed_ == SQLITE_OK) failed_ = code;
}

void Statement::put(std::int64_t value) { note(::sqlite3_bind_int64(statement_.get(), ++next_, value)); }

void Statement::put(std::string_view text) {
  // A null pointer would be NULL.
  note(::sqlite3_bind_text64(statement_.get(), ++next_, text.empty() ? "" : text.data(), text.size(), SQLITE_TRANSIENT, SQLITE_UTF8));
}

Result<bool> Statement::step() {
  const int code = failed_ != SQLITE_OK ? failed_ : ::sqlite3_step(statement_.get());
  next_ = 0;
  if (code == SQLITE_ROW) return true;
  sqlite3* const database = ::sqlite3_db_handle(statement_.get());
  Result<bool> result = code == SQLITE_DONE ? Result<bool>(false) : Result<bool>(database_error(database, code));
  failed_ = SQLITE_OK;
  ::sqlite3_reset(statement_.get());
  return result;
}

Result<void> Statement::get(std::int64_t& value) {
  value = ::sqlite3_column_int64(statement_.get(), next_++);
  return {};
}
Result<void> Statement::get(std::uint64_t& value) {
  value = static_cast<std::uint64_t>(::sqlite3_column_int64(statement_.get(), next_++));
  return {};
}
Result<void> Statement::get(bool& value) {
  value = ::sqlite3_column_int64(statement_.get(), next_++) != 0;
  return {};
}
Result<void> Statement::get(std::string& text) {
  const auto* const bytes = static_cast<const char*>(::sqlite3_column_blob(statement_.get(), next_));
  if (bytes == nullptr && ::sqlite3_errcode(::sqlite3_db_handle(statement_.get())) == SQLITE_NOMEM) allocation_failed();
  text.assign(bytes != nullptr ? bytes : "", static_cast<std::size_t>(::sqlite3_column_bytes(statement_.get(), next_)));
  ++next_;
  return {};
}

void Database::Close::operator()(sqlite3* database) const { ::sqlite3_close_v2(database); }

Result<Database> Database::open(const std::string& path) {
  if (!path.empty()) VARPULIS_CHECK(make_private_file(path));
  // A name such as `:memory:` or `file:a?mode=ro` means something else to SQLite, unless a folder stands before it.
  const std::string name = path.empty() ? ":memory:" : os::has_root(path) ? path : "./" + path;
  sqlite3* opened = nullptr;
  const int code = ::sqlite3_open_v2(name.c_str(), &opened, SQLITE_OPEN_READWRITE | SQLITE_OPEN_NOMUTEX, nullptr);
  Database database;
  database.database_.reset(opened);
  if (code != SQLITE_OK) return database_error(opened, code);
  // The whole file for us alone, since readers have its contents in memory. Every transaction is synced.
  VARPULIS_CHECK(database.execute("PRAGMA locking_mode = EXCLUSIVE; PRAGMA synchronous = FULL; BEGIN IMMEDIATE; COMMIT"));
  VARPULIS_CHECK(database.execute("PRAGMA fullfsync = ON"));  // on macOS, fsync() alone is not durable
  return database;
}

Result<void> Database::execute(const std::string& statements) {
  const int code = ::sqlite3_exec(database_.get(), statements.c_str(), nullptr, nullptr, nullptr);
  if (code != SQLITE_OK) return database_error(database_.get(), code);
  return {};
}

Result<Statement> Database::prepare(std::string_view text) {
  Statement statement;
  sqlite3_stmt* prepared = nullptr;
  const int code = ::sqlite3_prepare_v2(database_.get(), text.data(), static_cast<int>(text.size()), &prepared, nullptr);
  statement.statement_.reset(prepared);
  if (code != SQLITE_OK) return database_error(database_.get(), code);
  return statement;
}

Result<std::int64_t> Database::number(std::string_view text) {
  VARPULIS_TRY(Statement statement, prepare(text));
  VARPULIS_TRY(const bool has_row, statement.step());
  std::int64_t value = 0;
  if (has_row) VARPULIS_CHECK(statement.get(value));
  return value;
}

Result<void> copy_database(const std::string& from, const std::string& to) {
  constexpr int patience_ms = 30'000;
  const auto open = [](const std::string& path, int flags) {
    sqlite3* opened = nullptr;
    if (::sqlite3_open_v2(path.c_str(), &opened, flags | SQLITE_OPEN_NOFOLLOW, nullptr) == SQLITE_NOMEM)
      allocation_failed();
    return std::unique_ptr<sqlite3, int (*)(sqlite3*)>(opened, &::sqlite3_close_v2);
  };
  const auto source = open(from, SQLITE_OPEN_READWRITE), copy = open(to, SQLITE_OPEN_READWRITE | SQLITE_OPEN_CREATE);
  ::sqlite3_busy_timeout(source.get(), patience_ms);
  int code = SQLITE_CANTOPEN;
  if (sqlite3_backup* const backup = ::sqlite3_backup_init(copy.get(), "main", source.get(), "main")) {
    code = ::sqlite3_backup_step(backup, -1);
    ::sqlite3_backup_finish(backup);
  }
  if (code == SQLITE_DONE) return {};
  if (code == SQLITE_NOMEM || ::sqlite3_errcode(copy.get()) == SQLITE_NOMEM) allocation_failed();
  return Error(
      ErrorCode::io,
      fmt::format(
          "cannot copy the database {}: {}. Hint: check the free space and permissions of --state-dir, then retry",
          from, ::sqlite3_errstr(code)));
}

}  // namespace varpulis::tenancy
