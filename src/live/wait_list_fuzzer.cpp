// No wait list makes the merge lose an event.
#include "live/wait_list.h"

#include "base/assert.h"
#include "live/merge/split_merge.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* bytes, std::size_t size) {
  namespace live = varpulis::live;
  const std::optional<live::WaitList> list = live::WaitList::decode(std::string(bytes, bytes + size));
  if (!list) return 0;
  VARPULIS_ASSERT(live::WaitList::decode(list->encode()).has_value());
  live::SplitMerge merge;
  merge.wait_for(*list);
  std::size_t released = 0;
  const auto drain = [&] {
    for (auto run = merge.peek(1); run.batch != nullptr; run = merge.peek(1), ++released) merge.pop(run, 1);
  };
  for (const live::WaitList::Connector& connector : list->connectors) {
    auto batch = std::make_unique<live::SplitMerge::Batch>();
    batch->split = merge.split_of(connector.name, {});
    batch->times = {static_cast<std::int64_t>(connector.group)};
    merge.push(std::move(batch));
    drain();
  }
  merge.wait_for({});
  drain();
  VARPULIS_ASSERT(merge.empty() && released == list->connectors.size());
  return 0;
}
