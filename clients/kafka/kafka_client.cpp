#include "clients/kafka/kafka_client.h"

#include <algorithm>
#include <array>
#include <cerrno>
#include <utility>

#include "client/changelog.h"
#include "client/prefetch_setting.h"
#include "client/start_time.h"
#include "os/socket.h"

#include "client/after_backfill.h"
#include "client/task_share.h"

namespace varpulis::clients::kafka {
namespace {

using Names = std::pair<std::string_view, std::string_view>;

/// Parameters whose names are not those of librdkafka with `_` for `.`.
constexpr std::array renamed = {Names{"brokers", "bootstrap.servers"},  Names{"username", "sasl.username"},
                                Names{"password", "sasl.password"},     Names{"ca_file", "ssl.ca.location"},
                                Names{"certificate_file", "ssl.certificate.location"}, Names{"key_file", "ssl.key.location"}};
/// Parameters that librdkafka is not told of, or only by the source or sink.
constexpr std::array<std::string_view, 26> ours = {"accept_loss",
                                                   "auto_offset_reset",
                                                   "event_type",
                                                   "exactly_once",
                                                   "expect_every",
                                                   "format",
                                                   "group_id",
                                                   "headers",
                                                   "key",
                                                   "max_ahead",
                                                   "max_delay",
                                                   "max_wait",
                                                   "order",
                                                   "partition",
                                                   "partitioned_by",
                                                   "topic",
                                                   "transactional_id",
                                                   "trust_clocks",
                                                   "type_field",
                                                   client::after_backfill_setting,
                                                   client::all_partitions_setting,
                                                   client::changelog_setting,
                                                   client::history_setting,
                                                   client::prefetch_setting,
                                                   client::start_time_setting,
                                                   client::TaskShare::setting};
/// Those of message formats, which the host applies.
constexpr std::array<std::string_view, 8> of_formats = {"columns", "decimal",    "encoding",    "multiline",
                                                        "records", "time_field", "time_format", "time_zone"};
/// The others that belong to every program. What librdkafka knows beyond them reads files, loads code and starts commands.
constexpr std::array<std::string_view, 6> of_everybody = {"batch_size", "compression_type", "linger_ms", "message_timeout_ms", "sasl_mechanism", "security_protocol"};
/// What we decide, so that nothing is lost.
constexpr std::array<std::string_view, 6> decided = {"auto.offset.reset", "enable.auto.commit", "enable.auto.offset.store", "group.id", "offset.store.method", "transactional.id"};

template <typename List>
bool contains(const List& list, std::string_view name) {
  return std::find(list.begin(), list.end(), name) != list.end();
}

std::string option_of(std::string_view parameter) {
  const auto known = std::find_if(renamed.begin(), renamed.end(), [&](const Names& names) { return names.first == parameter; });
  std::string option(known == renamed.end() ? parameter : known->second);
  std::replace(option.begin(), option.end(), '_', '.');
  return option;
}

std::string in_small_letters(std::string text) {
  for (char& c : text) {
    if (c >= 'A' && c <= 'Z') c = static_cast<char>(c + 32);
  }
  return text;
}

/// What librdkafka says of a value may repeat it.
bool is_secret(std::string_view option) {
  return option.find("password") != std::string_view::npos || option.find("secret") != std::string_view::npos || option.find("pem") != std::string_view::npos || option.find("oauthbearer") != std::string_view::npos;
}

/// This message of librdkafka does not contain the value.
bool lacks_feature(std::string_view message) {
  return message.starts_with("Configuration property") &&
         message.find("not supported in this build") != std::string_view::npos;
}

/// librdkafka does not list the values that it accepts.
const char* valid_values_hint(std::string_view option) {
  if (option == "security.protocol") return "use plaintext, ssl, sasl_plaintext or sasl_ssl";
  if (option == "compression.type") return "use none, gzip, snappy, lz4 or zstd";
  if (option == "acks") return "use all, 1 or 0";
  return "see the librdkafka configuration reference";
}

bool set(rd_kafka_conf_t& configuration, std::string_view parameter, const std::string& option, const std::string& value, std::string& cause) {
  std::array<char, 512> said{};
  const rd_kafka_conf_res_t result = rd_kafka_conf_set(&configuration, option.c_str(), value.c_str(), said.data(), said.size());
  if (result == RD_KAFKA_CONF_OK) return true;
  cause = "`" + std::string(parameter) + "` ";
  if (result == RD_KAFKA_CONF_UNKNOWN)
    cause += std::string("is not a kafka connector parameter, and librdkafka ") + rd_kafka_version_str() +
             " has no option `" + option + "`. Hint: `varpulis connector info kafka` lists the parameters";
  else if (lacks_feature(said.data()))
    cause += std::string("is not available with librdkafka ") + rd_kafka_version_str() + ": " + said.data() +
             (option.starts_with("sasl.oauthbearer.")
                  ? ". Hint: client credentials work with any build if you set only the `sasl_oauthbearer_` parameters "
                    "that `varpulis connector info kafka` lists"
                  : ". Hint: remove the parameter, or install another build of the library");
  else
    cause += is_secret(option)
                 ? "has an invalid value. Hint: see the librdkafka configuration reference"
                 : "has an invalid value: " + std::string(said.data()) + ". Hint: " + valid_values_hint(option);
  return false;
}

/// Whether credentials would be sent at all, and how.
bool add_sign_in(rd_kafka_conf_t& configuration, const Settings& settings, std::string& cause) {
  const std::string protocol = in_small_letters(settings.get("security_protocol", "plaintext"));
  if (!set(configuration, "security_protocol", "security.protocol", protocol, cause)) return false;
  const bool has_user = !settings.get("username").empty() || !settings.get("sasl_username").empty();
  if (!protocol.starts_with("sasl")) {
    if (has_user)
      cause = "a user name is set but has no effect because `security_protocol` is " + protocol +
              ". Hint: use sasl_ssl, or sasl_plaintext on a trusted network";
    return !has_user;
  }
  return set(configuration, "sasl_mechanism", "sasl.mechanism", settings.get("sasl_mechanism", has_user ? "PLAIN" : "GSSAPI"), cause);
}

bool is_allowed(const Settings& settings, const Host& host, std::string& cause) {
  for (const auto& [parameter, value] : settings.all()) {
    const bool is_known =
        contains(ours, parameter) || contains(of_formats, parameter) || contains(of_everybody, parameter) ||
        std::any_of(renamed.begin(), renamed.end(), [&](const Names& names) { return names.first == parameter; });
    if (!is_known) {
      cause = "this server does not allow pipelines to set the Kafka option `" + parameter +
              "`. Hint: remove the parameter";
      return false;
    }
  }
  const std::string mechanism = settings.get("sasl_mechanism", "PLAIN");
  if (mechanism == "PLAIN" || mechanism.starts_with("SCRAM-") || host.tokens != nullptr) return true;
  cause =
      "this server allows only SASL mechanisms that use no local files (PLAIN, SCRAM-SHA-256, SCRAM-SHA-512, "
      "OAUTHBEARER with client credentials, AWS_MSK_IAM), but `sasl_mechanism` is " +
      mechanism;
  return false;
}

bool add_settings(rd_kafka_conf_t& configuration, const Settings& settings, Client::Use use, std::string& cause) {
  Client::Fixed standard = {{"reconnect.backoff.max.ms", "1000"}, {"socket.keepalive.enable", "true"}};
  if (use != Client::Use::source) {
    standard.insert(standard.end(), {{"compression.type", "lz4"}, {"linger.ms", "5"}, {"batch.size", "65536"}, {"message.timeout.ms", "30000"}});
    if (settings.get("acks").empty() && settings.get("enable_idempotence").empty()) standard.emplace_back("enable.idempotence", "true");
  }
  for (const auto& [option, value] : standard) {
    if (!set(configuration, option, option, value, cause)) return false;
  }
  for (const auto& [parameter, value] : settings.all()) {
    if (contains(ours, parameter) || contains(of_formats, parameter) || parameter == "security_protocol" ||
        parameter == "sasl_mechanism")
      continue;
    const std::string option = option_of(parameter);
    if (contains(decided, option)) {
      cause = "`" + parameter + "` cannot be overridden, because messages could be lost. Hint: remove the parameter";
      return false;
    }
    if (!set(configuration, parameter, option, SecretCString(value).reveal(), cause)) return false;
  }
  return add_sign_in(configuration, settings, cause);
}

/// By librdkafka's changelog, a consumer before 1.8 can reset its offset after a timeout, and an idempotent producer
/// before 1.9 can report discarded messages as delivered.
bool is_library_safe(Client::Use use, std::string& cause) {
  const bool writes = use == Client::Use::sink;
  if (rd_kafka_version() >= (writes ? 0x01090000 : 0x01080000)) return true;
  cause = std::string("librdkafka ") + rd_kafka_version_str() + " can lose messages; " +
          (writes ? "a Kafka sink requires 1.9" : "a Kafka source requires 1.8") +
          " or later. Hint: upgrade the package librdkafka1 (apt) or librdkafka (dnf); if the distribution lacks a "
          "suitable version, see \"Plugins\" in the installation guide";
  return false;
}

/// Without what changes from one attempt to the next: the same trouble has the same text.
std::string_view without_times(std::string_view reason) { return reason.substr(0, reason.find(" (after ")); }

}  // namespace

std::unique_ptr<Client> Client::open(const Settings& settings, const Host& host, Use use, const Fixed& fixed, std::string& cause,
                                     Reports reports) {
  if (!is_library_safe(use, cause)) return nullptr;
  if (host.egress.is_limited() && !is_allowed(settings, host, cause)) return nullptr;
  if (settings.get("brokers").empty()) {
    cause = "missing parameter `brokers`. Hint: add `brokers: \"host:9092\"`";
    return nullptr;
  }
  Owned<rd_kafka_conf_t> configuration(rd_kafka_conf_new());
  if (!set(*configuration, "client_id", "client.id", "varpulis-" + host.connector, cause)) return nullptr;
  if (!add_settings(*configuration, settings, use, cause)) return nullptr;
  for (const auto& [option, value] : fixed) {
    if (!set(*configuration, option, option, value, cause)) return nullptr;
  }
  std::unique_ptr<Client> client(new Client(host));
  rd_kafka_conf_set_opaque(configuration.get(), client.get());
  rd_kafka_conf_set_error_cb(configuration.get(), [](rd_kafka_t*, int error, const char* reason, void* self) {
    static_cast<Client*>(self)->note(static_cast<rd_kafka_resp_err_t>(error), reason);
  });
  // It would write to the terminal what error_cb gets too.
  if (settings.get("debug").empty()) rd_kafka_conf_set_log_cb(configuration.get(), [](const rd_kafka_t*, int, const char*, const char*) {});
  if (host.egress.is_limited()) rd_kafka_conf_set_connect_cb(configuration.get(), &connect);
  if (reports != nullptr) rd_kafka_conf_set_dr_msg_cb(configuration.get(), reports);
  std::array<char, 512> said{};
  client->client_ = rd_kafka_new(use == Use::source ? RD_KAFKA_CONSUMER : RD_KAFKA_PRODUCER, configuration.get(),
                                 said.data(), said.size());
  if (client->client_ == nullptr) {
    cause = said.data();
    if (cause.find("sasl.kerberos") != std::string::npos)
      cause +=
          ". Hint: SASL without a user name defaults to Kerberos; set `username` and `password`, or "
          "`sasl_kerberos_keytab`";
    return nullptr;
  }
  static_cast<void>(configuration.release());
  if (host.tokens != nullptr) client->tokens_ = std::make_unique<TokenSubscription>(*host.tokens, *client->client_);
  return client;
}

Client::~Client() {
  if (client_ == nullptr) return;
  tokens_ = nullptr;
  topic_ = nullptr;
  if (rd_kafka_type(client_) == RD_KAFKA_PRODUCER) rd_kafka_purge(client_, RD_KAFKA_PURGE_F_QUEUE | RD_KAFKA_PURGE_F_INFLIGHT);
  rd_kafka_destroy_flags(client_, RD_KAFKA_DESTROY_F_NO_CONSUMER_CLOSE);
}

rd_kafka_topic_t* Client::topic(std::string_view name) {
  if (topic_ == nullptr || topic_name_ != name) {
    topic_name_ = name;
    topic_.reset(rd_kafka_topic_new(client_, topic_name_.c_str(), nullptr));
  }
  return topic_.get();
}

int Client::connect(int socket, const sockaddr* address, int size, const char* broker, void* self) {
  Client& client = *static_cast<Client*>(self);
  const std::string_view name(broker);
  std::string cause;
  const os::SocketAddress peer{address, static_cast<std::size_t>(size)};
  if (!client.host_.egress.allows(name.substr(0, name.rfind(':')), os::numeric_host(peer), cause)) {
    const MutexLock lock(client.mutex_);
    client.refusal_ = cause;
    return EACCES;
  }
  return os::start_connect(os::Socket{socket}, peer).value();
}

void Client::note(rd_kafka_resp_err_t error, std::string_view reason) {
  const bool is_token_rejected = tokens_ != nullptr && error == RD_KAFKA_RESP_ERR__AUTHENTICATION;
  const std::string text =
      is_token_rejected ? tokens_->reject(without_times(reason)) : std::string(without_times(reason));
  const MutexLock lock(mutex_);
  if (error == RD_KAFKA_RESP_ERR__ALL_BROKERS_DOWN) is_cut_off_ = true;
  else trouble_ = text;
  // Up to 2.6.0 the library repeats a nonce, which brokers from 4.0 on do not let pass.
  constexpr int first_right = 0x02060100;
  if (trouble_.ends_with("mechanism SCRAM-SHA-256") || trouble_.ends_with("mechanism SCRAM-SHA-512")) {
    if (rd_kafka_version() < first_right)
      trouble_ += std::string(
                      ". Hint: if the credentials are correct, upgrade to librdkafka 2.6.1 or later; "
                      "version ") +
                  rd_kafka_version_str() + " cannot authenticate to Kafka 4.0 or later with SCRAM";
  }
}

bool Client::was_cut_off() {
  rd_kafka_poll(client_, 0);
  const MutexLock lock(mutex_);
  return std::exchange(is_cut_off_, false);
}

bool Client::has_trouble() {
  const MutexLock lock(mutex_);
  return !trouble_.empty();
}

std::string Client::why(rd_kafka_resp_err_t error) {
  rd_kafka_poll(client_, 0);
  std::array<char, 512> fatal{};
  if (rd_kafka_fatal_error(client_, fatal.data(), fatal.size()) != RD_KAFKA_RESP_ERR_NO_ERROR) return std::string(without_times(fatal.data()));
  std::string no_token = tokens_ == nullptr ? std::string() : tokens_->why_missing();
  const MutexLock lock(mutex_);
  if (!refusal_.empty()) return refusal_;
  // That no broker answers has a reason, which came before.
  const bool is_silence = error == RD_KAFKA_RESP_ERR__TRANSPORT || error == RD_KAFKA_RESP_ERR__TIMED_OUT || error == RD_KAFKA_RESP_ERR__MSG_TIMED_OUT || error == RD_KAFKA_RESP_ERR__ALL_BROKERS_DOWN ||
                          error == RD_KAFKA_RESP_ERR__WAIT_COORD || error == RD_KAFKA_RESP_ERR__AUTHENTICATION;
  if (!no_token.empty() && (is_silence || error == RD_KAFKA_RESP_ERR__TIMED_OUT_QUEUE)) return no_token;
  return is_silence && !trouble_.empty() ? trouble_ : rd_kafka_err2str(error);
}

std::string Client::why(const rd_kafka_error_t& error) {
  const rd_kafka_resp_err_t code = rd_kafka_error_code(&error);
  std::string known = why(code);
  return known == rd_kafka_err2str(code) ? std::string(without_times(rd_kafka_error_string(&error))) : known;
}

void Client::forget_trouble() {
  const MutexLock lock(mutex_);
  trouble_.clear();
  refusal_.clear();
  is_cut_off_ = false;
}

Owned<const rd_kafka_metadata_t> look_up(Client& client, std::string& cause, int timeout_ms) {
  const rd_kafka_metadata_t* found = nullptr;
  const rd_kafka_resp_err_t error = rd_kafka_metadata(client.get(), 0, nullptr, &found, timeout_ms);
  if (error != RD_KAFKA_RESP_ERR_NO_ERROR) cause = client.why(error);
  return Owned<const rd_kafka_metadata_t>(found);
}

}  // namespace varpulis::clients::kafka
