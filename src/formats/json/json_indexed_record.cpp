#include "formats/json/json_indexed_record.h"

namespace varpulis::codec {

bool IndexedJsonRecord::start(std::string_view record, const EventLimits& limits) {
  if (pause_ > 0) return --pause_, false;
  members_read_ = 0;
  was_projected_ = false;
  if (index_.build(record, limits)) return true;
  finish();
  return false;
}

void IndexedJsonRecord::finish() {
  static constexpr std::size_t skipped_min = 4, unprofitable_max = 16, pause_records = 1024;
  const bool skipped_most = index_.member_count() >= members_read_ + std::max(members_read_, skipped_min);
  const bool reads_everything = current_ != nullptr && current_->everything;
  unprofitable_ = was_projected_ || (skipped_most && !reads_everything) ? 0 : unprofitable_ + 1;
  if (unprofitable_ < unprofitable_max) return;
  unprofitable_ = 0;
  pause_ = pause_records;
}

void IndexedJsonRecord::set_type(const data::EpochBuilder* builder, const data::TypeBuilder* type) {
  static constexpr std::size_t caches_max = 256;
  if (current_ != nullptr && type == type_) return;
  if (caches_.size() > caches_max) caches_.clear();
  const data::Projection::Type* const read = type == nullptr ? nullptr : builder->projection().find(type->name());
  type_ = type;
  current_ = &caches_[read];
  paths_ = {};
  if (read == nullptr) return;
  // The builder has to see each name once per epoch, to suggest it for a misspelled field.
  const std::uint64_t first_position = builder->next_position() - builder->positions();
  if (current_->first_position != first_position || current_->everything != read->everything ||
      current_->fields != read->fields) {
    current_->first_position = first_position;
    current_->everything = read->everything;
    current_->fields = read->fields;
    current_->unread.clear();
    current_->unread_special.clear();
    current_->filter.reset();
    // Projection::all() has one entry for all types, and serves readers of whole events.
    if (filters_ != nullptr && read != builder->projection().find({})) {
      const auto found = filters_->first_filters.find(type->name());
      if (found != filters_->first_filters.end()) current_->filter = std::make_unique<JsonRowFilter>(found->second);
    }
  }
  if (!read->everything) paths_ = data::MemberPaths(current_->fields);
}

bool IndexedJsonRecord::read_container(JsonScanner& scanner, std::string_view field, data::Value& out) {
  return read_projected(scanner, paths_.below(field), out);
}

bool IndexedJsonRecord::read_projected(JsonScanner& scanner, const data::MemberPaths& paths, data::Value& out) {
  // An indexed record is within all limits, so the depth is irrelevant and omitted members change no counter.
  if (*scanner.at != '{' || !paths.is_partial() || scanner.may_be_annotation()) return scanner.value(out, 1);
  was_projected_ = true;
  data::Map map;  // without the latest member
  std::string_view latest_name;
  data::Value latest;
  const bool ok = index_.for_each_name(scanner.at, [&](std::string_view name) {
    const data::MemberPaths inner = paths.below(name);
    if (inner.empty()) return true;
    scanner.at = JsonIndex::value_after(name);
    if (latest_name.data() != nullptr) map.set(latest_name, std::exchange(latest, {}));
    latest_name = name;
    return read_projected(scanner, inner, latest);
  });
  if (latest_name.data() != nullptr && map.size() == 0) {
    if (!maps_) maps_ = std::make_unique<SharedMaps>();
    out = maps_->map_of(latest_name, std::move(latest));
    return ok;
  }
  if (latest_name.data() != nullptr) map.set(latest_name, std::move(latest));
  out = data::Value::map(std::move(map));
  return ok;
}

}  // namespace varpulis::codec
