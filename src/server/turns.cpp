#include "server/turns.h"

namespace varpulis::server {

Turns::Turns(hosting::WorkQueue& work) {
  const MutexLock lock(shared_->mutex);
  shared_->work = &work;
}

Turns::~Turns() {
  const MutexLock lock(shared_->mutex);
  shared_->work = nullptr;
}

Turns::Turn Turns::turn_of(const std::shared_ptr<Shared>& shared, const std::string& id) {
  return {shared.get(), [shared, id](const void* /*unowned*/) { pass_on(shared, id); }};
}

void Turns::pass_on(const std::shared_ptr<Shared>& shared, const std::string& id) {
  const MutexLock lock(shared->mutex);
  if (shared->work == nullptr) return;
  const auto queue = shared->waiting.find(id);
  if (queue->second.empty()) return static_cast<void>(shared->waiting.erase(queue));
  // Not here: the last copy of a turn may go under any lock.
  shared->work->add([shared, id, change = std::move(queue->second.front())] { change(turn_of(shared, id)); });
  queue->second.pop_front();
}

void Turns::take(const std::string& id, Change change) {
  {
    const MutexLock lock(shared_->mutex);
    const auto [queue, is_free] = shared_->waiting.try_emplace(id);
    if (!is_free) return queue->second.push_back(std::move(change));
  }
  change(turn_of(shared_, id));
}

Turns::Turn Turns::try_take(const std::string& id) {
  const MutexLock lock(shared_->mutex);
  return shared_->waiting.try_emplace(id).second ? turn_of(shared_, id) : nullptr;
}

}  // namespace varpulis::server
