#pragma once
#include <string>
#include <string_view>
#include <vector>

#include "base/mutex.h"
#include "base/secret.h"
#include "catalog/connector.h"

namespace varpulis::catalog {

/// Secrets with which connectors were opened. Messages of clients and servers can contain them, whatever we do ourselves. Any thread.
class KnownSecrets {
 public:
  /// Very short ones are passed over: hidden everywhere, they would make messages unreadable and protect nothing.
  void add(std::string_view secret);
  /// All that secret_parts() finds in them. `type` may be null.
  void add(const ConnectorDescriptor* type, const ConnectorSettings& settings);
  [[nodiscard]] bool empty() const;
  /// The text with `***` in their place, also where a longer text in base64 contains them, as `user:password` does in a header,
  /// and where an excerpt ends within one.
  [[nodiscard]] std::string hidden(std::string_view text) const;

 private:
  static constexpr std::size_t bytes_min = 4;
  mutable Mutex mutex_;
  std::vector<Secret> secrets_ VARPULIS_GUARDED_BY(mutex_);  // the longest first: one may contain another
  // What base64 makes of them, wherever they stand in the text that it encodes.
  std::vector<Secret> encoded_ VARPULIS_GUARDED_BY(mutex_);
};

}  // namespace varpulis::catalog
