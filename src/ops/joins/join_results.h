#pragma once
#include <map>
#include <vector>

#include "data/kept_rows.h"
#include "ops/joins/join_plan.h"

namespace varpulis::ops {

using data::KeptRows;

/// Results of a join on their way to becoming a batch: for each the kept row of every source, or none.
class JoinResults {
 public:
  JoinResults(const JoinPlan& plan, std::vector<KeptRows>& rows) : plan_(plan), rows_(rows), ids_(plan.width()) {}

  void add(std::span<const std::uint32_t> ids) {
    for (std::size_t s = 0; s < ids.size(); ++s) ids_[s].push_back(ids[s]);
  }
  /// Makes room for so many results, or takes those back that are more, for a caller that writes the rows of a source
  /// by itself.
  void resize(std::size_t size) {
    for (std::vector<std::uint32_t>& ids : ids_) ids.resize(size);
  }
  [[nodiscard]] std::uint32_t* rows_of(std::size_t source) { return ids_[source].data(); }
  [[nodiscard]] std::size_t size() const { return ids_.front().size(); }
  /// The results so far as rows with these keys; none are left.
  [[nodiscard]] data::Rows take(data::KeysPtr keys, std::shared_ptr<const std::string> type,
                                const catalog::OperatorContext& context);

 private:
  [[nodiscard]] data::BatchPtr take_batch();
  [[nodiscard]] data::ColumnPtr gather(const JoinField& field);
  [[nodiscard]] data::ColumnPtr build(const JoinColumn& column);
  [[nodiscard]] data::Value value(const JoinColumn& column, std::size_t result) const;
  [[nodiscard]] bool is_absent(std::size_t source, std::size_t result) const { return ids_[source][result] == KeptRows::none; }
  [[nodiscard]] data::ColumnPtr without_unknown(const JoinColumn& column, const data::Column& values) const;
  [[nodiscard]] bool has_marked_rows() const;
  void update_layout();
  void add_shapes(data::Batch& batch);

  const JoinPlan& plan_;
  std::vector<KeptRows>& rows_;
  std::vector<std::vector<std::uint32_t>> ids_;  // by source, then by result
  std::vector<bool> any_absent_;                 // by source
  std::vector<std::vector<std::string>> fields_;  // by source: what the layout was made for
  std::unique_ptr<JoinLayout> layout_;
  data::SchemaPtr schema_;
  std::vector<data::Shape> shapes_;
  std::map<std::vector<std::uint32_t>, std::uint32_t> shape_numbers_;  // by the shape number of each source's row, or none
  std::vector<std::vector<data::ColumnPtr>> gathered_;  // of this batch, by source and field
};

}  // namespace varpulis::ops
