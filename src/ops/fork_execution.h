#pragma once
// The operator that runs the branches of `.fork`. fork.cpp binds and plans it.
#include <memory>
#include <string>
#include <vector>

#include "catalog/operator.h"

namespace varpulis::ops {

struct ForkPlan {
  enum class Passing : std::uint8_t { everything, at_least, only_first };
  struct Branch {
    std::string name;
    std::vector<catalog::BoundOperator> operators;
  };
  std::vector<Branch> branches;
  Passing passing = Passing::everything;
  std::size_t branches_needed = 1;  // with at_least
  std::string description;
};

[[nodiscard]] std::unique_ptr<catalog::Operator> make_fork(std::shared_ptr<const ForkPlan> plan);

}  // namespace varpulis::ops
