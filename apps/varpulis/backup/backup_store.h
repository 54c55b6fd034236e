#pragma once
// Where backups lie: in a folder, or in S3.
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "apps/varpulis/cli/command_line.h"
#include "base/result.h"

namespace varpulis::connect {
class S3Store;
}

namespace varpulis::app {

class BackupStore {
 public:
  /// Gives the next bytes; none: that was all.
  using Source = std::function<Result<std::string>()>;
  using Sink = std::function<Result<void>(std::string_view bytes)>;

  virtual ~BackupStore() = default;

  /// It has its name only once it is whole and durable.
  [[nodiscard]] virtual Result<void> write(const std::string& name, const Source& source) = 0;
  [[nodiscard]] virtual Result<void> read(const std::string& name, const Sink& sink) = 0;
  [[nodiscard]] virtual Result<std::vector<std::string>> names() = 0;
  [[nodiscard]] virtual Result<void> remove(const std::string& name) = 0;
  /// For people.
  [[nodiscard]] virtual std::string place_of(const std::string& name) const = 0;
};

/// Behind the name of a file that is being written.
inline constexpr std::string_view unfinished_suffix = ".part";

[[nodiscard]] std::unique_ptr<BackupStore> folder_store(std::string folder);
/// `prefix` is empty, or ends with `/`.
[[nodiscard]] std::unique_ptr<BackupStore> bucket_store(std::unique_ptr<connect::S3Store> bucket, std::string name,
                                                        std::string prefix);

/// `place` is a folder, or `s3://BUCKET/PREFIX` with what s3_option() and the environment say.
[[nodiscard]] Result<std::unique_ptr<BackupStore>> open_backup_store(const std::string& place,
                                                                     const Invocation& invocation);
[[nodiscard]] Option s3_option();

}  // namespace varpulis::app
