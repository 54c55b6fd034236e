#include "formats/json/json_row_filter.h"

#include "formats/shared/text/value_span.h"

namespace varpulis::codec {
namespace {

/// Null if the field is missing or shadowed.
const PendingJsonField* tested_json_field(const MemberBound& member, std::span<const PendingJsonField> fields) {
  const PendingJsonField* found = nullptr;
  for (const PendingJsonField& field : fields) {
    if (field.name == member.bound.field) found = &field;  // the last duplicate wins
    else if (member.is_shadowed_by(field.name)) return nullptr;
  }
  return found;
}

/// False also if it takes a full conversion to tell.
bool json_fails_bound(const JsonIndex& index, const char* value, const MemberBound& member, bool converts_texts) {
  for (const std::string& name : member.members) {
    if (value[2] == '$') return false;  // may be an annotation
    value = index.find_member(value, name);
    if (value == nullptr) return false;
  }
  if (*value == '"') {
    if (converts_texts && member.members.empty() && may_begin_number(value[1])) return false;
    const char* const end = find_text_end(value + 1);
    return *end == '"' && member.bound.rejects_text({value + 1, end});
  }
  Number number;
  if ((*value != '-' && !is_digit(*value)) || read_number(value, number) == nullptr) return false;
  return member.bound.rejects_number(number.is_integer ? static_cast<double>(number.as_integer()) : number.as_real());
}

}  // namespace

JsonRowFilter::JsonRowFilter(const FirstFilter& filter) : filter_(filter) {
  for (const std::vector<MemberBound>& bounds : filter.alternatives) {
    std::vector<Test>& tests = alternatives_.emplace_back();
    for (const MemberBound& member : bounds)
      tests.push_back({&member, !member.members.empty() && filter.reader_count(member.bound.field) == 1});
  }
}

bool JsonRowFilter::rejects(const JsonIndex& index, std::span<const PendingJsonField> fields, bool is_declared) {
  for (std::vector<Test>& tests : alternatives_) {
    bool has_failed = false;
    for (Test& test : tests) {
      const PendingJsonField* const field = tested_json_field(*test.member, fields);
      const bool fails = field != nullptr &&
                         json_fails_bound(index, field->value, *test.member, is_declared || field->converts_integers);
      test.failed_by = fails ? field : nullptr;
      has_failed |= fails;
    }
    if (!has_failed) return false;
  }
  return true;
}

bool JsonRowFilter::may_omit(std::string_view name) {
  if (omitted_.contains(name)) return true;
  if (filter_.reader_count(name) == 0) omitted_.add(name);
  return false;
}

data::Value* JsonRowFilter::placeholder(const PendingJsonField& field) {
  for (std::vector<Test>& tests : alternatives_) {
    for (Test& test : tests) {
      if (test.failed_by == &field && test.is_only_reader) return &test.placeholder;
    }
  }
  return nullptr;
}

}  // namespace varpulis::codec
