#pragma once
// What comparisons, joins and aggregates need of input fields in order to work. runtime/field_checker.h tests it.
#include "plan/field_origins.h"

namespace varpulis::plan {

/// A bit for each data::Kind. Values whose sets are disjoint are never equal.
using KindSet = std::uint64_t;
[[nodiscard]] constexpr KindSet kind_bit(data::Kind kind) {
  if (kind == data::Kind::missing) return 0;
  return KindSet{1} << static_cast<unsigned>(kind == data::Kind::real ? data::Kind::integer : kind);
}
/// Amounts and typed texts have two kinds.
[[nodiscard]] KindSet kind_set_of(const data::Value& value);

struct FieldCheck {
  enum class Need : std::uint8_t { presence, kind_of_constants, kind_of_other, column };
  Need need = Need::presence;
  std::uint32_t stage = 0;
  std::uint32_t op = 0;  // of the aggregate that needs presence
  std::string name;      // as the program writes it
  std::vector<InputField> origins;
  KindSet constants = 0;
  std::vector<InputField> other = {};
  std::string topic = {};  // that of the KeyCheck for the same values; empty: there is none
};

/// Input values that meet in one key. runtime/key_checker.h tests that they have one type.
struct KeyCheck {
  std::uint32_t stage = 0;
  std::string topic = {};  // of its warning
  std::vector<KeySource> sources = {};
};

struct FieldChecks {
  std::vector<FieldCheck> checks;
  std::vector<KeyCheck> keys;
  /// By stage rank: fields whose type the stage tests, or that it compares with a string.
  std::set<std::pair<std::uint32_t, std::string>> may_be_text;
};

/// For a column that no event has. Other SQL engines supply some names themselves.
[[nodiscard]] std::string_view missing_column_hint(std::string_view column);

/// Sigma rules get no checks, because they are written for many kinds of logs.
[[nodiscard]] FieldChecks field_checks(const Plan& plan);

}  // namespace varpulis::plan
