#pragma once
#include "live/clock_guard.h"
#include "live/input_spec.h"

namespace varpulis::live {

/// The ClockGuard of each input.
class InputClocks {
 public:
  /// Begins the lines of save().
  static constexpr std::string_view line_prefix = "\tguard ";

  /// `inputs` outlives it.
  explicit InputClocks(std::span<const InputSpec> inputs) : inputs_(inputs), guards_(inputs.size()) {}
  void configure(const plan::Plan& plan);

  /// Of records from an unknown input, only ClockGuard::limit() applies.
  [[nodiscard]] ClockGuard& of(const InputSpec* input) { return input == nullptr ? unknown_ : guards_[input->index]; }
  [[nodiscard]] bool has_probation() const;
  void end_probations();

  /// The connectors whose outliers do not advance time at present. An empty name stands for the API.
  [[nodiscard]] std::vector<std::string> protected_inputs() const;
  void protect(std::span<const std::string> connectors);

  [[nodiscard]] std::string save() const;
  [[nodiscard]] Result<void> load(std::string_view line);

 private:
  std::span<const InputSpec> inputs_;
  std::vector<ClockGuard> guards_;
  ClockGuard unknown_;
};

}  // namespace varpulis::live
