#pragma once
// Named objects that are written whole: the files of a folder, or the objects of S3 below a prefix.
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"

namespace varpulis::journal {

/// For one thread, which may wait. Errors: `not_found` where an object is not there.
class ObjectStore {
 public:
  /// Gives the next bytes; none: that was all.
  using Source = std::function<Result<std::string>()>;
  using Sink = std::function<Result<void>(std::string_view bytes)>;

  virtual ~ObjectStore() = default;

  /// It has its name only once it is whole and durable.
  [[nodiscard]] virtual Result<void> write(const std::string& name, const Source& source) = 0;
  [[nodiscard]] virtual Result<void> read(const std::string& name, const Sink& sink) = 0;
  [[nodiscard]] virtual Result<std::vector<std::string>> names() = 0;
  [[nodiscard]] virtual Result<void> remove(const std::string& name) = 0;
  /// A folder, where it is one and has nothing.
  virtual void remove_if_empty() {}
  /// For people.
  [[nodiscard]] virtual std::string place_of(const std::string& name) const = 0;
};

}  // namespace varpulis::journal
