#include "apps/varpulis/run/run_state.h"

#include <chrono>
#include <random>

#include "apps/varpulis/cli/version.h"
#include "apps/varpulis/run/run_options.h"

namespace varpulis::app {

std::vector<Option> state_options() {
  return {
      directory_option("state-dir",
                       "Directory for checkpoints and the journal of connector input, used for crash recovery. Whether "
                       "a crash can lose or duplicate data "
                       "depends on the source, the sink and --durability; `varpulis explain` shows the guarantee. Bad "
                       "records are stored there in "
                       "dead-letters.jsonl, unless --dead-letter is set")
          .or_variable("VARPULIS_STATE_DIR"),
      choice_option(
          "durability", "WHEN", {"sync", "interval", "none"},
          "When to acknowledge source messages (with --state-dir). sync: after fsync; interval: after a group commit "
          "every 10 ms; none: on "
          "receipt, so a crash loses the messages since the last checkpoint unless the source can reread them")
          .or_default("sync"),
  };
}

std::string dead_letter_path(const Invocation& invocation) {
  if (invocation.has("dead-letter") || !invocation.has("state-dir")) return invocation.text("dead-letter");
  return invocation.text("state-dir") + std::string(live::dead_letters_name);
}

codec::DeadLetterOptions dead_letter_options(const Invocation& invocation) {
  codec::DeadLetterOptions options;
  if (invocation.has("dead-letter") || !invocation.has("state-dir")) return options;
  options.date = [] { return std::chrono::nanoseconds(std::chrono::system_clock::now().time_since_epoch()).count(); };
  options.bytes_max = codec::DeadLetterFile::state_bytes_max;
  return options;
}

Result<std::unique_ptr<live::StateFolder>> open_state(const Invocation& invocation, const ProgramText& program,
                                                      bool is_live, Clock& clock, Session& session) {
  const bool has_state_dir = invocation.has("state-dir");
  live::StateFolder::Options options{.folder = invocation.text(has_state_dir ? "state-dir" : "checkpoint-dir"),
                                     .is_live = is_live,
                                     .keeps_messages = has_state_dir && invocation.text("durability") != "none",
                                     .release = version_line(),
                                     .tell = teller_of(session)};
  if (options.folder.empty()) return std::unique_ptr<live::StateFolder>();
  if (invocation.gave("state-dir") && invocation.gave("checkpoint-dir")) {
    return Error(ErrorCode::invalid_argument,
                 "--state-dir and --checkpoint-dir cannot be used together. Hint: use only --state-dir, which also "
                 "stores checkpoints");
  }
  if (invocation.text("durability") == "interval") options.sync_interval = std::chrono::milliseconds(10);
  if (has_state_dir) {
    options.chance = [] {
      std::random_device device;
      return std::uniform_int_distribution<std::uint64_t>()(device);
    };
  }
  VARPULIS_TRY(const live::ProgramFiles version, is_live ? version_of(program, session) : live::ProgramFiles());
  return live::StateFolder::open(std::move(options), version, clock);
}

}  // namespace varpulis::app
