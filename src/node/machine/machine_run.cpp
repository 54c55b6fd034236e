#include "node/machine/machine_run.h"

#include "cluster/scheduler.h"
#include "node/directory.h"
#include "node/members/member.h"

namespace varpulis::node {

Error start_anew(const std::string& folder) {
  const std::string program = own_program_path();
  const std::string cause = os::replace_process(program, {"cluster", "start", "--state-dir=" + folder}).message();
  return {ErrorCode::io,
          fmt::format("cannot restart {}: {}. Hint: check the executable, then run `varpulis cluster start`", program,
                      cause)};
}

MachineRun::MachineRun(MachineFile machine, Trust trust, std::string folder, const Foreground& process)
    : machine_(std::move(machine)),
      trust_(std::move(trust)),
      folder_(std::move(folder)),
      process_(process),
      began_at_(process.clock.now()),
      worker_(process.clock, children_.worker()) {
  if (machine_.node != 0) coordinator_.emplace(process.clock, children_.coordinator());
}

Result<void> MachineRun::go(std::atomic<bool>* restarts, const Announce& announce) {
  constexpr std::int64_t machine_look_interval = 200 * ns_per_ms;
  process_.log(false, fmt::format("{} runs {} at {}, with state directory {}", machine_.name,
                                  coordinator_ ? fmt::format("coordinator {} and a worker", machine_.node) : "a worker",
                                  machine_.address, folder_));
  Result<void> fine;
  std::string told;
  while (fine && !process_.interrupted) {
    if (restarts != nullptr && restarts->exchange(false)) {
      tell("restarting all processes of this node");
      stop_children();
      if (process_.interrupted) break;
      tell(start_anew(folder_).message());
    }
    if (coordinator_) fine = look_after(*coordinator_);
    if (fine) fine = look_after(worker_);
    Result<void> updated = learn_coordinators();
    if (Result<void> followed = follow_trust(); updated) updated = std::move(followed);
    if (updated && must_announce_ && agent_ && agent_->has_acknowledged()) {
      updated = announce(machine_);
      must_announce_ = !updated;
    }
    if (!updated && std::exchange(told, updated.error().message()) != updated.error().message())
      tell("cannot update the state of this node (retrying automatically): " + told);
    process_.pause(machine_look_interval);
  }
  stop_children();
  return fine;
}

Result<void> MachineRun::look_after(EngineProcess& child) {
  // A child that gives up so soon has something wrong that the person who has started it can mend.
  constexpr std::int64_t machine_start_time = 15 * ns_per_s;
  const std::string news = child.notice_end();
  // A child that failed on a full disk is not misconfigured.
  was_disk_full_ = was_disk_full_ || !check_disk_space(folder_);
  if (!news.empty() && !was_disk_full_ && child.exit_code() != 0 && child.restarts() == 0 &&
      process_.clock.now() - began_at_ < machine_start_time)
    return Error(ErrorCode::unavailable, news + "; see the error above");
  if (!news.empty()) tell(news + "; restarting");
  if (const std::string more = child.look_after(); !more.empty()) tell(more);
  return {};
}

Result<void> MachineRun::learn_coordinators() {
  if (!coordinator_) return {};
  VARPULIS_TRY(MemberFile member, read_member_file(children_.member_folder()));
  if (!member.has_cluster() || member.is_replaced || member.members == machine_.cluster.coordinators) return {};
  MachineFile next = machine_;
  next.cluster.coordinators = std::move(member.members);
  VARPULIS_CHECK(write_machine_file(folder_, next));
  machine_ = std::move(next);
  coordinator_->set_arguments(children_.coordinator().arguments);
  worker_.set_arguments(children_.worker().arguments);
  return {};
}

Result<void> MachineRun::follow_trust() {
  if (machine_.cluster.coordinators.empty()) return {};
  if (!agent_) agent_.emplace(process_, machine_, folder_, children_.member_folder(), trust_);
  for (const std::string& message : agent_->take_messages()) tell(message);
  trust_ = agent_->applied();
  if (trust_.secret == machine_.cluster.secret) return {};
  MachineFile next = machine_;
  next.cluster.secret = trust_.secret;
  VARPULIS_CHECK(write_machine_file(folder_, next));
  machine_ = std::move(next);
  return {};
}

/// The worker first: its last checkpoints may go to the coordinator's nats-server.
void MachineRun::stop_children() {
  agent_.reset();
  worker_.stop();
  if (coordinator_) coordinator_->stop();
}

Result<void> request_restart(bool is_dry_run) {
  const os::ProcessId parent = os::parent_process_id();
  if (std::ranges::count(os::environment(), fmt::format("VARPULIS_WATCHED_BY={}", parent)) == 0)
    return Error(ErrorCode::unsupported,
                 "the process is not supervised by `varpulis cluster start`, so it cannot restart automatically");
  if (const std::error_code error = is_dry_run ? std::error_code() : os::send_signal(parent, os::Signal::reload))
    return Error(ErrorCode::io, "cannot signal the `varpulis cluster start` process: " + error.message());
  return {};
}

}  // namespace varpulis::node
