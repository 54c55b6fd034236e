#include "apps/varpulis/input/reading_ahead.h"

#include <algorithm>
#include <filesystem>

#include "input/thread_pair.h"

namespace varpulis::app {

bool can_read_ahead(const Invocation& invocation, std::span<const std::string> paths) {
  const auto is_file = [](const std::string& path) {
    std::error_code error;
    return std::filesystem::is_regular_file(path, error);
  };
  // Small epochs would take longer from thread to thread than to read.
  constexpr std::int64_t events_min = 256;
  const bool has_small_epochs = invocation.has("batch-size") && invocation.integer("batch-size") < events_min;
  return invocation.integer("workers") > 1 && !has_small_epochs && std::ranges::all_of(paths, is_file);
}

Result<OpenInput> open_input(const codec::OpenReader& open, codec::BadRecords* bad_records, bool is_ahead) {
  const auto threads = is_ahead ? std::make_shared<codec::ThreadPair>() : nullptr;
  OpenInput input;
  VARPULIS_TRY(input.reader, is_ahead ? codec::open_read_ahead(open, bad_records, threads) : open(bad_records));
  if (is_ahead) input.offers = {threads, &threads->reading};
  return input;
}

void leave_thread_to_reader(engine::EngineOptions& engine, live::Deployment::Options& deployment, const plan::Plan& plan) {
  deployment.saves_aside = false;  // a copy of the process has one thread only
  // Patterns may cost far more than reading, which then mostly waits for them: they keep all threads.
  const auto has_pattern = [](const plan::Stage& stage) {
    return std::ranges::any_of(stage.operators, [](const catalog::BoundOperator& each) { return each.spec->pattern() != nullptr; });
  };
  if (std::ranges::none_of(plan.stages, has_pattern)) --engine.workers;
}

}  // namespace varpulis::app
