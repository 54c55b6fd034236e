#include "node/members/kubernetes_lease.h"

#include <nlohmann/json.hpp>

#include "base/hinted_message.h"
#include "cluster/transport/http_pool.h"
#include "codec/json_answer.h"
#include "data/json_tree.h"
#include "os/text_file.h"

namespace varpulis::node {
namespace {

constexpr std::string_view url_annotation = "varpulis.io/url";
constexpr std::chrono::milliseconds kubernetes_patience{3'000};

/// Kubernetes wants six digits behind the point.
std::string micro_time(std::int64_t date) {
  std::string text = format_time(EventTime{date - (date % ns_per_s)});
  text.resize(text.find_first_of(".Z"));
  return fmt::format("{}.{:06}Z", text, date % ns_per_s / 1000);
}

using Json = nlohmann::json;

/// The member `name`; empty if it is missing or of another type.
template <typename T = Json::object_t>
T lease_field(const Json& object, std::string_view name) {
  const auto found = object.find(name);
  const T* const value = found == object.end() ? nullptr : found->get_ptr<const T*>();
  return value == nullptr ? T() : *value;
}

/// Null if the text is malformed or nested too deeply.
Json kubernetes_json(std::string_view text) { return codec::read_answer(text) ? data::json_tree(text) : Json(); }

cluster::Lease::Record lease_record_of(const Json& lease) {
  const Json metadata = lease_field(lease, "metadata"), spec = lease_field(lease, "spec");
  return {.holder = lease_field<std::string>(spec, "holderIdentity"),
          .url = lease_field<std::string>(lease_field(metadata, "annotations"), url_annotation),
          .duration = static_cast<std::int64_t>(lease_field<std::uint64_t>(spec, "leaseDurationSeconds")) * ns_per_s,
          .transitions = lease_field<std::uint64_t>(spec, "leaseTransitions"),
          .version = lease_field<std::string>(metadata, "resourceVersion")};
}

class KubernetesLease final : public cluster::Lease {
 public:
  KubernetesLease(net::Loop& loop, cluster::Scheduler& scheduler, KubernetesAccess access)
      : scheduler_(scheduler),
        access_(std::move(access)),
        all_path_(fmt::format("/apis/coordination.k8s.io/v1/namespaces/{}/leases", access_.space)),
        path_(fmt::format("{}/{}", all_path_, kubernetes_lease_name)),
        pool_(loop, {.ca_file = access_.account + "/ca.crt", .certificate_file = {}, .key_file = {}}) {}

  Result<Record> read() override {
    VARPULIS_TRY(const cluster::HttpPool::Answer answer, ask("GET", path_, {}));
    if (answer.status != 200 && answer.status != 404) return refused(answer);
    if (answer.status == 200) seen_ = kubernetes_json(answer.body);
    else mark_deleted();
    return lease_record_of(seen_);
  }

  Result<std::optional<std::string>> write(const Record& record) override {
    const bool is_new = record.version.empty();
    const std::string body = object_of(record).dump(-1, ' ', false, Json::error_handler_t::replace);
    VARPULIS_TRY(const cluster::HttpPool::Answer answer,
                 ask(is_new ? "POST" : "PUT", is_new ? all_path_ : path_, body));
    if (answer.status == 409) return std::optional<std::string>();
    if (answer.status != 200 && answer.status != 201) return refused(answer);
    seen_ = kubernetes_json(answer.body);
    return std::optional(lease_record_of(seen_).version);
  }

 private:
  /// A deleted Lease keeps its holder until it expires, since that coordinator may still lead. The next write recreates
  /// it with the labels and annotations by which Helm recognizes its objects.
  void mark_deleted() {
    for (const char* name : {"resourceVersion", "uid", "creationTimestamp", "deletionTimestamp", "finalizers"})
      seen_.merge_patch({{"metadata", {{name, nullptr}}}});
  }

  /// Labels and annotations of others stay.
  [[nodiscard]] Json object_of(const Record& record) const {
    const std::string now = micro_time(scheduler_.date());
    const Json before = lease_field(seen_, "spec");
    const bool goes_on =
        lease_field<std::string>(before, "holderIdentity") == record.holder && before.contains("acquireTime");
    Json metadata = lease_field(seen_, "metadata");
    metadata.erase("managedFields");
    metadata.merge_patch({{"name", kubernetes_lease_name},
                          {"resourceVersion", record.version},
                          {"annotations", {{url_annotation, record.url}}}});
    return {{"apiVersion", "coordination.k8s.io/v1"},
            {"kind", "Lease"},
            {"metadata", metadata},
            {"spec",
             {{"holderIdentity", record.holder},
              {"leaseDurationSeconds", (record.duration + ns_per_s - 1) / ns_per_s},
              {"acquireTime", goes_on ? lease_field<std::string>(before, "acquireTime") : now},
              {"renewTime", now},
              {"leaseTransitions", record.transitions}}}};
  }

  [[nodiscard]] Result<cluster::HttpPool::Answer> ask(std::string_view method, const std::string& path,
                                                      std::string body) {
    VARPULIS_TRY(const std::string token, os::read_file(access_.account + "/token"));
    const std::string headers = fmt::format("Authorization: Bearer {}\r\nContent-Type: application/json\r\n",
                                            token.substr(0, token.find_first_of("\r\n")));
    Result<cluster::HttpPool::Answer> answer = pool_.send_and_wait(scheduler_, {.url = access_.url,
                                                                                .method = method,
                                                                                .path = path,
                                                                                .headers = headers,
                                                                                .body = std::move(body),
                                                                                .timeout = kubernetes_patience});
    if (answer) return answer;
    return Error(ErrorCode::unavailable,
                 with_default_hint(fmt::format("cannot reach the Kubernetes API server at {}: {}", access_.url,
                                               answer.error().message()),
                                   "check that it is running and that network policies allow this pod to reach it"));
  }

  [[nodiscard]] Error refused(const cluster::HttpPool::Answer& answer) const {
    const bool is_denied = answer.status == 401 || answer.status == 403;
    return {
        is_denied ? ErrorCode::permission_denied : ErrorCode::unavailable,
        fmt::format("Kubernetes returned HTTP status {} for the Lease {}/{}: {}{}", answer.status, access_.space,
                    kubernetes_lease_name, lease_field<std::string>(kubernetes_json(answer.body), "message"),
                    is_denied ? ". Hint: grant the pod's service account a Role with get, create and update on leases"
                              : ". Hint: if the error persists, check the namespace and the health of the API server")};
  }

  cluster::Scheduler& scheduler_;
  const KubernetesAccess access_;
  const std::string all_path_, path_;
  cluster::HttpPool pool_;
  Json seen_;
};

}  // namespace

std::unique_ptr<cluster::Lease> kubernetes_lease(net::Loop& loop, cluster::Scheduler& scheduler,
                                                 KubernetesAccess access) {
  return std::make_unique<KubernetesLease>(loop, scheduler, std::move(access));
}

}  // namespace varpulis::node
