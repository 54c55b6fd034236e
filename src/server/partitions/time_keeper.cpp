#include "server/partitions/time_keeper.h"

#include "live/peer_marks.h"
#include "server/partitions/pending_reply.h"
#include "server/partitions/task_clocks.h"

namespace varpulis::server {

class TimeKeeper::Pipeline {
 public:
  Pipeline(hosting::Worker& worker, const tenancy::Program& program)
      : worker_(worker), clocks_(program.partitioning.count, program.partitioning.is_hashed) {
    for (std::uint32_t i = 0; i < program.partitioning.count; ++i)
      tasks_.push_back({.index = i, .id = hosting::task_id(program.id, i)});
  }

  void collect(std::int64_t now) {
    for (Task& task : tasks_) {
      if (const auto taken = task.delivery.take(); taken && taken->ok()) clocks_.note_delivered(task.index, task.marks);
      const auto progress = task.progress.take();
      if (!progress) continue;
      if (progress->ok()) send(task, clocks_.note_progress(task.index, **progress));
      else clocks_.note_unreachable(task.index, now, false);
    }
  }

  void begin_round(std::int64_t now) {
    std::vector<Task*> reachable;
    for (Task& task : tasks_) {
      const std::optional<hosting::Status> status = worker_.status(task.id);
      // A call to its former worker may take long to fail.
      if (status && std::exchange(task.run, status->run) != status->run) task.progress.abandon();
      if (status && status->state == hosting::Status::State::running && !task.progress.is_expected())
        reachable.push_back(&task);
      else clocks_.note_unreachable(task.index, now, status && !status->is_active());
    }
    clocks_.begin_round(now, worker_.shortage().disk.has_value());
    for (Task* const task : reachable)
      worker_.call(hosting::TaskProgressCall{task->id, clocks_.begin_call(task->index)}, task->progress.expect());
  }

 private:
  struct Task {
    std::uint32_t index = 0;
    std::string id;
    std::uint64_t run = 0;
    PendingReply<Result<hosting::TaskProgress>> progress = {};
    PendingReply<Result<hosting::Taken>> delivery = {};
    TaskClocks::Marks marks = {};  // of that delivery
  };

  void send(Task& task, TaskClocks::Marks marks) {
    if (marks.empty() || task.delivery.is_expected()) return;
    task.marks = std::move(marks);
    std::vector<std::string> elements;
    elements.reserve(task.marks.size());
    for (const auto& [time, type] : task.marks) elements.push_back(live::request_mark(type, EventTime{time}));
    worker_.take(task.id, std::vector<std::string_view>(elements.begin(), elements.end()), {}, task.delivery.expect(),
                 nullptr);
  }

  hosting::Worker& worker_;
  TaskClocks clocks_;
  std::vector<Task> tasks_;
};

TimeKeeper::TimeKeeper(hosting::Worker& worker, const tenancy::Directory& directory, Clock& clock)
    : worker_(worker), directory_(directory), clock_(clock) {}

TimeKeeper::~TimeKeeper() = default;

void TimeKeeper::poll() {
  const std::int64_t now = clock_.now();
  const bool is_due = now >= next_round_at_;
  if (is_due || !pipelines_.empty()) update_pipelines();
  for (const auto& [key, pipeline] : pipelines_) {
    pipeline->collect(now);
    if (is_due) pipeline->begin_round(now);
  }
  if (is_due) next_round_at_ = clock_.now() + TaskClocks::round_interval;
}

void TimeKeeper::update_pipelines() {
  auto former = std::exchange(pipelines_, {});
  directory_.read([&](const tenancy::Contents& contents) {
    for (const std::string& id : contents.partitioned) {
      const std::shared_ptr<const tenancy::Program> program = contents.programs.find(id);
      if (!program->partitioning.is_independent || program->partitioning.count == 1 || program->is_stopped) continue;
      const std::pair key(id, program->number);
      if (auto known = former.extract(key)) pipelines_.insert(std::move(known));
      else pipelines_.emplace(key, std::make_unique<Pipeline>(worker_, *program));
    }
  });
}

}  // namespace varpulis::server
