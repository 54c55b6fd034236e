#include "connect/bucket_store.h"

#include "connect/s3_store.h"
#include "journal/folder_store.h"

namespace varpulis::connect {
namespace {

// Cloudflare R2 requires one size for all parts but the last, and the size of an object is not known in advance.
constexpr std::size_t bucket_part_bytes = std::size_t{16} << 20U, bucket_parts_max = 10'000;
constexpr std::size_t bucket_read_bytes = std::size_t{8} << 20U;

class BucketStore final : public journal::ObjectStore {
 public:
  BucketStore(std::unique_ptr<S3Store> bucket, std::string name, std::string prefix)
      : bucket_(std::move(bucket)), name_(std::move(name)), prefix_(std::move(prefix)) {}

  Result<void> write(const std::string& name, const Source& source) override {
    S3Store::Upload upload{.key = prefix_ + name};
    Result<void> written = write_parts(upload, source);
    if (!written && !upload.id.empty()) bucket_->abort_upload(upload);
    return written;
  }

  Result<void> read(const std::string& name, const Sink& sink) override {
    VARPULIS_TRY(const std::vector<S3Store::Object> objects, list(prefix_ + name));
    const auto found = std::ranges::find(objects, prefix_ + name, &S3Store::Object::key);
    if (found == objects.end()) return Error(ErrorCode::not_found, fmt::format("{} does not exist", place_of(name)));
    std::string bytes;
    for (std::uint64_t at = 0; at < found->size; at += bytes.size()) {
      VARPULIS_CHECK(
          ask([&](S3Store::Failure& failure) { return bucket_->read(*found, at, bucket_read_bytes, bytes, failure); }));
      VARPULIS_CHECK(sink(bytes));
    }
    return {};
  }

  Result<std::vector<std::string>> names() override {
    VARPULIS_TRY(const std::vector<S3Store::Object> objects, list(prefix_ + "varpulis-"));
    std::vector<std::string> all;
    for (const S3Store::Object& object : objects) {
      if (object.key.find('/', prefix_.size()) == std::string::npos) all.push_back(object.key.substr(prefix_.size()));
    }
    return all;
  }

  Result<void> remove(const std::string& name) override {
    return ask([&](S3Store::Failure& failure) { return bucket_->remove(prefix_ + name, failure); });
  }
  [[nodiscard]] std::string place_of(const std::string& name) const override {
    return fmt::format("s3://{}/{}{}", name_, prefix_, name);
  }

 private:
  template <typename Request>
  [[nodiscard]] Result<void> ask(const Request& request) {
    S3Store::Failure failure;
    if (request(failure)) return {};
    return Error(failure.code, fmt::format("{}: {}", place_of({}), failure.cause));
  }

  [[nodiscard]] Result<std::vector<S3Store::Object>> list(const std::string& prefix) {
    std::vector<S3Store::Object> objects;
    VARPULIS_CHECK(
        ask([&](S3Store::Failure& failure) { return bucket_->list(prefix, {}, SIZE_MAX, objects, failure); }));
    return objects;
  }

  [[nodiscard]] Result<void> write_part(S3Store::Upload& upload, std::string_view part) {
    if (upload.tags.size() == bucket_parts_max) {
      return Error(ErrorCode::unsupported,
                   fmt::format("s3://{}/{} exceeds the limit of {} GiB. Hint: write to a directory instead", name_,
                               upload.key, (bucket_part_bytes * bucket_parts_max) >> 30U));
    }
    if (upload.id.empty())
      VARPULIS_CHECK(ask([&](S3Store::Failure& failure) { return bucket_->begin_upload(upload, failure); }));
    return ask([&](S3Store::Failure& failure) { return bucket_->upload_part(upload, std::string(part), failure); });
  }

  [[nodiscard]] Result<void> write_parts(S3Store::Upload& upload, const Source& source) {
    std::string pending;
    for (;;) {
      VARPULIS_TRY(const std::string bytes, source());
      if (bytes.empty()) break;
      pending += bytes;
      std::size_t sent = 0;
      for (; pending.size() - sent > bucket_part_bytes; sent += bucket_part_bytes)
        VARPULIS_CHECK(write_part(upload, std::string_view(pending).substr(sent, bucket_part_bytes)));
      pending.erase(0, sent);
    }
    if (upload.id.empty())
      return ask([&](S3Store::Failure& failure) {
        return bucket_->write(upload.key, std::move(pending), "application/octet-stream", failure);
      });
    VARPULIS_CHECK(write_part(upload, pending));
    return ask([&](S3Store::Failure& failure) { return bucket_->finish_upload(upload, failure); });
  }

  const std::unique_ptr<S3Store> bucket_;
  const std::string name_, prefix_;
};

}  // namespace

Result<std::unique_ptr<journal::ObjectStore>> open_object_store(const std::string& place, const std::string& s3_url,
                                                                AwsRetry retry) {
  constexpr std::string_view scheme = "s3://";
  constexpr std::string_view request_ms = "60000";  // for a part, on a slow line
  if (!place.starts_with(scheme)) {
    if (place.empty() || place.find("://") != std::string::npos)
      return Error(
          ErrorCode::invalid_argument,
          fmt::format("invalid storage location `{}`. Hint: specify a directory or s3://BUCKET/PREFIX", place));
    return journal::folder_store(place);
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
  Result<std::unique_ptr<S3Store>> store = S3Store::open(settings, nullptr, std::move(retry));
  if (!store && store.error().code() == ErrorCode::permission_denied)
    return Error(ErrorCode::invalid_argument, fmt::format("no S3 credentials found. Hint: {}", aws_credential_sources));
  if (!store) return store.error();
  return std::unique_ptr<journal::ObjectStore>(
      std::make_unique<BucketStore>(std::move(*store), std::move(bucket), std::move(prefix)));
}

}  // namespace varpulis::connect
