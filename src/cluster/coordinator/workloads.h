#pragma once
// What each machine ought to run, and the requests of workers that wait for that to change.
#include <map>
#include <set>

#include "base/mutex.h"
#include "cluster/coordinator/view.h"

namespace varpulis::cluster {

/// Any thread. Changes reach the workers with the next answer().
class Workloads {
 public:
  /// The models of the tenant that a text names.
  using ModelsOf = std::function<std::vector<ModelFile>(const std::string& tenant, const std::string& source)>;

  explicit Workloads(std::uint64_t term) : term_(term) {}

  // What the directory does not have, since it ends with the request that has asked for it.
  /// `number` 0 takes it back.
  void propose(const std::string& program, std::uint64_t number, std::string source);
  void set_new_attempt(const std::string& program, bool is_new_attempt);
  void set_followed(std::vector<std::string> owners);
  void set_stream_full(bool is_full);
  [[nodiscard]] bool is_stream_full() const;

  /// As Uplink::await_workload(). `end`: when it is answered in any case.
  void await(const std::string& machine, std::string known, std::int64_t end, Done<std::optional<Workload>> done);
  /// Those that wait, for answer(): a view that is taken after this call is newer than all that they have had.
  struct Request {
    std::string machine, known;
    std::int64_t end = 0;
    Done<std::optional<Workload>> done;
  };
  [[nodiscard]] std::vector<Request> take_requests();
  /// Requests without news wait on.
  void answer(std::vector<Request> requests, const View& view, const ModelsOf& models_of, std::int64_t now);
  /// Refuses all, from now on.
  void close();

 private:
  [[nodiscard]] Workload workload_of(const std::string& machine, const std::vector<const PlacementView*>& placements,
                                     const View& view, const ModelsOf& models_of) const;

  const std::uint64_t term_;
  mutable Mutex mutex_;
  std::map<std::string, std::pair<std::uint64_t, std::string>> proposals_ VARPULIS_GUARDED_BY(mutex_);  // by program
  std::set<std::string> new_attempts_ VARPULIS_GUARDED_BY(mutex_);
  std::vector<std::string> followed_ VARPULIS_GUARDED_BY(mutex_);
  bool is_stream_full_ VARPULIS_GUARDED_BY(mutex_) = false, is_closed_ VARPULIS_GUARDED_BY(mutex_) = false;
  std::vector<Request> requests_ VARPULIS_GUARDED_BY(mutex_);
};

}  // namespace varpulis::cluster
