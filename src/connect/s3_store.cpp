#include "connect/s3_store.h"

#include <charconv>

#include "connect/loaded_lookup.h"
#include "net/egress.h"

namespace varpulis::connect {

Result<std::unique_ptr<S3Store>> S3Store::open(const catalog::ConnectorSettings& settings,
                                               std::shared_ptr<const net::Egress> egress, AwsRetry retry) {
  std::unique_ptr<S3Store> store(new S3Store());
  store->retry_ = std::move(retry);
  const std::string_view bucket = text_of(settings, "bucket");
  if (bucket.empty())
    return Error(ErrorCode::invalid_argument, "missing parameter `bucket`. Hint: set it to the name of the S3 bucket");
  // Certificates of Amazon's are for one name before the rest.
  const bool is_in_host = text_of(settings, "url").empty() && bucket.find('.') == std::string_view::npos;
  if (!is_in_host) store->bucket_path_ = fmt::format("/{}", bucket);
  const std::string host = is_in_host ? fmt::format("{}.s3.{{region}}.amazonaws.com", bucket) : std::string("s3.{region}.amazonaws.com");
  VARPULIS_TRY(store->service_, AwsService::open(settings, "s3", host, std::move(egress)));
  return store;
}

bool S3Store::ask(AwsRequest request, HttpExchange::Answer& answer, Failure& failure) {
  // Buckets with Object Lock reject uploads without a checksum.
  if (std::string md5 = request.method == "PUT" ? content_md5(request.body) : ""; !md5.empty())
    request.headers.emplace_back("content-md5", std::move(md5));
  const AwsFailure outcome = service_->ask(std::move(request), answer, retry_);
  failure = {.cause = outcome.cause};
  if (outcome.fault == AwsFault::none) return true;
  constexpr int precondition_failed = 412, range_not_satisfiable = 416;
  if (outcome.code == "NoSuchKey") failure.kind = Failure::Kind::missing;
  if (outcome.code == "InvalidObjectState") failure.kind = Failure::Kind::archived;
  if (outcome.status == precondition_failed || outcome.status == range_not_satisfiable)
    failure.kind = Failure::Kind::replaced;
  // An object or an upload that has changed meanwhile does not prevent the next operation.
  const bool is_race = failure.kind == Failure::Kind::missing || failure.kind == Failure::Kind::replaced ||
                       outcome.code == "NoSuchUpload";
  if (outcome.fault != AwsFault::transient && !is_race) failure.code = ErrorCode::permission_denied;
  if (retry_.cancelled()) failure.code = ErrorCode::cancelled;
  return false;
}

bool S3Store::list(std::string_view prefix, std::string_view after, std::size_t objects_max, std::vector<Object>& objects, Failure& failure) {
  objects.clear();
  std::string next;  // where the store goes on
  do {
    AwsRequest request{.path = bucket_path_.empty() ? "/" : bucket_path_, .query = {{"list-type", "2"}, {"prefix", std::string(prefix)}}, .headers = {}, .body = {}};
    if (!next.empty()) request.query.emplace_back("continuation-token", next);
    else if (!after.empty()) request.query.emplace_back("start-after", after);
    HttpExchange::Answer answer;
    if (!ask(std::move(request), answer, failure)) return false;
    const std::string& page = answer.body;
    std::size_t at = 0;
    while (const std::optional<std::string> entry = next_element(page, "Contents", at)) {
      Object object;
      std::string size;
      for (const auto& [tag, field] : {std::pair("Key", &object.key), std::pair("LastModified", &object.changed), std::pair("ETag", &object.tag), std::pair("Size", &size)}) {
        std::size_t begin = 0;
        if (std::optional<std::string> text = next_element(*entry, tag, begin)) *field = std::move(*text);
      }
      if (std::from_chars(size.data(), size.data() + size.size(), object.size).ec != std::errc()) {
        failure.cause = fmt::format("{} listed {} without a size. Hint: check that `url` is an S3-compatible endpoint",
                                    place(), object.key);
        objects.clear();
        return false;
      }
      objects.push_back(std::move(object));
    }
    at = 0;
    next = next_element(page, "NextContinuationToken", at).value_or("");
  } while (!next.empty() && objects.size() < objects_max);
  return true;
}

bool S3Store::read(const Object& object, std::uint64_t begin, std::uint64_t size, std::string& content, Failure& failure) {
  AwsRequest request{.path = path_of(object.key),
                     .query = {},
                     .headers = {{"range", fmt::format("bytes={}-{}", begin, begin + size - 1)}},
                     .body = {}};
  if (!object.tag.empty()) request.headers.emplace_back("if-match", object.tag);
  HttpExchange::Answer answer;
  if (!ask(std::move(request), answer, failure)) return false;
  constexpr int partial_content = 206;
  content = std::move(answer.body);
  if (answer.status != partial_content) content.erase(0, begin);
  if (content.empty())
    failure = {.cause = fmt::format(
                   "{} returned fewer bytes than the listed object size; the object may have been replaced", place()),
               .kind = Failure::Kind::replaced};
  return !content.empty();
}

bool S3Store::write(const std::string& key, std::string content, std::string_view media_type, Failure& failure) {
  HttpExchange::Answer ignored;
  return ask({.method = "PUT",
              .path = path_of(key),
              .query = {},
              .headers = {{"content-type", std::string(media_type)}},
              .body = std::move(content)},
             ignored, failure);
}

bool S3Store::remove(const std::string& key, Failure& failure) {
  HttpExchange::Answer ignored;
  return ask({.method = "DELETE", .path = path_of(key)}, ignored, failure);
}

bool S3Store::begin_upload(Upload& upload, Failure& failure) {
  HttpExchange::Answer answer;
  if (!ask({.method = "POST", .path = path_of(upload.key), .query = {{"uploads", ""}}}, answer, failure)) return false;
  std::size_t at = 0;
  upload.id = next_element(answer.body, "UploadId", at).value_or("");
  if (upload.id.empty())
    failure.cause =
        fmt::format("{} did not start a multipart upload. Hint: use a store that supports multipart uploads", place());
  return !upload.id.empty();
}

bool S3Store::upload_part(Upload& upload, std::string content, Failure& failure) {
  HttpExchange::Answer answer;
  AwsRequest request{.method = "PUT",
                     .path = path_of(upload.key),
                     .query = {{"partNumber", std::to_string(upload.tags.size() + 1)}, {"uploadId", upload.id}},
                     .body = std::move(content)};
  if (!ask(std::move(request), answer, failure)) return false;
  upload.tags.push_back(std::move(answer.tag));
  return true;
}

bool S3Store::finish_upload(const Upload& upload, Failure& failure) {
  std::string parts;
  for (std::size_t i = 0; i < upload.tags.size(); ++i)
    parts += fmt::format("<Part><PartNumber>{}</PartNumber><ETag>{}</ETag></Part>", i + 1, upload.tags[i]);
  HttpExchange::Answer answer;
  AwsRequest request{.method = "POST",
                     .path = path_of(upload.key),
                     .query = {{"uploadId", upload.id}},
                     .headers = {{"content-type", "application/xml"}},
                     .body = fmt::format("<CompleteMultipartUpload>{}</CompleteMultipartUpload>", parts)};
  return ask(std::move(request), answer, failure);
}

void S3Store::abort_upload(const Upload& upload) {
  HttpExchange::Answer ignored;
  static_cast<void>(service_->ask({.method = "DELETE", .path = path_of(upload.key), .query = {{"uploadId", upload.id}}},
                                  ignored, {.is_cancelled = retry_.is_cancelled}));
}

}  // namespace varpulis::connect
