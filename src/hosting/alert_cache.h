#pragma once
#include "base/mutex.h"
#include "hosting/alert_view.h"

namespace varpulis::hosting {

/// The same on every node, and after a move or restore.
[[nodiscard]] std::string alert_group_id(std::string_view pipeline, std::string_view rule, std::string_view key);

/// A node's copy of the AlertView, which pipelines read without waiting for the store. Thread-safe.
class AlertCache {
 public:
  using Silences = std::shared_ptr<const std::vector<Silence>>;

  [[nodiscard]] AlertViewRequest request();
  /// `view` answers `request`, and reflects all alerts up to `sequence` (AlertQueue::added()).
  void update(const AlertViewRequest& request, AlertView view, std::uint64_t sequence);

  /// Null: the tenant has none. Some may have expired.
  [[nodiscard]] Silences silences(const std::string& tenant) const;
  /// The pipeline's sent groups are requested as long as the result lives.
  [[nodiscard]] std::shared_ptr<const void> follow(const std::string& pipeline);
  [[nodiscard]] catalog::AlertSnapshot snapshot(const std::string& pipeline) const;
  /// Empty until the server's URL is known.
  [[nodiscard]] std::string link(std::string_view pipeline, std::string_view rule, std::string_view key) const;

 private:
  struct Followed {
    std::weak_ptr<const void> followers;
    std::string version;
    catalog::AlertSnapshot snapshot;
  };

  mutable Mutex mutex_;
  std::string server_url_ VARPULIS_GUARDED_BY(mutex_);
  std::string silences_version_ VARPULIS_GUARDED_BY(mutex_);
  std::map<std::string, Silences> silences_ VARPULIS_GUARDED_BY(mutex_);  // by tenant
  std::map<std::string, Followed> followed_ VARPULIS_GUARDED_BY(mutex_);  // by pipeline
};

}  // namespace varpulis::hosting
