#pragma once
#include <array>
#include <cmath>

#include "sums/exact_sum.h"

namespace varpulis::functions {

/// An exact sum to which numbers and products are added with a weight of 1, and from which they are removed with -1.
class RetractableSum {
 public:
  RetractableSum() = default;
  RetractableSum(const RetractableSum&) = delete;
  RetractableSum& operator=(const RetractableSum&) = delete;
  ~RetractableSum() { exact.release(); }

  template <typename Number>
  void change(Number x, int weight) {
    weight > 0 ? exact.add(x) : exact.remove(x);
  }
  /// Exact unless the product overflows or underflows. It must not be NaN.
  void change_product(double a, double b, int weight) {
    const double product = a * b;
    change(product, weight);
    if (std::isfinite(product)) change(std::fma(a, b, -product), weight);
  }

  /// The sum as three floats, the largest first. If it is not finite, the others are 0.
  [[nodiscard]] std::array<double, 3> parts() {
    std::array<double, 3> parts{exact.total(), 0, 0};
    if (!std::isfinite(parts[0])) return parts;
    exact.add(-parts[0]);
    parts[1] = exact.total();
    exact.add(-parts[1]);
    parts[2] = exact.total();
    exact.remove(-parts[1]);
    exact.remove(-parts[0]);
    return parts;
  }

  sums::ExactSum exact;
};

/// a * b - c * d of sums in parts, without the cancellation that makes this formula useless in floats. NaN if a product
/// is not finite.
[[nodiscard]] inline double difference_of_products(const std::array<double, 3>& a, const std::array<double, 3>& b,
                                                   const std::array<double, 3>& c, const std::array<double, 3>& d) {
  if (!std::isfinite(a[0] * b[0]) || !std::isfinite(c[0] * d[0])) return std::nan("");
  RetractableSum sum;
  for (std::size_t i = 0; i < 3; ++i) {
    for (std::size_t k = 0; k < 3; ++k) {
      sum.change_product(a[i], b[k], 1);
      sum.change_product(-c[i], d[k], 1);
    }
  }
  return sum.exact.total();
}

}  // namespace varpulis::functions
