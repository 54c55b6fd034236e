#include "server/partitions/task_gateway.h"

#include "hosting/task_input.h"

namespace varpulis::server {
namespace {

constexpr std::int64_t recompile_interval = 5 * ns_per_s;

bool needs_splitting(const std::shared_ptr<const tenancy::Program>& program) {
  return program && program->partitioning.is_hashed && !tenancy::is_task(program->id);
}

}  // namespace

TaskGateway::Input TaskGateway::open(const tenancy::Program& program) const {
  const Compiler::Compiled compiled = compiler_.compile(program.tenant, program.name, program.source);
  if (!compiled.plan) {
    return Error(ErrorCode::unavailable,
                 fmt::format("cannot divide the events of {} by key, because its program does not compile on this "
                             "node. Hint: check that the node has the program's files and credential profiles",
                             program.name));
  }
  return hosting::TaskInput::open(
      *compiled.plan, program.partitioning.count,
      [&inner = inner_, id = program.id](std::uint32_t task, const auto& events, const auto& keys, auto done) {
        inner.take(hosting::task_id(id, task), events, keys, std::move(done), nullptr);
      });
}

TaskGateway::Input TaskGateway::input_of(const std::shared_ptr<const tenancy::Program>& program) {
  const MutexLock lock(mutex_);
  if (const auto found = entries_.find(program->id); found != entries_.end()) {
    const auto before = std::exchange(found->second.program, program);
    if (before == program || (before->number == program->number && before->source == program->source))
      return found->second.input;
  }
  Entry entry{.program = program, .input = open(*program), .opened_at = clock_.now()};
  return entries_.insert_or_assign(program->id, std::move(entry)).first->second.input;
}

bool TaskGateway::can_route(const std::shared_ptr<const tenancy::Program>& program) {
  return !needs_splitting(program) || input_of(program).ok();
}

void TaskGateway::take(std::string_view id, const std::vector<std::string_view>& events, const live::RequestKeys& keys,
                       std::function<void(Result<hosting::Taken>)> done, const hosting::Lend& lend) {
  const std::shared_ptr<const tenancy::Program> program = directory_.program(id);
  if (!needs_splitting(program)) return inner_.take(id, events, keys, std::move(done), lend);
  const Input input = input_of(program);
  if (!input) return done(input.error());
  (*input)->take(events, keys, {clock_.date()}, std::move(done));
}

void TaskGateway::poll() {
  std::vector<std::shared_ptr<hosting::TaskInput>> running;
  {
    const MutexLock lock(mutex_);
    std::erase_if(entries_, [&](const auto& each) {
      const auto& [id, entry] = each;
      const std::shared_ptr<const tenancy::Program> now = directory_.program(id);
      // A restored pipeline has a new number, and must not get the time of the state that it replaced.
      if (!now || now->number != entry.program->number) return true;
      if (!entry.input) return clock_.now() - entry.opened_at > recompile_interval;
      if (!now->is_stopped) running.push_back(*entry.input);
      return false;
    });
  }
  for (const std::shared_ptr<hosting::TaskInput>& input : running) input->send_marks();
}

}  // namespace varpulis::server
