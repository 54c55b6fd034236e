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

/// Records of one kind. `id`, `tenant` and `created_at` of a record never change.
template <typename Record>
class Table {
 public:
  using Pointer = std::shared_ptr<const Record>;

  /// Null: there is none.
  [[nodiscard]] Pointer find(std::string_view id) const {
    const auto found = by_id_.find(id);
    return found == by_id_.end() ? nullptr : found->second;
  }

  /// Those of a tenant, ordered by creation, then id.
  [[nodiscard]] const std::vector<Pointer>& of(std::string_view tenant) const {
    static const std::vector<Pointer> none;
    const auto found = by_tenant_.find(tenant);
    return found == by_tenant_.end() ? none : found->second;
  }

  [[nodiscard]] std::vector<Pointer> all() const {
    std::vector<Pointer> records;
    records.reserve(by_id_.size());
    for (const auto& [id, record] : by_id_) records.push_back(record);
    std::ranges::sort(records, is_before);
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
    std::vector<Pointer>& siblings = by_tenant_[std::string(tenant_of(*record))];
    const auto place = std::ranges::lower_bound(siblings, record, is_before);
    if (place != siblings.end() && (*place)->id == record->id) *place = record;
    else siblings.insert(place, record);
    by_id_[record->id] = std::move(record);
  }

  void remove(std::string_view id) {
    const auto found = by_id_.find(id);
    if (found == by_id_.end()) return;
    const auto group = by_tenant_.find(tenant_of(*found->second));
    std::erase(group->second, found->second);
    if (group->second.empty()) by_tenant_.erase(group);
    by_id_.erase(found);
  }

 private:
  static bool is_before(const Pointer& one, const Pointer& other) {
    return std::tie(one->created_at, one->id) < std::tie(other->created_at, other->id);
  }
  static std::string_view tenant_of(const Record& record) {
    if constexpr (requires { record.tenant; }) return record.tenant;
    else return {};
  }

  std::map<std::string, Pointer, std::less<>> by_id_;
  std::map<std::string, std::vector<Pointer>, std::less<>> by_tenant_;
};

}  // namespace varpulis::tenancy
