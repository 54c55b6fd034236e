#include "clients/postgresql/postgresql_changes.h"

#include <chrono>

#include "clients/postgresql/postgresql_cells.h"

namespace varpulis::clients {
namespace {

/// The server counts microseconds since 2000.
std::int64_t ns_since_1970(std::int64_t server_time) {
  constexpr std::chrono::seconds year_2000 = std::chrono::sys_days(std::chrono::year(2000) / 1 / 1).time_since_epoch();
  return std::chrono::nanoseconds(year_2000 + std::chrono::microseconds(server_time)).count();
}

}  // namespace

std::string log_place_text(LogPlace place) {
  char text[24];
  char* end = std::to_chars(text, text + sizeof text, place >> 32U, 16).ptr;
  *end++ = '/';
  end = std::to_chars(end, text + sizeof text, place & 0xffffffffU, 16).ptr;
  for (char* c = text; c != end; ++c) *c = *c >= 'a' && *c <= 'f' ? static_cast<char>(*c - 'a' + 'A') : *c;
  return {text, end};
}

bool read_log_place(std::string_view text, LogPlace& place) {
  const std::size_t slash = text.find('/');
  if (slash == std::string_view::npos) return false;
  std::uint32_t high = 0, low = 0;
  const auto read = [](std::string_view digits, std::uint32_t& number) {
    const auto [end, error] = std::from_chars(digits.data(), digits.data() + digits.size(), number, 16);
    return error == std::errc() && end == digits.data() + digits.size();
  };
  if (!read(text.substr(0, slash), high) || !read(text.substr(slash + 1), low)) return false;
  place = std::uint64_t{high} << 32U | low;
  return true;
}

ChangeReader::Kind ChangeReader::read(std::string_view message, std::vector<Change>& changes) {
  Bytes bytes(message);
  const char kind = bytes.integer<char>();
  switch (kind) {
    case 'B':
      transaction_ = {.place = bytes.integer<LogPlace>()};
      transaction_.time = ns_since_1970(bytes.integer<std::int64_t>());
      return Kind::begin;
    case 'C':
      bytes.take(1 + sizeof(LogPlace));  // flags, and the place that is known from its begin
      transaction_.end = bytes.integer<LogPlace>();
      return Kind::end;
    case 'R': read_table(bytes); return Kind::table;
    case 'I':
    case 'U':
    case 'D': {
      const auto id = bytes.integer<std::uint32_t>();
      const Table& table = tables_[id];
      Change change{.table_id = id, .table = table.name, .operation = kind == 'I' ? "INSERT" : kind == 'U' ? "UPDATE" : "DELETE"};
      while (!bytes.is_empty()) {
        const char which = bytes.integer<char>();
        Json row = read_row(bytes, table, which == 'K', change.old);
        (which == 'N' ? change.fields : change.old) = std::move(row);
      }
      if (kind == 'D') change.fields = std::exchange(change.old, nullptr);
      changes.push_back(std::move(change));
      return Kind::changes;
    }
    case 'T': {
      const auto count = bytes.integer<std::uint32_t>();
      bytes.take(1);  // options
      for (std::uint32_t i = 0; i < count && !bytes.is_empty(); ++i) {
        const auto id = bytes.integer<std::uint32_t>();
        changes.push_back({.table_id = id, .table = tables_[id].name, .operation = "TRUNCATE", .fields = Json::object()});
      }
      return Kind::changes;
    }
    default: return Kind::other;  // types and origins
  }
}

void ChangeReader::read_table(Bytes& bytes) {
  Table& table = tables_[bytes.integer<std::uint32_t>()];
  const std::string_view schema = bytes.text(), name = bytes.text();
  table.name = schema == "public" ? std::string(name) : std::string(schema) + "." + std::string(name);
  table.columns.clear();
  bytes.take(1);  // by what the server knows a row again
  for (auto count = bytes.integer<std::uint16_t>(); count > 0; --count) {
    Column& column = table.columns.emplace_back();
    column.is_key = (bytes.integer<std::uint8_t>() & 1U) != 0;
    column.name = bytes.text();
    column.type = bytes.integer<std::uint32_t>();
    column.modifier = bytes.integer<std::int32_t>();
  }
}

/// `has_key_only`: the others look like nulls. A long value that an UPDATE leaves alone does not come again: it is in `old`, or missing.
Json ChangeReader::read_row(Bytes& bytes, const Table& table, bool has_key_only, const Json& old) {
  Json row = Json::object();
  const auto count = bytes.integer<std::uint16_t>();
  for (std::size_t i = 0; i < count && !bytes.is_empty(); ++i) {
    const char kind = bytes.integer<char>();
    const std::string_view text = kind == 't' ? bytes.take(bytes.integer<std::uint32_t>()) : std::string_view();
    if (i >= table.columns.size()) continue;
    const Column& column = table.columns[i];
    if (has_key_only && !column.is_key) continue;
    if (kind == 't')
      row[column.name] = annotated(kind_of_column(column.type), event_cell(column.type, text, column.modifier));
    else if (kind == 'n') row[column.name] = nullptr;
    else if (old.is_object() && old.contains(column.name)) row[column.name] = old[column.name];
  }
  return row;
}

}  // namespace varpulis::clients
