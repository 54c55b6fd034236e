#pragma once
// Objects of a store that speaks S3: list, read, write, remove.
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "connect/aws_service.h"

namespace varpulis::connect {

class S3Store {
 public:
  struct Object {
    std::string key;
    std::string changed;  // `2026-03-02T09:00:00.000Z`: times compare as texts do
    std::string tag;      // another one when its content is
    std::uint64_t size = 0;
  };
  /// What went wrong. Whether the same may work later is for the caller: the store is reached by then, or was changed.
  struct Failure {
    enum class Kind : std::uint8_t { other, missing, replaced, archived };  // but for the first, of one object
    std::string cause;
    Kind kind = Kind::other;
    ErrorCode code = ErrorCode::unavailable;  // or `cancelled`, or `permission_denied` for any permanent rejection
  };

  [[nodiscard]] static Result<std::unique_ptr<S3Store>> open(const catalog::ConnectorSettings& settings,
                                                             std::shared_ptr<const net::Egress> egress,
                                                             AwsRetry retry = {});

  /// All objects whose key begins so, behind the key `after`; `objects_max` at most. False: it did not work.
  [[nodiscard]] bool list(std::string_view prefix, std::string_view after, std::size_t objects_max, std::vector<Object>& objects, Failure& failure);
  /// `size` bytes from `begin` on, at least one, of the object as it was listed. A store that knows no ranges gives all from there.
  [[nodiscard]] bool read(const Object& object, std::uint64_t begin, std::uint64_t size, std::string& content, Failure& failure);
  [[nodiscard]] bool write(const std::string& key, std::string content, std::string_view media_type, Failure& failure);
  [[nodiscard]] bool remove(const std::string& key, Failure& failure);

  /// An object that is written in parts, and is there once it is finished.
  struct Upload {
    std::string key;
    std::string id = {};                 // from begin_upload()
    std::vector<std::string> tags = {};  // of its parts
  };
  [[nodiscard]] bool begin_upload(Upload& upload, Failure& failure);
  /// All but the last one have 5 MiB at least.
  [[nodiscard]] bool upload_part(Upload& upload, std::string content, Failure& failure);
  [[nodiscard]] bool finish_upload(const Upload& upload, Failure& failure);
  /// Best effort, with few retries: it follows a failure.
  void abort_upload(const Upload& upload);

  [[nodiscard]] const std::string& place() const { return service_->place(); }

 private:
  S3Store() = default;
  [[nodiscard]] std::string path_of(const std::string& key) const { return bucket_path_ + "/" + key; }
  [[nodiscard]] bool ask(AwsRequest request, HttpExchange::Answer& answer, Failure& failure);

  std::unique_ptr<AwsService> service_;
  AwsRetry retry_;
  std::string bucket_path_;  // empty where the bucket is in the name of the host
};

}  // namespace varpulis::connect
