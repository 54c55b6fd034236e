#include "ops/windows/shown_windows.h"

namespace varpulis::ops {
namespace {

/// The bounds of a window are incomplete while it is open.
data::Value shown_row(const data::Rows& rows, std::size_t i) {
  const data::Map all = data::row_as_map(*rows.batch, rows.row(i));
  data::Map shown;
  for (const auto& [name, value] : all.entries()) {
    if (!name.starts_with('#') && name != "window_start" && name != "window_end" && name != "_partition")
      shown.set(name, value);
  }
  return data::Value::map(std::move(shown));
}

}  // namespace

void ShownWindows::show(catalog::StateViewer& viewer) const {
  for (const data::Rows& rows : emitted_) {
    for (std::size_t begin = 0, end = 0; begin < rows.size(); begin = end) {
      while (end < rows.size() && rows.list(end) == rows.list(begin)) ++end;
      const Window& window = windows_.at(rows.list(begin));
      // Flipping the sign keeps the order of times.
      const std::uint64_t order =
          static_cast<std::uint64_t>(window.end.value_or(EventTime::min()).ns) ^ (std::uint64_t{1} << 63U);
      if (!viewer.wants(window.key, order)) continue;
      data::Array shown;
      for (std::size_t i = begin; i < std::min(end, begin + catalog::StateViewer::events_max); ++i)
        shown.push_back(shown_row(rows, i));
      data::Map details;
      if (window.end) details.set("deadline", data::Value::timestamp(*window.end));
      details.set("row_count", data::Value::integer(static_cast<std::int64_t>(end - begin)));
      details.set("rows", data::Value::array(std::move(shown)));
      viewer.add(std::move(details));
    }
  }
}

}  // namespace varpulis::ops
