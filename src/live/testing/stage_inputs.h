#pragma once
// Inputs and batches for the tests of single stages.
#include "live/message_batch.h"
#include "live/testing/split_pipeline.h"

namespace varpulis::live::testing {

inline std::shared_ptr<const plan::Plan> stage_plan(const std::string& rules) {
  const std::string program = "connector S0 = splits()\nstream As = A.from(S0)\n" + rules;
  return engine::compile("main.vpl", program, with_split_brokers(), {.purpose = sema::Purpose::run}).plan;
}

inline MessageBatch batch_of(std::string_view connector, const catalog::SourcePlace& place,
                             const std::vector<std::string>& payloads) {
  std::vector<catalog::SourceMessage> messages;
  messages.reserve(payloads.size());
  for (const std::string& payload : payloads) messages.push_back({.payload = payload, .topic = "t"});
  MessageBatch batch;
  batch.encode(connector, first_event_ms * ns_per_ms, place, messages);
  return batch;
}

}  // namespace varpulis::live::testing
