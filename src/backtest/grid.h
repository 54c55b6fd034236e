#pragma once
// The constants that are varied, and the numbering of their combinations.
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/source_span.h"
#include "data/value.h"

namespace varpulis::backtest {

inline constexpr std::size_t parameters_max = 16;
inline constexpr std::size_t combinations_max = 20'000;

/// Where the text of a SQL file declares and uses a constant.
struct SqlPlaces {
  SourceSpan value;
  std::vector<SourceSpan> references;
};

/// A constant of the program with the values that it is to take.
struct Parameter {
  std::string name;
  data::Value written;              // what the program says
  std::vector<data::Value> values;  // no two are equal
  std::optional<SqlPlaces> sql = std::nullopt;
};

/// A set of parameters: bit i stands for the i-th.
using Mask = std::uint32_t;

/// All combinations of values, numbered so that the last parameter changes fastest. What depends on some parameters
/// only has one variant for each combination of these.
class Grid {
 public:
  explicit Grid(std::vector<Parameter> parameters);

  [[nodiscard]] const std::vector<Parameter>& parameters() const { return parameters_; }
  [[nodiscard]] Mask all() const { return (Mask{1} << parameters_.size()) - 1; }
  [[nodiscard]] std::size_t size() const { return variants(all()); }
  /// Which of its values a parameter has in a combination.
  [[nodiscard]] std::size_t choice(std::size_t combination, std::size_t parameter) const;
  [[nodiscard]] const data::Value& value(std::size_t combination, std::size_t parameter) const;
  /// The combination with another choice for one parameter.
  [[nodiscard]] std::size_t with(std::size_t combination, std::size_t parameter, std::size_t choice) const;

  [[nodiscard]] std::size_t variants(Mask mask) const;
  [[nodiscard]] std::size_t variant_of(std::size_t combination, Mask mask) const;
  /// The combination of a variant in which all other parameters have their first value. Those of masks without a
  /// common parameter can be added.
  [[nodiscard]] std::size_t combination_of(std::size_t variant, Mask mask) const;

 private:
  std::vector<Parameter> parameters_;
  std::vector<std::size_t> strides_;
};

}  // namespace varpulis::backtest
