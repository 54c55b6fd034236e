#pragma once
#include <map>
#include <string>
#include <vector>

#include "plan/field_checks.h"
#include "runtime/effect_buffer.h"
#include "runtime/key_checker.h"
#include "runtime/raw_rows.h"

namespace varpulis::runtime {

/// Warns of conditions and aggregates that cannot work (plan/field_checks.h). It samples the first events of each type
/// before they are filtered or sharded, and decides when a sample is complete or the input ends. Later events cost only
/// what KeyChecker does.
class FieldChecker {
 public:
  FieldChecker(plan::FieldChecks checks, const RawTypes& types);

  [[nodiscard]] const plan::FieldChecks& checks() const { return checks_; }
  void look(const data::Epoch& epoch, const RawRows& raw, EffectBuffer& effects);
  void finish(EffectBuffer& effects) const;

  /// The samples are the optional end of their blob, which earlier releases neither write nor read.
  void save(state::SnapshotWriter& to) const;
  [[nodiscard]] Result<void> load(state::SnapshotReader& from);

 private:
  using Sample = FieldSample;
  /// The samples of one side of a check.
  struct Evidence {
    plan::KindSet kinds = 0;
    const plan::InputField* example = nullptr;  // null: no event has come
    bool is_complete = false;                   // one of the samples is
    bool awaits_type = false;
  };

  void sample(const data::Epoch& epoch, const RawRows& raw, std::uint32_t begin, std::uint32_t end);
  [[nodiscard]] Evidence evidence(const std::vector<plan::InputField>& origins) const;
  /// Warns at the i-th row. `rows` is empty at the end of the input.
  void decide(const plan::FieldCheck& check, const data::Rows& rows, std::size_t i, EffectBuffer& effects) const;

  plan::FieldChecks checks_;
  FieldSamples samples_;
  std::vector<std::vector<FieldSamples::iterator>> open_;  // incomplete samples, by number of the type
  KeyChecker keys_;
};

}  // namespace varpulis::runtime
