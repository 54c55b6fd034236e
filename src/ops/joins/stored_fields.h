#pragma once
// A join stores only the fields that its readers need. When a changed program needs more, the rows that it loads are
// marked with the fields that were stored: any other field is unknown, so another source's field must not replace it.
#include "data/kept_rows.h"
#include "ops/joins/join_plan.h"

namespace varpulis::ops {

/// The field of a marked row that lists the stored fields.
inline constexpr std::string_view stored_fields_mark = "#stored";

/// The last part of a join's state, which earlier releases ignore.
void save_stored_fields(const JoinPlan& plan, state::SnapshotWriter& to);
/// Marks the loaded `rows` of each source if the plan needs fields that they were stored without.
[[nodiscard]] Result<void> load_stored_fields(const JoinPlan& plan, std::vector<data::KeptRows>& rows,
                                              state::SnapshotReader& from);

/// Whether the value of a result's field is unknown, because the source that takes precedence was stored without it.
/// `ids`: the row of each source, or none.
[[nodiscard]] bool is_unknown_field(const JoinPlan& plan, const std::vector<data::KeptRows>& rows,
                                    std::span<const std::uint32_t> ids, std::string_view name);

}  // namespace varpulis::ops
