// atan2(y, x) and haversine_km(lat1, lon1, lat2, lon2).
#include <algorithm>
#include <array>
#include <cmath>
#include <numbers>

#include "data/amount.h"
#include "functions/vocabulary.h"

namespace varpulis::functions {
namespace {

template <std::size_t Count>
std::optional<std::array<double, Count>> numbers_among(Arguments arguments) {
  std::array<double, Count> numbers{};
  for (std::size_t i = 0; i < Count; ++i) {
    const Value& number = data::for_calculation(arguments[i]);
    if (!number.is_number()) return std::nullopt;
    numbers[i] = number.as_double();
  }
  return numbers;
}

Value call_atan2(Arguments arguments, const CallContext&) {
  const auto numbers = numbers_among<2>(arguments);
  return numbers ? Value::real(std::atan2((*numbers)[0], (*numbers)[1])) : Value();
}

Value call_haversine(Arguments arguments, const CallContext&) {
  static constexpr double earth_radius_km = 6371, per_degree = std::numbers::pi / 180;
  const auto numbers = numbers_among<4>(arguments);
  if (!numbers) return {};
  const auto [lat1, lon1, lat2, lon2] = *numbers;
  // A latitude out of range usually means that the arguments are swapped.
  if (std::fabs(lat1) > 90 || std::fabs(lat2) > 90) return {};
  const double north = std::sin((lat2 - lat1) * per_degree / 2), east = std::sin((lon2 - lon1) * per_degree / 2);
  const double haversine = north * north + std::cos(lat1 * per_degree) * std::cos(lat2 * per_degree) * east * east;
  return Value::real(2 * earth_radius_km * std::asin(std::sqrt(std::min(haversine, 1.0))));
}

}  // namespace

FunctionDescriptor atan2_function() {
  return {
      .name = "atan2",
      .parameters = {{.name = "y", .summary = "An int or a float."}, {.name = "x", .summary = "An int or a float."}},
      .result = "float",
      .summary = "The angle of the point (x, y), in radians from -pi to pi.",
      .details = "No value for anything but numbers.",
      .example = "degrees(atan2(1, -1))",
      .example_result = "135",
      .category = "numbers",
      .call = &call_atan2,
  };
}

FunctionDescriptor haversine_km_function() {
  return {
      .name = "haversine_km",
      .parameters = {{.name = "lat1", .summary = "The latitude of the first point, in degrees."},
                     {.name = "lon1", .summary = "The longitude of the first point, in degrees."},
                     {.name = "lat2", .summary = "The latitude of the second point."},
                     {.name = "lon2", .summary = "The longitude of the second point."}},
      .result = "float",
      .summary = "The great-circle distance between two points on Earth, in kilometers.",
      .details =
          "Uses a sphere with a radius of 6,371 km, which is accurate to about 0.5 %. No value for a latitude outside "
          "-90 to 90, and for anything but numbers.",
      .example = "round(haversine_km(0, 0, 0, 90))",
      .example_result = "10008",
      .category = "numbers",
      .call = &call_haversine,
  };
}

}  // namespace varpulis::functions
