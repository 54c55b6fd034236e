#pragma once
#include <map>

#include "runtime/chain/timeline.h"
#include "runtime/effect_buffer.h"

namespace varpulis::runtime {

/// Gives the effects of one stage the order keys that put them in timeline order.
class EffectOrder {
 public:
  void begin_epoch() { last_.clear(); }
  /// Replaces the moments in `effects` by deadlines. The stage has numbered lists from `first` up to `next_list` along
  /// this timeline, operator by operator; where that is not the order of their moments, they get new numbers.
  void apply(EffectBuffer& effects, const Timeline& timeline, std::uint32_t first, std::uint32_t& next_list,
             catalog::ShardNotes* notes);

 private:
  struct Last {
    std::uint32_t position = 0, index = 0;
    std::int64_t deadline = EventTime::min().ns;
  };

  /// By operator and kind. A deadline that had to wait does not sort before what the operator has emitted meanwhile.
  std::map<std::pair<std::uint32_t, EffectKind>, Last> last_;
};

/// Replaces the moments of rows by deadlines that do not decrease. All rows have one position.
void restore_deadlines(data::Rows& rows, const Timeline& timeline);

}  // namespace varpulis::runtime
