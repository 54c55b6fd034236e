#include "formats/json/record_lists.h"

#include "formats/json/json_list.h"

namespace varpulis::codec {

std::string with_parent(std::string_view record, std::string_view around) {
  const std::string_view members = record.substr(record.find_first_not_of(" \t\r", 1));
  return fmt::format("{{\"_parent\": {{{}}}{}{}", around, members.starts_with('}') ? "" : ", ", members);
}

void RecordLists::collect(std::string_view document, Receiver& receiver) {
  collect(document.data(), document.data() + document.size(), 0, {}, receiver);
}

/// The members of an object except for the list, as they are written.
std::string RecordLists::members_around(const char* object, std::string_view list) {
  std::string text;
  const std::string_view first_of_path = list.substr(0, list.find('.'));
  JsonScanner scanner(limits_, counts_);
  scanner.accepts_not_finite = options_.accepts_not_finite;
  scanner.at = object + 1;
  for (scanner.skip_space(); *scanner.at == '"'; scanner.skip_space()) {
    const char* const begin = scanner.at++;
    JsonScanner::Text name;
    if (!scanner.text(name)) break;
    const bool is_list = name.view == list || name.view == first_of_path;
    scanner.skip_space();
    if (*scanner.at++ != ':') break;
    scanner.skip_space();
    if (!scanner.skip_value()) break;
    if (!is_list) text.append(text.empty() ? "" : ", ").append(begin, scanner.at);
    scanner.skip_space();
    if (*scanner.at != ',') break;
    ++scanner.at;
  }
  return text;
}

/// False: the receiver has asked to stop.
bool RecordLists::collect(const char* object, const char* end, std::size_t level, const std::string& around,
                          Receiver& receiver) {
  const std::string& list = path_.lists()[level];
  const char* const value = members_.find(object, list);
  if (value == nullptr || (*value != '[' && *value != 'n')) {
    BracketSearch brackets;
    const char* const object_end = brackets.find(object, end);
    return receiver.add_bad({object, object_end == nullptr ? end : object_end},
                            fmt::format("the document has no array `{}`", list));
  }
  if (*value == 'n') return true;  // null
  std::string outside = around;
  if (options_.reads_parent) {
    const std::string own = members_around(object, list);
    if (!own.empty()) outside += (outside.empty() ? "" : ", ") + own;
  }
  JsonScanner scanner(limits_, counts_);
  scanner.accepts_not_finite = options_.accepts_not_finite;
  scanner.at = value + 1;
  for (scanner.skip_space(); *scanner.at != ']'; scanner.skip_space()) {
    const char* const begin = scanner.at;
    if (!scanner.skip_value()) return receiver.add_bad({begin, end}, scanner.error());
    if (*begin != '{') {
      if (!receiver.add_bad({begin, scanner.at}, "not a JSON object")) return false;
    } else if (level + 1 < path_.lists().size()) {
      if (!collect(begin, end, level + 1, outside, receiver)) return false;
    } else {
      receiver.add_record({begin, scanner.at}, outside);
    }
    scanner.skip_space();
    if (*scanner.at == ',') ++scanner.at;
    else if (*scanner.at != ']') return receiver.add_bad({scanner.at, end}, "invalid JSON: expected ',' or ']'");
  }
  return true;
}

}  // namespace varpulis::codec
