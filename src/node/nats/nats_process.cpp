#include "node/nats/nats_process.h"

#include "base/display_width.h"
#include "base/json_quoted.h"
#include "node/directory.h"
#include "node/random.h"
#include "os/text_file.h"

namespace varpulis::node {

Result<std::string> find_nats_server(const std::string& given) {
  if (std::string found = find_engine("nats-server", given); !found.empty()) return found;
  if (!given.empty())
    return Error(ErrorCode::not_found,
                 fmt::format("--nats-server: {} is not an executable file. Hint: pass the path of "
                             "nats-server 2.11 or later",
                             given));
  return Error(ErrorCode::not_found,
               "--checkpoint-store requires JetStream, but nats-server was not found. Hint: install the package "
               "varpulis-cluster, set "
               "--nats-server to an executable (2.11 or later), or use external servers with --nats");
}

NatsProcess::NatsProcess(Clock& clock, Options options)
    : options_(std::move(options)),
      system_password_(random_digits(16)),
      process_(clock, {.name = "nats-server",
                       .program = options_.program,
                       .arguments = {"--config", path_of("nats.conf")},
                       .output = path_of("nats.out"),
                       .last_words = [this] { return last_words(); },
                       .data_directory = options_.folder}),
      watchdog_(clock) {}

Result<void> NatsProcess::configure(const Certificates& certificates, const std::optional<Peers>& peers) {
  VARPULIS_CHECK(
      write_private(options_.folder, "server.pem", with_private_key(certificates.server, certificates.server_key)));
  VARPULIS_CHECK(write_private(options_.folder, "authority.pem", certificates.authority));
  name_ = peers ? peers->name : "varpulis";
  VARPULIS_CHECK(write_private(options_.folder, "nats.conf", settings(peers)));
  process_.send(os::Signal::reload);
  return {};
}

std::vector<cluster::NatsServer> NatsProcess::as_system_user(std::vector<cluster::NatsServer> servers) const {
  for (cluster::NatsServer& server : servers) {
    server.user = "system";
    server.password = system_password_;
  }
  return servers;
}

std::string NatsProcess::kill_if_stuck(cluster::JetStream& system, const std::vector<std::string_view>& streams) {
  if (std::exchange(watched_pid_, pid()) != pid()) watchdog_.reset();
  if (pid() == 0) return {};
  watchdog_.poll(system, name_, streams);
  if (!watchdog_.claim_restart(!check_disk_space(options_.folder))) return {};
  // Even while the disk is full, so that its clients move to a working server. Acknowledged writes are synced already.
  process_.send(os::Signal::kill);
  return "stopping nats-server, which cannot recover without a restart: " + watchdog_.error();
}

std::string NatsProcess::settings(const std::optional<Peers>& peers) const {
  constexpr std::uint64_t store_bytes_max = std::uint64_t{1} << 50U;
  const auto file = [this](std::string_view name) { return json_quoted(path_of(name)); };
  // A busy machine takes longer than the two seconds that it would allow.
  const std::string tls =
      fmt::format("tls {{ cert_file: {0}, key_file: {0}, ca_file: {1}, verify: true, timeout: 10 }}\n",
                  file("server.pem"), file("authority.pem"));
  std::string text = "# The coordinator writes this file at each start.\n";
  text += fmt::format("server_name: {}\nhost: {}\nport: {}\n", json_quoted(name_), json_quoted(options_.bind),
                      options_.port);
  text += fmt::format("log_file: {}\nlogfile_size_limit: 10MB\nlogfile_max_num: 3\n", file("nats.log"));
  // The stream has the limit that counts; with a lower one here, a stream that was larger before would not open.
  text += fmt::format("jetstream {{\n  store_dir: {}\n  max_file_store: {}\n  sync_interval: always\n}}\n{}",
                      file("data"), store_bytes_max, tls);
  text += fmt::format("accounts {{ SYS {{ users: [{{user: system, password: {}}}] }} }}\nsystem_account: SYS\n",
                      json_quoted(system_password_.reveal()));
  if (!peers) return text;
  text += fmt::format("cluster {{\n  name: varpulis\n  host: {}\n  port: {}\n  advertise: {}\n  {}",
                      json_quoted(options_.bind), peers->port, json_quoted(with_port(peers->host, peers->port)), tls);
  // Until a frozen server is dropped, it gets its share of the requests for reading.
  text += "  ping_interval: 3s\n  ping_max: 3\n  routes: [\n";
  for (const std::string& route : peers->routes) text += fmt::format("    {}\n", json_quoted("nats://" + route));
  return text + "  ]\n}\n";
}

std::string NatsProcess::last_words() const {
  Result<std::string> text = os::read_file(path_of("nats.out"));
  if (!text || text->empty()) text = os::read_file(path_of("nats.log"));
  if (!text) return {};
  text->erase(text->find_last_not_of('\n') + 1);
  const std::size_t fatal = text->rfind("[FTL]");
  const std::string last = text->substr(fatal != std::string::npos ? fatal : text->rfind('\n') + 1);
  return one_line(last.substr(0, last.find('\n')));
}

}  // namespace varpulis::node
