// `msgpack`: MessagePack (github.com/msgpack/msgpack, specification of 2017).
#include <bit>

#include "base/base64.h"
#include "base/time.h"
#include "codec/annotation.h"
#include "codec/utf8.h"
#include "codec/writer.h"
#include "data/result_marks.h"
#include "data/text.h"
#include "formats/shared/log/log_decoder.h"
#include "formats/shared/types/logical_values.h"

namespace varpulis::formats {
namespace {

// The first byte of a value, as far as it is not in the first byte alone.
enum Mark : std::uint8_t {
  nil = 0xc0,
  never_used = 0xc1,
  no = 0xc2,
  yes = 0xc3,
  bytes_8 = 0xc4,
  extension_8 = 0xc7,
  real_32 = 0xca,
  real_64 = 0xcb,
  unsigned_8 = 0xcc,
  integer_8 = 0xd0,
  extension_1 = 0xd4,
  text_8 = 0xd9,
  array_16 = 0xdc,
  map_16 = 0xde,
};
constexpr std::uint8_t few_map = 0x80, few_array = 0x90, short_text = 0xa0, negative = 0xe0;
constexpr std::int8_t timestamp_type = -1;
constexpr std::size_t packed_depth_max = 64;
constexpr std::size_t packed_json_bytes_max = 16U << 20U;

/// A scalar, or the header of an array or a map.
struct PackedToken {
  enum class Type : std::uint8_t {
    invalid,
    truncated,
    null,
    boolean,
    integer,
    natural,
    real,
    text,
    extension,
    array,
    map
  };
  Type type = Type::truncated;
  std::uint64_t bits = 0;  // the value, the number of elements, or the type of an extension
  std::string_view bytes = {};

  [[nodiscard]] bool is_valid() const { return type > Type::truncated; }
  [[nodiscard]] bool is_container() const { return type >= Type::array; }
  /// The values that follow as its content.
  [[nodiscard]] std::uint64_t children() const { return type == Type::map ? 2 * bits : type == Type::array ? bits : 0; }
};
using Packed = PackedToken::Type;

std::uint64_t big_endian(std::string_view bytes) {
  std::uint64_t number = 0;
  for (const char c : bytes) number = number << 8U | static_cast<unsigned char>(c);
  return number;
}

/// Completes a token whose value or length is `bits`.
PackedToken take_content(std::string_view& rest, Packed type, std::uint64_t bits) {
  if (type != Packed::text && type != Packed::extension) return {.type = type, .bits = bits};
  const std::size_t head = type == Packed::extension ? 1 : 0;
  if (rest.size() < head + bits) return {};
  const PackedToken token{.type = type, .bits = big_endian(rest.substr(0, head)), .bytes = rest.substr(head, bits)};
  rest.remove_prefix(head + bits);
  return token;
}

/// Completes a token whose value or length is in the next `size` bytes.
PackedToken take_wide_token(std::string_view& rest, Packed type, std::size_t size) {
  if (rest.size() < size) return {};
  std::uint64_t bits = big_endian(rest.substr(0, size));
  rest.remove_prefix(size);
  const std::size_t unused = 64 - 8 * size;
  if (type == Packed::integer) bits = static_cast<std::uint64_t>(static_cast<std::int64_t>(bits << unused) >> unused);
  if (type == Packed::real && size == 4)
    bits = std::bit_cast<std::uint64_t>(codec::widen_float(std::bit_cast<float>(static_cast<std::uint32_t>(bits))));
  return take_content(rest, type, bits);
}

PackedToken take_packed_token(std::string_view& rest) {
  if (rest.empty()) return {};
  const auto first = static_cast<std::uint8_t>(rest.front());
  rest.remove_prefix(1);
  if (first < few_map) return {.type = Packed::integer, .bits = first};
  if (first < short_text) return {.type = first < few_array ? Packed::map : Packed::array, .bits = first & 0x0fU};
  if (first < nil) return take_content(rest, Packed::text, first & 0x1fU);
  if (first >= negative) return {.type = Packed::integer, .bits = std::uint64_t{first} - 0x100};
  const auto power = [first](std::uint8_t smallest) {
    return std::size_t{1} << static_cast<unsigned>(first - smallest);
  };
  if (first >= map_16) return take_wide_token(rest, Packed::map, 2 * power(map_16));
  if (first >= array_16) return take_wide_token(rest, Packed::array, 2 * power(array_16));
  if (first >= text_8) return take_wide_token(rest, Packed::text, power(text_8));
  if (first >= extension_1) return take_content(rest, Packed::extension, power(extension_1));
  if (first >= integer_8) return take_wide_token(rest, Packed::integer, power(integer_8));
  if (first >= unsigned_8) return take_wide_token(rest, Packed::natural, power(unsigned_8));
  if (first >= real_32) return take_wide_token(rest, Packed::real, 4 * power(real_32));
  if (first >= extension_8) return take_wide_token(rest, Packed::extension, power(extension_8));
  if (first >= bytes_8) return take_wide_token(rest, Packed::text, power(bytes_8));
  if (first == never_used) return {.type = Packed::invalid};
  return {.type = first == nil ? Packed::null : Packed::boolean, .bits = first == yes ? 1U : 0U};
}

/// Skips `count` values. Returns the token at which that failed, else a valid one.
PackedToken skip_packed(std::string_view& rest, std::uint64_t count) {
  PackedToken token{.type = Packed::null};
  for (; count > 0 && token.is_valid(); count += token.children() - 1) token = take_packed_token(rest);
  return token;
}

/// None: the extension is not a time that a program can have.
std::optional<EventTime> packed_time(const PackedToken& token) {
  static constexpr unsigned second_bits = 34;
  const std::size_t size = token.bytes.size();
  if (static_cast<std::int8_t>(token.bits) != timestamp_type || (size != 4 && size != 8 && size != 12))
    return std::nullopt;
  std::uint64_t seconds = big_endian(token.bytes.substr(size == 12 ? 4 : 0));
  const auto nanoseconds =
      static_cast<std::int64_t>(size == 12 ? big_endian(token.bytes.substr(0, 4)) : seconds >> second_bits);
  if (size == 8) seconds &= (std::uint64_t{1} << second_bits) - 1;
  EventTime time;
  if (nanoseconds >= ns_per_s || __builtin_mul_overflow(static_cast<std::int64_t>(seconds), ns_per_s, &time.ns) ||
      __builtin_add_overflow(time.ns, nanoseconds, &time.ns))
    return std::nullopt;
  return time;
}

/// Bytes that are not UTF-8 become base64, timestamps RFC 3339, other extensions a map of `type` and `data`.
data::Value packed_scalar(const PackedToken& token) {
  using data::Value;
  if (token.type == Packed::null) return Value::null();
  if (token.type == Packed::boolean) return Value::boolean(token.bits != 0);
  if (token.type == Packed::real) return Value::real(std::bit_cast<double>(token.bits));
  if (token.type == Packed::natural) return codec::unsigned_value(token.bits);
  if (token.type == Packed::integer) return Value::integer(static_cast<std::int64_t>(token.bits));
  if (token.type == Packed::text && codec::is_utf8(token.bytes)) return Value::text(token.bytes);
  if (const std::optional<EventTime> time = packed_time(token)) return codec::time_as_text(*time);
  std::string base64;
  append_base64(base64, token.bytes);
  if (token.type == Packed::text) return Value::text(base64);
  data::Map extension;
  extension.set("type", Value::integer(static_cast<std::int8_t>(token.bits)));
  extension.set("data", Value::text(base64));
  return Value::map(std::move(extension));
}

/// Takes one value. Keys that are not strings become their JSON text. False: it is invalid or nested too deeply.
bool append_packed_as_json(std::string& json, std::string_view& rest, std::size_t depth, bool is_key = false) {
  const PackedToken token = take_packed_token(rest);
  if (!token.is_valid() || depth > packed_depth_max) return false;
  if (!token.is_container()) {
    data::JsonLosses losses;
    if (token.type == Packed::text && codec::is_utf8(token.bytes)) data::append_json_text(json, token.bytes);
    else if (const data::Value value = packed_scalar(token);
             is_key || depth == 0 || !codec::append_annotated(json, value))
      data::append_json(json, value, losses);
    return true;
  }
  const bool is_map = token.type == Packed::map;
  json += is_map ? '{' : '[';
  for (std::uint64_t i = 0; i < token.children(); ++i) {
    if (i > 0) json += is_map && i % 2 == 1 ? ": " : ", ";
    const std::size_t begin = json.size();
    if (!append_packed_as_json(json, rest, depth + 1, is_key || (is_map && i % 2 == 0))) return false;
    if (!is_map || i % 2 == 1 || json[begin] == '"') continue;
    // Escaping doubles the text at each level of keys within keys.
    if (json.size() > packed_json_bytes_max && json.find('\\', begin) != std::string::npos) return false;
    const std::string key = json.substr(begin);
    json.resize(begin);
    data::append_json_text(json, key);
  }
  json += is_map ? '}' : ']';
  return true;
}

Result<std::string_view> packed_message_as_json(std::string_view payload, std::string& json) {
  json.clear();
  if (append_packed_as_json(json, payload, 0) && payload.empty()) return std::string_view(json);
  return Error(ErrorCode::invalid_data, "invalid MessagePack data");
}

/// A file of maps, or of arrays of maps.
class MessagePackParser final : public codec::LogFormat {
 public:
  explicit MessagePackParser(const codec::DecodeOptions& options) : options_(options) {}
  [[nodiscard]] std::string_view name() const override { return "msgpack"; }
  [[nodiscard]] Framing framing() const override { return Framing::binary; }

  codec::Frame frame(std::string_view bytes, bool is_last, codec::ParserState& state) override {
    std::uint64_t& elements_left = state.word;
    if (bytes.empty() && is_last && elements_left > 0) return {.error = "the event array is truncated"};
    std::string_view rest = bytes;
    PackedToken token = take_packed_token(rest);
    if (token.type == Packed::array && elements_left == 0) {
      elements_left = token.bits;
      return {.bytes = bytes.size() - rest.size(), .is_record = false};
    }
    if (token.is_container()) token = skip_packed(rest, token.children());
    if (token.type == Packed::invalid) return {.error = "invalid MessagePack data"};
    if (elements_left > 0) --elements_left;
    return {.bytes = token.is_valid() ? bytes.size() - rest.size() : 0};
  }

  bool read(std::string_view rest, codec::LogRecord& record) override {
    const PackedToken map = take_packed_token(rest);
    if (map.type != Packed::map) record.error = "not a MessagePack map";
    for (std::uint64_t i = 0; i < map.bits && record.error.empty(); ++i) {
      const std::string_view key = take_key(rest, record);
      const PackedToken token = take_packed_token(rest);
      if (token.type == Packed::text && codec::is_utf8(token.bytes)) record.add_text(key, token.bytes);
      else record.add_json(key, {}, take_value(token, rest, 1, record));
    }
    if (record.error.empty()) take_envelope(record);
    return record.error.empty();
  }

 private:
  static std::string_view take_key(std::string_view& rest, codec::LogRecord& record) {
    const PackedToken token = take_packed_token(rest);
    if (token.type == Packed::text && codec::is_utf8(token.bytes)) return token.bytes;
    if (!token.is_valid()) record.error = incomplete;
    if (token.is_container()) record.error = "a MessagePack key is a map or an array; expected a scalar";
    return record.keep(data::display(packed_scalar(token)));
  }

  data::Value take_value(const PackedToken& token, std::string_view& rest, std::size_t depth,
                         codec::LogRecord& record) const {
    const codec::EventLimits& limits = options_.limits;
    if (!token.is_valid()) record.error = incomplete;
    if (!token.is_container()) {
      data::Value value = packed_scalar(token);
      if (value.kind() != data::Kind::text || value.as_text().size() <= limits.text_bytes_max) return value;
      ++record.counts.texts_cut;
      return data::Value::text(codec::utf8_prefix(value.as_text(), limits.text_bytes_max));
    }
    if (depth > limits.depth_max) {
      ++record.counts.values_too_deep;
      if (!skip_packed(rest, token.children()).is_valid()) record.error = incomplete;
      return data::Value::null();
    }
    const bool is_map = token.type == Packed::map;
    data::Array array;
    data::Map map;
    for (std::uint64_t i = 0; i < token.bits && record.error.empty(); ++i) {
      const std::string_view key = is_map ? take_key(rest, record) : std::string_view();
      data::Value value = take_value(take_packed_token(rest), rest, depth + 1, record);
      if (is_map && i < limits.fields_max) map.set(key, std::move(value));
      else if (is_map) ++record.counts.fields_dropped;
      else if (i < limits.array_elements_max) array.push_back(std::move(value));
      else if (i == limits.array_elements_max) ++record.counts.arrays_cut;
    }
    return is_map ? data::Value::map(std::move(map)) : data::Value::array(std::move(array));
  }

  /// Type and time are in the members in which the writer puts them.
  void take_envelope(codec::LogRecord& record) const {
    for (const std::string_view member : {"_event_type", "event_type", "type"}) {
      const codec::LogRecord::Field* const field = record.find(member);
      if (field == nullptr || field->kind != data::Kind::text || options_.ignores_type_members) continue;
      record.type = field->text;
      record.remove(member);
      break;
    }
    for (const std::string_view member : codec::own_time_fields) {
      const codec::LogRecord::Field* const field = record.find(member);
      if (field == nullptr) continue;
      record.time = record.text_of(*field);
      break;
    }
  }

  static constexpr std::string_view incomplete = "the MessagePack map is truncated";
  const codec::DecodeOptions& options_;
};

Result<std::unique_ptr<codec::Decoder>> make_packed_decoder(const codec::DecoderContext& input) {
  if (input.options.records)
    return Error(ErrorCode::unsupported, "--records does not apply to MessagePack files. Hint: remove the option");
  return std::unique_ptr<codec::Decoder>(std::make_unique<codec::LogDecoder>(
      codec::make_parser<MessagePackParser>(input.options), input.options, input.faults));
}

/// There is no magic number, so this asks for a complete map whose keys are ASCII strings.
bool begins_with_packed_map(std::string_view rest) {
  PackedToken map = take_packed_token(rest);
  if (map.type == Packed::array) map = take_packed_token(rest);
  if (map.type != Packed::map || map.bits < 2) return false;
  for (std::uint64_t i = 0; i < map.bits; ++i) {
    const PackedToken key = take_packed_token(rest);
    if (key.type != Packed::text || !codec::is_ascii(key.bytes) || !skip_packed(rest, 1).is_valid()) return false;
  }
  return true;
}

void append_number(std::string& to, std::uint8_t mark, std::uint64_t number, unsigned bytes) {
  to += static_cast<char>(mark);
  while (bytes > 0) to += static_cast<char>(number >> (8 * --bytes) & 0xffU);
}

/// The size of what follows, in the fewest bytes: below `few_end` in the mark itself. `smallest` is the mark of the smallest size behind a mark.
void append_size(std::string& to, std::uint8_t few, std::size_t few_end, std::uint8_t smallest, bool has_8,
                 std::size_t size) {
  if (size < few_end) to += static_cast<char>(few | size);
  else if (has_8 && size <= 0xff) append_number(to, smallest, size, 1);
  else if (size <= 0xffff) append_number(to, static_cast<std::uint8_t>(smallest + (has_8 ? 1 : 0)), size, 2);
  else append_number(to, static_cast<std::uint8_t>(smallest + (has_8 ? 2 : 1)), size, 4);
}

void append_integer(std::string& to, std::int64_t value) {
  if (value >= -32 && value < 128) {
    to += static_cast<char>(value);
    return;
  }
  // In the fewest bytes.
  for (unsigned power = 0;; ++power) {
    const unsigned bytes = 1U << power;
    const bool fits = bytes == 8 || (value < 0 ? value >> (8 * bytes - 1) == -1 : value >> (8 * bytes) == 0);
    if (fits)
      return append_number(to, static_cast<std::uint8_t>((value < 0 ? integer_8 : unsigned_8) + power),
                           static_cast<std::uint64_t>(value), bytes);
  }
}

void append_message_pack_text(std::string& to, std::string_view text) {
  append_size(to, short_text, 32, text_8, true, text.size());
  to += text;
}

void append_message_pack_map(std::string& to, std::size_t size) { append_size(to, few_map, 16, map_16, false, size); }

void append_message_pack(std::string& to, const data::Value& value) {
  switch (value.kind()) {
    case data::Kind::missing:
    case data::Kind::null: to += static_cast<char>(nil); return;
    case data::Kind::boolean: to += static_cast<char>(value.as_boolean() ? yes : no); return;
    case data::Kind::integer: return append_integer(to, value.as_integer());
    case data::Kind::timestamp: return append_integer(to, value.as_time().ns);
    case data::Kind::duration: return append_integer(to, static_cast<std::int64_t>(value.as_duration()));
    case data::Kind::real: return append_number(to, real_64, value.bits(), 8);
    case data::Kind::text: return append_message_pack_text(to, value.as_text());
    case data::Kind::array:
      append_size(to, few_array, 16, array_16, false, value.as_array().size());
      for (const data::Value& element : value.as_array()) append_message_pack(to, element);
      return;
    case data::Kind::map:
      append_message_pack_map(to, value.as_map().size());
      for (const auto& [name, entry] : value.as_map().entries()) {
        append_message_pack_text(to, name);
        append_message_pack(to, entry);
      }
      return;
  }
}

/// A map per row, with the members of a JSON row.
class MessagePackWriter final : public codec::OutputWriter {
 public:
  void write(const data::Rows& rows, std::size_t begin, std::size_t count, std::string& out) override {
    for (std::size_t i = begin; i < begin + count; ++i) write_row(rows, i, out);
  }

 private:
  static void write_row(const data::Rows& rows, std::size_t i, std::string& out) {
    const data::Batch& batch = *rows.batch;
    const std::size_t row = rows.row(i);
    const auto has = [&](std::string_view name) {
      const data::Column* const column = batch.find(name);
      return column != nullptr && !column->is_missing(row);
    };
    std::size_t members = 2;
    batch.for_each_field(row, [&](std::size_t) { ++members; });
    for (const data::ResultMark& mark : data::result_marks) members += (rows.flags(i) & mark.bit) != 0 ? 1U : 0U;
    append_message_pack_map(out, members);
    append_message_pack_text(out, has("event_type") ? "_event_type" : "event_type");
    append_message_pack_text(out, rows.type_of(i));
    append_message_pack_text(out, has("timestamp") ? "_timestamp" : "timestamp");
    append_message_pack_text(out, format_time(rows.time(i)));
    for (const data::ResultMark& mark : data::result_marks) {
      if ((rows.flags(i) & mark.bit) == 0) continue;
      append_message_pack_text(out, mark.name);
      append_message_pack(out, data::Value::boolean(true));
    }
    batch.for_each_field(row, [&](std::size_t column) {
      append_message_pack_text(out, batch.schema->name(column));
      append_message_pack(out, batch.columns[column]->value(row));
    });
  }
};

}  // namespace

codec::FormatDescriptor msgpack_format() {
  return {
      .name = "msgpack",
      .summary =
          "MessagePack. A message follows the rules of `json`. A file holds maps or arrays of maps: `event_type` or "
          "`type` is the type, all other members are fields, and `--records` does not apply.",
      .extensions = {".msgpack", ".mpk"},
      .detection = {.stage = codec::DetectionStage::bytes, .matches = &begins_with_packed_map},
      .options = {codec::FormatOption::records},
      .is_binary = true,
      .make_decoder = &make_packed_decoder,
      .message_as_json = &packed_message_as_json,
      .make_writer = [](auto) -> std::unique_ptr<codec::OutputWriter> { return std::make_unique<MessagePackWriter>(); },
      .media_type = "application/msgpack"};
}

}  // namespace varpulis::formats
