#pragma once
// `--workers` over files: one of the threads reads them while the others run the program.
#include <span>
#include <string>

#include "apps/varpulis/cli/command_line.h"
#include "codec/work_offer.h"
#include "engine/engine.h"
#include "input/read_ahead.h"
#include "live/deployment.h"

namespace varpulis::app {

/// Whether a thread of its own may read these inputs: more than one was asked for, and none of the inputs can pause, and epochs are not small.
[[nodiscard]] bool can_read_ahead(const Invocation& invocation, std::span<const std::string> paths);
struct OpenInput {
  std::unique_ptr<codec::EventReader> reader;
  std::shared_ptr<codec::WorkOffer> offers;  // to the thread that reads ahead; null: there is none
};
/// `open` as it is, or ahead.
[[nodiscard]] Result<OpenInput> open_input(const codec::OpenReader& open, codec::BadRecords* bad_records,
                                           bool is_ahead);
/// What reading ahead leaves to the engine and to checkpoints.
void leave_thread_to_reader(engine::EngineOptions& engine, live::Deployment::Options& deployment, const plan::Plan& plan);

}  // namespace varpulis::app
