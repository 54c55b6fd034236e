#include "server/health/history_store.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "base/hinted_message.h"
#include "cluster/wire.h"
#include "journal/small_objects.h"

namespace varpulis::server {
namespace {

constexpr const char* health_history_object = "health-history";

}  // namespace

Result<void> HealthHistoryStore::open(std::shared_ptr<journal::ObjectStore> objects) {
  objects_ = std::move(objects);
  due_at_ = clock_.now() + interval_min;
  const Result<std::string> bytes = journal::read_object(*objects_, health_history_object);
  if (!bytes) return bytes.error().code() == ErrorCode::not_found ? Result<void>() : Result<void>(bytes.error());
  Result<PipelineHistories> loaded = cluster::wire_value<PipelineHistories>(*bytes);
  if (!loaded) {
    return Error(ErrorCode::invalid_data, fmt::format("{} is corrupt or truncated. Hint: check the disk for errors",
                                                      objects_->place_of(health_history_object)));
  }
  numbers_.restore(std::move(*loaded));
  return {};
}

Result<void> HealthHistoryStore::save() {
  PipelineHistories all = numbers_.histories();
  std::erase_if(all, [this](const auto& each) { return !directory_.program(each.first); });
  std::string bytes = cluster::wire_bytes(all);
  if (bytes == saved_ || (all.empty() && saved_.empty())) return {};
  if (bytes.size() > bytes_max) {
    return Error(ErrorCode::invalid_argument,
                 fmt::format("it has {} bytes, but the limit is {}. Hint: set `expect_every` on important sources",
                             bytes.size(), bytes_max));
  }
  VARPULIS_CHECK(journal::write_object(*objects_, health_history_object, bytes));
  saved_ = std::move(bytes);
  return {};
}

std::string HealthHistoryStore::poll() {
  if (objects_ && clock_.now() >= due_at_) {
    due_at_ = INT64_MAX;
    work_.add([this] {
      const Result<void> outcome = save();
      if (const bool was_failing = std::exchange(is_failing_, !outcome); !outcome && !was_failing) {
        const MutexLock lock(mutex_);
        warning_ = "cannot save the health history, so a restart may hide a silent source: " +
                   with_default_hint(outcome.error().message(), "check the free space and permissions of --state-dir");
      }
      due_at_ = clock_.now() + std::max<std::int64_t>(interval_min, std::ssize(saved_) / bytes_per_s * ns_per_s);
    });
  }
  const MutexLock lock(mutex_);
  return std::exchange(warning_, {});
}

}  // namespace varpulis::server
