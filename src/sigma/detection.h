#pragma once
// The `detection` of a rule as one tree, with identifiers resolved and value modifiers applied.
#include <functional>
#include <string>
#include <vector>

#include "sigma/formula.h"

namespace varpulis::sigma {

/// One value of a rule. It matches if any variant does.
struct ItemValue {
  bool is_null = false;
  Strings variants;
  bool operator==(const ItemValue&) const = default;
};

/// A detection item: `field|modifiers: values`.
struct Item {
  enum class Kind { pattern, regex, cidr, reference, number, exists };
  Kind kind = Kind::pattern;
  std::string field;  // empty for keywords
  std::vector<ItemValue> values;
  bool needs_all = false;
  bool is_cased = false;
  bool prefers_event_data = false;             // reads EventData_<field> if the event has it
  bool open_front = false, open_back = false;  // for references; patterns contain their wildcards
  std::string_view relation = "==";            // for numbers; a literal
  std::string time_part;                       // for numbers
  Strings applied;                             // the ids of the transformations that changed it
  Strings also_in;                             // the first of these fields that exists is tested too
  std::size_t origin = 0;                      // identifies the item while a built-in mapping changes a copy

  /// Events whose layout lacks the field. For them, the item has the value that prevents a match.
  struct Unknown {
    std::string layout, condition;  // the name of the mapping, and VPL
    bool value = false;
  };
  std::vector<Unknown> unknown;

  /// Whether it is true for an event without the field.
  [[nodiscard]] bool holds_without_field() const;
};

/// A node that is not a leaf and has no operands is empty: it is left out of its parent.
struct Detection {
  Logic logic = Logic::all;
  Item item;  // of a leaf
  std::vector<Detection> operands;
  bool is_boilerplate = false;  // of a negation that many rules repeat: written on one line

  [[nodiscard]] bool is_empty() const { return logic != Logic::leaf && operands.empty(); }
};

/// The VPL operator for `gt`, `gte`, `lt`, `lte`, `eq` or `neq`; empty for other words.
[[nodiscard]] std::string_view relation_operator(std::string_view word);
/// `key` is a field with its modifiers.
[[nodiscard]] Result<Detection> parse_item(std::string_view key, const Yaml& values, Budget& budget);
/// The value of a search identifier: a map, keywords or a list of those.
[[nodiscard]] Result<Detection> parse_search(const Yaml& search, Budget& budget);
/// A `detection` or `filter` section.
[[nodiscard]] Result<Detection> parse_detection(const Yaml& section, Budget& budget);

[[nodiscard]] Detection negated(Detection operand);
/// Removes empty nodes, double negations and needless levels.
void simplify(Detection& detection);
/// The approximate size of a copy.
[[nodiscard]] std::size_t size_bytes(const Detection& detection);
/// All items, from left to right.
[[nodiscard]] std::vector<const Item*> items_of(const Detection& detection);
/// Calls `change` for each leaf, which it may replace.
Result<void> change_leaves(Detection& detection, const std::function<Result<void>(Detection&)>& change);

}  // namespace varpulis::sigma
