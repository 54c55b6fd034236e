#pragma once
// Values as PostgreSQL writes them.
#include <string_view>

#include <libpq-fe.h>

#include "clients/database/database_session.h"

namespace varpulis::clients {

/// Types by the numbers of the server's catalogue pg_type, which never change.
enum PostgresType : Oid {
  type_bool = 16, type_int8 = 20, type_int2 = 21, type_int4 = 23, type_text = 25, type_oid = 26, type_json = 114, type_float4 = 700, type_float8 = 701, type_char = 1042,
  type_varchar = 1043, type_date = 1082, type_timestamp = 1114, type_timestamptz = 1184, type_numeric = 1700, type_jsonb = 3802,
};

/// As lookups answer: a truth is 1 or 0. `modifier`: of the column's type; -1: it has none.
[[nodiscard]] inline Json lookup_cell(Oid type, std::string_view text, int modifier) {
  switch (type) {
    case type_bool: return text == "t" ? 1 : 0;
    case type_int2:
    case type_int4:
    case type_int8:
    case type_oid: return integer_cell(text);
    case type_float4:
    case type_float8: return real_cell(text);
    case type_numeric: return decimal_cell(text, modifier >= 0);
    case type_date: return text.ends_with("infinity") ? std::string(text) : date_cell(text);
    case type_timestamptz:
      if (text.ends_with("+00")) text.remove_suffix(3);  // the session's zone is UTC
      return time_cell(text);
    case type_timestamp: return time_cell(text);
    default: return text;
  }
}

/// As events have it.
[[nodiscard]] inline Json event_cell(Oid type, std::string_view text, int modifier) {
  if (type == type_bool) return text == "t";
  if (type != type_json && type != type_jsonb) return lookup_cell(type, text, modifier);
  Json value = Json::parse(text, nullptr, false);
  return value.is_discarded() ? Json(text) : value;
}

[[nodiscard]] inline ColumnKind kind_of_column(Oid type) {
  switch (type) {
    case type_bool: return ColumnKind::boolean;
    case type_int2:
    case type_int4:
    case type_int8:
    case type_oid: return ColumnKind::integer;
    case type_float4:
    case type_float8:
    case type_numeric: return ColumnKind::real;
    case type_date:
    case type_timestamp:
    case type_timestamptz: return ColumnKind::time;
    case type_json:
    case type_jsonb: return ColumnKind::json;
    case type_text:
    case type_char:
    case type_varchar: return ColumnKind::text;
    default: return ColumnKind::other;
  }
}

}  // namespace varpulis::clients
