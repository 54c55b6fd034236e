#pragma once
// "Did you mean" for names that are spelt out or cut short. For misspellings see edit_distance.h.
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace varpulis {

/// Whether `field` may be what a program means by `name`: it begins with the name (`Temperatur (°C)`), differs in letter
/// case only, or in one letter. Names of fewer than three bytes count only where no letter follows them. Cheap enough to
/// ask of each name of an input; allocates nothing.
[[nodiscard]] bool may_mean_field(std::string_view name, std::string_view field);
/// The likeliest of the fields for which that holds. Does not depend on their order.
[[nodiscard]] std::optional<std::string> field_meant(std::string_view name, const std::vector<std::string>& fields);

/// The word of the language of which `name` is a longer or a shorter spelling: `sqrt` for `square_root`, `lower` for
/// `toLowerCase`, `partition_by` for `part`. Of several the one nearest in length, then the first.
[[nodiscard]] std::optional<std::string> other_spelling(std::string_view name, const std::vector<std::string>& words);

/// "did you mean `temperature`?"; of a name that is no plain word it says that the backticks belong to it.
[[nodiscard]] std::string did_you_mean(std::string_view name);

}  // namespace varpulis
