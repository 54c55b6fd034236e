#pragma once
// One change of a pipeline at a time, though each takes several answers of the directory and the worker.
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <string>

#include "base/mutex.h"
#include "hosting/work_queue.h"

namespace varpulis::server {

/// Any thread.
class Turns {
 public:
  /// Lasts until its last copy is gone.
  using Turn = std::shared_ptr<const void>;
  using Change = std::function<void(const Turn& turn)>;

  /// `work` outlives this; changes that had to wait begin there.
  explicit Turns(hosting::WorkQueue& work);
  /// Changes that still wait are dropped. Turns may end later.
  ~Turns();
  Turns(const Turns&) = delete;
  Turns& operator=(const Turns&) = delete;

  /// Calls `change` now, or after the earlier ones of this id. It must not wait.
  void take(const std::string& id, Change change);
  /// Null: another change is under way.
  [[nodiscard]] Turn try_take(const std::string& id);

 private:
  struct Shared {
    Mutex mutex;
    hosting::WorkQueue* work VARPULIS_GUARDED_BY(mutex) = nullptr;
    std::map<std::string, std::deque<Change>> waiting VARPULIS_GUARDED_BY(mutex);  // an id is here while it has a turn
  };
  [[nodiscard]] static Turn turn_of(const std::shared_ptr<Shared>& shared, const std::string& id);
  static void pass_on(const std::shared_ptr<Shared>& shared, const std::string& id);

  const std::shared_ptr<Shared> shared_ = std::make_shared<Shared>();
};

}  // namespace varpulis::server
