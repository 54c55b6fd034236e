#include "tenancy/migrations.h"

namespace varpulis::tenancy {
namespace {

// "VPTN": SQLite's mark for whose file this is.
constexpr std::int64_t application = 0x5650544e;

// Columns stand in the order of fields.h.
constexpr std::array<std::string_view, 6> steps{
    R"(
      CREATE TABLE tenants (
        id TEXT PRIMARY KEY, name TEXT NOT NULL, tier TEXT NOT NULL,
        programs_max INTEGER NOT NULL, events_per_second_max INTEGER NOT NULL, streams_max INTEGER NOT NULL, events_per_month_max INTEGER NOT NULL,
        state INTEGER NOT NULL, created_at INTEGER NOT NULL, trial_ends_at INTEGER NOT NULL) STRICT;
      CREATE TABLE keys (
        id TEXT PRIMARY KEY, tenant TEXT NOT NULL, name TEXT NOT NULL, prefix TEXT NOT NULL, rights INTEGER NOT NULL,
        created_at INTEGER NOT NULL, expires_at INTEGER NOT NULL, revoked_at INTEGER NOT NULL, hash TEXT NOT NULL) STRICT;
      CREATE TABLE programs (
        id TEXT PRIMARY KEY, tenant TEXT NOT NULL, name TEXT NOT NULL, source TEXT NOT NULL, created_at INTEGER NOT NULL, changed_at INTEGER NOT NULL,
        number INTEGER NOT NULL, is_stopped INTEGER NOT NULL, reason TEXT NOT NULL) STRICT;
      CREATE TABLE users (
        id TEXT PRIMARY KEY, tenant TEXT NOT NULL, name TEXT NOT NULL, email TEXT NOT NULL, password_hash TEXT NOT NULL, role INTEGER NOT NULL,
        created_at INTEGER NOT NULL, is_disabled INTEGER NOT NULL) STRICT;
      CREATE TABLE numbers (name TEXT PRIMARY KEY, value INTEGER NOT NULL) STRICT;
    )",
    R"(
      CREATE TABLE usage (tenant TEXT NOT NULL, month INTEGER NOT NULL, events INTEGER NOT NULL, PRIMARY KEY (tenant, month)) STRICT, WITHOUT ROWID;
    )",
    R"(
      CREATE TABLE versions (
        program TEXT NOT NULL, number INTEGER NOT NULL, source TEXT NOT NULL, created_at INTEGER NOT NULL,
        PRIMARY KEY (program, number)) STRICT;
      CREATE TABLE moves (
        id TEXT PRIMARY KEY, tenant TEXT NOT NULL, created_at INTEGER NOT NULL, generation INTEGER NOT NULL,
        state INTEGER NOT NULL, target TEXT NOT NULL, ticket TEXT NOT NULL, is_trusted INTEGER NOT NULL,
        program_id TEXT NOT NULL, program_tenant TEXT NOT NULL, name TEXT NOT NULL, source TEXT NOT NULL,
        program_created_at INTEGER NOT NULL, changed_at INTEGER NOT NULL, number INTEGER NOT NULL,
        is_stopped INTEGER NOT NULL, reason TEXT NOT NULL) STRICT;
    )",
    R"(
      CREATE TABLE machines (
        id TEXT PRIMARY KEY, created_at INTEGER NOT NULL, address TEXT NOT NULL, disk TEXT NOT NULL,
        release_name TEXT NOT NULL, labels TEXT NOT NULL, cores INTEGER NOT NULL, programs_max INTEGER NOT NULL,
        is_draining INTEGER NOT NULL) STRICT;
      CREATE TABLE placements (
        id TEXT PRIMARY KEY, created_at INTEGER NOT NULL, program TEXT NOT NULL, owner TEXT NOT NULL,
        turn INTEGER NOT NULL, is_replicated INTEGER NOT NULL, has_files INTEGER NOT NULL, affinity TEXT NOT NULL,
        machine TEXT NOT NULL, generation INTEGER NOT NULL, number INTEGER NOT NULL, target TEXT NOT NULL,
        target_number INTEGER NOT NULL) STRICT;
      CREATE TABLE pipeline_groups (
        id TEXT PRIMARY KEY, tenant TEXT NOT NULL, name TEXT NOT NULL, created_at INTEGER NOT NULL,
        layout TEXT NOT NULL) STRICT;
      CREATE TABLE connectors (
        id TEXT PRIMARY KEY, tenant TEXT NOT NULL, name TEXT NOT NULL, created_at INTEGER NOT NULL, type TEXT NOT NULL,
        parameters TEXT NOT NULL, description TEXT NOT NULL) STRICT;
      CREATE TABLE models (
        id TEXT PRIMARY KEY, tenant TEXT NOT NULL, name TEXT NOT NULL, created_at INTEGER NOT NULL,
        uploaded_at INTEGER NOT NULL, format TEXT NOT NULL, inputs TEXT NOT NULL, outputs TEXT NOT NULL,
        description TEXT NOT NULL, size INTEGER NOT NULL, hash TEXT NOT NULL) STRICT;
    )",
    R"(
      ALTER TABLE programs ADD COLUMN partitions INTEGER NOT NULL DEFAULT 1;
      ALTER TABLE programs ADD COLUMN partition_key TEXT NOT NULL DEFAULT '';
      ALTER TABLE programs ADD COLUMN is_by_source INTEGER NOT NULL DEFAULT 0;
      ALTER TABLE programs ADD COLUMN partitions_min INTEGER NOT NULL DEFAULT 0;
      ALTER TABLE programs ADD COLUMN partitions_max INTEGER NOT NULL DEFAULT 0;
      ALTER TABLE programs ADD COLUMN awaits_backfill INTEGER NOT NULL DEFAULT 0;
      ALTER TABLE moves ADD COLUMN partitions INTEGER NOT NULL DEFAULT 1;
      ALTER TABLE moves ADD COLUMN partition_key TEXT NOT NULL DEFAULT '';
      ALTER TABLE moves ADD COLUMN is_by_source INTEGER NOT NULL DEFAULT 0;
      ALTER TABLE moves ADD COLUMN partitions_min INTEGER NOT NULL DEFAULT 0;
      ALTER TABLE moves ADD COLUMN partitions_max INTEGER NOT NULL DEFAULT 0;
      ALTER TABLE moves ADD COLUMN awaits_backfill INTEGER NOT NULL DEFAULT 0;
    )",
    R"(
      ALTER TABLE programs ADD COLUMN is_independent INTEGER NOT NULL DEFAULT 0;
      ALTER TABLE programs ADD COLUMN is_hashed INTEGER NOT NULL DEFAULT 0;
      ALTER TABLE programs ADD COLUMN readers INTEGER NOT NULL DEFAULT 0;
      ALTER TABLE programs ADD COLUMN workers INTEGER NOT NULL DEFAULT 0;
      ALTER TABLE programs ADD COLUMN workers_min INTEGER NOT NULL DEFAULT 0;
      ALTER TABLE programs ADD COLUMN workers_max INTEGER NOT NULL DEFAULT 0;
      ALTER TABLE moves ADD COLUMN is_independent INTEGER NOT NULL DEFAULT 0;
      ALTER TABLE moves ADD COLUMN is_hashed INTEGER NOT NULL DEFAULT 0;
      ALTER TABLE moves ADD COLUMN readers INTEGER NOT NULL DEFAULT 0;
      ALTER TABLE moves ADD COLUMN workers INTEGER NOT NULL DEFAULT 0;
      ALTER TABLE moves ADD COLUMN workers_min INTEGER NOT NULL DEFAULT 0;
      ALTER TABLE moves ADD COLUMN workers_max INTEGER NOT NULL DEFAULT 0;
      ALTER TABLE placements ADD COLUMN journal_stream INTEGER NOT NULL DEFAULT 0;
    )"};

}  // namespace

std::span<const std::string_view> migrations() { return steps; }

Result<void> migrate(Database& database, std::size_t schema) {
  VARPULIS_TRY(const std::int64_t owner, database.number("PRAGMA application_id"));
  VARPULIS_TRY(const std::int64_t objects, database.number("SELECT count(*) FROM sqlite_schema"));
  VARPULIS_TRY(const std::int64_t found, database.number("PRAGMA user_version"));
  if (owner != application && (owner != 0 || objects != 0 || found != 0)) {
    return Error(ErrorCode::invalid_data,
                 "the database file is not a Varpulis metadata store. Hint: use another --state-dir");
  }
  if (found < 0 || static_cast<std::size_t>(found) > steps.size()) {
    return Error(ErrorCode::version_mismatch,
                 fmt::format("the metadata store has schema version {} from a newer release, but this release supports "
                             "up to {}. Hint: upgrade Varpulis",
                             found, steps.size()));
  }
  // Only now: another program's file stays as it is.
  VARPULIS_CHECK(database.execute("PRAGMA journal_mode = WAL"));
  for (auto next = static_cast<std::size_t>(found); next < schema; ++next) {
    const Result<void> done = database.execute(fmt::format("BEGIN IMMEDIATE; {} PRAGMA application_id = {}; PRAGMA user_version = {}; COMMIT",
                                                           steps[next], application, next + 1));
    if (done) continue;
    (void)database.execute("ROLLBACK");
    return Error(done.error()).during(fmt::format("migrating the metadata store to schema version {}", next + 1));
  }
  return {};
}

}  // namespace varpulis::tenancy
