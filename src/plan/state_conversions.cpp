#include "plan/state_conversions.h"

#include "catalog/row_limit.h"
#include "data/duration_text.h"
#include "plan/earlier_state_keys.h"

namespace varpulis::plan {

bool state_covers(const state::BlobName& stored, const std::string& key) {
  const std::string saved = without_aggregate_items(stored.key);
  return catalog::state_key_covers(saved, key) || catalog::state_key_covers(saved, data::with_durations_cut(key));
}

std::optional<catalog::StateConversion> conversion_of(const state::BlobName& stored,
                                                      const catalog::OperatorSpec& spec) {
  const auto* const converter = dynamic_cast<const catalog::ConvertsState*>(&spec);
  if (converter == nullptr || state_covers(stored, spec.state_key())) return std::nullopt;
  return converter->conversion_from(stored);
}

}  // namespace varpulis::plan
