#include "node/members/membership.h"

#include <thread>

#include "net/http_client.h"
#include "node/background_thread.h"

namespace varpulis::node {
namespace {

constexpr std::int64_t members_interval = 500 * ns_per_ms;

struct EtcdEndpoint {
  std::string url;  // without credentials, because messages show it
  cluster::EtcdClient::Login login;
};

/// A URL without credentials gets those of the preceding one.
Result<std::vector<EtcdEndpoint>> etcd_endpoints_of(const std::vector<Secret>& urls) {
  const bool has_credentials =
      std::ranges::any_of(urls, [](const Secret& url) { return url.reveal().find('@') != std::string_view::npos; });
  std::vector<EtcdEndpoint> endpoints;
  cluster::EtcdClient::Login login;
  for (const Secret& given : urls) {
    const std::string_view text = given.reveal();
    Result<net::HttpUrl> url = net::HttpUrl::parse(text);
    if (!url && !has_credentials) return Error(ErrorCode::invalid_argument, "--etcd: " + url.error().message());
    // Any part of a malformed URL may belong to a password.
    if (!url || text.find('@', text.find_first_of("/?#", text.find("//") + 2)) != std::string_view::npos) {
      return Error(ErrorCode::invalid_argument,
                   fmt::format("--etcd: URL number {} is invalid. Hint: use https://USER:PASSWORD@HOST:PORT, and "
                               "percent-encode special characters in the password",
                               endpoints.size() + 1));
    }
    if (!url->user.empty()) login = {.user = url->user, .password = Secret(std::move(url->password))};
    std::string plain = fmt::format("{}://{}{}", url->server.tls ? "https" : "http", url->host, url->target);
    plain.erase(plain.find_last_not_of('/') + 1);
    endpoints.push_back({.url = std::move(plain), .login = login});
  }
  return endpoints;
}

class ForeignEtcd final : public Membership {
 public:
  ForeignEtcd(const Context& context, ForeignEtcdSettings settings, const std::vector<EtcdEndpoint>& endpoints)
      : scheduler_(context.scheduler),
        etcd_(context.loop, settings.tls, settings.prefix),
        own_(std::move(settings.own)) {
    std::vector<std::string> urls;
    for (const EtcdEndpoint& each : endpoints) {
      urls.push_back(each.url);
      if (!each.login.user.empty()) etcd_.set_login(each.url, each.login);
    }
    etcd_.set_members(std::move(urls));
    thread_.start([this] { keep_reading(); });
  }
  ~ForeignEtcd() override { etcd_.close(); }

  [[nodiscard]] cluster::EtcdClient& etcd() override { return etcd_; }
  [[nodiscard]] Member own() const override {
    const MutexLock lock(mutex_);
    return own_;
  }
  [[nodiscard]] std::vector<Member> members() const override {
    const MutexLock lock(mutex_);
    return members_.empty() ? std::vector{own_} : members_;
  }
  [[nodiscard]] std::size_t size() const override { return members().size(); }
  [[nodiscard]] Condition condition() const override {
    const MutexLock lock(mutex_);
    return {.trouble = trouble_};
  }
  [[nodiscard]] std::string card() const override { return member_json(own()).text(); }
  [[nodiscard]] Result<Certificates> nats_certificates() const override {
    return Error(ErrorCode::unsupported,
                 "coordinators do not run JetStream with --etcd. Hint: list external NATS servers in --nats");
  }

 private:
  void keep_reading() {
    do {
      const Result<void> read = read_or_enter();
      const MutexLock lock(mutex_);
      trouble_ = read ? std::string() : read.error().message();
    } while (thread_.pause(members_interval));
  }

  /// It takes the place of one with its name or address, or else the next number.
  Result<void> read_or_enter() {
    VARPULIS_TRY(std::vector<Member> all, read_members(etcd_, scheduler_));
    Member mine = own();
    const auto known = std::ranges::find_if(
        all, [&mine](const Member& each) { return each.url == mine.url || each.name == mine.name; });
    mine.node = known != all.end() ? known->node : all.empty() ? 1 : all.back().node + 1;
    if (known == all.end() || *known != mine) {
      // Of two that take one number at once the last one keeps it, and the other takes the next one in its next round.
      VARPULIS_CHECK(write_member(etcd_, scheduler_, mine));
      if (known == all.end()) all.push_back(mine);
      else *known = mine;
    }
    const MutexLock lock(mutex_);
    own_ = std::move(mine);
    members_ = std::move(all);
    return {};
  }

  cluster::Scheduler& scheduler_;
  cluster::EtcdClient etcd_;
  mutable Mutex mutex_;
  Member own_ VARPULIS_GUARDED_BY(mutex_);
  std::vector<Member> members_ VARPULIS_GUARDED_BY(mutex_);
  std::string trouble_ VARPULIS_GUARDED_BY(mutex_) = "etcd has not responded yet";
  BackgroundThread thread_{scheduler_};
};

}  // namespace

Result<std::unique_ptr<Membership>> open_foreign_etcd(const Context& context, ForeignEtcdSettings settings) {
  VARPULIS_TRY(const std::vector<EtcdEndpoint> endpoints, etcd_endpoints_of(settings.urls));
  return std::unique_ptr<Membership>(std::make_unique<ForeignEtcd>(context, std::move(settings), endpoints));
}

}  // namespace varpulis::node
