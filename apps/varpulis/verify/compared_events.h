#pragma once
// The events of `compare`, `plan`, `chaos` and `verify`, which are read many times: files, standard input, or a recording.
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "apps/varpulis/input/program_file.h"
#include "compare/comparison.h"
#include "library/run_clock.h"
#include "replay/recording.h"

namespace varpulis::app {

/// How events are read and programs run, and `--ignore`.
[[nodiscard]] std::vector<Option> with_comparison_options(std::vector<Option> own);

class ComparedEvents final : codec::BadRecords {
 public:
  /// `paths`: files, where `-` is standard input, or one recording. The session outlives the result.
  [[nodiscard]] static Result<std::unique_ptr<ComparedEvents>> open(const std::vector<std::string>& paths,
                                                                    const Invocation& invocation, Session& session);
  ComparedEvents(Invocation invocation, Session& session);

  /// The program in a file, or that of the recording where the path names one. Its findings are printed; errors: it has
  /// some. This outlives the result.
  [[nodiscard]] Result<whynot::Case> program(const std::string& path);
  [[nodiscard]] const compare::Setup& setup() const { return setup_; }
  /// Prints what there is to say about the input after a whole run, each thing once.
  [[nodiscard]] compare::RunWatcher teller();

 private:
  [[nodiscard]] Result<void> open_recording(const std::string& path);
  [[nodiscard]] Result<void> add_file(const std::string& path);
  [[nodiscard]] Result<std::unique_ptr<codec::EventReader>> reader(const plan::Plan& plan);
  void add(const codec::BadRecord& record) override;
  void tell(std::string_view kind, const std::string& text);

  Invocation invocation_;
  Session& session_;
  RunClock clock_;
  std::vector<codec::ReaderOptions> inputs_;  // of a recording one, for its messages
  std::unique_ptr<replay::Recording> recording_;
  std::shared_ptr<const plan::Plan> recorded_plan_;
  std::vector<codec::InputPlace> start_;  // of a recording that began with a state
  compare::Setup setup_;
  std::string first_bad_record_;
  std::set<std::string> told_;
};

}  // namespace varpulis::app
