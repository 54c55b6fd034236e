// Texts as other systems write them: UTF-16, and lines that end with a carriage return alone.
#include "input/plain_text.h"

#include <algorithm>

#include "codec/byte_source.h"
#include "codec/utf8.h"
#include "formats/shared/text/encoding.h"
#include "input/foreign_file.h"

namespace varpulis::codec {
namespace {

constexpr std::size_t block_bytes = 64u << 10;

class Utf16Source final : public ByteSource {
 public:
  Utf16Source(std::unique_ptr<ByteSource> source, bool is_big_endian)
      : source_(std::move(source)), is_big_endian_(is_big_endian), block_(block_bytes, '\0') {}

  Result<std::size_t> read(char* to, std::size_t size) override {
    while (done_ == text_.size()) {
      VARPULIS_TRY(const std::size_t count, source_->read(block_.data() + left_, block_.size() - left_));
      if (count == 0) {
        if (left_ == 0 && high_ == 0) return std::size_t{0};
        left_ = 0;
        high_ = 0;
        text_ = invalid;  // half a character
      } else {
        text_.clear();
        convert(left_ + count);
      }
      done_ = 0;
    }
    const std::size_t count = std::min(size, text_.size() - done_);
    std::memcpy(to, text_.data() + done_, count);
    done_ += count;
    return count;
  }
  bool ready(int wait_ms) override { return done_ < text_.size() || source_->ready(wait_ms); }

 private:
  static constexpr std::string_view invalid = "\xff";  // in no UTF-8 text, so that the record with it is told to be bad

  void convert(std::size_t bytes) {
    std::size_t i = 0;
    for (; i + 1 < bytes; i += 2) {
      const char32_t first = static_cast<unsigned char>(block_[i]), second = static_cast<unsigned char>(block_[i + 1]);
      const char32_t unit = is_big_endian_ ? first << 8U | second : second << 8U | first;
      const bool is_high = unit >= 0xd800 && unit < 0xdc00, is_low = unit >= 0xdc00 && unit < 0xe000;
      if (high_ != 0 && is_low) {
        append_utf8(text_, 0x10000 + ((high_ - 0xd800) << 10U) + (unit - 0xdc00));
        high_ = 0;
        continue;
      }
      if (high_ != 0 || is_low) text_ += invalid;
      high_ = is_high ? unit : 0;
      if (!is_high && !is_low) append_utf8(text_, unit);
    }
    left_ = bytes - i;
    if (left_ > 0) block_[0] = block_[i];
  }

  std::unique_ptr<ByteSource> source_;
  bool is_big_endian_;
  std::string block_;
  std::size_t left_ = 0;  // bytes at the front of the block that wait for their other half
  char32_t high_ = 0;     // the first half of a pair
  std::string text_;
  std::size_t done_ = 0;  // of the text
};

class CarriageReturnSource final : public ByteSource {
 public:
  explicit CarriageReturnSource(std::unique_ptr<ByteSource> source) : source_(std::move(source)) {}
  Result<std::size_t> read(char* to, std::size_t size) override {
    VARPULIS_TRY(const std::size_t count, source_->read(to, size));
    std::replace(to, to + count, '\r', '\n');
    return count;
  }
  bool ready(int wait_ms) override { return source_->ready(wait_ms); }
  [[nodiscard]] std::optional<std::uint64_t> size() const override { return source_->size(); }

 private:
  std::unique_ptr<ByteSource> source_;
};

bool ends_lines_with_carriage_returns(std::string_view head) {
  const std::size_t line_end = head.find_first_of("\r\n");
  const std::size_t next = head.find_first_not_of('\r', std::min(line_end, head.size()));
  return line_end != std::string_view::npos && head[line_end] == '\r' && next != std::string_view::npos &&
         head[next] != '\n';
}

/// An encoding's name in small letters, without what people put between its parts.
std::string plain_name(std::string_view encoding) {
  std::string name;
  for (const char c : encoding) {
    if (c != '-' && c != '_' && c != ' ') name += c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
  }
  return name;
}

}  // namespace

Result<PlainText> plain_text(std::unique_ptr<ByteSource> source, const std::string& encoding,
                             const std::function<bool(std::string_view)>& is_binary) {
  const std::string name = plain_name(encoding);
  const bool is_utf16 = name.starts_with("utf16");
  const bool is_told = !name.empty();
  if (is_told && !is_utf16 && name != "utf8") {
    VARPULIS_TRY(source, converted(std::move(source), encoding));
  }
  std::string head(block_bytes, '\0');
  std::size_t size = 0;
  do {  // what is there; a live input must not wait for more than it takes to tell
    VARPULIS_TRY(const std::size_t count, source->read(head.data() + size, head.size() - size));
    if (count == 0) break;
    size += count;
  } while (size < head.size() && ((size == 1 && head[0] != '\n') || source->ready(0)));
  head.resize(size);
  if (is_binary && is_binary(head)) return PlainText{.source = prefixed(std::move(head), std::move(source))};
  if (const std::string_view kind = foreign_file(head); !kind.empty()) return Error(ErrorCode::invalid_data, std::string(kind));
  const bool may_be_utf16 = size >= 2 && (!is_told || is_utf16);
  const bool is_marked = head.starts_with("\xff\xfe") || head.starts_with("\xfe\xff");
  const bool is_big = may_be_utf16 && (is_marked            ? head[0] == '\xfe'
                                       : name == "utf16be" || (head[0] == '\0' && head[1] != '\0'));
  const bool is_little =
      may_be_utf16 && !is_big && (is_marked || is_utf16 || (head[0] != '\0' && head[1] == '\0'));
  if (is_little || is_big) {
    if (is_marked) head.erase(0, 2);
    return plain_text(std::make_unique<Utf16Source>(prefixed(std::move(head), std::move(source)), is_big), "utf-8");
  }
  const bool has_returns = ends_lines_with_carriage_returns(head);
  std::unique_ptr<ByteSource> whole = prefixed(std::move(head), std::move(source));
  if (has_returns) whole = std::make_unique<CarriageReturnSource>(std::move(whole));
  return PlainText{.source = std::move(whole), .is_utf8 = is_told};
}

}  // namespace varpulis::codec
