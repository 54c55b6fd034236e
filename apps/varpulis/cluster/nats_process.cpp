#include "apps/varpulis/cluster/nats_process.h"

#include <csignal>
#include <cstring>
#include <filesystem>

#include <fcntl.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include "apps/varpulis/backup/backup_store.h"
#include "apps/varpulis/cluster/certificates.h"
#include "apps/varpulis/cluster/small_objects.h"
#include "apps/varpulis/remote/answer_members.h"
#include "base/display_width.h"
#include "base/text_file.h"
#include "cluster/protocol.h"

namespace varpulis::app {
namespace {

constexpr std::int64_t healthy_after = 2 * ns_per_s, restart_pause_min = 200 * ns_per_ms,
                       restart_pause_max = 10 * ns_per_s;
constexpr std::int64_t stop_patience = 10 * ns_per_s;
constexpr std::uint64_t store_bytes_max = std::uint64_t{1} << 50U;
constexpr int exit_not_started = 127;

Result<std::string> find_nats_server(const std::string& given) {
  if (!given.empty() && ::access(given.c_str(), X_OK) == 0) return given;
  if (!given.empty()) return Error(ErrorCode::not_found, fmt::format("--nats-server: {} is no program", given));
  std::error_code error;
  const std::filesystem::path here = std::filesystem::read_symlink("/proc/self/exe", error).parent_path();
  for (const std::filesystem::path& each : {here / "nats-server", here / "../lib/varpulis/nats-server"}) {
    if (::access(each.c_str(), X_OK) == 0) return each.lexically_normal().string();
  }
  return Error(ErrorCode::not_found,
               "--checkpoint-store needs JetStream: install the package varpulis-cluster, name a nats-server 2.11 or "
               "later by --nats-server, or one that runs by --nats");
}

}  // namespace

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

std::string NatsProcess::start() {
  std::string program = options_.program, option = "--config", settings_path = path_of("nats.conf");
  const std::string output_path = path_of("nats.out");
  const std::array<char*, 4> arguments{program.data(), option.data(), settings_path.data(), nullptr};
  const std::array<char*, 1> environment{nullptr};
  const pid_t parent = ::getpid();
  started_at_ = clock_.now();
  ++starts_;
  pid_ = ::fork();
  if (pid_ > 0) return {};
  if (pid_ < 0) {
    pid_ = 0;
    next_start_ = started_at_ + restart_pause_max;
    return fmt::format("nats-server cannot be started: {}", std::generic_category().message(errno));
  }
  // Only what a child of a process with threads may call. A group of its own: Ctrl-C is for the coordinator, which ends it last.
  sigset_t none;
  ::sigemptyset(&none);
  ::pthread_sigmask(SIG_SETMASK, &none, nullptr);
  ::setpgid(0, 0);
  const int output = ::open(output_path.c_str(), O_WRONLY | O_CREAT | O_TRUNC, S_IRUSR | S_IWUSR);
  if (::prctl(PR_SET_PDEATHSIG, SIGKILL) == 0 && ::getppid() == parent && ::dup2(output, STDOUT_FILENO) >= 0 &&
      ::dup2(output, STDERR_FILENO) >= 0) {
    ::close_range(STDERR_FILENO + 1, ~0U, 0);
    ::execve(arguments.front(), arguments.data(), environment.data());
  }
  ::_exit(exit_not_started);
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

std::string NatsProcess::look_after() {
  std::string news;
  const std::int64_t now = clock_.now();
  if (int status = 0; pid_ != 0 && ::waitpid(pid_, &status, WNOHANG) == pid_) {
    pid_ = 0;
    // One that was ended from outside can run; one that gives up by itself may do so again.
    pause_ = WIFSIGNALED(status) || now - started_at_ >= healthy_after
                 ? 0
                 : std::clamp(2 * pause_, restart_pause_min, restart_pause_max);
    next_start_ = now + pause_;
    news = WIFSIGNALED(status) ? fmt::format("nats-server was ended by signal {}", WTERMSIG(status))
                               : fmt::format("nats-server has ended with {}: {}", WEXITSTATUS(status), last_words());
  }
  return pid_ == 0 && now >= next_start_ ? news + start() : news;
}

NatsProcess::~NatsProcess() {
  if (pid_ == 0) return;
  ::kill(pid_, SIGTERM);
  for (const std::int64_t end = clock_.now() + stop_patience; clock_.now() < end;
       static_cast<void>(clock_.wait_until(clock_.now() + 10 * ns_per_ms))) {
    if (::waitpid(pid_, nullptr, WNOHANG) != 0) return;
  }
  ::kill(pid_, SIGKILL);
  ::waitpid(pid_, nullptr, 0);
}

}  // namespace varpulis::app
