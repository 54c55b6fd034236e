#include "node/security/trust.h"

#include "data/members.h"
#include "node/random.h"
#include "os/text_file.h"

namespace varpulis::node {
namespace {

constexpr std::int64_t trust_form = 1;
constexpr const char* trust_file_name = "trust.json";
constexpr const char* engine_revision_file = "trust-revision";
constexpr std::array<std::string_view, 4> rotation_names{"none", "trust", "reissue", "retire"};
constexpr std::size_t cluster_id_digits = 16;

}  // namespace

Trust Trust::next() const {
  Trust after = *this;
  ++after.revision;
  if (mode != TlsMode::require) {
    after.mode = mode == TlsMode::accept ? TlsMode::connect : TlsMode::require;
    return after;
  }
  switch (rotation) {
    case Rotation::none:
      after.rotation = Rotation::trust;
      after.other_secret = Secret(random_digits(16));
      break;
    case Rotation::trust:
      after.rotation = Rotation::reissue;
      std::swap(after.secret, after.other_secret);
      break;
    case Rotation::reissue:
      after.rotation = Rotation::retire;
      after.other_secret = Secret();
      break;
    case Rotation::retire: after.rotation = Rotation::none; break;
  }
  return after;
}

Result<AuthorityKeys> Trust::keys() const {
  AuthorityKeys derived;
  VARPULIS_TRY(derived.issuing, authority_key_of(secret));
  if (!other_secret.empty()) { VARPULIS_TRY(derived.also_trusted, authority_key_of(other_secret)); }
  return derived;
}

Result<std::string> Trust::pins() const {
  VARPULIS_TRY(const AuthorityKeys derived, keys());
  VARPULIS_TRY(std::string first, authority_pin(derived.issuing));
  if (other_secret.empty()) return first;
  VARPULIS_TRY(const std::string second, authority_pin(derived.also_trusted));
  return first + "," + second;
}

std::string_view Trust::description() const {
  if (mode == TlsMode::accept) return "preparing the switch to mutual TLS";
  if (mode == TlsMode::connect) return "switching to mutual TLS";
  constexpr std::array<std::string_view, 4> steps{
      "mutual TLS is required between nodes", "rotation step 1 of 3: trusting the new authority",
      "rotation step 2 of 3: reissuing certificates", "rotation step 3 of 3: removing the old authority"};
  return steps[static_cast<std::size_t>(rotation)];
}

Result<Trust> initial_trust(const Secret& secret, TlsMode mode) {
  Trust trust{.mode = mode, .secret = secret};
  VARPULIS_TRY(const std::string pin, trust.pins());
  trust.cluster = pin.substr(pin.find(':') + 1, cluster_id_digits);
  return trust;
}

std::optional<TlsMode> tls_mode_named(std::string_view name) {
  for (const TlsMode mode : {TlsMode::accept, TlsMode::connect, TlsMode::require}) {
    if (net::mode_name(mode) == name) return mode;
  }
  return std::nullopt;
}

JsonObject trust_json(const Trust& trust) {
  JsonObject json = compact_object().set("form", trust_form).set("revision", trust.revision);
  json.set("cluster", trust.cluster).set("mode", net::mode_name(trust.mode));
  json.set("rotation", rotation_names[static_cast<std::size_t>(trust.rotation)]);
  return json.set("secret", trust.secret.reveal()).set("other", trust.other_secret.reveal());
}

Result<Trust> trust_in(const data::Map& object) {
  const std::optional<TlsMode> mode = tls_mode_named(text_member(object, "mode"));
  const auto* const rotation = std::ranges::find(rotation_names, text_member(object, "rotation"));
  Secret secret(text_member(object, "secret"));
  if (number_member(object, "form") != trust_form || !mode || rotation == rotation_names.end() || secret.empty())
    return Error(
        ErrorCode::invalid_data,
        "the security state of the cluster is corrupt or from a later release. Hint: install the release "
        "that the other nodes run. If it is already installed, join this node again with an empty --state-dir; if all "
        "nodes report this, restore a backup into a new cluster with `varpulis cluster restore`");
  return Trust{.revision = number_member(object, "revision"),
               .cluster = text_member(object, "cluster"),
               .mode = *mode,
               .rotation = static_cast<Trust::Rotation>(rotation - rotation_names.begin()),
               .secret = std::move(secret),
               .other_secret = Secret(text_member(object, "other"))};
}

Result<std::optional<Trust>> read_trust_file(const std::string& directory) {
  if (directory.empty()) return std::optional<Trust>();
  VARPULIS_TRY(const std::optional<data::Map> object, read_form(directory, trust_file_name, trust_form));
  if (!object) return std::optional<Trust>();
  VARPULIS_TRY(Trust trust, trust_in(*object));
  return std::optional(std::move(trust));
}

Result<void> write_trust_file(const std::string& directory, const Trust& trust) {
  return write_private(directory, trust_file_name, trust_json(trust).text());
}

Result<void> write_engine_revision(const std::string& directory, std::int64_t revision) {
  return write_private(directory, engine_revision_file, std::to_string(revision));
}

bool engine_has_revision(const std::string& directory, std::int64_t revision) {
  const Result<std::string> text = os::read_file(directory + "/" + engine_revision_file);
  return text && *text == std::to_string(revision);
}

}  // namespace varpulis::node
