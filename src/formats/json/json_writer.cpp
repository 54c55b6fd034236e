#include "formats/json/json_writer.h"

#include <array>

#include "codec/byte_block.h"
#include "data/number_text.h"
#include "data/result_marks.h"
#include "data/text.h"
#include "formats/shared/time/time_writer.h"

namespace varpulis::codec {
namespace {

/// Whether a text needs no escapes in JSON. Eight bytes at a time (the well-known tests for a zero byte and for a byte below n).
bool is_plain(const char* text, std::size_t size) {
  const auto is_special = [](std::uint64_t word) {
    constexpr std::uint64_t ones = 0x0101010101010101U;
    constexpr std::uint64_t highs = 0x8080808080808080U;
    const std::uint64_t quote = word ^ (ones * '"');
    const std::uint64_t backslash = word ^ (ones * '\\');
    return (((quote - ones) & ~quote) | ((backslash - ones) & ~backslash) | ((word - ones * 0x20) & ~word)) & highs;
  };
  std::uint64_t found = 0;
  std::uint64_t word = 0;
  if (size < 8) {
    word = 0x2020202020202020U;
    std::memcpy(&word, text, size);
    return is_special(word) == 0;
  }
  for (std::size_t i = 0; i + 8 < size; i += 8) {
    std::memcpy(&word, text + i, 8);
    found |= is_special(word);
  }
  std::memcpy(&word, text + size - 8, 8);
  return (found | is_special(word)) == 0;
}

#if VARPULIS_HAS_BLOCKS
/// The longest text that write_with_backslashes() accepts.
constexpr std::size_t backslashed_bytes_max = 1024;

/// Escapes quotes and backslashes, which fill Windows paths. Requires room for twice the text and a block.
/// Returns the end, or null if the text has a control character.
char* write_with_backslashes(char* at, std::string_view text) {
  std::array<char, backslashed_bytes_max + block::size> padded;
  char* const end = padded.data() + text.copy(padded.data(), text.size());
  block::store(end, block::all(' '));
  const char* from = padded.data();
  for (; from < end; from += block::size, at += block::size) {
    const block::Bytes bytes = block::load(from);
    if (block::places(block::is_control(bytes)) != 0) return nullptr;
    block::store(at, bytes);
    for (auto left = block::places(block::is_quote_or_backslash(bytes)); left != 0; left = block::but_first(left)) {
      const std::uint32_t i = block::first(left);
      at[i] = '\\';
      block::store(++at + i, block::load(from + i));
    }
  }
  return at - (from - end);
}
#endif

/// A text that is written again and again: copied by blocks of a fixed size, as a call for each few bytes would cost more than they do.
class Phrase {
 public:
  static constexpr std::size_t block_bytes = 48;

  Phrase() = default;
  explicit Phrase(std::string_view text) : size_(text.size()) {
    text.remove_prefix(text.copy(front_.data(), block_bytes));
    if (!text.empty()) rest_ = std::string(text) + std::string(block_bytes, ' ');
  }
  /// Writes up to block_bytes more than the text has, and returns its end.
  [[gnu::always_inline]] char* write(char* to) const {
    const std::size_t size = size_;
    std::memcpy(to, front_.data(), block_bytes);
    if (size > block_bytes) [[unlikely]] {
      for (std::size_t done = block_bytes; done < size; done += block_bytes) {
        std::memcpy(to + done, rest_.data() + done - block_bytes, block_bytes);
      }
    }
    return to + size;
  }

 private:
  std::array<char, block_bytes> front_{};
  std::size_t size_ = 0;
  std::string rest_;
};

class JsonLinesWriter final : public OutputWriter {
 public:
  enum class Fields : std::uint8_t { beside_type, in_data };

  explicit JsonLinesWriter(Fields fields) : is_nested_(fields == Fields::in_data) {}

  void write(const data::Rows& rows, std::size_t begin, std::size_t count, std::string& out) override {
    if (count == 0) return;
    prepare(rows);
    // Rows are composed in a buffer of our own, without the checks that every append to a string makes. The place in it
    // goes from function to function: as a member it would be stored and loaded around each byte.
    char* at = buffer_.data();
    const std::uint32_t* const selected = rows.selection.is_all() ? nullptr : rows.selection.rows();
    const std::int64_t* const times = rows.keys->time.data();
    const bool has_marks = !rows.keys->flags.empty();
    const bool has_one_envelope =
        rows.types == nullptr && event_type_column_ == data::Schema::npos && timestamp_column_ == data::Schema::npos;
    const data::Batch& batch = *rows.batch;
    for (std::size_t i = begin; i < begin + count; ++i) {
      const std::size_t row = selected == nullptr ? i : selected[i];
      at = has_one_envelope ? envelope_.write(with_room(at, 0)) : write_envelope(at, rows, i);
      at = put(time_writer_.write(at, {times[row]}), "\"");
      if (has_marks) at = write_marks(at, rows.flags(i));
      at = put(is_nested_ ? write_data(at, batch, row) : write_fields(at, batch, row), "}\n");
    }
    out.append(buffer_.data(), static_cast<std::size_t>(at - buffer_.data()));
  }
  [[nodiscard]] std::uint64_t non_finite() const override { return losses_.non_finite; }

 private:
  /// How the values of a column are written.
  enum class Way : std::uint8_t { texts, integers, reals, any };
  struct Field {
    const data::Column* column;
    const Phrase* name;
    Way way;
    // The column's arrays, as far as it has them.
    const data::TextView* texts;
    const data::NumberText* number_texts;
  };
  /// Most columns have a value of one kind in each row, which is looked at once for all rows.
  static Way way_of(const data::Column& column) {
    if (!column.all_present() || !column.no_nulls()) return Way::any;
    if (column.kind == data::ColumnKind::text) return Way::texts;
    if (column.kind != data::ColumnKind::number || column.numbers == data::Numbers::mixed) return Way::any;
    return column.numbers == data::Numbers::integers ? Way::integers : Way::reals;
  }

  void prepare(const data::Rows& rows) {
    if (rows.batch->schema != schema_) {
      schema_ = rows.batch->schema;
      names_.clear();
      names_bytes_ = 0;
      for (const std::string& name : schema_->names()) {
        std::string text = ", ";
        data::append_json_text(text, name);
        text += ": ";
        names_bytes_ += text.size();
        names_.emplace_back(text);
      }
      event_type_column_ = is_nested_ ? data::Schema::npos : schema_->find("event_type");
      timestamp_column_ = is_nested_ ? data::Schema::npos : schema_->find("timestamp");
    }
    if (rows.types == nullptr) set_type(*rows.type);
    find_room();
    fields_.clear();
    has_shapes_ = !rows.batch->shapes.empty();
    if (has_shapes_) return;
    for (std::size_t i = 0; i < names_.size(); ++i) {
      const data::Column& column = *rows.batch->columns[i];
      fields_.push_back({.column = &column,
                         .name = &names_[i],
                         .way = way_of(column),
                         .texts = column.texts.data(),
                         .number_texts = column.number_texts.empty() ? nullptr : column.number_texts.data()});
    }
  }
  void set_type(std::string_view type) {
    if (type == type_ && !type_text_.empty()) return;
    type_ = type;
    type_text_.clear();
    data::append_json_text(type_text_, type);
    envelope_ = Phrase("{\"event_type\": " + type_text_ + ", \"timestamp\": \"");
    find_room();
  }
  /// For all but long texts and dynamic values, which make their own.
  void find_room() {
    static constexpr std::size_t envelope_bytes_max = 208;
    room_ = envelope_bytes_max + Phrase::block_bytes + type_text_.size() + names_bytes_ +
            names_.size() * data::number_text_bytes_max;
  }
  [[nodiscard]] static bool has(const data::Batch& batch, std::size_t column, std::size_t row) {
    return column != data::Schema::npos && !batch.columns[column]->is_missing(row);
  }

  /// Up to the time, where rows differ in their types or have fields that are called like its members.
  [[gnu::noinline]] char* write_envelope(char* at, const data::Rows& rows, std::size_t i) {
    if (rows.types != nullptr) set_type(rows.type_of(i));
    at = with_room(at, 0);
    const bool has_own_type = has(*rows.batch, event_type_column_, rows.row(i));
    const bool has_own_time = has(*rows.batch, timestamp_column_, rows.row(i));
    if (!has_own_type && !has_own_time) return envelope_.write(at);
    at = put(put(at, has_own_type ? "{\"_event_type\": " : "{\"event_type\": "), type_text_);
    return put(at, has_own_time ? ", \"_timestamp\": \"" : ", \"timestamp\": \"");
  }

  static char* write_marks(char* at, std::uint8_t flags) {
    for (const data::ResultMark& mark : data::result_marks) {
      if ((flags & mark.bit) != 0) at = put(put(put(at, ", \""), mark.name), "\": true");
    }
    return at;
  }

  char* write_data(char* at, const data::Batch& batch, std::size_t row) {
    at = put(at, ", \"data\":");
    const std::ptrdiff_t begin = at - buffer_.data();  // long texts may move the buffer
    at = write_fields(at, batch, row);
    if (at == buffer_.data() + begin) at += 2;
    put(buffer_.data() + begin, " {");  // in place of the comma before the first field
    return put(at, "}");
  }

  /// Each with a comma in front.
  [[gnu::always_inline]] char* write_fields(char* at, const data::Batch& batch, std::size_t row) {
    if (has_shapes_) return write_shaped_fields(at, batch, row);
    for (const Field& field : fields_) at = write_field(at, field, row);
    return at;
  }
  [[gnu::noinline]] char* write_shaped_fields(char* at, const data::Batch& batch, std::size_t row) {
    batch.for_each_field(
        row, [&](std::size_t column) { at = write_value(names_[column].write(at), *batch.columns[column], row); });
    return at;
  }

  [[gnu::always_inline]] char* write_field(char* at, const Field& field, std::size_t row) {
    const data::Column& column = *field.column;
    switch (field.way) {
      case Way::texts: return write_text(field.name->write(at), field.texts[row]);
      case Way::integers: return data::write_integer(field.name->write(at), column.as_integers()[row]);
      case Way::reals:
        if (field.number_texts == nullptr || field.number_texts[row].size == 0) {
          return write_real(field.name->write(at), column.as_reals()[row]);
        }
        return write_kept(field.name->write(at), field.number_texts[row]);
      case Way::any: break;
    }
    return column.is_missing(row) ? at : write_value(field.name->write(at), column, row);
  }

  [[gnu::noinline]] char* write_value(char* at, const data::Column& column, std::size_t row) {
    if (column.is_null(row)) return put(at, "null");
    switch (column.kind) {
      case data::ColumnKind::number:
        if (column.is_integer(row)) return data::write_integer(at, column.as_integers()[row]);
        if (!column.number_texts.empty() && column.number_texts[row].size > 0)
          return write_kept(at, column.number_texts[row]);
        return write_real(at, column.as_reals()[row]);
      case data::ColumnKind::text: return write_text(at, column.texts[row]);
      case data::ColumnKind::boolean: return put(at, column.truth[row] ? "true" : "false");
      case data::ColumnKind::timestamp: return data::write_integer(at, column.as_integers()[row]);
      case data::ColumnKind::duration: return data::write_unsigned(at, column.words[row]);
      case data::ColumnKind::dynamic: break;
    }
    scratch_.clear();
    data::append_json(scratch_, column.values[row], losses_);
    return put(with_room(at, scratch_.size()), scratch_);
  }
  static char* write_kept(char* at, const data::NumberText& kept) {
    const std::size_t size = kept.size;
    std::memcpy(at, &kept, sizeof kept);
    return at + size;
  }
  [[gnu::always_inline]] char* write_real(char* at, double value) {
    if (value - value == 0) return data::write_real(at, value);  // finite
    ++losses_.non_finite;
    return put(at, "null");
  }
  [[gnu::always_inline]] char* write_text(char* at, const data::TextView& view) {
#if VARPULIS_HAS_BLOCKS
    if (const std::uint32_t size = view.size(); view.is_inline()) {
      // The view holds the text behind its size of four bytes. It takes no more room than a number.
      const block::Bytes text = block::without_first<4>(block::load(&view));
      const block::Places special = block::places(block::is_control(text) | block::is_quote_or_backslash(text));
      // The zeros behind the text are special too.
      if (block::first(special) >= size) [[likely]] {
        *at = '"';
        block::store(at + 1, text);
        return put(at + 1 + size, "\"");
      }
    }
#endif
    return write_any_text(at, view.view());
  }
  [[gnu::noinline]] char* write_any_text(char* at, std::string_view text) {
    if (is_plain(text.data(), text.size())) return put(put(put(with_room(at, text.size()), "\""), text), "\"");
#if VARPULIS_HAS_BLOCKS
    if (text.size() <= backslashed_bytes_max) {
      at = with_room(at, 2 * text.size() + block::size);
      if (char* const end = write_with_backslashes(put(at, "\""), text)) return put(end, "\"");
    }
#endif
    scratch_.clear();
    data::append_json_text(scratch_, text);
    return put(with_room(at, scratch_.size()), scratch_);
  }

  [[gnu::always_inline]] static char* put(char* at, std::string_view text) {
    std::memcpy(at, text.data(), text.size());
    return at + text.size();
  }
  /// The same place in a buffer that has room behind it for a row and `bytes` more.
  [[gnu::always_inline]] char* with_room(char* at, std::size_t bytes) {
    const auto used = static_cast<std::size_t>(at - buffer_.data());
    return used + bytes + room_ <= buffer_.capacity() ? at : grow(used, bytes);
  }
  [[gnu::noinline]] char* grow(std::size_t used, std::size_t bytes) {
    buffer_.resize(used);
    buffer_.reserve(used + bytes + room_);
    return buffer_.data() + used;
  }

  bool is_nested_;
  data::SchemaPtr schema_;     // that of the batch before: its names are prepared
  std::vector<Phrase> names_;  // `, "name": `
  std::size_t names_bytes_ = 0;
  std::vector<Field> fields_;  // of the batch at hand, where all rows have them in the order of its columns
  bool has_shapes_ = false;    // they have not
  std::size_t event_type_column_ = 0, timestamp_column_ = 0;
  std::string type_, type_text_;
  Phrase envelope_;  // up to the time
  TimeWriter time_writer_;
  data::JsonLosses losses_;
  data::Buffer<char> buffer_;
  std::size_t room_ = 0;  // what a row needs besides its texts
  std::string scratch_;
};

}  // namespace

std::unique_ptr<OutputWriter> make_json_lines_writer() {
  return std::make_unique<JsonLinesWriter>(JsonLinesWriter::Fields::beside_type);
}

std::unique_ptr<OutputWriter> make_nested_json_writer() {
  return std::make_unique<JsonLinesWriter>(JsonLinesWriter::Fields::in_data);
}

}  // namespace varpulis::codec
