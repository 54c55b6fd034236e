#pragma once
// A look at what flows through a program that runs.
#include <map>

#include "hosting/worker_values.h"
#include "runtime/stage_observer.h"

namespace varpulis::hosting {

/// Keeps the last rows of the streams and types of events that were asked for lately. On the thread of the program.
class StreamSamples final : public runtime::StageObserver {
 public:
  static constexpr std::size_t rows_max = 20, row_bytes_max = 16 << 10, names_max = 16;
  /// An engine that is looked at goes without some of its fast paths.
  static constexpr std::int64_t interest = 60 * ns_per_s;

  /// What has come since the first call; `now` as Clock::now(). Errors: too many names are looked at.
  [[nodiscard]] Result<Sample> ask(const std::string& name, std::int64_t now);
  /// Forgets those that were not asked for again. False: none is left.
  [[nodiscard]] bool is_wanted(std::int64_t now);
  [[nodiscard]] bool empty() const { return wanted_.empty(); }

  void look_at(const data::Epoch& epoch);
  void stage_entered(std::string_view /*stream*/, const data::Rows& /*rows*/) override {}
  void operator_ran(std::string_view /*stream*/, std::string_view /*op*/, std::size_t /*rows_in*/,
                    std::size_t /*rows_out*/) override {}
  void stage_left(std::string_view stream, const data::Rows& rows) override;

 private:
  struct Wanted {
    std::int64_t until = 0;
    Sample sample;
  };
  std::map<std::string, Wanted, std::less<>> wanted_;
};

}  // namespace varpulis::hosting
