#pragma once
// Finds the columns of SQL queries that no live event has. The engine reports those only after 10,000 events or at the
// end of the input, which a slow stream may never reach.
#include "live/column_sample.h"
#include "plan/field_origins.h"

namespace varpulis::live {

/// Looks for each column until an event has it. Times are those of Clock::now().
class ColumnWatch {
 public:
  /// Every call has the same plan.
  void observe(const data::Epoch& epoch, const plan::Plan& plan, std::int64_t now);
  /// When update() has work; INT64_MAX: never.
  [[nodiscard]] std::int64_t due_at() const;
  /// Appends a warning for each column whose grace period has ended.
  void update(std::int64_t now, std::vector<std::string>& warnings);
  [[nodiscard]] std::vector<ColumnSample> samples() const;

 private:
  struct Watched {
    std::vector<plan::InputField> origins;  // any of them will do
    ColumnSample sample;
    std::int64_t due_at = INT64_MAX;  // the end of the grace period, while it lasts

    void observe(const data::Rows& rows, const std::string& field, std::int64_t now);
  };

  void configure(const plan::Plan& plan);

  bool is_configured_ = false;
  std::vector<Watched> watched_;
};

}  // namespace varpulis::live
