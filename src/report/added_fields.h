#pragma once
// Fields that operators add for their own use, and what pages show in their place.
#include <map>
#include <string>
#include <string_view>

#include "catalog/match_record.h"
#include "plan/plan.h"

namespace varpulis::report {

/// Found by following the operators of each stream, never by the name alone: a field `_partition` or `stream`
/// that the events have, or that the program gives out by name, is the user's.
class AddedFields {
 public:
  /// What pages call an added field, by its name; empty: they leave it out.
  using Labels = std::map<std::string, std::string, std::less<>>;

  explicit AddedFields(const plan::Plan& plan);

  [[nodiscard]] bool contains(std::string_view type, std::string_view field) const;
  /// The name of a field for readers; empty: pages leave it out.
  [[nodiscard]] std::string_view label(std::string_view type, std::string_view field) const;
  /// The fields of a row of that type. An added one stays, under its label, only if no other tells the same.
  [[nodiscard]] data::Map shown(std::string_view type, const data::Map& fields) const;
  /// Likewise for the events of a match.
  [[nodiscard]] catalog::MatchRecord shown(catalog::MatchRecord match) const;

 private:
  void follow(const plan::Stage& stage);
  [[nodiscard]] const Labels& of(std::string_view type) const;

  std::map<std::string, Labels, std::less<>> by_type_;
};

}  // namespace varpulis::report
