#include "ops/rowpatterns/occasion.h"

namespace varpulis::ops::rowpatterns {

data::Rows Occasion::blank_row() const {
  auto batch = std::make_shared<data::Batch>();
  batch->schema = std::make_shared<const data::Schema>();
  batch->rows = 1;
  auto keys = std::make_shared<data::Keys>();
  keys->first_position = context->epoch.first_position;
  keys->position.push_back(position);
  keys->deadline.push_back(deadline);
  keys->time.push_back(0);
  return {.batch = std::move(batch),
          .keys = std::move(keys),
          .selection = data::Selection::all(1),
          .type = std::make_shared<const std::string>(context->stream)};
}

std::uint32_t Occasion::next_list() const {
  const std::uint32_t own = context->next_list++;
  if (context->notes == nullptr) return own;
  if (list) context->notes->inherit(own, *list);
  else context->notes->add(own, {due}, first);
  return own;
}

void Occasion::report(catalog::Counter counter, std::string_view topic, std::string message,
                      std::uint64_t amount) const {
  context->effects.count(counter, amount);
  context->effects.warn_once(blank_row(), 0, topic, std::move(message));
}

}  // namespace varpulis::ops::rowpatterns
