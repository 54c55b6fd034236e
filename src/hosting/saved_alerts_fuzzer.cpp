// A checkpoint from a client's backup can contain any bytes as its alerts and silences.
#include "hosting/saved_alerts.h"

#include "base/assert.h"
#include "hosting/alert_queue.h"
#include "hosting/silence_history.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* bytes, std::size_t size) {
  namespace hosting = varpulis::hosting;
  const std::string text(bytes, bytes + size);
  if (hosting::SilenceHistory history(nullptr); history.load(text))
    VARPULIS_ASSERT(hosting::SilenceHistory(nullptr).load(history.save()).ok());
  const auto batches = hosting::load_alerts(text);
  if (!batches) return 0;
  hosting::AlertQueue queue;
  std::size_t alerts = 0;
  for (const hosting::Alerts& batch : *batches) {
    alerts += batch.list.size();
    queue.add(batch);
  }
  for (const hosting::Alerts& batch : queue.take(SIZE_MAX)) alerts -= batch.list.size();
  queue.acknowledge();
  VARPULIS_ASSERT(alerts == 0 && queue.acknowledged() == queue.added());
  return 0;
}
