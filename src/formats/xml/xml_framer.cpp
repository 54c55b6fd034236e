#include "formats/xml/xml_framer.h"

#include <algorithm>
#include <map>

#include "codec/utf8.h"
#include "formats/xml/xml_token.h"

namespace varpulis::formats {
namespace {

constexpr std::size_t xml_path_bytes_max = 1024;           // of the elements around a record
constexpr std::size_t xml_doctype_bytes_max = 16U << 10U;  // also bounds how deeply entities nest

/// Removes the innermost element of that name, and those within it, from a path such as `/rss/channel`.
void close_element(std::string& path, std::string_view name) {
  path.resize(std::min(path.size(), (path + '/').rfind(fmt::format("/{}/", name))));
}

/// Counts the elements at the beginning of a document by their paths. An empty path in a result means the root.
class XmlSurvey {
 public:
  /// `rest` begins with the start tag of the root.
  explicit XmlSurvey(std::string_view rest) {
    std::string path;
    do {
      const XmlToken tag = take_xml_tag(rest);
      if (tag.kind == Markup::incomplete || path.size() > xml_path_bytes_max || paths_.size() > paths_max) return;
      if (tag.kind == Markup::start) open(path, tag);
      if (tag.closes()) close_element(path, tag.name());
    } while (!path.empty());
    is_closed = true;
    is_followed = take_xml_tag(rest).kind == Markup::start;
  }

  /// The children of a root that is only a list: no attributes, and at least `count_min` children of one name.
  [[nodiscard]] std::string list_items(std::size_t count_min) const {
    const auto is_child = [](const auto& each) { return std::ranges::count(each.first, '/') == 2; };
    if (root_.has_attributes() || std::ranges::count_if(paths_, is_child) != 1) return {};
    const auto& [path, seen] = *std::ranges::find_if(paths_, is_child);
    return seen.has_fields && seen.count >= count_min ? path : std::string();
  }

  /// The outermost repeated element that has fields; of several, the most frequent.
  [[nodiscard]] std::string repeated() const {
    // The `Data` elements of a Windows event are its fields. An unclosed root that recurs is a truncated record.
    if (paths_.contains("/Event/System") || (!is_closed && root_recurs_)) return {};
    std::string best = list_items(1);
    if (best.ends_with("/Event") && paths_.contains(best + "/System")) return best;
    std::pair<std::ptrdiff_t, std::size_t> best_rank{PTRDIFF_MIN, 0};
    for (const auto& [path, seen] : paths_) {
      const std::pair rank{-std::ranges::count(path, '/'), seen.count};
      if (seen.count < 2 || (!seen.has_fields && paths_.size() > 2) || rank <= best_rank) continue;
      best = path;
      best_rank = rank;
    }
    return best;
  }

  [[nodiscard]] bool has_fields() const { return paths_.size() > 1 || root_.has_attributes(); }

  bool is_closed = false;
  bool is_followed = false;  // by another top-level element

 private:
  struct Seen {
    std::size_t count = 0;
    bool has_fields = false;
  };

  void open(std::string& path, const XmlToken& tag) {
    // A record without an end tag must not make the next ones look like its children.
    if (!path.empty() && tag.name() != root_.name()) close_element(path, tag.name());
    if (path.empty()) root_ = tag;
    else paths_[path].has_fields = true;
    root_recurs_ |= !path.empty() && tag.name() == root_.name();
    Seen& seen = paths_[path.append("/").append(tag.name())];
    ++seen.count;
    seen.has_fields |= tag.has_attributes();
  }

  static constexpr std::size_t paths_max = 4096;
  std::map<std::string, Seen> paths_;
  XmlToken root_;
  bool root_recurs_ = false;
};

/// ParserState::text is the path of the open elements.
class XmlFramer {
 public:
  XmlFramer(const codec::DecodeOptions& options, std::string_view selected, codec::ParserState& state)
      : options_(options), selected_(selected), state_(state), path_(state.text) {}

  codec::Frame next(std::string_view bytes, bool is_last) {
    if (bytes.empty()) return is_last ? finish() : codec::Frame();
    window_ = bytes.substr(0, options_.limits.payload_bytes_max);
    is_full_ = window_.size() < bytes.size();
    is_final_ = is_full_ || is_last;
    std::string_view rest = window_;
    const XmlToken token = take_xml_token(rest);
    switch (token.kind) {
      case Markup::incomplete: return is_full_ ? characters(window_) : codec::Frame();
      case Markup::characters: return characters(token.text);
      case Markup::declaration: return declaration(token);
      case Markup::doctype: return doctype(token.text);
      case Markup::start: return start(token);
      case Markup::end: return end(token);
      case Markup::ignored: break;
    }
    return skip(token.text);
  }

 private:
  static constexpr std::uint64_t has_record = 1, has_skipped = 2;  // bits of ParserState::word
  static constexpr std::string_view unclosed = "the XML document is not closed";

  static codec::Frame skip(std::string_view text, std::string_view fault = {}) {
    return {.bytes = text.size(), .is_record = false, .fault = fault};
  }
  [[nodiscard]] const XmlHeader& header() const { return XmlHeader::at(state_.header.get()); }
  void set(XmlHeader changed) {
    if (changed != header()) state_.header = std::make_shared<XmlHeader>(std::move(changed));
  }

  codec::Frame finish() {
    if (!std::exchange(path_, {}).empty()) return skip({}, unclosed);
    const bool found_nothing = std::exchange(state_.word, 0) == has_skipped && !selected_.empty();
    return skip({}, found_nothing ? "no XML element matches `records`" : "");
  }

  codec::Frame characters(std::string_view text) {
    // What follows may be the inside of a comment or of CDATA, which must not be read as records.
    if (is_full_ && text.size() == window_.size() && (text.starts_with("<!") || text.starts_with("<?")))
      return {.error = "an XML comment or CDATA section is too long or unterminated. Hint: close or shorten it"};
    const bool is_between_records = path_.empty() || (header().events && path_ == header().parent());
    return skip(text, is_between_records ? "text outside of an XML record" : "");
  }

  codec::Frame declaration(const XmlToken& token) {
    std::string_view encoding = token.attribute([](std::string_view name) { return name == "encoding"; }).value_or("");
    // UTF-16 is already converted, or this token would not have been recognized.
    if (options_.is_utf8 || encoding.starts_with("UTF") || encoding.starts_with("utf")) encoding = {};
    set({.encoding = std::string(encoding), .events = header().events});
    return skip(token.text, std::exchange(path_, {}).empty() ? std::string_view() : unclosed);
  }

  codec::Frame doctype(std::string_view text) {
    if (text.find_first_of("\"'", text.find('[')) == std::string_view::npos) return skip(text);
    if (text.size() > xml_doctype_bytes_max) return skip(text, "the DOCTYPE is too long");
    set({.encoding = header().encoding, .doctype = std::string(text), .events = header().events});
    return skip(text);
  }

  codec::Frame end(const XmlToken& tag) {
    const bool matches = path_.ends_with(fmt::format("/{}", tag.name()));
    close_element(path_, tag.name());
    return skip(tag.text, matches ? "" : "mismatched XML end tag");
  }

  codec::Frame start(const XmlToken& tag) {
    if (!selected_.empty())
      return fmt::format("{}/{}", path_, tag.name()).ends_with(selected_) ? record(tag) : enter(tag);
    if (path_.empty() && !header().events && is_empty_list(tag)) return enter(tag);
    if (path_.empty() && !choose_events(tag)) return {};
    if (path_ == header().parent()) return record(tag);
    codec::Frame frame = enter(tag);
    if (!header().events->empty() && codec::is_utf8(*header().events))
      frame.note = fmt::format(
          "the events are the elements `{}` and their siblings with fields; other content is skipped. "
          "--records selects other elements",
          header().events->substr(1));
    return frame;
  }

  /// `<rows/>` as the whole file.
  [[nodiscard]] bool is_empty_list(const XmlToken& root) const {
    if (options_.is_message || root.has_attributes() || !is_final_ || is_full_) return false;
    std::string_view rest = window_.substr(root.text.size());
    while (!rest.empty()) {
      const Markup kind = take_xml_token(rest).kind;
      if (kind != Markup::ignored && kind != Markup::end) return false;
    }
    return true;
  }

  /// The choice holds for further documents with the same root. False: more input is needed.
  bool choose_events(const XmlToken& root) {
    const std::optional<std::string>& known = header().events;
    if (known && (known->empty() || known->starts_with(fmt::format("/{}/", root.name())))) return true;
    const XmlSurvey survey(window_);
    const std::string as_one_of_many = survey.list_items(options_.is_message ? 1 : 2);
    const std::string events = options_.is_message || survey.is_followed ? as_one_of_many : survey.repeated();
    const bool is_certain = survey.is_followed || (survey.is_closed && survey.has_fields() && events == as_one_of_many);
    if (!is_certain && !is_final_) return false;
    set({.encoding = header().encoding, .doctype = header().doctype, .events = events});
    return true;
  }

  codec::Frame enter(const XmlToken& tag, std::string_view fault = {}) {
    if (!path_.empty() || tag.has_attributes()) state_.word |= has_skipped;
    if (!tag.closes()) path_.append("/").append(tag.name());
    if (path_.size() > xml_path_bytes_max) return {.error = "XML elements are nested too deeply"};
    return skip(tag.text, fault);
  }

  /// Only tags of the record's own name count, so damage within it does not affect the next record.
  codec::Frame record(const XmlToken& first) {
    state_.word |= has_record;
    const std::string_view name = first.name();
    std::string_view rest = window_;
    std::size_t depth = 0, tags = 0, next_start = 0;
    while (depth <= options_.limits.depth_max) {
      const XmlToken tag = take_xml_tag(rest);
      if (tag.kind == Markup::incomplete && !is_final_) return {};
      if (tag.kind == Markup::incomplete) break;
      ++tags;
      if (tag.name() != name) continue;
      const std::size_t size = window_.size() - rest.size();
      if (tag.kind == Markup::start && ++depth == 2 && next_start == 0) next_start = size - tag.text.size();
      if (!tag.closes() || --depth > 0) continue;
      const bool is_metadata = tags <= 2 && header().is_sibling(name) && !first.has_attributes();
      return {.bytes = size, .is_record = !is_metadata};
    }
    if (next_start > 0) return skip(window_.substr(0, next_start), "the XML element has no end tag");
    if (is_full_) return enter(first, "the XML element is too long");
    path_.clear();
    return skip(window_, "the XML element has no end tag");
  }

  const codec::DecodeOptions& options_;
  std::string_view selected_, window_;  // the caller's
  codec::ParserState& state_;
  std::string& path_;
  bool is_full_ = false;   // the input continues after the window
  bool is_final_ = false;  // the window will not grow
};

}  // namespace

codec::Frame next_xml_frame(const codec::DecodeOptions& options, std::string_view selected, std::string_view bytes,
                            bool is_last, codec::ParserState& state) {
  return XmlFramer(options, selected, state).next(bytes, is_last);
}

}  // namespace varpulis::formats
