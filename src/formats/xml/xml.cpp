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
#include "formats/xml/xml_framer.h"
#include "formats/xml/xml_token.h"

namespace varpulis::formats {
namespace {

constexpr std::size_t xml_expansion_max = 4;  // times the size limit of a record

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
    return next_xml_frame(options_, selected_, bytes, is_last, state);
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
