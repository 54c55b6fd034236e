#pragma once
#include <unordered_map>

#include "data/epoch_builder.h"
#include "data/member_paths.h"
#include "formats/json/json_index.h"
#include "formats/json/json_row_filter.h"
#include "formats/json/name_cache.h"
#include "formats/json/shared_maps.h"

namespace varpulis::codec {

/// The index of the record that a JsonRecordDecoder is reading, and the projection of its event type.
class IndexedJsonRecord {
 public:
  /// `filters` may be null, and outlives it.
  explicit IndexedJsonRecord(const RowFilters* filters) : filters_(filters) {}

  /// Returns false if the record is left to the scanner.
  [[nodiscard]] bool start(std::string_view record, const EventLimits& limits);
  /// Suspends indexing if the records are read almost whole, because the index then only adds a pass.
  void finish();
  [[nodiscard]] const JsonIndex& index() const { return index_; }

  /// Required by the functions below. Both arguments are null if the record is only checked.
  void set_type(const data::EpochBuilder* builder, const data::TypeBuilder* type);
  void forget_type() { current_ = nullptr; }
  [[nodiscard]] NameCache& unread() { return current_->unread; }
  /// Names that are unread as fields, but may hold the type or the time.
  [[nodiscard]] NameCache& unread_special() { return current_->unread_special; }
  /// Null: fields are written at once. Otherwise they are pending until the record ends.
  [[nodiscard]] JsonRowFilter* filter() { return current_->filter.get(); }
  [[nodiscard]] std::vector<PendingJsonField>& pending() { return pending_; }
  void count_rejected() { was_projected_ = true; }
  void count_read() { ++members_read_; }
  /// Reads the object or array at the scanner, which is the value of `field`, without its unread members.
  [[nodiscard]] bool read_container(JsonScanner& scanner, std::string_view field, data::Value& out);

 private:
  struct TypeCache {
    std::vector<std::string> fields;  // a copy, because a reload may put another projection at the same address
    bool everything = false;
    std::optional<std::uint64_t> first_position;  // of the epoch
    NameCache unread, unread_special;
    std::unique_ptr<JsonRowFilter> filter;
  };
  [[nodiscard]] bool read_projected(JsonScanner& scanner, const data::MemberPaths& paths, data::Value& out);

  const RowFilters* filters_;
  JsonIndex index_;
  std::vector<PendingJsonField> pending_;
  std::unique_ptr<SharedMaps> maps_;  // null before the first projected object
  std::unordered_map<const data::Projection::Type*, TypeCache> caches_;
  const data::TypeBuilder* type_ = nullptr;
  TypeCache* current_ = nullptr;  // of type_
  data::MemberPaths paths_;       // in current_->fields
  std::size_t members_read_ = 0;  // of the current record
  bool was_projected_ = false;    // the current record, or an object in it
  std::size_t unprofitable_ = 0;  // consecutive records
  std::size_t pause_ = 0;         // records that will not be indexed
};

}  // namespace varpulis::codec
