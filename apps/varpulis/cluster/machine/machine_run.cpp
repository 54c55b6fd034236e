#include "apps/varpulis/cluster/machine/machine_run.h"

#include <csignal>

#include <unistd.h>

#include "apps/varpulis/cluster/health/disk_space.h"
#include "apps/varpulis/cluster/members/member_file.h"
#include "cluster/scheduler.h"

namespace varpulis::app {
namespace {

constexpr std::int64_t machine_look_interval = 200 * ns_per_ms;
/// A child that gives up so soon has something wrong that the person who has started it can mend.
constexpr std::int64_t machine_start_time = 15 * ns_per_s;

}  // namespace

std::string invitation_text(const MachineFile& machine, const std::string& url) {
  return fmt::format(
      "On each further machine:\n  varpulis cluster join {}\nTo use the cluster:\n  export "
      "VARPULIS_SERVER={} VARPULIS_API_KEY={}\n",
      token_of(machine.cluster), url, machine.cluster.key);
}

Error start_anew(const std::string& folder, Session& session) {
  session.out.flush();
  session.error.flush();
  const std::string program = own_program_path(), option = "--state-dir=" + folder;
  // Until the new program watches it, the signal would end it.
  const auto handler = std::signal(SIGHUP, SIG_IGN);
  ::execl(program.c_str(), program.c_str(), "cluster", "start", option.c_str(), nullptr);
  const std::string cause = std::generic_category().message(errno);
  std::signal(SIGHUP, handler);
  return {ErrorCode::io, fmt::format("{} cannot be started: {}", program, cause)};
}

MachineRun::MachineRun(MachineFile machine, std::string folder, Clock& clock, Session& session)
    : machine_(std::move(machine)),
      folder_(std::move(folder)),
      clock_(clock),
      session_(session),
      began_at_(clock.now()),
      worker_(clock, children_.worker()) {
  if (machine_.node != 0) coordinator_.emplace(clock, children_.coordinator());
}

Result<void> MachineRun::go() {
  std::atomic<bool>* const restarts = session_.catch_hangup != nullptr ? &session_.catch_hangup() : nullptr;
  session_.out.write(fmt::format("{} runs {} at {}, with the folder {}\n", machine_.name,
                                 coordinator_ ? fmt::format("coordinator {} and a worker", machine_.node) : "a worker",
                                 machine_.address, folder_));
  session_.out.flush();
  Result<void> fine;
  std::string told;
  while (fine && !session_.interrupted) {
    if (restarts != nullptr && restarts->exchange(false)) {
      tell("all is started anew");
      stop_children();
      if (session_.interrupted) break;
      tell(start_anew(folder_, session_).message());
    }
    if (coordinator_) fine = look_after(*coordinator_);
    if (fine) fine = look_after(worker_);
    if (const Result<void> learned = learn_coordinators();
        !learned && std::exchange(told, learned.error().message()) != learned.error().message())
      tell("the addresses of the coordinators are not kept: " + told);
    static_cast<void>(clock_.wait_until(clock_.now() + machine_look_interval));
  }
  stop_children();
  return fine;
}

Result<void> MachineRun::look_after(EngineProcess& child) {
  const std::string news = child.notice_end();
  // A child that failed on a full disk is not misconfigured.
  was_disk_full_ = was_disk_full_ || !check_disk_space(folder_);
  if (!news.empty() && !was_disk_full_ && child.exit_code() != 0 && child.restarts() == 0 &&
      clock_.now() - began_at_ < machine_start_time)
    return Error(ErrorCode::unavailable, news + ", for the reason above");
  if (!news.empty()) tell(news + "; it is started again");
  if (const std::string more = child.look_after(); !more.empty()) tell(more);
  return {};
}

Result<void> MachineRun::learn_coordinators() {
  if (!coordinator_) return {};
  VARPULIS_TRY(MemberFile member, read_member_file(children_.member_folder()));
  if (!member.has_cluster() || member.is_replaced || member.members == machine_.cluster.coordinators) return {};
  const bool has_founded = machine_.cluster.coordinators.empty();
  MachineFile next = machine_;
  next.cluster.coordinators = std::move(member.members);
  VARPULIS_CHECK(write_machine_file(folder_, next));
  machine_ = std::move(next);
  coordinator_->set_arguments(children_.coordinator().arguments);
  worker_.set_arguments(children_.worker().arguments);
  if (!has_founded) return {};
  // The journal of a service is read by more people than may have the key.
  session_.out.write("\nThe cluster is founded. " +
                     (session_.environment("JOURNAL_STREAM") && !session_.out.is_terminal()
                          ? fmt::format("`varpulis cluster token --state-dir {}` says how to join it.\n", folder_)
                          : invitation_text(machine_, children_.url())) +
                     "\n");
  session_.out.flush();
  return {};
}

/// The worker first: its last checkpoints may go to the coordinator's nats-server.
void MachineRun::stop_children() {
  worker_.stop();
  if (coordinator_) coordinator_->stop();
}

void MachineRun::tell(const std::string& sentence) {
  session_.error.write(fmt::format("{}: {}\n", machine_.name, sentence));
  session_.error.flush();
}

}  // namespace varpulis::app
