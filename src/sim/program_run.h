#pragma once
// A live::Instance on a fiber of its own. It stands for hosting::Program, which needs threads and files.
#include <deque>

#include "hosting/alert_collector.h"
#include "hosting/forwarded_request.h"
#include "hosting/runner.h"
#include "journal/shared_journal.h"
#include "letters/letter_journal.h"
#include "live/input_watch.h"
#include "live/instance.h"
#include "sim/programs.h"
#include "sim/state_folder.h"
#include "sim/worker_tasks.h"

namespace varpulis::sim {

/// What the programs of a worker use. All of it outlives them.
struct Premises {
  Process& process;
  StateFolder& folder;
  journal::Journal& journal;
  journal::SharedJournal& shared;
  Plans& plans;
  const live::InputWatch& leader_watch;
  WorkerTasks& tasks;
  const bool& has_idle_clock;
  hosting::AlertOutlet& alerts;
  const bool& lacks_memory;
};

/// The entry with which a start from that checkpoint, as a StateFolder has it, begins.
[[nodiscard]] std::uint64_t first_entry_of(std::string_view checkpoint);

class ProgramRun final : public std::enable_shared_from_this<ProgramRun> {
 public:
  template <typename T>
  using Done = cluster::Done<T>;

  [[nodiscard]] static std::shared_ptr<ProgramRun> start(const Premises& premises, hosting::Assignment program,
                                                         bool is_standby);
  ~ProgramRun();

  [[nodiscard]] const hosting::Status& status() const { return status_; }
  [[nodiscard]] const hosting::Assignment& program() const { return program_; }
  /// That its sink lacks. It runs.
  [[nodiscard]] bool holds_rows() const { return instance_->is_held_up(); }
  /// Of the running version.
  [[nodiscard]] std::size_t partitions() const { return tasks_.count; }
  /// As the engine reports it.
  [[nodiscard]] std::size_t task_count() const { return task_count_; }
  void wake() { woken_->raise(); }
  void take(const hosting::ForwardedRequest& request, Done<hosting::Taken> done);
  void when_started(Done<hosting::Recovery> started);
  void reload(const hosting::Assignment& version, hosting::Runner::Keep keep, Done<void> done);
  /// Of a standby.
  void follow(std::uint64_t position);
  [[nodiscard]] bool has_followed() const { return !to_follow_; }

  // These wait.
  /// With a last checkpoint.
  void pause();
  void end();
  [[nodiscard]] Result<void> begin_move();
  [[nodiscard]] Result<std::uint64_t> position();
  [[nodiscard]] Result<live::Handover> hand_over();
  [[nodiscard]] Result<void> take_over(const live::Handover& handover);

 private:
  using State = hosting::Status::State;
  class Checkpoints;
  class AlertSink;
  struct Request {
    std::uint64_t last = 0;  // as Intake::take() gives it
    Done<hosting::Taken> done;
  };

  ProgramRun(const Premises& premises, hosting::Assignment program, bool is_standby);
  void live();
  [[nodiscard]] Result<void> open();
  [[nodiscard]] Result<void> resume();
  /// As in hosting::Program.
  [[nodiscard]] std::optional<std::int64_t> check_tasks(std::optional<std::int64_t> due);
  /// Gives the moment of the next one; none: when it is woken.
  [[nodiscard]] Result<std::optional<std::int64_t>> step();
  void between_steps(std::function<void()> work);
  template <typename T, typename Work>
  [[nodiscard]] Result<T> ask(const Work& work);
  [[nodiscard]] Result<void> check_running() const;
  [[nodiscard]] Result<void> change_to(const hosting::Assignment& version, const hosting::Runner::Keep& keep);
  void await_answers(std::int64_t time);
  void answer_up_to(std::uint64_t read);
  void flush_alerts();
  void stop(const Error& cause);

  const Premises premises_;
  Process& process_;
  hosting::Assignment program_;
  const std::shared_ptr<cluster::Signal> woken_;
  hosting::Status status_;
  bool takes_requests_, is_pausing_ = false, ends_ = false, has_ended_ = false;
  std::optional<Error> refusal_;  // of new requests, at the memory limit
  std::optional<std::uint64_t> to_follow_;
  std::deque<std::function<void()>> asked_;
  std::deque<Request> requests_;
  Done<hosting::Recovery> started_;
  std::shared_ptr<journal::ProgramJournal> journal_;
  std::unique_ptr<Checkpoints> checkpoints_;
  std::optional<letters::LetterJournal> letters_;
  std::optional<hosting::AlertCollector> alerts_;
  std::unique_ptr<AlertSink> results_;
  hosting::TaskSet tasks_;
  std::size_t task_count_ = 0;
  std::unique_ptr<live::Instance> instance_;
};

}  // namespace varpulis::sim
