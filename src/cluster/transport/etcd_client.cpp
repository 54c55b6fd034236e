#include "cluster/transport/etcd_client.h"

#include <charconv>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "base/base64.h"

namespace varpulis::cluster {
namespace {

using EtcdJson = nlohmann::json;

constexpr std::chrono::milliseconds range_patience{10'000};
// Of gRPC: those that say that a request was not carried out.
constexpr int invalid_argument_code = 3, permission_denied_code = 7, failed_precondition_code = 9,
              out_of_range_code = 11, unauthenticated_code = 16, not_found_code = 5;

/// Null where it has none: etcd leaves out what is zero, false or empty.
const EtcdJson& etcd_member(const EtcdJson& object, const char* name) {
  static const EtcdJson none;
  const auto found = object.find(name);
  return found == object.end() ? none : *found;
}

std::string_view etcd_text(const EtcdJson& object, const char* name) {
  const EtcdJson& member = etcd_member(object, name);
  return member.is_string() ? std::string_view(member.get_ref<const std::string&>()) : std::string_view();
}

/// Those of 64 bits are texts.
std::int64_t etcd_number(const EtcdJson& object, const char* name) {
  const std::string_view text = etcd_text(object, name);
  std::int64_t number = 0;
  std::from_chars(text.data(), text.data() + text.size(), number);
  return number;
}

Error etcd_refusal(const std::string& url, const HttpPool::Answer& answer) {
  const EtcdJson body = EtcdJson::parse(answer.body, nullptr, false);
  const EtcdJson& given = etcd_member(body, "code");
  const std::string_view words = etcd_text(body, "message");
  const std::string sentence =
      fmt::format("etcd at {} answers {}: {}", url, answer.status, words.empty() ? "it is no JSON of etcd" : words);
  if (words.ends_with("database space exceeded")) return {ErrorCode::limit_exceeded, sentence};
  switch (given.is_number_integer() ? given.get<int>() : 0) {
    case not_found_code: return {ErrorCode::not_found, sentence};
    case permission_denied_code:
    case unauthenticated_code: return {ErrorCode::permission_denied, sentence};
    case invalid_argument_code:
    case out_of_range_code: return {ErrorCode::invalid_argument, sentence};
    case failed_precondition_code:
      // A learner answers so, and the next member will do.
      return {words.ends_with("not supported for learner") ? ErrorCode::unavailable : ErrorCode::invalid_argument,
              sentence};
    default: return {ErrorCode::unavailable, sentence};
  }
}

Result<EtcdJson> etcd_answer(const Result<std::string>& text) {
  if (!text) return text.error();
  EtcdJson answer = EtcdJson::parse(*text, nullptr, false);
  if (etcd_number(etcd_member(answer, "header"), "revision") > 0) return answer;
  return Error(ErrorCode::unavailable, "an answer of etcd has no revision: check its address");
}

/// The members of an object in JSON.
std::string etcd_range(const std::string& prefix, const std::string& begin, const std::string& end) {
  const std::string key = fmt::format(R"("key": "{}")", to_base64(prefix + begin));
  return end.empty() ? key : fmt::format(R"({}, "range_end": "{}")", key, to_base64(prefix + end));
}

}  // namespace

EtcdClient::EtcdClient(net::Loop& loop, net::Tls tls, std::string prefix)
    : prefix_(std::move(prefix)), pool_(loop, std::move(tls)) {}

void EtcdClient::set_members(std::vector<std::string> urls) {
  const MutexLock lock(mutex_);
  if (urls != urls_) current_ = 0;
  urls_ = std::move(urls);
}

std::vector<std::string> EtcdClient::members() const {
  const MutexLock lock(mutex_);
  return urls_;
}

void EtcdClient::call_at(const std::string& url, std::string path, std::string body, Done<std::string> done,
                         std::chrono::milliseconds timeout) {
  pool_.send({.url = url, .path = std::move(path), .body = std::move(body), .timeout = timeout},
             [url, done = std::move(done)](Result<HttpPool::Answer> answer) {
               if (!answer) return done(Error(ErrorCode::unavailable, "etcd: " + answer.error().message()));
               if (answer->status != 200) return done(etcd_refusal(url, *answer));
               done(std::move(answer->body));
             });
}

void EtcdClient::call(std::string path, std::string body, Done<std::string> done, std::chrono::milliseconds timeout) {
  MutexLock lock(mutex_);
  const std::string url = urls_.empty() ? std::string() : urls_[current_];
  lock.unlock();
  if (url.empty()) return done(Error(ErrorCode::unavailable, "this coordinator has not found a member of etcd yet"));
  const auto answered = [this, url, done = std::move(done)](Result<std::string> answer) {
    if (!answer && answer.error().code() == ErrorCode::unavailable) {
      const MutexLock again(mutex_);
      if (!urls_.empty() && urls_[current_] == url) current_ = (current_ + 1) % urls_.size();
    }
    done(std::move(answer));
  };
  call_at(url, std::move(path), std::move(body), answered, timeout);
}

void EtcdClient::read(const Range& range, Done<Page> done) {
  const auto answered = [skipped = prefix_.size(), done = std::move(done)](const Result<std::string>& text) {
    const Result<EtcdJson> answer = etcd_answer(text);
    if (!answer) return done(answer.error());
    Page page{.has_more = etcd_member(*answer, "more") == true,
              .revision = etcd_number(etcd_member(*answer, "header"), "revision")};
    for (const EtcdJson& each : etcd_member(*answer, "kvs")) {
      page.rows.push_back({.key = from_base64(etcd_text(each, "key")).value_or("").erase(0, skipped),
                           .value = from_base64(etcd_text(each, "value")).value_or(""),
                           .revision = etcd_number(each, "mod_revision")});
    }
    done(std::move(page));
  };
  call("/v3/kv/range",
       fmt::format(R"({{{}, "limit": "{}", "keys_only": {}}})", etcd_range(prefix_, range.begin, range.end),
                   range.rows_max, range.lacks_values),
       answered, range.end.empty() ? patience : range_patience);
}

void EtcdClient::write(const Transaction& transaction, Done<std::optional<std::int64_t>> done) {
  std::vector<std::string> conditions, operations;
  conditions.reserve(transaction.conditions.size());
  for (const Condition& each : transaction.conditions) {
    conditions.push_back(fmt::format(R"({{{}, "target": "MOD", "result": "EQUAL", "mod_revision": "{}"}})",
                                     etcd_range(prefix_, each.key, {}), each.revision));
  }
  for (const Operation& each : transaction.operations) {
    const std::string range = etcd_range(prefix_, each.key, each.end);
    operations.push_back(each.value
                             ? fmt::format(R"({{"request_put": {{{}, "value": "{}"}}}})", range, to_base64(*each.value))
                             : fmt::format(R"({{"request_delete_range": {{{}}}}})", range));
  }
  call("/v3/kv/txn",
       fmt::format(R"({{"compare": [{}], "success": [{}]}})", fmt::join(conditions, ","), fmt::join(operations, ",")),
       [done = std::move(done)](const Result<std::string>& text) {
         const Result<EtcdJson> answer = etcd_answer(text);
         if (!answer) return done(answer.error());
         if (etcd_member(*answer, "succeeded") != true) return done(std::optional<std::int64_t>());
         done(std::optional(etcd_number(etcd_member(*answer, "header"), "revision")));
       });
}

}  // namespace varpulis::cluster
