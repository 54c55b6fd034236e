#pragma once
// What the text and the page both say.
#include <string>
#include <vector>

#include "backtest/outcome.h"

namespace varpulis::backtest {

/// `66.7%`; `-` for none. Only all is `100%`, and only nothing `0%`.
[[nodiscard]] std::string percent_text(std::optional<double> share);
/// The two largest units: `3h20m`, `1.5s`; `-` for none.
[[nodiscard]] std::string wait_text(std::optional<std::uint64_t> ns);
/// `earlier half: 2026-03-01T00:00:00Z to ..., 720 events, 2 incidents`
[[nodiscard]] std::string half_text(const Outcome& outcome, std::size_t half);
/// Sentences: what was chosen, how it did on the later half, and how the program as written did.
[[nodiscard]] std::vector<std::string> verdict(const Outcome& outcome);

/// Of the cells of score_cells().
inline constexpr std::array<std::string_view, 5> score_headings = {"alerts", "precision", "recall", "time to alert",
                                                                   "F1"};
[[nodiscard]] std::array<std::string, 5> score_cells(const Score& score);

/// The combinations that differ from the best one in one parameter only, in the order of its values.
[[nodiscard]] std::vector<std::size_t> neighbours(const Outcome& outcome, std::size_t parameter);
/// `by limit, with hold = 5m`
[[nodiscard]] std::string neighbours_text(const Outcome& outcome, std::size_t parameter);

}  // namespace varpulis::backtest
