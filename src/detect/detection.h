#pragma once
// Many rules over the same events in one reading pass: each rule file has an engine, and all of them get the same decoded epochs.
#include <functional>
#include <memory>

#include "detect/alert.h"
#include "detect/rule_files.h"
#include "live/deployment.h"
#include "os/thread_pool.h"

namespace varpulis::detect {

class Detection {
 public:
  using AlertUse = std::function<void(const Alert& alert, std::size_t file)>;
  struct Options {
    engine::EngineOptions engine;    // of each rule file; `workers` is ignored
    bool shows_origins = false;      // alerts that stem from a match say so; the programs must be compiled to record matches
    std::shared_ptr<os::ThreadPool> pool = nullptr;  // null: one thread; alerts do not depend on it
    bool starts_threads = false;  // false: the pool is used only after other work has started its threads
    engine::EpochSize epoch_size = engine::EpochSize::for_streams(1);  // of all rule files together
  };
  struct Callbacks {
    AlertUse alert;
    std::function<bool()> is_interrupted = [] { return false; };  // true counts as the end of the input
    std::function<bool()> wants_alerts = [] { return true; };     // false abandons the pass
    std::function<void(std::uint64_t events)> progress = [](std::uint64_t) {};
  };
  struct Pass {
    std::uint64_t events = 0;
    bool interrupted = false;
  };

  /// `files` outlives the detection.
  Detection(const std::vector<RuleFile>& files, const Options& options);
  ~Detection();

  /// Reads to the end of the input, or until a callback stops it. Once only.
  /// Alerts come in the order of (position, deadline, rule file); of an input that fails, those before the error.
  [[nodiscard]] Result<Pass> run(codec::EventReader& reader, const Callbacks& callbacks);

  struct Count {
    std::size_t file;
    std::string_view rule;  // of RuleFile::rules
    std::uint64_t alerts;
  };
  /// What became of each rule: by file, then in declaration order.
  [[nodiscard]] std::vector<Count> counts() const;
  [[nodiscard]] engine::Statistics statistics(std::size_t file) const;
  /// What rules could not take or did not send, and what they warned of: one line each, by rule file.
  [[nodiscard]] std::vector<std::string> losses() const;
  [[nodiscard]] std::vector<std::string> warnings() const;

 private:
  class RuleRun;
  class Merge;

  const std::vector<RuleFile>& files_;
  std::vector<std::unique_ptr<RuleRun>> runs_;  // by file
  std::unique_ptr<Merge> merge_;
  std::unique_ptr<live::Deployment> deployment_;
};

}  // namespace varpulis::detect
