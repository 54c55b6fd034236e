// `xml`: each repeated element is an event. A tolerant scanner finds the records, and Expat parses each one separately,
// so memory is bounded by a record and a malformed one does not end the input (docs/adr/0033-expat-for-xml.md).
#define XML_DTD  // declares the limits on entity expansion
#include <expat.h>

#include <algorithm>
#include <cerrno>
#include <map>

#include "base/assert.h"
#include "base/out_of_memory.h"
#include "codec/utf8.h"
#include "formats/shared/log/log_format.h"
#include "formats/shared/text/encoding.h"
#include "formats/shared/time/own_time.h"

namespace varpulis::formats {
namespace {

constexpr std::string_view xml_blanks = " \t\r\n";
constexpr std::size_t xml_path_bytes_max = 1024;           // of the elements around a record
constexpr std::size_t xml_doctype_bytes_max = 16U << 10U;  // also bounds how deeply entities nest
constexpr std::size_t xml_expansion_max = 4;               // times the size limit of a record

std::string_view local_name(std::string_view name) { return name.substr(name.rfind(':') + 1); }

bool is_xml_name_start(char c) {
  return ((c | 0x20) >= 'a' && (c | 0x20) <= 'z') || c == '_' || static_cast<unsigned char>(c) >= 0x80;
}

bool is_data_attribute(std::string_view name) {
  return name != "xmlns" && !name.starts_with("xmlns:") && !name.ends_with(":schemaLocation") &&
         !name.ends_with(":noNamespaceSchemaLocation");
}

// ---- Tokens ----

struct XmlToken {
  enum class Kind : std::uint8_t { incomplete, ignored, characters, declaration, doctype, start, end };
  Kind kind = Kind::incomplete;
  std::string_view text = {};

  /// Of a tag, without its prefix.
  [[nodiscard]] std::string_view name() const {
    if (text.empty()) return {};  // Expat also reads UTF-16, in which we find no tag
    const std::string_view rest = text.substr(kind == Kind::end ? 2 : 1);
    return local_name(rest.substr(0, rest.find_first_of(" \t\r\n/>")));
  }
  [[nodiscard]] bool closes() const { return kind == Kind::end || (kind == Kind::start && text.ends_with("/>")); }

  /// The raw value of the first attribute whose name is accepted.
  [[nodiscard]] std::optional<std::string_view> attribute(bool (*accepts)(std::string_view)) const {
    for (std::string_view rest = text;;) {
      const std::size_t open = rest.find_first_of("\"'");
      const std::size_t close = open == std::string_view::npos ? open : rest.find(rest[open], open + 1);
      if (close == std::string_view::npos) return std::nullopt;
      const std::string_view key = rest.substr(0, rest.substr(0, open).find_last_not_of("= \t\r\n") + 1);
      if (accepts(key.substr(key.find_last_of(xml_blanks) + 1))) return rest.substr(open + 1, close - open - 1);
      rest.remove_prefix(close + 1);
    }
  }
  [[nodiscard]] bool has_attributes() const { return attribute(&is_data_attribute).has_value(); }
};
using Markup = XmlToken::Kind;

std::size_t size_through(std::string_view text, std::string_view end, std::size_t from) {
  const std::size_t at = text.find(end, from);
  return at == std::string_view::npos ? at : at + end.size();
}

/// A damaged tag ends before the next one.
std::size_t xml_tag_size(std::string_view text) {
  char quote = 0;
  for (std::size_t i = 1; i < text.size(); ++i) {
    const char c = text[i];
    if (c == '<') return i;
    if (c == '>' && quote == 0) return i + 1;
    if (c == quote) quote = 0;
    else if (quote == 0 && (c == '"' || c == '\'')) quote = c;
  }
  return std::string_view::npos;
}

std::size_t xml_doctype_size(std::string_view text) {
  bool is_in_subset = false;
  for (std::size_t i = 1; i < text.size();) {
    const char c = text[i];
    if (c == '>' && !is_in_subset) return i + 1;
    if (c == '[' || c == ']') is_in_subset = c == '[';
    if (c == '"' || c == '\'') i = size_through(text, text.substr(i, 1), i + 1);
    else if (text.substr(i).starts_with("<!--")) i = size_through(text, "-->", i + 4);
    else if (text.substr(i).starts_with("<?")) i = size_through(text, "?>", i + 2);
    else ++i;
  }
  return std::string_view::npos;
}

XmlToken take_xml_token(std::string_view& rest) {
  const auto take = [&rest](Markup kind, std::size_t size) {
    if (size == std::string_view::npos) return XmlToken();
    const XmlToken token{.kind = kind, .text = rest.substr(0, size)};
    rest.remove_prefix(size);
    return token;
  };
  const std::string_view unmarked = codec::without_byte_order_mark(rest);
  const std::size_t blanks = std::min(rest.find_first_not_of(xml_blanks, rest.size() - unmarked.size()), rest.size());
  if (blanks > 0) return take(Markup::ignored, blanks);
  if (rest.size() < 2 || rest[0] != '<') return take(Markup::characters, rest.find('<', 1));
  if (rest[1] == '/') return take(Markup::end, xml_tag_size(rest));
  if (is_xml_name_start(rest[1])) return take(Markup::start, xml_tag_size(rest));
  if (rest.starts_with("<!--")) return take(Markup::ignored, size_through(rest, "-->", 4));
  if (rest.starts_with("<![CDATA[")) return take(Markup::characters, size_through(rest, "]]>", 0));
  if (rest.starts_with("<!DOCTYPE")) return take(Markup::doctype, xml_doctype_size(rest));
  if (rest[1] != '?') return take(Markup::characters, rest.find('<', 1));
  const bool is_declaration = rest.starts_with("<?xml") && rest.substr(5, 1).find_first_of(xml_blanks) == 0;
  return take(is_declaration ? Markup::declaration : Markup::ignored, size_through(rest, "?>", 2));
}

/// The next start or end tag.
XmlToken take_xml_tag(std::string_view& rest) {
  for (;;) {
    const XmlToken token = take_xml_token(rest);
    if (token.kind == Markup::incomplete || token.kind == Markup::start || token.kind == Markup::end) return token;
  }
}

/// Removes the innermost element of that name, and those within it, from a path such as `/rss/channel`.
void close_element(std::string& path, std::string_view name) {
  path.resize(std::min(path.size(), (path + '/').rfind(fmt::format("/{}/", name))));
}

// ---- Which elements are events ----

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

// ---- Frames ----

/// Finds one frame. It examines no more than the size limit of a record, so the result does not depend on chunks.
/// ParserState::text is the path of the open elements.
class XmlFramer {
 public:
  /// `selected` is the end of the path that the user named, or empty.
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

// ---- Records ----

/// An element or an attribute.
struct XmlNode {
  std::string name;
  std::string text = {};
  std::vector<XmlNode> children = {};
  bool is_nil = false;
  bool has_cdata = false;

  /// The first descendant at that path, or null.
  [[nodiscard]] const XmlNode* find(std::initializer_list<std::string_view> path) const {
    const XmlNode* node = this;
    for (const std::string_view step : path) {
      const auto child = std::ranges::find(node->children, step, &XmlNode::name);
      if (child == node->children.end()) return nullptr;
      node = &*child;
    }
    return node;
  }
};

/// Builds the tree of one record with Expat.
class XmlTreeReader {
 public:
  explicit XmlTreeReader(const codec::EventLimits& limits) : limits_(limits) { VARPULIS_ASSERT(expat_ != nullptr); }

  /// `document` is UTF-8. The result is valid until the next call. Null: see error().
  const XmlNode* read(std::string_view document) {
    reset();
    errno = 0;
    if (XML_Parse(expat_.get(), std::to_address(document.begin()), static_cast<int>(document.size()), XML_TRUE) ==
        XML_STATUS_OK)
      return &open_.front();
    // Expat reports its own amplification limit with the same code.
    if (errno == ENOMEM && XML_GetErrorCode(expat_.get()) == XML_ERROR_NO_MEMORY) allocation_failed();
    if (error_.empty()) error_ = XML_ErrorString(XML_GetErrorCode(expat_.get()));
    return nullptr;
  }
  [[nodiscard]] std::string_view error() const { return error_; }

 private:
  static XmlTreeReader& of(void* self) { return *static_cast<XmlTreeReader*>(self); }

  void reset() {
    open_.clear();
    error_ = {};
    bytes_ = 0;
    XML_Parser expat = expat_.get();
    if (expat == nullptr) allocation_failed();
    XML_ParserReset(expat, "UTF-8");
    XML_SetUserData(expat, this);
    XML_SetBillionLaughsAttackProtectionActivationThreshold(expat, limits_.payload_bytes_max);
    XML_SetBillionLaughsAttackProtectionMaximumAmplification(expat, float{xml_expansion_max});
    XML_SetStartElementHandler(expat,
                               [](void* self, const char* name, const char** pairs) { of(self).start(name, pairs); });
    XML_SetEndElementHandler(expat, [](void* self, const char*) { of(self).end(); });
    XML_SetStartCdataSectionHandler(expat, [](void* self) { of(self).open_.back().has_cdata = true; });
    XML_SetCharacterDataHandler(expat, [](void* self, const char* text, int size) {
      of(self).open_.back().text.append(text, static_cast<std::size_t>(size));
    });
    // Without a handler, Expat would silently omit the reference.
    XML_SetExternalEntityRefHandler(expat,
                                    [](XML_Parser parser, const char*, const char*, const char*, const char*) -> int {
                                      of(XML_GetUserData(parser)).error_ = "external entities are not allowed";
                                      return XML_STATUS_ERROR;
                                    });
  }

  void start(std::string_view name, const char** pairs) {
    XmlNode& node = open_.emplace_back(XmlNode{.name = std::string(local_name(name))});
    for (; *pairs != nullptr; pairs += 2) {
      const std::string_view key = pairs[0], value = pairs[1];
      bytes_ += key.size() + value.size() + std::string_view(" =''").size();
      if (key.ends_with(":nil")) node.is_nil = value == "true" || value == "1";
      else if (key == "Name" && is_windows_data()) node.name = value;
      else if (is_data_attribute(key))
        node.children.push_back({.name = std::string(local_name(key)), .text = std::string(value)});
    }
    if (open_.size() > limits_.depth_max) error_ = "elements are nested too deeply";
    // Expat's own limit does not count default values.
    if (bytes_ > xml_expansion_max * limits_.payload_bytes_max) error_ = "attributes exceed the expansion limit";
    if (!error_.empty()) XML_StopParser(expat_.get(), XML_FALSE);
  }

  /// `<EventData><Data Name="Image">` is the field `EventData.Image`.
  [[nodiscard]] bool is_windows_data() const {
    return open_.size() > 1 && open_.back().name == "Data" && open_[open_.size() - 2].name == "EventData";
  }

  void end() {
    XmlNode& node = open_.back();
    if (!node.has_cdata) {
      node.text.erase(node.text.find_last_not_of(xml_blanks) + 1);
      node.text.erase(0, node.text.find_first_not_of(xml_blanks));
    }
    if (!node.text.empty() && (!node.children.empty() || open_.size() == 1))
      node.children.push_back({.name = "_text", .text = std::exchange(node.text, {})});
    if (open_.size() == 1) return;
    open_[open_.size() - 2].children.push_back(std::move(node));
    open_.pop_back();
  }

  const codec::EventLimits& limits_;
  std::unique_ptr<XML_ParserStruct, void (*)(XML_Parser)> expat_{XML_ParserCreate("UTF-8"), &XML_ParserFree};
  std::vector<XmlNode> open_;
  std::string_view error_;  // static text
  std::size_t bytes_ = 0;   // of attributes
};

/// Turns the children of an element into fields. Those that share a name become an array.
class XmlFields {
 public:
  XmlFields(const codec::DecodeOptions& options, codec::LogRecord& record) : options_(options), record_(record) {}

  void add(const XmlNode& event) {
    for (const Group& group : groups_of(event)) {
      const XmlNode& node = *group.front();
      if (group.size() > 1 || node.is_nil || !node.children.empty()) {
        record_.add_json(node.name, {}, value_of(group));
        continue;
      }
      codec::LogRecord::Field field = codec::LogRecord::inferred(node.name, node.text);
      if (field.kind != data::Kind::text && is_declared_text(node.name)) field.kind = data::Kind::text;
      field.in_line = false;
      record_.add(std::move(field));
    }
  }

 private:
  using Group = std::vector<const XmlNode*>;

  static std::vector<Group> groups_of(const XmlNode& parent) {
    std::vector<Group> groups;
    std::map<std::string_view, std::size_t> indexes;
    for (const XmlNode& child : parent.children) {
      const auto [index, is_new] = indexes.try_emplace(child.name, groups.size());
      if (is_new) groups.emplace_back();
      groups[index->second].push_back(&child);
    }
    return groups;
  }

  [[nodiscard]] bool is_declared_text(const std::string& name) const {
    const std::string_view type = record_.type.empty() ? std::string_view(options_.event_type) : record_.type;
    const auto declared = std::ranges::find(options_.declared, type, &codec::DeclaredFields::event);
    return declared != options_.declared.end() &&
           std::ranges::count(declared->fields, std::pair(name, codec::DeclaredKind::text)) > 0;
  }

  // The limits are not applied to messages here: their decoder does that, and counts what it cuts.
  data::Value value_of(const Group& group) {
    if (group.size() == 1) return value_of(*group.front());
    data::Array values;
    for (const XmlNode* const node : group) values.push_back(value_of(*node));
    if (values.size() > options_.limits.array_elements_max && !options_.is_message) {
      values.resize(options_.limits.array_elements_max);
      ++record_.counts.arrays_cut;
    }
    return data::Value::array(std::move(values));
  }

  data::Value value_of(const XmlNode& node) {
    if (node.children.empty()) return node.is_nil ? data::Value::null() : scalar(node.text);
    data::Map map;
    for (const Group& group : groups_of(node)) {
      if (map.size() < options_.limits.fields_max) map.set(group.front()->name, value_of(group));
      else record_.error = "an XML element has too many different children";
    }
    return data::Value::map(std::move(map));
  }

  data::Value scalar(std::string_view text) {
    const codec::LogRecord::Field field = codec::LogRecord::inferred({}, text);
    if (field.kind == data::Kind::integer) return data::Value::integer(field.number.as_integer());
    if (field.kind == data::Kind::real) return data::Value::real(field.number.as_real());
    if (field.kind == data::Kind::boolean) return data::Value::boolean(field.number.as_integer() != 0);
    if (text.size() <= options_.limits.text_bytes_max || options_.is_message) return data::Value::text(text);
    ++record_.counts.texts_cut;
    return data::Value::text(codec::utf8_prefix(text, options_.limits.text_bytes_max));
  }

  const codec::DecodeOptions& options_;
  codec::LogRecord& record_;
};

class XmlParser final : public codec::LogFormat {
 public:
  explicit XmlParser(const codec::DecodeOptions& options) : options_(options), trees_(options.limits) {
    if (!options.records) return;
    // `channel/item`, or as for JSON: `channel.item[]`.
    selected_ = fmt::format("{}", fmt::join(options.records->lists(), "."));
    if (selected_.find('/') == std::string::npos) std::ranges::replace(selected_, '.', '/');
    if (!selected_.starts_with('/')) selected_.insert(selected_.begin(), '/');
  }
  [[nodiscard]] std::string_view name() const override { return "xml"; }
  [[nodiscard]] Framing framing() const override { return Framing::text; }

  codec::Frame frame(std::string_view bytes, bool is_last, codec::ParserState& state) override {
    return XmlFramer(options_, selected_, state).next(bytes, is_last);
  }

  bool read(std::string_view element, codec::LogRecord& record) override {
    const XmlHeader& header = XmlHeader::at(record.header);
    const XmlNode* const event = parse(header, element, record);
    if (event == nullptr) return false;
    const bool is_type_given = options_.is_message || !options_.event_type.empty();
    if (!is_type_given || header.is_sibling(take_xml_tag(element).name())) record.type = event->name;
    record.time = time_of(*event);
    XmlFields(options_, record).add(*event);
    return record.error.empty();
  }

 private:
  const XmlNode* parse(const XmlHeader& header, std::string_view element, codec::LogRecord& record) {
    // `standalone` makes an entity of an external DTD an error; otherwise Expat would omit it.
    document_ = header.doctype.empty() ? "" : R"(<?xml version="1.0" standalone="yes"?>)";
    document_.append(header.doctype).append(element);
    if (!header.encoding.empty() && !codec::is_ascii(document_) && !codec::convert(document_, header.encoding)) {
      record.error = "the declared encoding is unknown. Hint: specify it with --encoding";
      return nullptr;
    }
    const XmlNode* const root = trees_.read(document_);
    if (root == nullptr) record.error = record.keep(fmt::format("invalid XML: {}", trees_.error()));
    return root;
  }

  static std::string_view time_of(const XmlNode& event) {
    for (const std::string_view field : codec::own_time_fields) {
      if (const XmlNode* const time = event.find({field})) return time->text;
    }
    const XmlNode* const time = event.find({"System", "TimeCreated", "SystemTime"});
    return time == nullptr ? std::string_view() : time->text;
  }

  const codec::DecodeOptions& options_;
  XmlTreeReader trees_;
  std::string selected_, document_;
};

/// Not `<TICKER>,<DATE>` of stock quotes, `<ada> hello` of chats, or `<34>` of syslog.
bool is_xml(std::string_view rest) {
  if (rest.starts_with("<?xml") || rest.starts_with("<!DOCTYPE") || rest.starts_with("<!--")) return true;
  const XmlToken root = take_xml_token(rest);
  if (root.kind != Markup::start) return false;
  const auto has = [](std::string_view text, std::string_view part) {
    return text.find(part) != std::string_view::npos;
  };
  if (root.closes() || has(root.text, "=\"") || has(root.text, "='")) return true;
  const std::size_t next = rest.find_first_not_of(xml_blanks);
  if (next != std::string_view::npos && rest[next] == '<') return has(rest, "</") || has(rest, "/>");
  return has(rest, fmt::format("</{}", root.text.substr(1)));
}

}  // namespace

codec::FormatDescriptor xml_format() {
  return {.name = "xml",
          .summary = "XML. Each repeated element is an event; its attributes and children are fields.",
          .detection = {.matches = &is_xml},
          .options = {codec::FormatOption::records},
          .make_parser = &codec::make_parser<XmlParser>};
}

}  // namespace varpulis::formats
