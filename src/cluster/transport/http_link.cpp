#include "cluster/transport/http_link.h"

#include <nlohmann/json.hpp>

#include "base/base64.h"
#include "base/hinted_message.h"
#include "cluster/transport/json_fields.h"
#include "data/json_tree.h"

namespace varpulis::cluster {
namespace {

using Json = nlohmann::json;
using std::chrono::milliseconds;

constexpr milliseconds uplink_patience{10'000};
constexpr int not_leader_status = 421;

std::string path_of(const std::string& machine, std::string_view what) {
  return fmt::format("/api/v1/cluster/workers/{}/{}", machine, what);
}

}  // namespace

void HttpLink::send(const Endpoint& worker, std::string_view name, std::string bytes, Done<std::string> done) {
  pool_.send(
      {.url = worker.url,
       .path = fmt::format("{}{}", calls_path, name),
       .headers = fmt::format("{}: {}\r\n", token_header, worker.token.reveal()),
       .body = std::move(bytes)},
      [url = worker.url, done = std::move(done)](Result<HttpPool::Answer> answer) {
        if (!answer) return done(answer.error());
        if (answer->status == 200) return done(std::move(answer->body));
        done(Error(ErrorCode::unavailable,
                   with_default_hint(fmt::format("the worker at {} rejected the request ({}): {}", url, answer->status,
                                                 text_in(data::json_tree(answer->body), "error")),
                                     "check that worker's log and `varpulis cluster status`")));
      });
}

HttpUplink::HttpUplink(HttpPool& pool, std::vector<std::string> urls, const Secret& key)
    : pool_(pool),
      given_(urls),
      credential_(key.empty() ? std::string() : fmt::format("x-api-key: {}\r\n", key.reveal())),
      urls_(std::move(urls)) {}

std::string HttpUplink::url() const {
  const MutexLock lock(mutex_);
  return urls_.front();
}

std::vector<std::string> HttpUplink::named() const {
  const MutexLock lock(mutex_);
  return named_;
}

void HttpUplink::set_named(std::vector<std::string> urls) {
  const MutexLock lock(mutex_);
  // A leader that this worker reaches only through another coordinator is not tried again and again.
  if (urls == named_) return;
  urls_ = named_ = std::move(urls);
  for (const std::string& each : given_) {
    if (std::ranges::find(urls_, each) == urls_.end()) urls_.push_back(each);
  }
}

void HttpUplink::go_past(const std::string& url) {
  const MutexLock lock(mutex_);
  if (urls_.front() == url) std::ranges::rotate(urls_, urls_.begin() + 1);
}

template <typename Value>
Result<Value> HttpUplink::value_in(const Result<std::string>& answer, const char* name) {
  if (!answer) return answer.error();
  const Json body = data::json_tree(*answer);
  if (body.is_object() && body.contains("coordinators")) {
    std::vector<std::string> urls;
    for (const Json& each : body["coordinators"]) {
      if (each.is_string()) urls.push_back(each.get<std::string>());
    }
    set_named(std::move(urls));
  }
  return wire_value<Value>(from_base64(text_in(body, name), {}).value_or(""));
}

void HttpUplink::ask(std::string path, std::string body, milliseconds timeout, Done<std::string> done) {
  const std::string asked = url();
  pool_.send(
      {.url = asked,
       .path = std::move(path),
       .headers = std::string(credential_.reveal()),
       .body = std::move(body),
       .timeout = timeout},
      [this, url = asked, done = std::move(done)](Result<HttpPool::Answer> answer) {
        if (!answer || answer->status == not_leader_status) go_past(url);
        if (!answer) return done(answer.error());
        if (answer->status / 100 == 2) return done(std::move(answer->body));
        const Json refusal = data::json_tree(answer->body);
        const std::string word = text_in(refusal, "code"), why = text_in(refusal, "error");
        const int status = answer->status;
        if (word == "worker_not_found") return done(Error(ErrorCode::not_found, why));
        if (status == 401 || status == 403)
          return done(
              Error(ErrorCode::permission_denied,
                    fmt::format("{} denied access: {}. Hint: --api-key must match the coordinator's key", url, why)));
        if (status == 404 || word.empty())
          return done(Error(status >= 500 ? ErrorCode::unavailable : ErrorCode::invalid_argument,
                            fmt::format("the server at {} is not a coordinator (status {}). Hint: check --coordinator",
                                        url, status)));
        done(Error(status == 409   ? ErrorCode::already_exists
                   : status == 400 ? ErrorCode::invalid_argument
                                   : ErrorCode::unavailable,
                   fmt::format("{} rejected the request: {}", url, why)));
      });
}

void HttpUplink::enrol(const Registration& registration, Done<Welcome> done) {
  const Json body{{"worker_id", registration.machine},
                  {"address", registration.endpoint.url},
                  {"api_key", registration.endpoint.token.reveal()},
                  {"capacity", {{"cpu_cores", registration.cores}, {"max_pipelines", registration.programs_max}}},
                  {"disk", registration.disk},
                  {"cluster", registration.cluster},
                  {"release", registration.release},
                  {"feature_level", registration.feature_level},
                  {"labels", registration.labels},
                  {"restarted", registration.is_new_process}};
  ask("/api/v1/cluster/workers/register", body.dump(-1, ' ', false, Json::error_handler_t::replace), uplink_patience,
      [this, done = std::move(done)](const Result<std::string>& answer) {
        Result<Welcome> welcome = value_in<Welcome>(answer, "welcome");
        if (welcome) interval_ms_ = welcome->report_interval / ns_per_ms;
        done(std::move(welcome));
      });
}

void HttpUplink::report(const std::string& machine, const Report& report, Done<std::vector<Share>> done) {
  // One that is lost must not use up the time-out of the machine.
  ask(path_of(machine, "heartbeat"), fmt::format(R"({{"report": "{}"}})", to_base64(wire_bytes(report))),
      milliseconds(std::max<std::int64_t>(interval_ms_, 1'000)),
      [this, done = std::move(done)](const Result<std::string>& answer) {
        done(value_in<std::vector<Share>>(answer, "shares"));
      });
}

void HttpUplink::await_workload(const std::string& machine, const std::string& known,
                                Done<std::optional<Workload>> done) {
  ask(path_of(machine, "workload"), known, milliseconds(interval_ms_) + uplink_patience,
      [done = std::move(done)](const Result<std::string>& answer) {
        done(answer ? wire_value<std::optional<Workload>>(*answer) : answer.error());
      });
}

void HttpUplink::relay(const std::string& machine, std::string_view what, std::string bytes, Done<void> done) {
  ask(path_of(machine, what), std::move(bytes), uplink_patience,
      [done = std::move(done)](const Result<std::string>& answer) { done(answer ? Result<void>() : answer.error()); });
}

void HttpUplink::request(const std::string& machine, std::string_view what, std::string bytes, Done<std::string> done) {
  ask(path_of(machine, what), std::move(bytes), milliseconds(interval_ms_) + uplink_patience, std::move(done));
}

void HttpUplink::fetch_model(const std::string& machine, const std::string& tenant, const std::string& file,
                             Done<std::string> done) {
  ask(path_of(machine, "model"), wire_bytes(std::pair(tenant, file)), 6 * uplink_patience, std::move(done));
}

}  // namespace varpulis::cluster
