#ifdef __SSE2__
#include <emmintrin.h>
#endif

#include "codec/time_writer.h"
#include "codec/writer.h"
#include "data/result_marks.h"
#include "data/number_text.h"
#include "data/text.h"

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

/// A text that is written again and again: copied by blocks of a fixed size, as a call for each few bytes would cost more than they do.
class Phrase {
 public:
  static constexpr std::size_t block_bytes = 32;

  Phrase() = default;
  explicit Phrase(std::string text) : text_(std::move(text)), size_(text_.size()) { text_.resize(size_ + block_bytes, ' '); }
  [[nodiscard]] std::size_t size() const { return size_; }
  /// Writes up to block_bytes more than the text has, and returns its end.
  char* write(char* to) const {
    std::memcpy(to, text_.data(), block_bytes);
    for (std::size_t done = block_bytes; done < size_; done += block_bytes) std::memcpy(to + done, text_.data() + done, block_bytes);
    return to + size_;
  }

 private:
  std::string text_ = std::string(block_bytes, ' ');
  std::size_t size_ = 0;
};

class JsonLinesWriter final : public OutputWriter {
 public:
  enum class Fields : std::uint8_t { beside_type, in_data };

  explicit JsonLinesWriter(Fields fields) : is_nested_(fields == Fields::in_data) {}

  void write(const data::Rows& rows, std::size_t begin, std::size_t count, std::string& out) override {
    prepare(rows);
    // Rows are composed in a buffer of our own, without the checks that every append to a string makes.
    buffer_.resize(0);
    for (std::size_t i = 0; i < count; ++i) write_row(rows, begin + i);
    out.append(buffer_.data(), buffer_.size());
  }
  [[nodiscard]] std::uint64_t non_finite() const override { return losses_.non_finite; }

 private:
  /// How the values of a column are written.
  enum class Way : std::uint8_t { texts, integers, reals, any };
  struct Field {
    const data::Column* column;
    const Phrase* name;
    Way way;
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
        names_.emplace_back(std::move(text));
      }
      event_type_column_ = is_nested_ ? data::Schema::npos : schema_->find("event_type");
      timestamp_column_ = is_nested_ ? data::Schema::npos : schema_->find("timestamp");
    }
    if (rows.types == nullptr) set_type(*rows.type);
    fields_.clear();
    if (!rows.batch->shapes.empty()) return;
    for (std::size_t i = 0; i < names_.size(); ++i) {
      const data::Column& column = *rows.batch->columns[i];
      fields_.push_back({.column = &column, .name = &names_[i], .way = way_of(column)});
    }
  }
  void set_type(std::string_view type) {
    if (type == type_ && !type_text_.empty()) return;
    type_ = type;
    type_text_.clear();
    data::append_json_text(type_text_, type);
    envelope_ = Phrase("{\"event_type\": " + type_text_ + ", \"timestamp\": \"");
  }
  [[nodiscard]] static bool has(const data::Batch& batch, std::size_t column, std::size_t row) {
    return column != data::Schema::npos && !batch.columns[column]->is_missing(row);
  }

  void write_row(const data::Rows& rows, std::size_t i) {
    const data::Batch& batch = *rows.batch;
    const std::size_t row = rows.row(i);
    if (rows.types != nullptr) set_type(rows.type_of(i));
    static constexpr std::size_t envelope_bytes_max = 176;
    // Room for all but texts and dynamic values, which make their own.
    room_ = envelope_bytes_max + Phrase::block_bytes + type_text_.size() + names_bytes_ + names_.size() * data::number_text_bytes_max;
    reserve(room_);
    const bool has_own_type = has(batch, event_type_column_, row), has_own_time = has(batch, timestamp_column_, row);
    if (!has_own_type && !has_own_time) [[likely]] {
      at_ = envelope_.write(at_);
    } else {
      put(has_own_type ? "{\"_event_type\": " : "{\"event_type\": ");
      put(type_text_);
      put(has_own_time ? ", \"_timestamp\": \"" : ", \"timestamp\": \"");
    }
    at_ = time_writer_.write(at_, rows.time(i));
    *at_++ = '"';
    if (const std::uint8_t flags = rows.flags(i); flags != 0) {
      for (const data::ResultMark& mark : data::result_marks) {
        if ((flags & mark.bit) == 0) continue;
        put(", \"");
        put(mark.name);
        put("\": true");
      }
    }
    if (is_nested_) write_data(batch, row);
    else write_fields(batch, row);
    put("}\n");
    buffer_.resize(static_cast<std::size_t>(at_ - buffer_.data()));
  }

  void write_data(const data::Batch& batch, std::size_t row) {
    put(", \"data\":");
    const std::ptrdiff_t begin = at_ - buffer_.data();  // long texts may move the buffer
    write_fields(batch, row);
    if (at_ == buffer_.data() + begin) at_ += 2;
    std::memcpy(buffer_.data() + begin, " {", 2);  // in place of the comma before the first field
    *at_++ = '}';
  }

  /// Each with a comma in front.
  [[gnu::always_inline]] void write_fields(const data::Batch& batch, std::size_t row) {
    if (batch.shapes.empty()) {
      for (const Field& field : fields_) write_field(field, row);
      return;
    }
    batch.for_each_field(row, [&](std::size_t column) {
      at_ = names_[column].write(at_);
      write_value(*batch.columns[column], row);
    });
  }

  void write_field(const Field& field, std::size_t row) {
    if (field.way == Way::any && field.column->is_missing(row)) return;
    at_ = field.name->write(at_);
    switch (field.way) {
      case Way::texts: return write_text(field.column->texts[row]);
      case Way::integers: at_ = data::write_integer(at_, field.column->as_integers()[row]); return;
      case Way::reals: return write_real(*field.column, row);
      case Way::any: return write_value(*field.column, row);
    }
  }

  void write_value(const data::Column& column, std::size_t row) {
    if (column.is_null(row)) return put("null");
    switch (column.kind) {
      case data::ColumnKind::number:
        if (column.is_integer(row)) at_ = data::write_integer(at_, column.as_integers()[row]);
        else write_real(column, row);
        return;
      case data::ColumnKind::text: return write_text(column.texts[row]);
      case data::ColumnKind::boolean: return put(column.truth[row] ? "true" : "false");
      case data::ColumnKind::timestamp: at_ = data::write_integer(at_, column.as_integers()[row]); return;
      case data::ColumnKind::duration: at_ = data::write_unsigned(at_, column.words[row]); return;
      case data::ColumnKind::dynamic:
        scratch_.clear();
        data::append_json(scratch_, column.values[row], losses_);
        put_long(scratch_);
        return;
    }
  }
  void write_real(const data::Column& column, std::size_t row) {
    if (!column.number_texts.empty() && column.number_texts[row].size > 0) {
      std::memcpy(at_, &column.number_texts[row], sizeof(data::NumberText));
      at_ += column.number_texts[row].size;
      return;
    }
    const double value = column.as_reals()[row];
    if (value - value == 0) {  // finite
      at_ = data::write_real(at_, value);
    } else {
      ++losses_.non_finite;
      put("null");
    }
  }
  void write_text(const data::TextView& view) {
#ifdef __SSE2__
    if (view.is_inline()) {
      // The view holds the text behind its size of four bytes.
      const __m128i text = _mm_srli_si128(_mm_loadu_si128(reinterpret_cast<const __m128i*>(&view)), 4);
      const __m128i is_special = _mm_or_si128(_mm_cmpeq_epi8(_mm_min_epu8(text, _mm_set1_epi8(0x1f)), text),
                                              _mm_or_si128(_mm_cmpeq_epi8(text, _mm_set1_epi8('"')), _mm_cmpeq_epi8(text, _mm_set1_epi8('\\'))));
      if ((static_cast<std::uint32_t>(_mm_movemask_epi8(is_special)) & ((1U << view.size()) - 1)) == 0) [[likely]] {
        grow_by(view.size() + 2 + sizeof text);
        *at_++ = '"';
        _mm_storeu_si128(reinterpret_cast<__m128i*>(at_), text);
        at_ += view.size();
        *at_++ = '"';
        return;
      }
    }
#endif
    const std::string_view text = view.view();
    if (!is_plain(text.data(), text.size())) {
      scratch_.clear();
      data::append_json_text(scratch_, text);
      return put_long(scratch_);
    }
    grow_by(text.size() + 2);
    *at_++ = '"';
    put(text);
    *at_++ = '"';
  }

  void put(std::string_view text) {
    std::memcpy(at_, text.data(), text.size());
    at_ += text.size();
  }
  void put_long(std::string_view text) {
    grow_by(text.size());
    put(text);
  }
  /// Makes room for `bytes` at the end of the buffer.
  void reserve(std::size_t bytes) {
    const std::size_t used = buffer_.size();
    buffer_.reserve(used + bytes);
    at_ = buffer_.data() + used;
  }
  /// Makes room for `bytes` more than the row was given.
  void grow_by(std::size_t bytes) {
    const auto used = static_cast<std::size_t>(at_ - buffer_.data());
    if (used + bytes + room_ <= buffer_.capacity()) return;
    buffer_.resize(used);
    reserve(bytes + room_);
  }

  bool is_nested_;
  data::SchemaPtr schema_;          // that of the batch before: its names are prepared
  std::vector<Phrase> names_;       // `, "name": `
  std::size_t names_bytes_ = 0;
  std::vector<Field> fields_;       // of the batch at hand, where all rows have them in the order of its columns
  std::size_t event_type_column_ = 0, timestamp_column_ = 0;
  std::string type_, type_text_;
  Phrase envelope_;  // up to the time
  TimeWriter time_writer_;
  data::JsonLosses losses_;
  data::Buffer<char> buffer_;
  char* at_ = nullptr;    // in buffer_, behind what is written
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
