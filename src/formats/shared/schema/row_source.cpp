#include "formats/shared/schema/row_source.h"

#include "codec/padding.h"
#include "data/text.h"
#include "formats/json/text_decoder.h"
#include "formats/shared/schema/document.h"
#include "formats/shared/schema/event_decoder.h"
#include "formats/shared/time/time_sample.h"

namespace varpulis::schema {
namespace {

constexpr std::size_t row_size_bytes = sizeof(RowSource::RowSize);

/// The first row with its size. Empty: it is incomplete.
std::string_view first_sized_row(std::string_view bytes) {
  const std::size_t size = row_size_bytes + Cursor(bytes).fixed<RowSource::RowSize>();
  return bytes.substr(0, size <= bytes.size() ? size : 0);
}

codec::DecodeOptions for_single_lines(codec::DecodeOptions options) {
  options.fast_paths = false;
  options.detects_layouts = false;  // as for the rows that are written directly
  return options;
}

/// Writes rows directly to columns. A row with something to count or report goes to the JSON decoder.
class RowDecoder final : public codec::Decoder {
 public:
  RowDecoder(SchemaPtr schema, const codec::DecodeOptions& options, codec::Faults& faults)
      : schema_(std::move(schema)), options_(options), faults_(faults) {}

  std::size_t decode(const codec::Chunk& chunk, data::EpochBuilder& builder, std::size_t positions_max) override {
    std::string_view rest = chunk.bytes;
    const EventDecoder* running = nullptr;
    while (builder.positions() < positions_max && !builder.full() && !faults_.stop()) {
      const std::string_view row = first_sized_row(rest);
      if (row.empty()) break;
      const auto [events, bytes] = select(row);
      if (std::exchange(running, events) != events && events != nullptr) events->begin_run(builder);
      if (events != nullptr && events->decode(bytes, *chunk.owner, builder)) {
        advance(rest);
        continue;
      }
      running = nullptr;
      const auto read = [&](const codec::Chunk& lines) {
        return json_.decode(lines, builder, builder.positions() + 1);
      };
      if (!read_as_json(chunk, rest, read)) break;
    }
    return chunk.bytes.size() - rest.size();
  }

  std::size_t scan(const codec::Chunk& chunk, std::vector<codec::Record>& records, std::size_t records_max,
                   bool times_only) override {
    std::string_view rest = chunk.bytes;
    while (records.size() < records_max && !faults_.stop()) {
      const std::string_view row = first_sized_row(rest);
      if (row.empty()) break;
      const auto [events, bytes] = select(row);
      const std::size_t count = records.size();
      const auto read = [&](const codec::Chunk& lines) { return json_.scan(lines, records, count + 1, times_only); };
      if (const std::optional<EventTime> time = events != nullptr ? events->scan(bytes) : std::nullopt) {
        records.push_back({.time = *time, .body = {}, .line = rows_ + 1, .offset = offset_});
        advance(rest);
      } else if (!read_as_json(chunk, rest, read)) {
        break;
      }
      if (records.size() > count) records.back().body = last_row_;
    }
    return chunk.bytes.size() - rest.size();
  }

  void decode_record(const codec::Record& record, const std::shared_ptr<const void>& /*owner*/,
                     data::EpochBuilder& builder) override {
    if (const auto [events, bytes] = select(record.body); events != nullptr) {
      events->begin_run(builder);
      // Strings are copied, because views would keep chunks of all merged files in memory.
      if (events->decode(bytes, nullptr, builder, &record.time)) return;
    }
    codec::Record line = record;
    line.body = render(record.body, 1).bytes;
    line.body.remove_suffix(1);
    json_.decode_record(line, rendered_, builder);
  }

  [[nodiscard]] bool holds_back() const override { return json_.holds_back(); }

 private:
  struct Decoders {
    std::vector<Cell> cells;  // only `event_type` is wanted; empty: rows do not name their type
    std::size_t type_field = 0;
    std::map<std::string, EventDecoder, std::less<>> by_event_type;
  };
  struct Selected {
    EventDecoder* events = nullptr;  // null: the row needs its JSON line
    std::string_view bytes = {};
  };

  Decoders& decoders_of(const RecordType& type) {
    const auto [entry, is_new] = decoders_.try_emplace(&type);
    Decoders& decoders = entry->second;
    if (!is_new) return decoders;
    const std::span<const std::string> names = type.names();
    decoders.type_field = static_cast<std::size_t>(std::ranges::find(names, "event_type") - names.begin());
    if (options_.ignores_type_members || decoders.type_field == names.size()) {
      decoders.by_event_type.try_emplace(options_.event_type, type, options_, faults_);
    } else {
      decoders.cells.resize(names.size(), Cell{.is_wanted = false});
      decoders.cells[decoders.type_field].is_wanted = true;
    }
    return decoders;
  }

  Selected select(std::string_view sized_row) {
    constexpr std::size_t event_types_max = 64;  // each has its own decoder
    Cursor from(sized_row.substr(row_size_bytes));
    const RecordType& type = *schema_->select(from, false);
    const std::string_view bytes = from.rest();
    auto& [cells, type_field, by_event_type] = decoders_of(type);
    if (cells.empty()) return {options_.event_type.empty() ? nullptr : &by_event_type.begin()->second, bytes};
    type.decode(from, cells);
    const std::string_view name = cells[type_field].kind == Cell::Kind::text ? cells[type_field].text : "";
    if (const auto known = by_event_type.find(name); known != by_event_type.end()) return {&known->second, bytes};
    if (name.empty() || by_event_type.size() == event_types_max) return {};
    return {&by_event_type.try_emplace(std::string(name), type, options_, faults_, name).first->second, bytes};
  }

  void advance(std::string_view& rest) {
    last_row_ = first_sized_row(rest);
    rest.remove_prefix(last_row_.size());
    offset_ += last_row_.size();
    ++rows_;
  }

  /// `is_last` tells whether the lines cover all of `rows`.
  codec::Chunk render(std::string_view rows, std::size_t count) {
    const auto json = std::make_shared<std::string>();
    for (std::string_view row = first_sized_row(rows);
         !row.empty() && count-- > 0 && json->size() <= codec::TimeSample::bytes_max; row = first_sized_row(rows)) {
      append_row_line(*json, *schema_, row.substr(row_size_bytes), options_.time_zone);
      rows.remove_prefix(row.size());
    }
    const std::size_t size = json->size();
    codec::pad(*json);
    rendered_ = json;
    return {.bytes = {json->data(), size}, .is_last = rows.empty(), .owner = &rendered_};
  }

  /// Passes one row to `read`, or a sample while the spelling of times is open. False: that takes more input.
  template <typename Read>
  bool read_as_json(const codec::Chunk& chunk, std::string_view& rest, const Read& read) {
    const bool needs_sample = holds_back();
    codec::Chunk lines = render(rest, needs_sample ? SIZE_MAX : 1);
    lines.has_paused = lines.is_last && chunk.has_paused;
    lines.is_last = lines.is_last && chunk.is_last;
    json_.move_to(rows_, offset_);
    const std::string_view used = lines.bytes.substr(0, read(lines));
    for (std::size_t end = 0; end < used.size(); end = used.find('\n', end) + 1) advance(rest);
    return !used.empty() || (!needs_sample && holds_back());
  }

  SchemaPtr schema_;
  const codec::DecodeOptions& options_;
  codec::Faults& faults_;
  codec::DecodeOptions json_options_ = for_single_lines(options_);
  codec::TextDecoder json_{json_options_, faults_};
  std::map<const RecordType*, Decoders> decoders_;  // never iterated
  std::shared_ptr<const void> rendered_;
  std::string_view last_row_;
  std::uint64_t rows_ = 0, offset_ = 0;
};

}  // namespace

void append_row_line(std::string& json, const Schema& schema, std::string_view row, const TimeZone* zone) {
  Cursor from(row);
  from.target = Target::json;
  from.zone = zone;
  const RecordType& type = *schema.select(from, false);
  const std::span<const std::string> names = type.names();
  std::vector<Cell> cells(names.size());
  type.decode(from, cells);
  if (json.empty()) json.reserve(from.cost + row.size());
  json += '{';
  for (std::size_t i = 0; i < names.size(); ++i) {
    data::append_json_text(json += i > 0 ? ", " : "", names[i]);
    append_document(json += ": ", cells[i].to_value(), JsonStyle::event);
  }
  json += "}\n";
}

std::unique_ptr<codec::Decoder> make_row_decoder(SchemaPtr schema, const codec::DecodeOptions& options,
                                                 codec::Faults& faults) {
  return std::make_unique<RowDecoder>(std::move(schema), options, faults);
}

}  // namespace varpulis::schema
