#include "connect/table.h"

#include <algorithm>

#include "codec/byte_source.h"
#include "codec/json_answer.h"
#include "codec/utf8.h"
#include "connect/loaded_lookup.h"
#include "connect/open_file.h"
#include "data/text.h"
#include "formats/core_formats.h"
#include "input/compression.h"
#include "input/opened_input.h"
#include "input/plain_text.h"
#include "os/file_system.h"

namespace varpulis::connect {
namespace {

constexpr std::size_t rows_per_read = 8192;

void append_oddity(std::string& to, std::uint64_t count, std::string_view one, std::string_view several) {
  if (count == 0) return;
  if (!to.empty()) to += ", ";
  to += fmt::format("{} {}", count, count == 1 ? one : several);
}

void append_first_line(std::string& to, std::uint64_t line) {
  if (line != 0) to += fmt::format(" (first: line {})", line);
}

struct FirstBadRecord final : codec::BadRecords {
  void add(const codec::BadRecord& record) override { line = line == 0 ? record.line : line; }
  std::uint64_t line = 0;
};

}  // namespace

TablePath table_path_of(const catalog::ConnectorSettings& settings, const catalog::PermissionsPtr& permissions) {
  return {.path = std::string(text_of(settings, settings.find("path") == nullptr ? "url" : "path")),
          .sheet = std::string(text_of(settings, "sheet")),
          .follows_links = permissions == nullptr,
          .formats = &codec::or_core_formats(settings.formats),
          .content = settings.content};
}

Result<std::string> bytes_of(const TablePath& file) {
  if (file.content) return *file.content;
  const auto [opened, error] = os::File::open(file.path, {.follows_links = file.follows_links, .blocks = false});
  if (error)
    return Error(os::is_missing(error) ? ErrorCode::not_found : ErrorCode::io, why_not_open(error, file.follows_links));
  if (!opened.status().value.is_regular) return Error(ErrorCode::invalid_data, "not a regular file");
  os::Attempt<std::string> bytes = opened.read_to_end();
  if (bytes.error) return Error(ErrorCode::io, bytes.error.message());
  return std::move(bytes.value);
}

Result<std::string> table_text(std::string bytes) {
  VARPULIS_TRY(std::unique_ptr<codec::ByteSource> packed, codec::decompressed(codec::memory_source(std::move(bytes))));
  VARPULIS_TRY(const codec::PlainText plain, codec::plain_text(std::move(packed)));
  std::string text;
  for (std::size_t size = 0, got = 1; got > 0; size += got) {
    text.resize(size + (std::size_t{1} << 20U));
    VARPULIS_TRY(got, plain.source->read(text.data() + size, text.size() - size));
    text.resize(size + got);
  }
  text.erase(0, text.size() - codec::without_byte_order_mark(text).size());
  return text;
}

std::string key_oddities(std::uint64_t missing, std::uint64_t repeated, std::string_view first_repeated) {
  std::string text;
  append_oddity(text, missing, "row has no key", "rows have no key");
  append_oddity(text, repeated, "row has a duplicate key", "rows have duplicate keys");
  if (repeated > 0) text += fmt::format(" (`{}`: the first row is used)", first_repeated);
  return text;
}

Result<std::shared_ptr<const Table>> Table::read(std::string bytes, const TablePath& file) {
  const auto table = std::make_shared<Table>();
  if (const codec::FormatDescriptor* const format = codec::detect_table(*file.formats, bytes)) {
    VARPULIS_CHECK(table->read_rows(
        {.path = file.path, .text = std::move(bytes), .format = format, .table = {.sheet = file.sheet}}));
    return std::shared_ptr<const Table>(table);
  }
  VARPULIS_TRY(std::string text, table_text(std::move(bytes)));
  const std::size_t begin = text.find_first_not_of(" \t\r\n");
  if (begin == std::string::npos) return Error(ErrorCode::invalid_data, "the file is empty");
  const bool is_json = text[begin] == '{' || text[begin] == '[';
  VARPULIS_CHECK(is_json ? table->read_json_lines(text)
                         : table->read_rows({.path = {}, .text = std::move(text), .format = &codec::csv_format()}));
  return std::shared_ptr<const Table>(table);
}

Result<void> Table::read_rows(codec::ReaderOptions options) {
  has_header_ = true;
  options.decode.event_type = "row";
  options.decode.finds_time = false;
  options.decode.ignores_type_members = true;
  options.csv.always_has_header = true;  // lookups refer to its columns by name
  options.csv.on_bad_cell = [this](std::uint64_t line, std::string_view column, std::string_view cell) {
    BadCells& bad = bad_cells_[std::string(column)];
    if (bad.count++ == 0) bad = {.count = 1, .first_line = line, .first = codec::excerpt(cell)};
  };
  FirstBadRecord first_bad;
  options.bad_records = &first_bad;
  VARPULIS_TRY(const std::unique_ptr<codec::EventReader> reader, codec::open_reader(options));
  const data::Projection everything = data::Projection::all();
  data::EpochBuilder builder(everything);
  for (bool more = true; more;) {
    VARPULIS_TRY(more, reader->read(builder, rows_per_read));
    if (builder.positions() == 0) continue;
    const data::Epoch epoch = builder.finish();
    std::vector<std::size_t> next(epoch.types.size());  // row of each type
    for (const std::uint32_t type : epoch.type_of_position) {
      const data::Batch& batch = *epoch.types[type].batch;
      for (std::size_t c = 0; c < batch.columns.size(); ++c) add(batch.schema->name(c), batch.columns[c]->value(next[type]));
      ++next[type];
      ++rows_;
    }
  }
  const codec::ReadCounts counts = reader->counts();
  append_oddity(oddities_, counts.bad_records, "line is not a valid row", "lines are not valid rows");
  append_first_line(oddities_, first_bad.line);
  append_oddity(oddities_, counts.texts_cut, "string was truncated", "strings were truncated");
  append_oddity(oddities_, counts.arrays_cut + counts.fields_dropped + counts.values_too_deep,
                "nested value was truncated", "nested values were truncated");
  if (options.format->open_table != nullptr)
    append_oddity(oddities_, counts.cells_unfit, "time is out of range", "times are out of range");
  return {};
}

Result<void> Table::read_json_lines(std::string_view text) {
  std::uint64_t bad = 0, first_bad = 0;
  for (std::uint64_t number = 1; !text.empty(); ++number) {
    const std::string_view line = text.substr(0, text.find('\n'));
    text.remove_prefix(std::min(line.size() + 1, text.size()));
    if (line.find_first_not_of(" \t\r") == std::string_view::npos) continue;
    const Result<data::Map> fields = codec::read_answer(line);
    if (!fields.ok()) {
      if (bad++ == 0) first_bad = number;
      continue;
    }
    for (const auto& [name, value] : fields->entries()) add(name, value);
    ++rows_;
  }
  if (rows_ == 0) return Error(ErrorCode::invalid_data, "the file is neither JSON Lines nor CSV");
  append_oddity(oddities_, bad, "line is not a JSON object", "lines are not JSON objects");
  append_first_line(oddities_, first_bad);
  return {};
}

void Table::add(std::string_view name, data::Value value) {
  auto found = std::ranges::find(columns_, name, &Column::name);
  if (found == columns_.end()) found = columns_.insert(found, {.name = std::string(name), .cells = {}});
  found->cells.resize(rows_);
  found->cells.push_back(std::move(value));
}

Result<void> Table::check_columns(const std::string& key, std::span<const std::string> fields) const {
  if (rows_ == 0) return {};
  const auto check = [&](const std::string& name) -> Result<void> {
    if (std::ranges::find(columns_, name, &Column::name) != columns_.end()) return {};
    std::vector<std::string_view> names;
    for (const Column& column : columns_) names.push_back(column.name);
    return Error(ErrorCode::invalid_data,
                 fmt::format("the table has no column `{}`; available columns: {}", name, fmt::join(names, ", ")));
  };
  VARPULIS_CHECK(check(key));
  if (!has_header_) return {};
  for (const std::string& field : fields) { VARPULIS_CHECK(check(field)); }
  return {};
}

const Table::Index& Table::index(const std::string& column) const {
  const MutexLock lock(mutex_);
  const auto [known, is_new] = indexes_.try_emplace(column);
  Index& index = known->second;
  const auto keys = std::ranges::find(columns_, column, &Column::name);
  if (!is_new || keys == columns_.end()) return index;
  index.rows.reserve(rows_);
  std::uint64_t repeated = 0, missing = 0;
  std::string first_repeated;
  for (std::size_t row = 0; row < rows_; ++row) {
    if (row >= keys->cells.size() || keys->cells[row].is_absent()) {
      ++missing;
      continue;
    }
    const auto [place, is_first] = index.rows.try_emplace(data::display(keys->cells[row]), row);
    if (!is_first && ++repeated == 1) first_repeated = place->first;
  }
  index.oddities = key_oddities(missing, repeated, first_repeated);
  return index;
}

std::vector<std::string> Table::warnings(const std::function<bool(const std::string&)>& is_used) const {
  std::vector<std::string> all;
  if (!oddities_.empty()) all.push_back(oddities_);
  for (const auto& [column, bad] : bad_cells_) {
    if (!is_used(column)) continue;
    all.push_back(fmt::format("line {}: `{}` in column `{}` does not have the type of the other cells{}",
                              bad.first_line, bad.first, column,
                              bad.count == 1 ? "" : fmt::format(" ({} such cells)", bad.count)));
  }
  return all;
}

data::Map Table::row(std::size_t row) const {
  data::Map fields;
  fields.reserve(columns_.size());
  for (const Column& column : columns_) {
    if (row < column.cells.size() && !column.cells[row].is_missing()) fields.set(column.name, column.cells[row]);
  }
  return fields;
}

}  // namespace varpulis::connect
