// Layout of an item: one tag byte, then its payload, little endian: bool 1 byte; ints and floats 8; texts an 8-byte length and the
// bytes; arrays and maps an 8-byte count and their items. A section is a text with a tag of its own.
#include "state/snapshot.h"

#include <bit>
#include <cstring>
#include <new>

#include <fmt/format.h>

#include "data/typed_text.h"

namespace varpulis::state {
namespace {

using tags::Tag;
using enum Tag;

constexpr std::size_t value_depth_max = 256;

template <typename T>
T take_raw(std::string_view bytes, std::size_t& at) {
  T value{};
  std::memcpy(&value, bytes.data() + at, sizeof value);
  at += sizeof value;
  return value;
}

}  // namespace

void SnapshotWriter::flush() {
  if (sink_ == nullptr || bytes_.empty()) return;
  sink_->write(bytes_);
  flushed_ += bytes_.size();
  bytes_.clear();
}

void SnapshotWriter::append(std::string_view bytes) {
  if (bytes_.size() + bytes.size() > block_bytes_max) flush();
  bytes_.append(bytes);
}

void SnapshotWriter::put_tag(std::uint8_t tag) {
  const auto byte = static_cast<char>(tag);
  append({&byte, 1});
}

void SnapshotWriter::put_word(std::uint8_t tag, std::uint64_t word) {
  char item[1 + sizeof word] = {static_cast<char>(tag)};
  std::memcpy(item + 1, &word, sizeof word);
  append({item, sizeof item});
}

void SnapshotWriter::put(bool value) {
  const char item[] = {static_cast<char>(tag_bool), static_cast<char>(value ? 1 : 0)};
  append({item, sizeof item});
}
void SnapshotWriter::put(std::int64_t value) { put_word(tag_signed, static_cast<std::uint64_t>(value)); }
void SnapshotWriter::put(std::uint64_t value) { put_word(tag_unsigned, value); }
void SnapshotWriter::put(double value) { put_word(tag_real, std::bit_cast<std::uint64_t>(value)); }
void SnapshotWriter::begin_string(std::uint64_t size) { put_word(tag_text, size); }
void SnapshotWriter::put(std::string_view text) {
  begin_string(text.size());
  append(text);
}
void SnapshotWriter::section(std::string_view name) {
  put_word(tag_section, name.size());
  append(name);
}

void SnapshotWriter::put(const data::Value& value) {
  using data::Kind;
  switch (value.kind()) {
    case Kind::missing: return put_tag(tag_missing);
    case Kind::null: return put_tag(tag_null);
    case Kind::boolean: return put(value.as_boolean());
    case Kind::integer: return put(value.as_integer());
    case Kind::real: return put(value.as_real());
    case Kind::text:
      if (const data::Amount* const amount = value.as_amount()) {
        put_tag(amount->is_typed ? tag_typed_text : tag_amount);
        put(amount->number);
        if (amount->is_typed) return put(value.as_text());
        put(std::string_view(amount->unit));
        put(amount->may_be_code);
      }
      return put(value.as_text());
    case Kind::timestamp: return put_word(tag_timestamp, value.bits());
    case Kind::duration: return put_word(tag_duration, value.bits());
    case Kind::array:
      put_word(tag_array, value.as_array().size());
      for (const data::Value& element : value.as_array()) put(element);
      return;
    case Kind::map:
      put_word(tag_map, value.as_map().size());
      for (const auto& [key, entry] : value.as_map().entries()) {
        put(std::string_view(key));
        put(entry);
      }
      return;
  }
}

Error SnapshotReader::damaged(std::string_view wanted) const {
  return {ErrorCode::invalid_data, fmt::format("the snapshot is corrupt: expected {} at byte {}", wanted, at_)};
}

[[gnu::noinline]] Error SnapshotReader::missing_tag(std::uint8_t tag) const {
  return damaged(fmt::format("an item with tag {}", tag));
}

inline Result<void> SnapshotReader::expect(std::uint8_t tag, std::size_t payload_bytes) {
  if (at_ >= bytes_.size() || static_cast<std::uint8_t>(bytes_[at_]) != tag || bytes_.size() - at_ - 1 < payload_bytes) {
    return missing_tag(tag);
  }
  ++at_;
  return {};
}

Result<void> SnapshotReader::get(bool& value) {
  VARPULIS_CHECK(expect(tag_bool, 1));
  value = bytes_[at_++] != 0;
  return {};
}
Result<void> SnapshotReader::get(std::int64_t& value) {
  VARPULIS_CHECK(expect(tag_signed, 8));
  value = take_raw<std::int64_t>(bytes_, at_);
  return {};
}
Result<void> SnapshotReader::get(std::uint64_t& value) {
  VARPULIS_CHECK(expect(tag_unsigned, 8));
  value = take_raw<std::uint64_t>(bytes_, at_);
  return {};
}
Result<void> SnapshotReader::get(double& value) {
  VARPULIS_CHECK(expect(tag_real, 8));
  value = take_raw<double>(bytes_, at_);
  return {};
}
Result<void> SnapshotReader::get(std::string& text) {
  std::string_view view;
  VARPULIS_CHECK(get(view));
  text.assign(view);
  return {};
}
Result<void> SnapshotReader::get(std::string_view& text) {
  VARPULIS_CHECK(expect(tag_text, 8));
  const auto size = take_raw<std::uint64_t>(bytes_, at_);
  if (size > bytes_.size() - at_) return damaged("a string");
  text = bytes_.substr(at_, size);
  at_ += size;
  return {};
}

Result<void> SnapshotReader::section(std::string_view name) {
  const auto refused = [&] { return damaged(fmt::format("section '{}'", name)); };
  if (!expect(tag_section, 8).ok()) return refused();
  const auto size = take_raw<std::uint64_t>(bytes_, at_);
  if (size > bytes_.size() - at_ || bytes_.substr(at_, size) != name) return refused();
  at_ += size;
  return {};
}

Result<void> SnapshotReader::get(data::Value& value) {
  using data::Value;
  if (bytes_.size() - at_ < number_bytes) return get_value(value, 0);
  // Most keys and fields are strings and numbers. They are built in place: moving a value that was just written in
  // parts stalls the processor.
  std::size_t at = at_ + 1;
  const auto word = take_raw<std::uint64_t>(bytes_, at);
  const auto tag = static_cast<Tag>(bytes_[at_]);
  const bool is_text = tag == tag_text && word <= bytes_.size() - at;
  if (!is_text && tag != tag_signed && tag != tag_real) return get_value(value, 0);
  value = Value();  // owns nothing now, so its storage can be reused
  if (is_text) new (&value) Value(Value::text({bytes_.data() + at, word}));
  else if (tag == tag_signed) new (&value) Value(Value::integer(static_cast<std::int64_t>(word)));
  else new (&value) Value(Value::real(std::bit_cast<double>(word)));
  at_ = at + (is_text ? word : 0);
  return {};
}

Result<void> SnapshotReader::get_value(data::Value& value, std::size_t depth) {
  using data::Value;
  if (at_ >= bytes_.size() || depth > value_depth_max) return damaged("a value");
  const auto tag = static_cast<Tag>(bytes_[at_]);
  switch (tag) {
    case tag_missing: ++at_; value = Value(); return {};
    case tag_null: ++at_; value = Value::null(); return {};
    case tag_bool: {
      bool flag = false;
      VARPULIS_CHECK(get(flag));
      value = Value::boolean(flag);
      return {};
    }
    case tag_signed: {
      std::int64_t number = 0;
      VARPULIS_CHECK(get(number));
      value = Value::integer(number);
      return {};
    }
    case tag_real: {
      double number = 0;
      VARPULIS_CHECK(get(number));
      value = Value::real(number);
      return {};
    }
    case tag_text: {
      std::string_view text;
      VARPULIS_CHECK(get(text));
      value = Value::text(text);
      return {};
    }
    case tag_typed_text: {
      ++at_;
      Value typed;
      std::string_view text;
      VARPULIS_CHECK(get_value(typed, depth + 1));
      if (typed.is_absent() || typed.kind() > data::Kind::timestamp || typed.as_amount() != nullptr)
        return damaged("the value of a typed string");
      VARPULIS_CHECK(get(text));
      value = data::typed_text(text, std::move(typed));
      return {};
    }
    case tag_amount: {
      ++at_;
      data::Amount amount;
      std::string_view text;
      VARPULIS_CHECK(get_value(amount.number, depth + 1));
      if (!amount.number.is_number() && !amount.number.is_null()) return damaged("the numeric value of an amount");
      VARPULIS_CHECK(get(amount.unit));
      VARPULIS_CHECK(get(amount.may_be_code));
      VARPULIS_CHECK(get(text));
      value = Value::amount(text, std::move(amount));
      return {};
    }
    case tag_timestamp:
      VARPULIS_CHECK(expect(tag, 8));
      value = Value::timestamp({take_raw<std::int64_t>(bytes_, at_)});
      return {};
    case tag_duration:
      VARPULIS_CHECK(expect(tag, 8));
      value = Value::duration(take_raw<std::uint64_t>(bytes_, at_));
      return {};
    case tag_array: {
      VARPULIS_CHECK(expect(tag, 8));
      const auto size = take_raw<std::uint64_t>(bytes_, at_);
      if (size > bytes_.size() - at_) return damaged("an array");
      data::Array array(size);
      for (Value& element : array) VARPULIS_CHECK(get_value(element, depth + 1));
      value = Value::array(std::move(array));
      return {};
    }
    case tag_map: {
      VARPULIS_CHECK(expect(tag, 8));
      const auto size = take_raw<std::uint64_t>(bytes_, at_);
      if (size > bytes_.size() - at_) return damaged("a map");
      data::Map map;
      for (std::uint64_t i = 0; i < size; ++i) {
        std::string_view key;
        Value entry;
        VARPULIS_CHECK(get(key));
        VARPULIS_CHECK(get_value(entry, depth + 1));
        map.set(key, std::move(entry));
      }
      value = Value::map(std::move(map));
      return {};
    }
    default: return damaged("a value");
  }
}

}  // namespace varpulis::state
