#pragma once
// Values as MySQL and MariaDB write them.
#include <cstdint>
#include <string_view>

#include <mysql.h>

#include "clients/database/database_session.h"

namespace varpulis::clients {

[[nodiscard]] inline Json mysql_cell(const MYSQL_FIELD& column, const char* data, std::size_t size) {
  if (data == nullptr) return nullptr;
  const std::string_view text(data, size);
  switch (column.type) {
    case MYSQL_TYPE_TINY:
    case MYSQL_TYPE_SHORT:
    case MYSQL_TYPE_INT24:
    case MYSQL_TYPE_LONG:
    case MYSQL_TYPE_LONGLONG:
    case MYSQL_TYPE_YEAR: return integer_cell(text);
    case MYSQL_TYPE_BIT: {
      std::uint64_t bits = 0;
      for (const char byte : text) bits = bits << 8U | static_cast<unsigned char>(byte);
      return bits;
    }
    case MYSQL_TYPE_FLOAT:
    case MYSQL_TYPE_DOUBLE: return real_cell(text);
    case MYSQL_TYPE_DECIMAL:
    case MYSQL_TYPE_NEWDECIMAL: return decimal_cell(text, true);
    case MYSQL_TYPE_DATE:
    case MYSQL_TYPE_NEWDATE:
    case MYSQL_TYPE_DATETIME:
    case MYSQL_TYPE_TIMESTAMP:
      if (text.starts_with("0000-00-00")) return nullptr;  // how these servers write that there is no date
      return text.size() == 10 ? date_cell(text) : time_cell(text);
    default: return text;
  }
}

[[nodiscard]] inline ColumnKind kind_of_column(const MYSQL_FIELD& column) {
  constexpr unsigned binary = 63;  // number of the character set
  switch (column.type) {
    case MYSQL_TYPE_TINY:
    case MYSQL_TYPE_SHORT:
    case MYSQL_TYPE_INT24:
    case MYSQL_TYPE_LONG:
    case MYSQL_TYPE_LONGLONG:
    case MYSQL_TYPE_YEAR: return ColumnKind::integer;
    case MYSQL_TYPE_FLOAT:
    case MYSQL_TYPE_DOUBLE:
    case MYSQL_TYPE_DECIMAL:
    case MYSQL_TYPE_NEWDECIMAL: return ColumnKind::real;
    case MYSQL_TYPE_DATE:
    case MYSQL_TYPE_NEWDATE:
    case MYSQL_TYPE_DATETIME:
    case MYSQL_TYPE_TIMESTAMP: return ColumnKind::time;
    case MYSQL_TYPE_JSON: return ColumnKind::json;
    case MYSQL_TYPE_BIT:
    case MYSQL_TYPE_TIME:
    case MYSQL_TYPE_GEOMETRY: return ColumnKind::other;
    default: break;
  }
  // To MariaDB, JSON is a text that it has checked.
  MARIADB_CONST_STRING format{};
  if (mariadb_field_attr(&format, &column, MARIADB_FIELD_ATTR_FORMAT_NAME) == 0 &&
      std::string_view(format.str, format.length) == "json")
    return ColumnKind::json;
  return column.charsetnr == binary ? ColumnKind::other : ColumnKind::text;
}

}  // namespace varpulis::clients
