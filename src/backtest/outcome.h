#pragma once
// What a backtest has found.
#include <array>
#include <optional>
#include <string>
#include <vector>

#include "backtest/grid.h"
#include "backtest/scorer.h"

namespace varpulis::backtest {

inline constexpr std::size_t earlier = 0, later = 1;

struct Half {
  EventTime from, to;  // the earlier one ends before `to`, the later one with it
  std::uint64_t events = 0;
  std::vector<std::uint32_t> incidents;  // that start in it
};

/// How a program did in one half. Shares are from 0 to 1; none where there is nothing to divide by.
struct Score {
  std::uint64_t alerts = 0, hits = 0;
  std::uint64_t incidents = 0, found = 0;
  /// In ns from the start of an incident until its first hit is raised: the mean of those found.
  std::optional<std::uint64_t> time_to_alert;

  [[nodiscard]] std::optional<double> precision() const;
  [[nodiscard]] std::optional<double> recall() const;
  /// The harmonic mean of the two; 0 where nothing was found.
  [[nodiscard]] std::optional<double> f1() const;
};
using Scores = std::array<Score, 2>;

struct Outcome {
  Grid grid;
  std::array<Half, 2> halves = {};
  std::vector<Scores> scores = {};        // by combination
  Scores written = {};                    // of the program as it is
  std::vector<std::size_t> ranking = {};  // all combinations, the best on the earlier half first
  std::vector<std::string> warnings = {};
  std::vector<std::string> notes = {};

  /// None: no combination has found an incident of the earlier half.
  [[nodiscard]] std::optional<std::size_t> chosen() const;
};

[[nodiscard]] Scores scores_of(const Tally& tally, const Incidents& incidents, const std::array<Half, 2>& halves);
/// By F1 on the earlier half, then by the shorter time to alert, then by fewer false alerts, then as numbered.
[[nodiscard]] std::vector<std::size_t> ranking_of(const std::vector<Scores>& scores);

}  // namespace varpulis::backtest
