#include "cluster/transport/etcd_client.h"

#include <nlohmann/json.hpp>

#include <charconv>

#include <fmt/format.h>

#include "base/base64.h"
#include "base/json_writer.h"
#include "cluster/transport/json_fields.h"
#include "data/json_tree.h"

namespace varpulis::cluster {
namespace {

using EtcdJson = nlohmann::json;

constexpr std::chrono::milliseconds range_patience{10'000};
constexpr std::chrono::milliseconds etcd_probe_timeout{1'000}, etcd_login_timeout{5'000};
// Of gRPC: those that say that a request was not carried out.
constexpr int invalid_argument_code = 3, permission_denied_code = 7, failed_precondition_code = 9,
              out_of_range_code = 11, unauthenticated_code = 16, not_found_code = 5;

/// etcd writes 64-bit numbers as strings, and omits what is zero, false or empty.
std::int64_t etcd_number(const EtcdJson& object, const char* name) {
  const std::string text = text_in(object, name);
  std::int64_t number = 0;
  std::from_chars(text.data(), text.data() + text.size(), number);
  return number;
}

Error etcd_refusal(const std::string& url, const HttpPool::Answer& answer) {
  const EtcdJson body = data::json_tree(answer.body);
  const EtcdJson& given = member_of(body, "code");
  const std::string words = text_in(body, "message");
  const std::string sentence =
      fmt::format("etcd at {} returned status {}: {}", url, answer.status,
                  words.empty() ? "not an etcd response. Hint: check the address in --etcd" : words);
  if (words.ends_with("user name is empty") || words.ends_with("invalid user ID or password"))
    return {ErrorCode::permission_denied,
            sentence + ". Hint: pass valid credentials, as in --etcd https://USER:PASSWORD@HOST:PORT"};
  if (answer.body.starts_with("CommonName of client"))
    return {ErrorCode::permission_denied,
            fmt::format("etcd at {} rejects client certificates with a common name while authentication is enabled. "
                        "Hint: use a --tls-client-cert without one",
                        url)};
  if (words.ends_with("database space exceeded"))
    return {ErrorCode::limit_exceeded, sentence +
                                           ". Hint: the built-in etcd is compacted automatically, so retry later; "
                                           "compact and defragment an external etcd, then run `etcdctl alarm disarm`"};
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

/// etcd has not executed such a request, so it is safe to repeat.
bool etcd_wants_login(const HttpPool::Answer& answer) {
  const EtcdJson body = data::json_tree(answer.body);
  const std::string words = text_in(body, "message");
  return words.ends_with("user name is empty") || words.ends_with("invalid auth token") ||
         words.ends_with("revision of auth store is old") || words.ends_with("revision in header is old");
}

/// Empty if authentication has been disabled meanwhile.
Result<Secret> etcd_token(const std::string& url, const Result<HttpPool::Answer>& answer) {
  if (!answer) return Error(ErrorCode::unavailable, "etcd: " + answer.error().message());
  const EtcdJson body = data::json_tree(answer->body);
  if (answer->status != 200 && !text_in(body, "message").ends_with("authentication is not enabled"))
    return etcd_refusal(url, *answer);
  return Secret(text_in(body, "token"));
}

Error etcd_client_closed() {
  return {ErrorCode::unavailable, "etcd: this node is shutting down. Hint: retry after it has restarted"};
}

Result<EtcdJson> etcd_answer(const Result<std::string>& text) {
  if (!text) return text.error();
  EtcdJson answer = data::json_tree(*text);
  if (etcd_number(member_of(answer, "header"), "revision") > 0) return answer;
  return Error(ErrorCode::unavailable, "invalid response from etcd: no revision. Hint: check the address in --etcd");
}

JsonObject etcd_range(const std::string& prefix, const std::string& begin, const std::string& end = {}) {
  JsonObject range = JsonObject().set("key", to_base64(prefix + begin));
  return end.empty() ? range : range.set("range_end", to_base64(prefix + end));
}

}  // namespace

EtcdClient::EtcdClient(net::Loop& loop, net::Tls tls, std::string prefix)
    : prefix_(std::move(prefix)), pool_(loop, std::move(tls)) {}

void EtcdClient::close() {
  is_closed_ = true;
  pool_.close();
  pool_.close();  // waits for a login or a probe that started during the first call
}

void EtcdClient::set_login(const std::string& url, Login login) {
  const MutexLock lock(mutex_);
  accounts_[url].login = std::move(login);
}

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
  send({.url = url, .path = std::move(path), .body = std::move(body), .timeout = timeout}, std::move(done), true);
}

void EtcdClient::send(HttpPool::Request request, Done<std::string> done, bool may_log_in) {
  Done<void> resend;
  MutexLock lock(mutex_);
  if (const auto account = accounts_.find(request.url); account != accounts_.end()) {
    if (may_log_in) {
      resend = [this, request, done](const Result<void>& login) {
        if (login) send(request, done, false);
        else done(login.error());
      };
    }
    if (const Secret& token = account->second.token; !token.empty())
      request.headers = fmt::format("Authorization: {}\r\n", token.reveal());
  }
  lock.unlock();
  auto answered = [this, url = request.url, resend = std::move(resend),
                   done = std::move(done)](Result<HttpPool::Answer> answer) {
    if (!answer) return done(Error(ErrorCode::unavailable, "etcd: " + answer.error().message()));
    if (answer->status == 200) return done(std::move(answer->body));
    if (resend && etcd_wants_login(*answer)) return log_in(url, resend);
    done(etcd_refusal(url, *answer));
  };
  pool_.send(std::move(request), std::move(answered));
}

void EtcdClient::log_in(const std::string& url, Done<void> done) {
  if (is_closed_) return done(etcd_client_closed());
  MutexLock lock(mutex_);
  Account& account = accounts_[url];
  account.waiting.push_back(std::move(done));
  if (account.waiting.size() > 1) return;
  std::string body =
      JsonObject().set("name", account.login.user).set("password", account.login.password.reveal()).text();
  lock.unlock();
  pool_.send({.url = url, .path = "/v3/auth/authenticate", .body = std::move(body), .timeout = etcd_login_timeout},
             [this, url](const Result<HttpPool::Answer>& answer) {
               finish_login(url, is_closed_ ? etcd_client_closed() : etcd_token(url, answer));
             });
}

void EtcdClient::finish_login(const std::string& url, const Result<Secret>& token) {
  MutexLock lock(mutex_);
  Account& account = accounts_[url];
  if (token) account.token = *token;
  const std::vector<Done<void>> waiting = std::exchange(account.waiting, {});
  lock.unlock();
  for (const Done<void>& each : waiting) each(token ? Result<void>() : token.error());
}

void EtcdClient::leave_member(const std::string& failed) {
  MutexLock lock(mutex_);
  if (is_closed_ || probes_pending_ > 0 || urls_.empty() || urls_[current_] != failed) return;
  current_ = (current_ + 1) % urls_.size();
  std::vector<std::string> others = urls_;
  std::erase(others, failed);
  if (others.size() < 2) return;
  probes_pending_ = others.size();
  const std::uint64_t round = ++probe_round_;
  lock.unlock();
  // A linearizable read, to which a member without a leader cannot respond.
  const std::string body = etcd_range(prefix_, "probe").text();
  for (const std::string& url : others) {
    const auto answered = [this, round, url](const Result<std::string>& answer) {
      finish_probe(round, url, answer || answer.error().code() == ErrorCode::permission_denied);
    };
    send({.url = url, .path = "/v3/kv/range", .body = body, .timeout = etcd_probe_timeout}, answered, false);
  }
}

void EtcdClient::finish_probe(std::uint64_t round, const std::string& url, bool has_responded) {
  MutexLock lock(mutex_);
  if (round != probe_round_ || probes_pending_ == 0) return;
  probes_pending_ = has_responded ? 0 : probes_pending_ - 1;
  if (probes_pending_ > 0) return;
  if (const auto found = std::ranges::find(urls_, url); has_responded && found != urls_.end())
    current_ = static_cast<std::size_t>(found - urls_.begin());
  const std::vector<Done<void>> deferred = std::exchange(deferred_, {});
  lock.unlock();
  for (const Done<void>& each : deferred) each(is_closed_ ? etcd_client_closed() : Result<void>());
}

void EtcdClient::call(std::string path, std::string body, Done<std::string> done, std::chrono::milliseconds timeout) {
  MutexLock lock(mutex_);
  if (probes_pending_ > 0) {
    deferred_.emplace_back([this, path = std::move(path), body = std::move(body), done = std::move(done),
                            timeout](const Result<void>& probed) {
      if (probed) call(path, body, done, timeout);
      else done(probed.error());
    });
    return;
  }
  const std::string url = urls_.empty() ? std::string() : urls_[current_];
  lock.unlock();
  if (url.empty())
    return done(
        Error(ErrorCode::unavailable,
              "this coordinator has not found an etcd member yet. Hint: this is normal during startup and is retried; "
              "etcd runs with the coordinators, so if it persists, check that those in --raft-peers are reachable"));
  const auto answered = [this, url, done = std::move(done)](Result<std::string> answer) {
    if (!answer && answer.error().code() == ErrorCode::unavailable) leave_member(url);
    done(std::move(answer));
  };
  call_at(url, std::move(path), std::move(body), answered, timeout);
}

void EtcdClient::read(const Range& range, Done<Page> done) {
  const auto answered = [skipped = prefix_.size(), done = std::move(done)](const Result<std::string>& text) {
    const Result<EtcdJson> answer = etcd_answer(text);
    if (!answer) return done(answer.error());
    Page page{.has_more = member_of(*answer, "more") == true,
              .revision = etcd_number(member_of(*answer, "header"), "revision")};
    for (const EtcdJson& each : member_of(*answer, "kvs")) {
      page.rows.push_back({.key = from_base64(text_in(each, "key")).value_or("").erase(0, skipped),
                           .value = from_base64(text_in(each, "value")).value_or(""),
                           .revision = etcd_number(each, "mod_revision")});
    }
    done(std::move(page));
  };
  JsonObject body = etcd_range(prefix_, range.begin, range.end);
  body.set("limit", std::to_string(range.rows_max)).set("keys_only", range.lacks_values);
  call("/v3/kv/range", body.text(), answered, range.end.empty() ? patience : range_patience);
}

void EtcdClient::write(const Transaction& transaction, Done<std::optional<std::int64_t>> done) {
  JsonList conditions(JsonStyle::compact), operations(JsonStyle::compact);
  for (const Condition& each : transaction.conditions) {
    JsonObject condition = etcd_range(prefix_, each.key).set("target", "MOD").set("result", "EQUAL");
    conditions.add(condition.set("mod_revision", std::to_string(each.revision)));
  }
  for (const Operation& each : transaction.operations) {
    JsonObject range = etcd_range(prefix_, each.key, each.end);
    if (each.value) range.set("value", to_base64(*each.value));
    operations.add(JsonObject().set(each.value ? "request_put" : "request_delete_range", range));
  }
  call("/v3/kv/txn", JsonObject().set("compare", conditions).set("success", operations).text(),
       [done = std::move(done)](const Result<std::string>& text) {
         const Result<EtcdJson> answer = etcd_answer(text);
         if (!answer) return done(answer.error());
         if (member_of(*answer, "succeeded") != true) return done(std::optional<std::int64_t>());
         done(std::optional(etcd_number(member_of(*answer, "header"), "revision")));
       });
}

}  // namespace varpulis::cluster
