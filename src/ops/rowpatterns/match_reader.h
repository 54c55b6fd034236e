#pragma once
#include "ops/rowpatterns/occasion.h"
#include "ops/rowpatterns/partition_table.h"

namespace varpulis::ops::rowpatterns {

/// Computes readings and conditions for a partial or complete match. A `length` counts its rows up to the current one.
class MatchReader final : public rowpattern::Conditions {
 public:
  /// Results of locate() that are no rows.
  static constexpr std::uint32_t absent = UINT32_MAX, pending = UINT32_MAX - 1;

  MatchReader(const Plan& plan, const RowStore& store, const Occasion& occasion);

  void begin_batch();
  void enter(Partition& partition, rowpattern::Horizon horizon) {
    partition_ = &partition;
    horizon_ = horizon;
  }
  [[nodiscard]] Answer test(std::uint32_t row) override;
  [[nodiscard]] std::uint16_t start_link() override {
    return store_.link(plan_.link_of_start, partition_->rows[partition_->start]);
  }

  /// Selects the complete match of the partition. False: a measure needs a row that has not arrived.
  [[nodiscard]] bool select_match();
  /// The row to which a reading navigates.
  [[nodiscard]] std::uint32_t locate(std::uint32_t reading, std::uint32_t length) const;
  /// Missing: it needs a row that has not arrived.
  [[nodiscard]] data::Value read(std::uint32_t reading, std::uint32_t length);

 private:
  struct Evaluation {
    std::unique_ptr<catalog::RowEvaluation> code;
    std::vector<data::Value> readings;
    bool has_begun = false;  // in this batch
  };

  [[nodiscard]] data::Value operand(std::uint32_t reading);
  [[nodiscard]] data::Value compare(const rowpattern::Comparison& comparison, std::uint32_t formula);
  void index_match(bool may_continue);
  [[nodiscard]] data::Value aggregate(std::uint32_t reading, std::uint32_t length);
  /// Missing as in read(); null after an error.
  [[nodiscard]] data::Value evaluate(std::uint32_t formula, std::uint32_t length);
  void report(catalog::Counter counter, std::string_view subject, std::string_view fault, std::uint64_t amount = 1);

  const Plan& plan_;
  const RowStore& store_;
  const Occasion& occasion_;
  std::vector<data::Value> classifiers_;  // by variable
  std::vector<Evaluation> evaluations_;   // by formula
  data::Rows blank_row_;
  catalog::EvaluationContext context_;
  std::vector<catalog::Suspect> suspects_;

  Partition* partition_ = nullptr;
  rowpattern::Horizon horizon_;
  std::uint32_t final_length_ = 0;
  MatchIndex shared_index_;
  MatchIndex* index_ = &shared_index_;
};

}  // namespace varpulis::ops::rowpatterns
