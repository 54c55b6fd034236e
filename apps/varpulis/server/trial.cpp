#include "apps/varpulis/server/trial.h"

#include <cerrno>
#include <csignal>
#include <cstddef>

#include <linux/filter.h>
#include <linux/seccomp.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <nlohmann/json.hpp>

#include "codec/reader.h"
#include "codec/writer.h"
#include "data/epoch_builder.h"
#include "data/text.h"
#include "engine/compile.h"
#include "engine/engine.h"
#include "engine/epoch_size.h"
#include "live/input_declarations.h"

namespace varpulis::app {
namespace {

constexpr rlim_t memory_bytes_max = rlim_t{1} << 30U, processor_seconds_max = 15, files_max = 16;
constexpr std::uint64_t fuel = 1'000'000;  // instructions of one call of a user function
constexpr std::size_t result_bytes_max = std::size_t{4} << 20U;

/// No connections, no other programs, nothing written to a file, and not for long.
bool give_up_everything() {
  const auto limit = [](auto resource, rlim_t most) {
    const rlimit both{.rlim_cur = most, .rlim_max = most};
    return ::setrlimit(resource, &both) == 0;
  };
  if (!limit(RLIMIT_AS, memory_bytes_max) || !limit(RLIMIT_CPU, processor_seconds_max) || !limit(RLIMIT_FSIZE, 0) || !limit(RLIMIT_CORE, 0) || !limit(RLIMIT_NOFILE, files_max)) return false;
  ::close_range(STDERR_FILENO + 1, ~0U, 0);
  ::prctl(PR_SET_PDEATHSIG, SIGKILL);
  if (::prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) != 0) return false;
  constexpr std::uint32_t call = offsetof(seccomp_data, nr), denied = SECCOMP_RET_ERRNO | EPERM;
  sock_filter steps[] = {
      BPF_STMT(BPF_LD | BPF_W | BPF_ABS, call),
      BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_socket, 4, 0),
      BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_execve, 3, 0),
      BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_execveat, 2, 0),
      BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_kill, 1, 0),
      BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW),
      BPF_STMT(BPF_RET | BPF_K, denied),
  };
  const sock_fprog program{.len = static_cast<unsigned short>(std::size(steps)), .filter = steps};
  return ::prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &program, 0, 0) == 0;
}

std::string whole_input(int descriptor) {
  std::string text;
  char block[64 * 1024];
  for (;;) {
    const ssize_t count = ::read(descriptor, block, sizeof block);
    if (count < 0 && errno == EINTR) continue;
    if (count <= 0) return text;
    text.append(block, static_cast<std::size_t>(count));
  }
}

Error not_here(std::string_view what) { return {ErrorCode::permission_denied, fmt::format("the playground has no {}", what)}; }

engine::Compilation compile(const std::string& text, const catalog::Catalog& catalog) {
  engine::CompileOptions options;
  options.purpose = sema::Purpose::simulate;
  options.outside.credential = [](std::string_view /*reference*/) -> Result<std::string> { return not_here("credentials"); };
  options.outside.profile = [](const std::string& /*name*/) -> Result<sema::CredentialProfile> { return not_here("credentials"); };
  options.outside.file = [](std::string_view /*path*/) -> Result<std::string> { return not_here("files"); };
  return engine::compile("program.vpl", text, catalog, options);
}

std::string diagnostics_text(const engine::Compilation& compilation) {
  nlohmann::json list = nlohmann::json::array();
  for (const Diagnostic& each : compilation.diagnostics.all()) {
    const vpl::Position begin = compilation.sources.position(each.at.file, each.at.begin), end = compilation.sources.position(each.at.file, each.at.end);
    const std::string_view severity = each.severity == Severity::error ? "error" : each.severity == Severity::warning ? "warning" : "note";
    nlohmann::json one = {{"severity", severity}, {"message", each.message}, {"code", each.code}, {"start_line", begin.line}, {"start_col", begin.column}, {"end_line", end.line}, {"end_col", end.column}};
    if (!each.help.empty()) one["hint"] = each.help;
    list.push_back(std::move(one));
  }
  return list.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
}

class Results final : public engine::OutputSink {
 public:
  void output(const data::Rows& rows, std::size_t begin, std::size_t count) override {
    rows_out += count;
    if (text.size() < result_bytes_max) writer_->write(rows, begin, count, text);
    else is_cut = true;
  }
  void print(std::string_view /*line*/) override {}
  void log(catalog::LogLevel /*level*/, std::string_view /*stream*/, std::string_view /*line*/) override {}
  void alert(std::string_view /*stream*/, std::string_view /*message*/, std::string_view /*webhook*/) override {}
  void warning(std::string_view /*stream*/, std::string_view /*message*/) override {}
  void write(std::size_t /*sink*/, const data::Rows& /*rows*/, std::size_t /*begin*/, std::size_t /*count*/) override {}

  std::string text;
  std::uint64_t rows_out = 0;
  bool is_cut = false;

 private:
  std::unique_ptr<codec::OutputWriter> writer_ = codec::make_nested_json_writer();
};

struct FirstCause final : codec::BadRecords {
  void add(const codec::BadRecord& record) override {
    if (text.empty()) text = fmt::format("line {} of the events is none: {}", record.line, record.cause);
  }
  std::string text;
};

/// The number of events that the program took.
Result<std::uint64_t> run(const std::shared_ptr<const plan::Plan>& plan, std::string events, Results& results) {
  if (!plan->lookups.empty()) return not_here("connectors, and `.enrich` asks one");
  FirstCause cause;
  codec::ReaderOptions input{.path = "events", .text = std::move(events), .format = codec::Format::evt, .bad_records = &cause};
  live::use_declarations(input, *plan);
  VARPULIS_TRY(const std::unique_ptr<codec::EventReader> reader, codec::open_reader(input));
  engine::EngineOptions options;
  options.function_limits.fuel = fuel;
  engine::Engine engine(plan, options, results);
  data::EpochBuilder builder(engine.projection());
  constexpr std::size_t positions_max = 1024;
  for (bool goes_on = true; goes_on;) {
    VARPULIS_TRY(goes_on, reader->read(builder, std::min(positions_max, engine::epoch_events_max(*plan))));
    if (builder.positions() > 0) engine.feed(builder.finish());
  }
  engine.finish();
  if (!cause.text.empty()) return Error(ErrorCode::invalid_data, cause.text);
  return engine.events();
}

}  // namespace

int run_trial(Session& session) {
  const auto answer = [&session](const std::string& head, std::string_view results) {
    session.out.write(head + "\n");
    session.out.write(results);
    return session.out.flush() ? exit_fine : exit_failed;
  };
  if (!give_up_everything()) return answer(R"({"ok": false, "error": "this machine does not let the server isolate the program"})", {});
  const nlohmann::json request = nlohmann::json::parse(whole_input(session.input_descriptor), nullptr, false);
  if (!request.is_object() || !request.contains("vpl")) return exit_usage;
  const engine::Compilation compilation = compile(request["vpl"].get<std::string>(), session.catalog);
  std::string head = fmt::format("{{\"ok\": {}, \"diagnostics\": {}", compilation.plan != nullptr, diagnostics_text(compilation));
  if (!compilation.plan || !request.contains("events")) return answer(head + "}", {});
  Results results;
  const Result<std::uint64_t> events = run(compilation.plan, request["events"].get<std::string>(), results);
  if (!events) {
    std::string cause;
    data::append_json_text(cause, events.error().message());
    return answer(fmt::format("{{\"ok\": false, \"diagnostics\": [], \"error\": {}}}", cause), {});
  }
  head += fmt::format(", \"events_processed\": {}, \"results\": {}, \"truncated\": {}}}", *events, results.rows_out, results.is_cut);
  return answer(head, results.text);
}

}  // namespace varpulis::app
