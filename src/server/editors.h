#pragma once
// Editors that speak the Language Server Protocol over a WebSocket, a message of JSON-RPC in each of its messages.
#include <map>
#include <string>

#include "base/mutex.h"
#include "catalog/catalog.h"
#include "hosting/work_queue.h"
#include "server/call.h"

namespace varpulis::server {

/// Each editor has a language server of its own. Those work on threads of this, at which tenants take turns.
class Editors {
 public:
  static constexpr std::size_t connections_max = 16;                                           // of one tenant
  static constexpr std::size_t documents_max = 8, document_bytes_max = std::size_t{1} << 20U;  // of one editor
  static constexpr std::size_t waiting_max = 256, waiting_bytes_max = std::size_t{4} << 20U;   // its messages

  /// `catalog` outlives it. `version` is that of the program.
  Editors(const catalog::Catalog& catalog, std::string version) : catalog_(catalog), version_(std::move(version)) {}

  /// Makes a WebSocket of the call, or refuses it. `files`: as for outside_of_trial(). On the network thread.
  void open(const CallPtr& call, std::string files);
  /// Waits until nothing is being done for editors that have gone.
  void drain() { work_.drain(); }

 private:
  class Editor;
  [[nodiscard]] bool take_place(const std::string& owner);
  void leave_place(const std::string& owner);

  const catalog::Catalog& catalog_;
  const std::string version_;
  Mutex mutex_;
  std::map<std::string, std::size_t> connections_ VARPULIS_GUARDED_BY(mutex_);  // by tenant, with its sub-tenants
  hosting::WorkQueue work_{2};
};

}  // namespace varpulis::server
