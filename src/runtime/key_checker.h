#pragma once
#include <map>
#include <string>
#include <vector>

#include "plan/field_checks.h"
#include "runtime/effect_buffer.h"
#include "runtime/raw_rows.h"

namespace varpulis::runtime {

inline constexpr std::uint64_t sampled_events_max = 10'000;

struct FieldSample {
  std::uint64_t events = 0;
  plan::KindSet kinds = 0;
};
using FieldSamples = std::map<std::pair<std::string, std::string>, FieldSample>;  // by type and field

/// Warns at the event with which a key (plan::KeyCheck) has had both a number and a string that spells an integer.
/// It watches the input before filters and shards. After the sample of a type, it skips nested members and all strings
/// but the first, so a column of one type costs one test per batch.
class KeyChecker {
 public:
  /// Adds its state to `samples`, whose entries outlive this.
  KeyChecker(std::vector<plan::KeyCheck> checks, const RawTypes& types, FieldSamples& samples);

  void look(const data::Epoch& epoch, const RawRows& raw, EffectBuffer& effects);
  /// The loaded samples may come from a program with other checks, so the next event decides all of them.
  void note_load() { is_loaded_ = true; }

 private:
  struct Watch {
    plan::KeySource source;
    FieldSample* sample = nullptr;
    std::vector<std::size_t> checks;
  };
  /// A row that adds to the kinds of a watch.
  struct Sighting {
    const data::Rows* rows = nullptr;
    std::size_t index = 0;
    const Watch* watch = nullptr;
    plan::KindSet kinds = 0;
  };

  static void scan(const Watch& watch, const data::Rows& rows, std::vector<Sighting>& found);
  void decide_all(const data::Epoch& epoch, EffectBuffer& effects);
  void decide(std::size_t check, const data::Rows& rows, std::size_t i, EffectBuffer& effects) const;

  std::vector<plan::KeyCheck> checks_;
  std::vector<std::vector<const FieldSample*>> samples_;  // by check and source
  std::vector<std::vector<Watch>> watches_;               // by number of the type
  bool is_loaded_ = false;
};

}  // namespace varpulis::runtime
