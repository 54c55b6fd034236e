#pragma once
// Where backups and the checkpoints of a cluster lie: in a folder, or in S3.
#include <atomic>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "apps/varpulis/cli/command_line.h"
#include "base/result.h"
#include "connect/aws_retry.h"
#include "journal/object_store.h"

namespace varpulis::connect {
class S3Store;
}

namespace varpulis::app {

using journal::ObjectStore;

/// Behind the name of a file that is being written.
inline constexpr std::string_view unfinished_suffix = ".part";

[[nodiscard]] std::unique_ptr<ObjectStore> folder_store(std::string folder);
/// `prefix` is empty, or ends with `/`.
[[nodiscard]] std::unique_ptr<ObjectStore> bucket_store(std::unique_ptr<connect::S3Store> bucket, std::string name,
                                                        std::string prefix);

/// For backup and restore commands. `interrupted` outlives the store.
[[nodiscard]] connect::AwsRetry backup_retry(const std::atomic<bool>& interrupted);
/// Shorter, because the callers retry too, and check in between whether they still own the pipeline.
[[nodiscard]] connect::AwsRetry checkpoint_retry(std::function<bool()> is_cancelled = {});

/// `place` is a folder, or `s3://BUCKET/PREFIX` with the credentials of the environment. `s3_url`: as in s3_option().
[[nodiscard]] Result<std::unique_ptr<ObjectStore>> open_object_store(const std::string& place,
                                                                     const std::string& s3_url,
                                                                     connect::AwsRetry retry = checkpoint_retry());
[[nodiscard]] Option s3_option();

}  // namespace varpulis::app
