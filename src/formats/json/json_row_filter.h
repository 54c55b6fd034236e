#pragma once
// Late building: a row that the program's first filter will reject gets only the fields that are read before it. The
// row keeps its position and time, so the program still evaluates and counts it.
#include <span>

#include "formats/json/json_index.h"
#include "formats/json/name_cache.h"
#include "formats/shared/table/row_filters.h"

namespace varpulis::codec {

/// A field of an indexed record that is not yet written. Points into the record.
struct PendingJsonField {
  std::string_view name;
  const char* value;
  bool converts_integers;
};

/// The first filter of one event type, for one epoch.
class JsonRowFilter {
 public:
  /// `filter` outlives it.
  explicit JsonRowFilter(const FirstFilter& filter);

  /// Whether the row certainly fails. `is_declared`: a declaration may turn its texts into numbers.
  [[nodiscard]] bool rejects(const JsonIndex& index, std::span<const PendingJsonField> fields, bool is_declared);
  /// Whether a rejected row may lack the field. False for its first occurrence, because warnings consult the schema.
  [[nodiscard]] bool may_omit(std::string_view name);
  /// For a field of the row just rejected: the slot of an object that all rows which fail the same test can share.
  /// Null: the field needs its own value.
  [[nodiscard]] data::Value* placeholder(const PendingJsonField& field);

 private:
  struct Test {
    const MemberBound* member;
    bool is_only_reader;                          // of a nested object
    const PendingJsonField* failed_by = nullptr;  // in the current row
    data::Value placeholder = {};
  };

  const FirstFilter& filter_;
  std::vector<std::vector<Test>> alternatives_;
  NameCache omitted_;
};

}  // namespace varpulis::codec
