#include "apps/varpulis/backup/backup_store.h"

#include "connect/s3_store.h"

namespace varpulis::app {

Option s3_option() {
  return {.name = "s3-url",
          .kind = ValueKind::text,
          .value_name = "URL",
          .environment = "AWS_ENDPOINT_URL",
          .summary = "A store that speaks S3, in place of Amazon's"};
}

connect::AwsRetry backup_retry(const std::atomic<bool>& interrupted) {
  // A server abandons a backup or a restore after a minute without a request.
  return {.budget = std::chrono::seconds(55), .attempts_min = 3, .is_cancelled = [&interrupted] {
            return interrupted.load();
          }};
}

connect::AwsRetry checkpoint_retry(std::function<bool()> is_cancelled) {
  return {.budget = std::chrono::seconds(10), .attempts_min = 2, .is_cancelled = std::move(is_cancelled)};
}

Result<std::unique_ptr<ObjectStore>> open_object_store(const std::string& place, const std::string& s3_url,
                                                       connect::AwsRetry retry) {
  constexpr std::string_view scheme = "s3://";
  constexpr std::string_view request_ms = "60000";  // for a part, on a slow line
  if (!place.starts_with(scheme)) {
    if (place.empty() || place.find("://") != std::string::npos)
      return Error(ErrorCode::invalid_argument, fmt::format("`{}` is neither a folder nor s3://BUCKET/PREFIX", place));
    return folder_store(place);
  }
  const std::size_t slash = std::min(place.find('/', scheme.size()), place.size());
  std::string bucket = place.substr(scheme.size(), slash - scheme.size()),
              prefix = place.substr(std::min(slash + 1, place.size()));
  if (!prefix.empty() && !prefix.ends_with('/')) prefix += '/';
  const catalog::ConnectorSettings settings{.connector = "backups",
                                            .type = "s3",
                                            .parameters = {{"bucket", data::Value::text(bucket)},
                                                           {"url", data::Value::text(s3_url)},
                                                           {"timeout", data::Value::text(request_ms)}}};
  Result<std::unique_ptr<connect::S3Store>> store = connect::S3Store::open(settings, nullptr, std::move(retry));
  if (!store && store.error().code() == ErrorCode::permission_denied)
    return Error(ErrorCode::invalid_argument,
                 fmt::format("there are no credentials for S3. Hint: {}", connect::aws_credential_sources));
  if (!store) return store.error();
  return bucket_store(std::move(*store), std::move(bucket), std::move(prefix));
}

}  // namespace varpulis::app
