#include "ops/windows/window_alignment.h"

#include <algorithm>
#include <array>

#include "base/time_zone.h"

namespace varpulis::ops {
namespace {

using catalog::BoundArgument;
using catalog::EmptyWindows;

constexpr std::int64_t first_monday_ns = 4 * ns_per_day;  // 1 January 1970 was a Thursday
constexpr std::int64_t shortest_month_ns = 28 * ns_per_day;

/// Months, or nanoseconds up to 2^62, some 146 years.
std::int64_t grid_units(const BoundArgument& extent) {
  if (extent.months > 0) return extent.months;
  return static_cast<std::int64_t>(std::min(extent.constant.as_duration(), std::uint64_t{1} << 62U));
}

class AlignmentBinding {
 public:
  AlignmentBinding(const catalog::BoundCall& call, Diagnostics& diagnostics)
      : call_(call),
        diagnostics_(diagnostics),
        size_(*call.find("size")),
        slide_(call.find("sliding") == nullptr ? size_ : *call.find("sliding")) {}

  std::optional<catalog::AlignedWindows> bind(const TimeZone* zone) {
    result_.grid = {
        .zone = zone, .size = grid_units(size_), .slide = grid_units(slide_), .in_months = size_.months > 0};
    if (size_.in_weeks || slide_.in_weeks) result_.grid.origin_ns = first_monday_ns;
    result_.text = extent_text(size_);
    if (&slide_ != &size_) result_.text += ", sliding: " + extent_text(slide_);
    if (is_set("align")) result_.text += ", align: true";
    if (zone != nullptr) result_.text += fmt::format(", zone: \"{}\"", zone->name());
    if ((size_.months > 0) != (slide_.months > 0)) {
      error(slide_, fmt::format("a window of `{}` cannot slide by `{}`", extent_text(size_), extent_text(slide_)),
            "write both in months or years, such as `.window(1y, sliding: 1mo, align: true)`, or both in fixed units");
      return std::nullopt;
    }
    if (size_.months > 0) require_alignment(size_, fmt::format("a window of `{}`", extent_text(size_)));
    if (const BoundArgument* offset = call_.find("offset")) bind_offset(*offset);
    bind_empty();
    if (call_.find("ranked") != nullptr) require_alignment(size_, "a window whose keys `.top` ranks");
    const BoundArgument* early = call_.find("early");
    if (early != nullptr && (is_set("empty") || call_.find("ranked") != nullptr)) {
      error(
          *early,
          fmt::format("`early` cannot be combined with {}", is_set("empty") ? "`empty: true`" : "`.top` over all keys"),
          "compute the early results in a separate stream");
    }
    return failed_ ? std::nullopt : std::optional(std::move(result_));
  }

 private:
  [[nodiscard]] bool is_set(std::string_view name) const {
    const BoundArgument* argument = call_.find(name);
    return argument != nullptr && argument->constant.is_true();
  }

  void require_alignment(const BoundArgument& argument, std::string_view what) {
    if (failed_ || is_set("align") || call_.find("under_watermark") != nullptr) return;
    error(argument, fmt::format("{} must be aligned", what),
          "add `align: true`; by default, each window starts at its first event");
  }

  void bind_offset(const BoundArgument& offset) {
    require_alignment(offset, "a window with `offset`");
    catalog::WindowGrid& grid = result_.grid;
    const std::int64_t units = grid_units(offset);
    const bool in_months = offset.months > 0;
    if (in_months && !grid.in_months) {
      error(offset,
            fmt::format("a window of `{}` cannot have an offset of `{}`", extent_text(size_), extent_text(offset)),
            "an offset in months needs a window in months or years; use days or hours");
    } else if ((in_months == grid.in_months ? units : units / shortest_month_ns) >= grid.slide) {
      error(offset,
            fmt::format("`offset` must be less than the `{}` between two windows, found `{}`", extent_text(slide_),
                        extent_text(offset)),
            grid.in_months ? "a month may have as few as 28 days"
                           : "windows repeat, so subtract whole steps from the offset");
    }
    (in_months ? grid.origin_months : grid.origin_ns) += units;
    if (units > 0) result_.text += ", offset: " + extent_text(offset);
  }

  void bind_empty() {
    const BoundArgument* retain = call_.find("retain");
    if (!is_set("empty")) {
      if (retain != nullptr)
        error(*retain, "`retain` has no effect without `empty: true`", "add `empty: true`, or remove `retain`");
      return;
    }
    require_alignment(*call_.find("empty"), "a window with `empty: true`");
    const std::int64_t retained = retain == nullptr ? EmptyWindows::retained_default : retain->constant.as_integer();
    if (retain != nullptr && (retained < 1 || retained > EmptyWindows::retained_max)) {
      error(*retain,
            fmt::format("`retain` must be between 1 and {} windows, found {}", EmptyWindows::retained_max, retained),
            "specify the number of consecutive empty windows after which a key expires");
    }
    result_.empty = {.retained = static_cast<std::uint32_t>(retained), .warns_of_expiry = retain == nullptr};
    result_.text += fmt::format(", empty: true, retain: {}", retained);
  }

  void error(const BoundArgument& argument, std::string message, std::string help) {
    diagnostics_.error("E154", argument.at, std::move(message)).help = std::move(help);
    failed_ = true;
  }

  const catalog::BoundCall& call_;
  Diagnostics& diagnostics_;
  const BoundArgument& size_;
  const BoundArgument& slide_;  // the size, if windows do not slide
  catalog::AlignedWindows result_;
  bool failed_ = false;
};

}  // namespace

std::string exact_duration(std::uint64_t ns) {
  struct Unit {
    std::uint64_t ns;
    std::string_view name;
  };
  static constexpr std::array<Unit, 6> units{{{ns_per_day, "d"},
                                              {ns_per_hour, "h"},
                                              {ns_per_minute, "m"},
                                              {ns_per_s, "s"},
                                              {ns_per_ms, "ms"},
                                              {ns_per_us, "us"}}};
  for (const Unit& unit : units) {
    if (ns % unit.ns == 0) return fmt::format("{}{}", ns / unit.ns, unit.name);
  }
  return fmt::format("{}ns", ns);
}

std::string extent_text(const BoundArgument& extent) {
  if (extent.months > 0)
    return extent.months % 12 == 0 ? fmt::format("{}y", extent.months / 12) : fmt::format("{}mo", extent.months);
  const std::uint64_t ns = extent.constant.as_duration();
  return extent.in_weeks ? fmt::format("{}w", ns / (7 * ns_per_day)) : exact_duration(ns);
}

std::optional<catalog::AlignedWindows> bind_alignment(const catalog::BoundCall& call, const TimeZone* zone,
                                                      Diagnostics& diagnostics) {
  return AlignmentBinding(call, diagnostics).bind(zone);
}

}  // namespace varpulis::ops
