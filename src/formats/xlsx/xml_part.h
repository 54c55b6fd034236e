#pragma once
#include <functional>

#include "codec/byte_source.h"

struct XML_ParserStruct;  // NOLINT(readability-identifier-naming): Expat's

namespace varpulis::formats::xlsx {

/// Names have no namespace prefix.
struct XmlTag {
  std::string_view name;
  const char** attributes;

  /// Empty if the attribute is absent.
  [[nodiscard]] std::string_view operator[](std::string_view attribute) const;
};

/// Parses one XML part of a workbook, a piece at a time.
class XmlPart {
 public:
  struct Handlers {
    std::function<Result<void>(const XmlTag& tag)> start = {};
    /// For each cell (`c`) or shared string (`si`), with its text, apart from formulas and phonetic guides.
    std::function<Result<void>(std::string_view text)> value = {};
  };
  XmlPart(std::unique_ptr<codec::ByteSource> bytes, Handlers handlers);
  XmlPart(const XmlPart&) = delete;
  XmlPart& operator=(const XmlPart&) = delete;
  ~XmlPart();

  [[nodiscard]] bool at_end() const { return is_at_end_; }
  [[nodiscard]] Result<void> parse_piece();

 private:
  void start(const XmlTag& tag);
  void end(std::string_view name);
  void check(Result<void> outcome);

  std::unique_ptr<codec::ByteSource> bytes_;
  Handlers handlers_;
  XML_ParserStruct* parser_;
  std::string text_;
  std::size_t depth_ = 0, bytes_since_tag_ = 0;
  bool is_in_text_ = false, is_in_guide_ = false, is_at_end_ = false;
  std::optional<Error> error_;
};

/// A decimal index; SIZE_MAX if the text is none.
[[nodiscard]] std::size_t index_of(std::string_view text);

}  // namespace varpulis::formats::xlsx
