#include "apps/varpulis/cli/commands.h"
#include "apps/varpulis/remote/remote_options.h"
#include "apps/varpulis/remote/remote_results.h"
#include "base/hinted_message.h"

namespace varpulis::app {
namespace {

/// How long nothing may come before the server is asked whether the program is there at all.
constexpr std::chrono::seconds silence{15};

class Following {
 public:
  Following(api_client::Client& server, std::string wanted, bool is_for_people, Session& session)
      : server_(server), wanted_(std::move(wanted)), session_(session), results_(is_for_people, session) {}

  /// Until the user ends it, over all interruptions. Errors: there is no such program, or no such server.
  Result<void> go() {
    VARPULIS_TRY(second_, server_.another());
    while (!session_.interrupted) {
      const Result<void> ended = follow();
      if (session_.interrupted) break;
      if (!ended && (!has_begun_ || ended.error().code() != ErrorCode::unavailable)) return ended;
      const std::string reason = ended ? fmt::format("{} has stopped", server_.url()) : ended.error().message();
      if (!std::exchange(is_lost_, true)) note(before_hint(reason, "; waiting to reconnect"));
      if (!server_.wait_for_retry()) break;
    }
    return {};
  }

 private:
  Result<void> follow() {
    VARPULIS_TRY(const Pipeline program, find());
    results_.restart();
    bool is_there = true;
    VARPULIS_TRY(const api_client::Client::Answer answer,
                 server_.follow(program.path("/logs"), silence, [&](std::string_view text) {
                   greet(program);
                   results_.take(text);
                   is_there = !text.empty() || is_still_there(program);
                   return is_there && session_.out.is_open();
                 }));
    if (!session_.out.is_open()) return Error(ErrorCode::cancelled, "standard output was closed");
    if (!is_there)
      return Error(ErrorCode::not_found,
                   fmt::format("pipeline {} is no longer running on the server. Hint: check `varpulis pipelines`",
                               program.name));
    if (answer.is_refusal()) return answer.refusal();
    return {};
  }
  /// By name each time: a server without a folder for its state comes back empty, and the program is deployed anew.
  Result<Pipeline> find() {
    VARPULIS_TRY(const std::vector<Pipeline> programs, list_pipelines(server_));
    if (!wanted_.empty()) return choose_pipeline(programs, wanted_);
    if (programs.size() != 1)
      return Error(ErrorCode::invalid_argument, fmt::format("no pipeline specified, and the server has {} pipelines. "
                                                            "Hint: pass a name or id from `varpulis pipelines`",
                                                            programs.size()));
    wanted_ = programs.front().name;
    return programs.front();
  }
  /// A server that does not answer is noticed by the connection itself.
  bool is_still_there(const Pipeline& program) {
    const Result<api_client::Client::Answer> answer = second_->call("GET", program.path());
    return !answer || !answer->is_refusal() || answer->refusal().code() != ErrorCode::not_found;
  }
  void greet(const Pipeline& program) {
    if (!std::exchange(has_begun_, true)) {
      note(fmt::format("following new output of {}; press Ctrl-C to stop", one_line(program.name)));
      if (program.is_paused())
        note(fmt::format("the pipeline is paused and emits nothing until you run `varpulis resume {}`",
                         one_line(program.name)));
    } else if (is_lost_) {
      note("reconnected; output emitted while disconnected is not shown");
    }
    is_lost_ = false;
  }
  void note(std::string_view text) {
    session_.error.write(fmt::format("note: {}\n", text));
    session_.error.flush();
  }

  api_client::Client& server_;
  std::unique_ptr<api_client::Client> second_;  // for questions while the first one follows
  std::string wanted_;                    // empty: the only one that there is
  Session& session_;
  RemoteResults results_;
  bool has_begun_ = false;  // it was followed at least once
  bool is_lost_ = false;
};

Result<void> follow(const Invocation& invocation, Session& session) {
  VARPULIS_TRY(const Remote remote, open_remote(invocation, session));
  const std::string wanted = invocation.argument_or("pipeline-id").value_or(remote.program);
  return Following(*remote.server, wanted, session.out.is_terminal() && !invocation.has("json"), session).go();
}

int run(const Invocation& invocation, Session& session) {
  if (invocation.has("pipeline-id") && !invocation.positionals.empty())
    return usage_error(session, "more than one pipeline specified. Hint: use either the argument or --pipeline-id");
  const Result<void> ended = follow(invocation, session);
  return ended || ended.error().code() == ErrorCode::cancelled ? exit_fine : fail(session, ended.error());
}

}  // namespace

Command logs_command() {
  return {.name = "logs",
          .summary = "Follow the live output of a pipeline on a server",
          .description =
              "Prints new outputs and alerts until you press Ctrl-C. If the server stops, the command waits and "
              "reconnects.",
          .examples = {{"watch a pipeline", "varpulis logs rules"},
                       {"pipe the results to another tool", "varpulis logs rules | jq ."}},
          .positionals = {{.name = "PIPELINE",
                           .kind = ValueKind::text,
                           .summary = "Pipeline name or id; optional if there is only one pipeline"}},
          .options = with_pipeline_options({{.name = "json", .summary = "Print JSON Lines on a terminal too"}}),
          .failure = "the pipeline does not exist or was removed",
          .run = &run};
}

}  // namespace varpulis::app
