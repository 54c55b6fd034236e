#pragma once
#include <map>

#include "catalog/shown_state.h"
#include "engine/state_view.h"

namespace varpulis::engine {

/// Keeps the first entries after the cursor of a query, whatever their order of arrival, in memory for one page.
class StatePager final : public catalog::StateViewer {
 public:
  explicit StatePager(const StateQuery& query) : query_(query) {}

  /// The following entries belong to this part of the state. `number` orders the parts.
  void begin_part(std::uint32_t number, const std::string& stream, std::string_view kind);
  [[nodiscard]] bool wants(const data::Value& key, std::uint64_t order) override;
  void add(data::Map details) override;
  [[nodiscard]] StatePage finish();

 private:
  struct Kept {
    std::size_t part = 0;
    data::Value key;
    data::Map details;
  };

  const StateQuery& query_;
  std::vector<StatePage::Total> totals_;
  std::uint32_t number_ = 0;
  std::string text_, cursor_;  // of the current entry
  data::Value key_;
  std::multimap<std::string, Kept> kept_;
  bool has_more_ = false;
};

}  // namespace varpulis::engine
