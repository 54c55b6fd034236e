#pragma once
#include <memory>
#include <optional>

#include "plan/plan.h"
#include "plan/table_copies.h"

namespace varpulis::plan {

class Proof;

/// The proof of division(), for some streams of a component. The others run in the merging task.
class TaskProof {
 public:
  /// Both outlive the proof.
  TaskProof(const Plan& plan, const Component& component, const CopiedTables& copied);
  ~TaskProof();

  /// Adds the first operators of a stream, in stage order. After an obstacle, the proof is unchanged.
  [[nodiscard]] std::optional<PartitionObstacle> add(const Stage& stage, std::size_t operators, bool is_cut);
  [[nodiscard]] Division division() const;

 private:
  const Component& component_;
  std::unique_ptr<Proof> proof_;
};

}  // namespace varpulis::plan
