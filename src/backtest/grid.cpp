#include "backtest/grid.h"

namespace varpulis::backtest {

Grid::Grid(std::vector<Parameter> parameters) : parameters_(std::move(parameters)), strides_(parameters_.size(), 1) {
  for (std::size_t p = parameters_.size(); p-- > 1;) strides_[p - 1] = strides_[p] * parameters_[p].values.size();
}

std::size_t Grid::choice(std::size_t combination, std::size_t parameter) const {
  return combination / strides_[parameter] % parameters_[parameter].values.size();
}

const data::Value& Grid::value(std::size_t combination, std::size_t parameter) const {
  return parameters_[parameter].values[choice(combination, parameter)];
}

std::size_t Grid::with(std::size_t combination, std::size_t parameter, std::size_t choice) const {
  return combination - this->choice(combination, parameter) * strides_[parameter] + choice * strides_[parameter];
}

std::size_t Grid::variants(Mask mask) const {
  std::size_t count = 1;
  for (std::size_t p = 0; p < parameters_.size(); ++p) {
    if ((mask >> p & 1U) != 0) count *= parameters_[p].values.size();
  }
  return count;
}

std::size_t Grid::variant_of(std::size_t combination, Mask mask) const {
  std::size_t variant = 0;
  for (std::size_t p = 0; p < parameters_.size(); ++p) {
    if ((mask >> p & 1U) != 0) variant = variant * parameters_[p].values.size() + choice(combination, p);
  }
  return variant;
}

std::size_t Grid::combination_of(std::size_t variant, Mask mask) const {
  std::size_t combination = 0;
  for (std::size_t p = parameters_.size(); p-- > 0;) {
    if ((mask >> p & 1U) == 0) continue;
    combination += variant % parameters_[p].values.size() * strides_[p];
    variant /= parameters_[p].values.size();
  }
  return combination;
}

}  // namespace varpulis::backtest
