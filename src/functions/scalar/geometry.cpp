// atan2(y, x), haversine_km(lat1, lon1, lat2, lon2) and in_polygon(x, y, corners).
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

using Corner = std::array<double, 2>;

std::optional<Corner> corner_of(Arguments coordinates) {
  const auto corner = coordinates.size() == 2 ? numbers_among<2>(coordinates) : std::nullopt;
  return corner && std::isfinite((*corner)[0]) && std::isfinite((*corner)[1]) ? corner : std::nullopt;
}

/// Empty unless it is an array of at least three pairs of numbers.
std::vector<Corner> polygon_of(const Value& value) {
  if (value.kind() != Kind::array || value.as_array().size() < 3) return {};
  std::vector<Corner> corners;
  for (const Value& each : value.as_array()) {
    const auto corner = each.kind() == Kind::array ? corner_of(each.as_array()) : std::nullopt;
    if (!corner) return {};
    corners.push_back(*corner);
  }
  return corners;
}

/// Counts the edges that a ray from the point crosses (the even-odd rule).
bool encloses(std::span<const Corner> polygon, Corner point) {
  const auto [x, y] = point;
  bool is_inside = false;
  Corner from = polygon.back();
  for (const Corner& to : polygon) {
    const double side = (to[0] - from[0]) * (y - from[1]) - (x - from[0]) * (to[1] - from[1]);
    const auto is_between = [&](std::size_t axis) {
      return std::min(from[axis], to[axis]) <= point[axis] && point[axis] <= std::max(from[axis], to[axis]);
    };
    if (side == 0 && is_between(0) && is_between(1)) return true;
    if ((from[1] > y) != (to[1] > y) && (side > 0) == (to[1] > from[1])) is_inside = !is_inside;
    from = to;
  }
  return is_inside;
}

Value call_in_polygon(Arguments arguments, const CallContext& context) {
  const auto* const prepared = static_cast<const std::vector<Corner>*>(context.prepared);
  const std::vector<Corner> computed = prepared == nullptr ? polygon_of(arguments[2]) : std::vector<Corner>();
  const std::vector<Corner>& polygon = prepared == nullptr ? computed : *prepared;
  const std::optional<Corner> point = corner_of(arguments.first(2));
  return point && !polygon.empty() ? Value::boolean(encloses(polygon, *point)) : Value();
}

std::shared_ptr<const void> prepare_polygon(std::span<const Value* const> constants) {
  if (constants.size() < 3 || constants[2] == nullptr) return nullptr;
  return std::make_shared<const std::vector<Corner>>(polygon_of(*constants[2]));
}

std::optional<std::string> check_polygon(std::span<const Value* const> constants) {
  if (constants.size() < 3 || constants[2] == nullptr || !polygon_of(*constants[2]).empty()) return std::nullopt;
  return "the polygon of in_polygon() must be an array of at least three pairs of numbers, such as [[0, 0], [0, 1], "
         "[1, 0]]";
}

}  // namespace

FunctionDescriptor in_polygon_function() {
  return {
      .name = "in_polygon",
      .parameters = {{.name = "x", .summary = "The first coordinate of the point, such as a latitude."},
                     {.name = "y", .summary = "The second coordinate, such as a longitude."},
                     {.name = "corners", .summary = "The corners in order, each as `[x, y]`."}},
      .result = "bool",
      .summary = "Whether a point is inside a polygon or on its boundary.",
      .details =
          "The polygon may be concave, and the last corner connects to the first. Edges are straight lines in the "
          "plane, so split a polygon that crosses the 180th meridian. GeoJSON lists the longitude first. No value for "
          "fewer than three corners, and for anything but finite numbers.",
      .example = "in_polygon(1, 2, [[0, 0], [0, 4], [3, 4], [3, 0]])",
      .example_result = "true",
      .category = "numbers",
      .call = &call_in_polygon,
      .prepare = &prepare_polygon,
      .check = &check_polygon,
  };
}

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
