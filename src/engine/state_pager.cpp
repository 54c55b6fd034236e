#include "engine/state_pager.h"

#include <algorithm>
#include <bit>
#include <map>

#include "base/json_writer.h"
#include "data/text.h"
#include "data/to_json.h"
#include "data/value_types.h"

namespace varpulis::engine {
namespace {

/// Hexadecimal digits keep the order of the bytes, and need no escaping in a URL.
void append_hex(std::string& to, std::uint64_t value, unsigned digits) {
  while (digits-- > 0) to += "0123456789abcdef"[value >> (4 * digits) & 15U];
}

/// Numbers come first, by value. Their text then tells large integers apart.
void append_key(std::string& to, const data::Value& key, std::string_view text) {
  constexpr std::uint64_t sign = std::uint64_t{1} << 63U;
  to += key.is_number() ? '1' : '2';
  if (key.is_number()) {
    const auto bits = std::bit_cast<std::uint64_t>(key.as_double());
    append_hex(to, (bits & sign) != 0 ? ~bits : bits | sign, 16);
  }
  for (const char c : text) append_hex(to, static_cast<unsigned char>(c), 2);
  to += '-';  // below all digits
}

/// A composite key matches however its parts are quoted and spaced.
bool is_spelling_of(std::string_view wanted, const data::Value& key, std::string_view text) {
  if (key.kind() != data::Kind::array) return wanted == text;
  const auto bare = [](std::string_view spelling) {
    std::string letters;
    for (const char c : spelling) {
      if (c != '"' && (c != ' ' || !letters.ends_with(','))) letters += c;
    }
    return letters;
  };
  return bare(wanted) == bare(text);
}

/// Times are written as text, as they are in results.
std::string entry_value_json(const data::Value& value) {
  if (value.kind() == data::Kind::timestamp) return fmt::format("\"{}\"", format_time(value.as_time()));
  if (value.kind() == data::Kind::array) {
    JsonList list;
    for (const data::Value& each : value.as_array()) list.add_json(entry_value_json(each));
    return list.text();
  }
  if (value.kind() != data::Kind::map) return data::to_json(value);
  JsonObject object;
  for (const auto& [name, each] : value.as_map().entries()) {
    if (!name.starts_with('#')) object.set_json(name, entry_value_json(each));
  }
  return object.text();
}

/// The types of the fields in a row, in the events of a match, or in the rows of a window. A field that has several
/// types is omitted.
JsonObject entry_types(const data::Map& details) {
  std::map<std::string_view, std::string_view> found;
  const auto add = [&found](const data::Value* fields) {
    if (fields == nullptr || fields->kind() != data::Kind::map) return;
    for (const auto& [name, value] : fields->as_map().entries()) {
      if (value.is_absent() || name.starts_with('#')) continue;
      std::string_view& type = found.try_emplace(name, data::temporal_type(value)).first->second;
      if (type != data::temporal_type(value)) type = {};
    }
  };
  add(details.find("fields"));
  if (const data::Value* const events = details.find("events")) {
    for (const data::Value& event : events->as_array()) add(event.as_map().find("fields"));
  }
  if (const data::Value* const rows = details.find("rows")) {
    for (const data::Value& row : rows->as_array()) add(&row);
  }
  JsonObject types;
  for (const auto& [name, type] : found) {
    if (!type.empty()) types.set(name, type);
  }
  return types;
}

void cut_page(StatePage& page, std::uint64_t limit) {
  std::size_t count = 0;
  for (std::size_t bytes = 0;
       count < std::min<std::uint64_t>(page.entries.size(), limit) && bytes < StatePage::bytes_max; ++count)
    bytes += page.entries[count].json.size();
  page.has_more = page.has_more || count < page.entries.size();
  page.entries.resize(count);
}

}  // namespace

void StatePage::merge(const StatePage& other, std::uint64_t limit) {
  for (const Total& each : other.totals) {
    const auto same = std::ranges::find_if(
        totals, [&](const Total& own) { return own.stream == each.stream && own.kind == each.kind; });
    if (same == totals.end()) totals.push_back(each);
    else same->entries += each.entries;
  }
  // Beyond the end of an incomplete page, entries of that task would be missing.
  std::optional<std::string> last;
  for (const StatePage* const page : {&std::as_const(*this), &other}) {
    if (page->has_more && !page->entries.empty() && (!last || page->entries.back().cursor < *last))
      last = page->entries.back().cursor;
  }
  entries.insert(entries.end(), other.entries.begin(), other.entries.end());
  std::ranges::stable_sort(entries, {}, &Entry::cursor);
  std::erase_if(entries, [&](const Entry& each) { return last && each.cursor > *last; });
  has_more = has_more || other.has_more;
  cut_page(*this, limit);
}

void StatePager::begin_part(std::uint32_t number, const std::string& stream, std::string_view kind) {
  number_ = number;
  if (totals_.empty() || totals_.back().stream != stream || totals_.back().kind != kind)
    totals_.push_back({.stream = stream, .kind = std::string(kind)});
}

bool StatePager::wants(const data::Value& key, std::uint64_t order) {
  text_.clear();
  if (!key.is_absent()) data::append_display(text_, key);
  if (query_.key && !is_spelling_of(*query_.key, key, text_)) return false;
  ++totals_.back().entries;
  cursor_.clear();
  append_hex(cursor_, number_, 8);
  append_key(cursor_, key, text_);
  append_hex(cursor_, order, 16);
  if (cursor_ <= query_.after) return false;
  if (kept_.size() >= query_.limit) {
    has_more_ = true;
    if (kept_.empty() || cursor_ >= kept_.rbegin()->first) return false;
    kept_.erase(std::prev(kept_.end()));
  }
  key_ = key;
  return true;
}

void StatePager::add(data::Map details) {
  kept_.emplace(cursor_, Kept{.part = totals_.size() - 1, .key = std::move(key_), .details = std::move(details)});
}

StatePage StatePager::finish() {
  StatePage page{.totals = totals_, .has_more = has_more_};
  for (const auto& [cursor, kept] : kept_) {
    JsonObject json;
    json.set("stream", totals_[kept.part].stream).set("kind", totals_[kept.part].kind);
    json.set_json("key", entry_value_json(kept.key));
    for (const auto& [name, value] : kept.details.entries()) json.set_json(name, entry_value_json(value));
    if (const JsonObject types = entry_types(kept.details); !types.empty()) json.set("types", types);
    page.entries.push_back({.cursor = cursor, .json = json.text()});
  }
  cut_page(page, query_.limit);
  return page;
}

}  // namespace varpulis::engine
