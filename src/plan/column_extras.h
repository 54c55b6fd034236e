#pragma once
#include <map>
#include <string>
#include <vector>

#include "plan/plan.h"

namespace varpulis::plan {

/// What streams read of the events of each type.
using FieldsRead = std::map<std::string, catalog::FieldUse, std::less<>>;

/// Adds to `projection` what columns are worth having besides their values: the texts of numbers that come out again, and codes for texts that several
/// streams or functions work on.
void add_extras(data::Projection& projection, const FieldsRead& read, const std::vector<Stage>& stages);

/// Sets ColumnExtras::durations for these fields, and for the input fields that streams pass on as them.
void add_durations(data::Projection& projection, sema::DurationFields fields, const std::vector<Stage>& stages);

}  // namespace varpulis::plan
