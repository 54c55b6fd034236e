#include "apps/varpulis/cluster/nats_process.h"

#include "apps/varpulis/backup/backup_store.h"
#include "apps/varpulis/cluster/certificates.h"
#include "apps/varpulis/cluster/small_objects.h"
#include "apps/varpulis/remote/answer_members.h"
#include "base/display_width.h"
#include "base/text_file.h"
#include "cluster/protocol.h"

namespace varpulis::app {
namespace {

constexpr std::uint64_t store_bytes_max = std::uint64_t{1} << 50U;

Result<std::string> find_nats_server(const std::string& given) {
  if (std::string found = find_engine("nats-server", given); !found.empty()) return found;
  if (!given.empty()) return Error(ErrorCode::not_found, fmt::format("--nats-server: {} is no program", given));
  return Error(ErrorCode::not_found,
               "--checkpoint-store needs JetStream: install the package varpulis-cluster, name a nats-server 2.11 or "
               "later by --nats-server, or one that runs by --nats");
}

}  // namespace

NatsProcess::NatsProcess(Clock& clock, Options options)
    : options_(std::move(options)),
      process_(clock, {.name = "nats-server",
                       .program = options_.program,
                       .arguments = {"--config", path_of("nats.conf")},
                       .output = path_of("nats.out"),
                       .last_words = [this] { return last_words(); }}) {}

Result<std::unique_ptr<NatsProcess>> NatsProcess::open(Clock& clock, Options options) {
  VARPULIS_TRY(options.program, find_nats_server(options.program));
  std::unique_ptr<NatsProcess> process(new NatsProcess(clock, std::move(options)));
  VARPULIS_CHECK(process->find_certificates());
  VARPULIS_CHECK(write_file(process->path_of("nats.conf"), process->settings()));
  process->access_.servers = {fmt::format("tls://:{}", process->options_.port)};
  return process;
}

Result<void> NatsProcess::find_certificates() {
  const std::unique_ptr<ObjectStore> store = folder_store(options_.folder);
  // The authority comes last, so that all others are there when it is.
  if (const Result<std::string> known = read_object(*store, "authority.pem"); !known) {
    if (known.error().code() != ErrorCode::not_found) return known.error();
    VARPULIS_TRY(const Certificates made, make_certificates());
    for (const auto& [name, text] : {std::pair("server.pem", made.server + made.server_key),
                                     {"client.pem", made.client},
                                     {"client-key.pem", made.client_key},
                                     {"authority.pem", made.authority}})
      VARPULIS_CHECK(write_object(*store, name, text));
  }
  VARPULIS_TRY(access_.authority, read_object(*store, "authority.pem"));
  VARPULIS_TRY(access_.certificate, read_object(*store, "client.pem"));
  VARPULIS_TRY(access_.key, read_object(*store, "client-key.pem"));
  return {};
}

std::string NatsProcess::settings() const {
  const auto file = [this](std::string_view name) { return json_quoted(path_of(name)); };
  std::string text = "# The coordinator writes this file at each start.\nserver_name: varpulis\n";
  text += fmt::format("host: {}\nport: {}\n", json_quoted(options_.bind), options_.port);
  text += fmt::format("log_file: {}\nlogfile_size_limit: 10MB\nlogfile_max_num: 3\n", file("nats.log"));
  // The stream has the limit that counts; with a lower one here, a stream that was larger before would not open.
  text += fmt::format("jetstream {{\n  store_dir: {}\n  max_file_store: {}\n  sync_interval: always\n}}\n",
                      file("data"), store_bytes_max);
  return text + fmt::format("tls {{\n  cert_file: {0}\n  key_file: {0}\n  ca_file: {1}\n  verify: true\n}}\n",
                            file("server.pem"), file("authority.pem"));
}

std::string NatsProcess::last_words() const {
  Result<std::string> text = read_file(path_of("nats.out"));
  if (!text || text->empty()) text = read_file(path_of("nats.log"));
  if (!text) return {};
  text->erase(text->find_last_not_of('\n') + 1);
  const std::size_t fatal = text->rfind("[FTL]");
  const std::string last = text->substr(fatal != std::string::npos ? fatal : text->rfind('\n') + 1);
  return one_line(last.substr(0, last.find('\n')));
}

}  // namespace varpulis::app
