#pragma once
#include <map>

#include "input/record_source.h"

namespace varpulis::codec {

/// Reports the columns that a program reads and in which the tables of one event type disagree, each once.
class SchemaCheck {
 public:
  /// The findings go to the faults of `source`. Inputs without typed columns are ignored.
  [[nodiscard]] Result<void> add(RecordSource& source, const data::Projection& projection);

 private:
  struct Column {
    std::string present_in, absent_from, typed_in;  // the first such files
    data::Kind kind = data::Kind::missing;          // in `typed_in`
    bool has_conflict = false;

    void add_kind(const std::string& name, data::Kind other, Faults& faults);
    void add_presence(const std::string& name, bool is_present, Faults& faults);
  };
  void add_rows(RecordSource& source, const data::Projection& projection);

  std::map<std::string, std::map<std::string, Column>> by_type_;
};

}  // namespace varpulis::codec
