#include "engine/linked_tasks.h"

#include "engine/task_settings.h"

namespace varpulis::engine {
namespace {

class InProcessLink final : public TaskLink {
 public:
  explicit InProcessLink(const TaskSpec& spec) : task_(PartitionTask::open(spec, {})) {}
  void send(std::string request) override { reply_ = task_ ? (*task_)->handle(request) : task_.error(); }
  [[nodiscard]] Result<std::string> receive() override { return std::move(reply_); }

 private:
  Result<std::unique_ptr<PartitionTask>> task_;
  Result<std::string> reply_ = std::string();  // the engine has at most one request outstanding
};

class LinkChannel final : public runtime::TaskChannel {
 public:
  LinkChannel(TaskSpec spec, TaskLinker* linker) {
    for (; spec.index < spec.count; ++spec.index) {
      if (linker == nullptr) links_.push_back(std::make_unique<InProcessLink>(spec));
      else links_.push_back(linker->link(spec));
    }
  }
  [[nodiscard]] std::uint32_t count() const override { return static_cast<std::uint32_t>(links_.size()); }
  void send(std::uint32_t task, std::string request) override { links_[task]->send(std::move(request)); }
  [[nodiscard]] Result<std::string> receive(std::uint32_t task) override { return links_[task]->receive(); }

 private:
  std::vector<std::unique_ptr<TaskLink>> links_;
};

}  // namespace

std::unique_ptr<runtime::TaskSet> link_tasks(const std::shared_ptr<const plan::Plan>& plan,
                                             const runtime::GraphOptions& options, std::uint32_t count,
                                             TaskLinker* linker) {
  plan::TaskSplit split = plan::task_split(*plan);
  if (split.regions.empty()) return nullptr;
  TaskSpec first{.plan = plan, .index = 0, .count = count, .settings = task_settings(*plan, options)};
  return std::make_unique<runtime::TaskSet>(std::move(split), std::make_unique<LinkChannel>(std::move(first), linker));
}

}  // namespace varpulis::engine
