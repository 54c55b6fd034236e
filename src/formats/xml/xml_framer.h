// Decides which elements of an XML document are records, and finds where each begins and ends.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "formats/shared/log/log_format.h"

namespace varpulis::formats {

/// What the records of a document depend on.
struct XmlHeader {
  std::string encoding;               // empty: UTF-8
  std::string doctype;                // only if it may declare entities or default values
  std::optional<std::string> events;  // the path that XmlSurvey found; none: not yet
  bool operator==(const XmlHeader&) const = default;

  static const XmlHeader& at(const void* header) {
    static const XmlHeader initial;
    return header == nullptr ? initial : *static_cast<const XmlHeader*>(header);
  }
  [[nodiscard]] std::string_view parent() const { return std::string_view(*events).substr(0, events->rfind('/')); }
  /// Whether the element lies beside the repeated ones and has another name.
  [[nodiscard]] bool is_sibling(std::string_view name) const {
    return events && !events->empty() && std::string_view(*events).substr(parent().size() + 1) != name;
  }
};

/// Finds one frame. It examines no more than the size limit of a record, so the result does not depend on chunks.
/// `selected` is the end of the path that the user named, or empty.
codec::Frame next_xml_frame(const codec::DecodeOptions& options, std::string_view selected, std::string_view bytes,
                            bool is_last, codec::ParserState& state);

}  // namespace varpulis::formats
