#pragma once
// Records in memory, by id and in the order in which they were made.
#include <algorithm>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "tenancy/fields.h"

namespace varpulis::tenancy {

/// By creation, then id.
struct ByCreation {
  template <typename Pointer>
  bool operator()(const Pointer& one, const Pointer& other) const {
    return one->created_at != other->created_at ? one->created_at < other->created_at : one->id < other->id;
  }
};

/// Records of one kind. `id`, `tenant` and `created_at` of a record never change. `List` holds those of a tenant: a
/// vector, or where they are very many a set ordered ByCreation.
template <typename Record, typename List = std::vector<std::shared_ptr<const Record>>>
class Table {
 public:
  using Pointer = std::shared_ptr<const Record>;

  /// Null: there is none.
  [[nodiscard]] Pointer find(std::string_view id) const {
    const auto found = by_id_.find(id);
    return found == by_id_.end() ? nullptr : found->second;
  }

  /// Those of a tenant, ordered by creation, then id.
  [[nodiscard]] const List& of(std::string_view tenant) const {
    static const List none;
    const auto found = by_tenant_.find(tenant);
    return found == by_tenant_.end() ? none : found->second;
  }

  [[nodiscard]] std::vector<Pointer> all() const {
    std::vector<Pointer> records;
    records.reserve(by_id_.size());
    for (const auto& [id, record] : by_id_) records.push_back(record);
    std::ranges::sort(records, ByCreation());
    return records;
  }

  /// Those whose ids begin like that.
  [[nodiscard]] std::vector<Pointer> beginning_with(std::string_view prefix) const {
    std::vector<Pointer> records;
    for (auto at = by_id_.lower_bound(prefix); at != by_id_.end() && at->first.starts_with(prefix); ++at) records.push_back(at->second);
    return records;
  }

  /// Adds a record, or replaces the one of its id.
  void put(Pointer record) {
    List& siblings = by_tenant_[std::string(tenant_of(*record))];
    const auto place = place_in(siblings, record);
    if (place == siblings.end() || (*place)->id != record->id) siblings.insert(place, record);
    else if constexpr (std::ranges::random_access_range<List>) *place = record;
    else siblings.insert(siblings.erase(place), record);
    by_id_[record->id] = std::move(record);
  }

  void remove(std::string_view id) {
    const auto found = by_id_.find(id);
    if (found == by_id_.end()) return;
    const auto group = by_tenant_.find(tenant_of(*found->second));
    const auto place = place_in(group->second, found->second);
    if (place != group->second.end() && *place == found->second) group->second.erase(place);
    if (group->second.empty()) by_tenant_.erase(group);
    by_id_.erase(found);
  }

 private:
  static auto place_in(List& list, const Pointer& record) {
    if constexpr (std::ranges::random_access_range<List>) return std::ranges::lower_bound(list, record, ByCreation());
    else return list.lower_bound(record);
  }
  static std::string_view tenant_of(const Record& record) {
    if constexpr (requires { record.tenant; }) return record.tenant;
    else return {};
  }

  std::map<std::string, Pointer, std::less<>> by_id_;
  std::map<std::string, List, std::less<>> by_tenant_;
};

}  // namespace varpulis::tenancy
