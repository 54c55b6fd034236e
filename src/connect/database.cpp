// database: tables of PostgreSQL, MySQL or SQLite: appends rows, polls for new ones, looks up data.
#include "connect/loaded_connector.h"
#include "connect/loaded_lookup.h"
#include "connect/loaded_sink.h"
#include "connect/loaded_source.h"
#include "connect/marked_times.h"
#include "connect/parameters.h"
#include "connect/reach.h"
#include "data/text.h"

namespace varpulis::connect {
namespace {

using catalog::ConnectorSettings;

constexpr std::int64_t connections_default = 5, connections_limit = 100;
constexpr std::string_view in_file = "sqlite:";

Result<void> check_address(std::string_view url) {
  constexpr std::string_view schemes[] = {in_file, "postgres://", "postgresql://", "mysql://", "mariadb://"};
  if (std::ranges::any_of(schemes, [&](std::string_view scheme) { return url.starts_with(scheme); })) return {};
  return Error(ErrorCode::invalid_argument,
               "`url` has a missing or unsupported scheme. Hint: use sqlite:, postgres:// or mysql://");
}

/// The part that knows the database behind an address.
std::string_view part_of(const ConnectorSettings& settings) {
  const std::string_view url = text_of(settings, "url");
  return url.starts_with("sqlite") ? "sqlite" : url.starts_with("postgres") ? "postgresql" : "mysql";
}

/// The query has a place for the key and no other.
bool has_place_for_key(std::string_view query) {
  bool found = false;
  for (std::size_t at = query.find('$'); at != std::string_view::npos; at = query.find('$', at + 1)) {
    const std::string_view digits = query.substr(at + 1, std::min(query.find_first_not_of("0123456789", at + 1), query.size()) - at - 1);
    if (!digits.empty() && digits != "1") return false;
    found = found || digits == "1";
  }
  return found;
}

Result<void> check_lookups(const ConnectorSettings& settings) {
  VARPULIS_CHECK(check_address(text_of(settings, "url")));
  if (!has_place_for_key(text_of(settings, "query")))
    return Error(ErrorCode::invalid_argument,
                 "missing or invalid lookup `query`. Hint: use `$1` for the key, and no other placeholder");
  if (const data::Value* most = settings.find("max_connections");
      most != nullptr && (most->kind() != data::Kind::integer || most->as_integer() < 1 || most->as_integer() > connections_limit))
    return Error(ErrorCode::invalid_argument, fmt::format("`max_connections` must be an integer from 1 to {}, got {}",
                                                          connections_limit, data::display(*most)));
  return {};
}

/// The address of SQLite is a path. Those of servers can name files too, behind a `?`, which programs that may not use every file do without.
Result<std::string> with_files(std::string_view url, const catalog::FilePlace& place) {
  if (url.starts_with(in_file)) {
    url.remove_prefix(in_file.size());
    if (url.starts_with("//")) url.remove_prefix(2);
    VARPULIS_TRY(const std::string path, place(url));
    return fmt::format("{}//{}", in_file, path);
  }
  if (url.starts_with("sqlite"))
    return Error(ErrorCode::invalid_argument,
                 "`url` has a missing or unsupported scheme. Hint: use sqlite:, "
                 "postgres:// or mysql://");
  for (const std::string_view name : {"sslcert", "sslkey", "sslrootcert", "sslcrl", "passfile", "service", "ssl-ca", "socket"}) {
    for (const char before : {'?', '&'}) {
      const std::size_t at = url.find(fmt::format("{}{}=", before, name));
      if (at == std::string_view::npos || url.substr(at + 1).starts_with("sslrootcert=system")) continue;
      return Error(ErrorCode::permission_denied,
                   fmt::format("this server does not allow database URLs to refer to local files. Hint: remove `{}` "
                               "from `url`",
                               name));
    }
  }
  return std::string(url);
}

std::unique_ptr<catalog::LookupSource> open_lookups(const ConnectorSettings& settings, const catalog::PermissionsPtr& permissions) {
  const data::Value* most = settings.find("max_connections");
  return open_lookup_part(part_of(settings), settings, static_cast<std::size_t>(most == nullptr ? connections_default : most->as_integer()), permissions);
}

/// A database in a file is made by the first row.
Result<std::string> reach(const ConnectorSettings& settings, catalog::ConnectorUse use) {
  VARPULIS_CHECK(check_address(text_of(settings, "url")));
  if (part_of(settings) == "sqlite" && use == catalog::ConnectorUse::sink) {
    if (const Result<std::string> there = reach_url(settings, use); !there)
      return fmt::format("the first row will create {}", text_of(settings, "url").substr(in_file.size()));
  }
  return reach_by_part(part_of(settings), settings);
}

constexpr catalog::LookupSupport lookups = {
    .check = &check_lookups,
    .load = [] { return Result<void>(); },  // which part it takes is known when it is opened
    .open = &open_lookups,
    .package =
        "install the database's client library (libpq5, libmariadb3 or libsqlite3-0), and build varpulis with the "
        "matching -dev package "
        "installed",
};
constexpr catalog::SourceSupport sources = {
    .open = [](const std::vector<ConnectorSettings>& subscriptions, const catalog::SourceHost& host) -> Result<std::unique_ptr<catalog::Source>> {
      VARPULIS_CHECK(check_address(text_of(subscriptions.front(), "url")));
      return open_loaded_source(part_of(subscriptions.front()), subscriptions, host);
    },
    .matches = nullptr,
    .recurrence = [](const ConnectorSettings&) { return catalog::Recurrence::from_every_place; },
};
constexpr catalog::SinkSupport sinks = {
    .target = &target_of_loaded,
    .open = [](const ConnectorSettings& settings, const catalog::SinkHost& host) { return open_loaded_sink(part_of(settings), settings, host, make_marked_times_writer()); },
    .batch_bytes = 64U << 10U,
    .delivery = [](const ConnectorSettings&) { return catalog::Delivery::can_go_back; },
    .check = [](const ConnectorSettings& settings) -> Result<void> {
      VARPULIS_CHECK(check_address(text_of(settings, "url")));
      if (text_of(settings, "table").empty())
        return Error(ErrorCode::invalid_argument,
                     "missing parameter `table` for `.to`. Hint: set it to the "
                     "table that receives the rows");
      return {};
    },
};

}  // namespace

using catalog::ParameterKind;

catalog::ConnectorDescriptor database_connector() {
  catalog::ConnectorParameter url = required(setting("url", ParameterKind::text,
                                                     "Database URL. The scheme selects the database system: postgres, "
                                                     "mysql or sqlite."));
  url.with_files = &with_files;
  return {
      .name = "database",
      .parameters = {url,
                     anywhere(
                         "table", ParameterKind::text,
                         "Table that `.from` reads or `.to` writes. Use `schema.table` outside the default schema."),
                     source_only("query", ParameterKind::text,
                                 "SQL query. For `.from`, an alternative to `table` whose rows become events. For "
                                 "`.enrich`, `$1` is the lookup key."),
                     source_only("cursor", ParameterKind::names,
                                 "Columns that increase with each new row: a number, or a timestamp and a number. "
                                 "Default: `id`."),
                     source_only("begin", ParameterKind::text,
                                 "Initial position of `.from` in the table: start or end. Default: start."),
                     source_only("poll_interval", ParameterKind::duration,
                                 "Interval at which `.from` polls for new rows. Default: 100 ms."),
                     source_only(
                         "delay", ParameterKind::duration,
                         "Delay before `.from` reads a new row, so that longer transactions can commit "
                         "earlier rows. Default: for MySQL the longer of 1 s and `poll_interval`, otherwise 0 s."),
                     sink_only("key", ParameterKind::names,
                               "Upsert key: `.to` replaces the row with the same values in these columns. Default: "
                               "every row is inserted."),
                     sink_only("create", ParameterKind::boolean, "Create missing tables. Default: true."),
                     setting("max_connections", ParameterKind::integer,
                             "Maximum number of connections for `.enrich`. Default: 5."),
                     setting("username", ParameterKind::text, "User name."), secret("password", "Password.")},
      .plain_texts = {"table", "query", "cursor", "begin", "key"},
      .summary = "PostgreSQL, MySQL or SQLite tables: inserts rows, polls for new rows and looks up data.",
      .example = "connector Store = database(url: \"postgres://localhost/plant\", table: \"events\")",
      .lookups = &lookups,
      .sources = &sources,
      .sinks = &sinks,
      .gives_rows = true,
      .test = &reach,
  };
}

}  // namespace varpulis::connect
