#include "formats/shared/text/encoding.h"

#include <algorithm>

#include "formats/shared/text/character_set.h"
#include "os/encoding.h"

namespace varpulis::codec {
namespace {

constexpr std::size_t block_bytes = 64u << 10;
constexpr char invalid = '\xff';

/// Hands out text that a derived class makes of blocks of bytes.
class ConvertingSource : public ByteSource {
 public:
  explicit ConvertingSource(std::unique_ptr<ByteSource> source) : source_(std::move(source)), block_(block_bytes, '\0') {}
  Result<std::size_t> read(char* to, std::size_t size) override {
    while (done_ == text_.size()) {
      if (at_end_) return std::size_t{0};
      VARPULIS_TRY(const std::size_t count, source_->read(block_.data() + left_, block_.size() - left_));
      at_end_ = count == 0;
      text_.clear();
      done_ = 0;
      const std::size_t bytes = left_ + count;
      const std::size_t used = convert({block_.data(), bytes}, text_);
      left_ = bytes - used;
      if (at_end_ && left_ > 0) text_ += invalid;  // a part of a character
      std::copy(block_.data() + used, block_.data() + bytes, block_.data());
    }
    const std::size_t count = std::min(size, text_.size() - done_);
    std::copy_n(text_.data() + done_, count, to);
    done_ += count;
    return count;
  }
  bool ready(int wait_ms) override { return done_ < text_.size() || source_->ready(wait_ms); }

 protected:
  /// Appends what whole characters at the front of `bytes` are; the bytes used.
  virtual std::size_t convert(std::string_view bytes, std::string& text) = 0;

 private:
  std::unique_ptr<ByteSource> source_;
  std::string block_;
  std::size_t left_ = 0;  // bytes at the front of the block that wait for the rest of their character
  std::string text_;
  std::size_t done_ = 0;  // of the text
  bool at_end_ = false;
};

class Windows1252Source final : public ConvertingSource {
 public:
  using ConvertingSource::ConvertingSource;

 private:
  std::size_t convert(std::string_view bytes, std::string& text) override {
    for (const char& byte : bytes) {
      if (!append_windows_1252(text, {&byte, 1})) text += invalid;
    }
    return bytes.size();
  }
};

class SystemEncodingSource final : public ConvertingSource {
 public:
  SystemEncodingSource(std::unique_ptr<ByteSource> source, os::Utf8Converter converter)
      : ConvertingSource(std::move(source)), converter_(std::move(converter)) {}

 private:
  std::size_t convert(std::string_view bytes, std::string& to) override { return converter_(std::string(bytes), to); }

  os::Utf8Converter converter_;
};

}  // namespace

Result<std::unique_ptr<ByteSource>> converted(std::unique_ptr<ByteSource> source, const std::string& encoding) {
  std::string name = encoding;
  std::ranges::transform(name, name.begin(), [](char c) { return c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c; });
  static constexpr std::string_view western[] = {"windows-1252", "cp1252", "latin1", "latin-1", "iso-8859-1"};
  if (std::ranges::find(western, name) != std::end(western))
    return std::unique_ptr<ByteSource>(std::make_unique<Windows1252Source>(std::move(source)));
  const os::Utf8Converter converter = os::utf8_converter(encoding, invalid);
  if (!converter) {
    return Error(ErrorCode::invalid_argument, fmt::format("unknown encoding `{}`. Hint: `iconv -l` lists the supported "
                                                          "encodings, such as windows-1252, cp850 and shift_jis",
                                                          encoding));
  }
  return std::unique_ptr<ByteSource>(std::make_unique<SystemEncodingSource>(std::move(source), converter));
}

Result<void> convert(std::string& text, const std::string& encoding) {
  VARPULIS_TRY(const std::unique_ptr<ByteSource> source, converted(memory_source(std::exchange(text, {})), encoding));
  for (char block[4096];;) {
    VARPULIS_TRY(const std::size_t count, source->read(block, sizeof block));
    if (count == 0) return {};
    text.append(block, count);
  }
}

}  // namespace varpulis::codec
