#include <filesystem>

#include "apps/options/input_options.h"
#include "apps/varpulis/cli/commands.h"
#include "apps/varpulis/input/rule_source.h"
#include "apps/varpulis/remote/group_file.h"
#include "apps/varpulis/remote/history_upload.h"
#include "apps/varpulis/remote/partition_options.h"
#include "apps/varpulis/remote/remote_options.h"
#include "apps/varpulis/remote/remote_text.h"
#include "apps/varpulis/remote/source_backfill.h"
#include "base/hinted_message.h"
#include "detect/rule_manifest.h"

namespace varpulis::app {
namespace {

/// At most one is set.
struct Backfills {
  HistoryUpload* files = nullptr;
  SourceBackfillClient* sources = nullptr;
};

/// An earlier release ignores `settings`, and has no `/scaling`.
Result<Deployed> deploy_new_pipeline(api_client::Client& server, const std::string& name, const RemoteText& text,
                                     const JsonObject& settings, const Invocation& invocation, Session& session) {
  VARPULIS_TRY(Deployed deployed, deploy_text(server, name, text, nullptr, session, settings));
  if (settings.empty()) return deployed;
  const auto scaling = server.ask("GET", deployed.program.path("/scaling"));
  if (scaling && lacks_independent_mode(*scaling, invocation))
    return Error(ErrorCode::unsupported,
                 fmt::format("the server does not support independent tasks, so {} is running without them. Hint: "
                             "undeploy it, upgrade the server, and deploy again",
                             name));
  if (scaling || scaling.rejection().status != 404) return deployed;
  return Error(ErrorCode::unsupported,
               fmt::format("the server supports neither partitions nor backfill, so {} is running without them. Hint: "
                           "undeploy it, upgrade the server, and deploy again",
                           name));
}

/// The pipeline does not read its sources before the backfill is complete.
Result<Deployed> backfill_new_pipeline(api_client::Client& server, Deployed deployed, SourceBackfillClient& backfill) {
  const Result<Deployed> backfilled = backfill.run(server, deployed.program, {});
  if (backfilled) return deployed;
  if (!backfill.has_started() && server.ask("DELETE", deployed.program.path(""))) return backfilled.error();
  return Error(backfilled.error().code(),
               add_to_hint(before_hint(backfilled.error().message(), ". The pipeline is deployed and waits"),
                           "repeat the command, without --new, or undeploy the pipeline"));
}

Result<void> check_running_rules(api_client::Client& server, const Pipeline& running, const RemoteText& next) {
  VARPULIS_TRY(const std::string source, pipeline_source(server, running));
  const std::string reason = detect::lost_rule_reason({.running = source, .next = next.text()});
  if (reason.empty()) return {};
  return Error(ErrorCode::invalid_data,
               fmt::format("{}, so nothing was changed on the server. Hint: correct the file, or use --skip-invalid to "
                           "deploy only the valid rules",
                           one_line(reason)));
}

Error refused_by_preview(const StateReport& planned) {
  std::vector<std::string_view> names;
  names.reserve(planned.lost.size());
  for (const plan::StreamChange& each : planned.lost) names.push_back(each.stream);
  const std::string fault =
      names.empty() ? fmt::format("cannot verify that this version preserves the state ({})", planned.uncertainty)
                    : fmt::format("this version would discard the state of {}", fmt::join(names, ", "));
  return {ErrorCode::invalid_argument,
          fault + ", so nothing was changed. Hint: to deploy it anyway, omit --refuse-reset"};
}

/// The preview also covers earlier releases, which ignore `refuse_reset` and report no changes after a reload.
Result<Deployed> deploy_version(api_client::Client& server, const Pipeline& former, const RemoteText& text,
                                const Invocation& invocation, SourceBackfillClient* backfill, Session& session) {
  const bool refuses = invocation.has("refuse-reset"), asks = is_attended(session) && !invocation.has("yes");
  const bool needs_preview = refuses || asks || backfill != nullptr;
  VARPULIS_TRY(const StateReport planned, preview_text(server, text, former, needs_preview, session));
  const bool is_refused = refuses && planned.may_lose_state();
  if (is_refused || is_attended(session)) {
    session.out.write(fmt::format("Update of {}:\n{}", one_line(former.name), planned.table()));
    session.out.flush();
  }
  if (is_refused) return refused_by_preview(planned);
  if (!agrees_to(planned, invocation, session))
    return Error(ErrorCode::cancelled, "deployment canceled; nothing was changed");
  JsonObject settings;
  // A concurrent deployment must not cause a loss that the user was not asked about.
  if (refuses || (asks && !planned.may_lose_state())) settings.set("refuse_reset", true);
  VARPULIS_TRY(Deployed deployed, backfill != nullptr
                                      ? backfill->run(server, former, settings)
                                      : deploy_text(server, former.name, text, &former, session, settings));
  if (deployed.state->streams.empty() && !planned.streams.empty()) deployed.state = planned;
  session.error.write(deployed.state->warnings(former));
  return deployed;
}

Result<Deployed> deploy(const Invocation& invocation, const RemoteText& text, const Remote& remote,
                        const Backfills& backfills, Session& session) {
  std::string name = invocation.has("name") ? invocation.text("name") : remote.program;
  if (name.empty()) name = std::filesystem::path(text.path()).stem().string();
  JsonObject settings = partition_settings(invocation);
  if (backfills.files != nullptr || backfills.sources != nullptr) settings.set("backfill", true);
  const auto deploy_new = [&]() -> Result<Deployed> {
    VARPULIS_TRY(Deployed deployed, deploy_new_pipeline(*remote.server, name, text, settings, invocation, session));
    if (backfills.sources == nullptr) return deployed;
    return backfill_new_pipeline(*remote.server, std::move(deployed), *backfills.sources);
  };
  if (invocation.has("new")) return deploy_new();
  VARPULIS_TRY(const std::vector<Pipeline> programs, list_pipelines(*remote.server));
  const Result<Pipeline> former = choose_pipeline(programs, name);
  if (!former && former.error().code() != ErrorCode::not_found) return former.error();
  if (!former) return deploy_new();
  if (!invocation.has("skip-invalid")) VARPULIS_CHECK(check_running_rules(*remote.server, *former, text));
  if (backfills.files != nullptr) VARPULIS_CHECK(backfills.files->query(*remote.server, *former));
  VARPULIS_TRY(Deployed deployed,
               deploy_version(*remote.server, *former, text, invocation, backfills.sources, session));
  const Result<void> scaled = apply_partition_options(*remote.server, *former, invocation);
  if (scaled) return deployed;
  return Error(scaled.error().code(),
               "the new version was deployed, but its partitions are unchanged: " + scaled.error().message());
}

/// `history_summary` is set with --backfill and --backfill-from.
Result<Deployed> deploy_file(const Invocation& invocation, const std::string& path, std::string& history_summary,
                             Session& session) {
  VARPULIS_TRY(const ProgramText program, read_rules(path, invocation, session));
  VARPULIS_TRY(
      const RemoteText text,
      RemoteText::of(program, session, invocation.has("replace-files") ? ServerFiles::replaced : ServerFiles::kept));
  VARPULIS_TRY(const Remote remote, open_remote(invocation, session));
  if (invocation.has("backfill-from")) {
    VARPULIS_TRY(const EventTime from, backfill_start(invocation));
    SourceBackfillClient backfill(from, text, session);
    Result<Deployed> deployed = deploy(invocation, text, remote, {.sources = &backfill}, session);
    history_summary = backfill.summary();
    return deployed;
  }
  if (!invocation.has("backfill")) return deploy(invocation, text, remote, {}, session);
  // The declarations determine how the files are read.
  const auto plan =
      text.plan() ? text.plan()
                  : load({.name = path, .text = text.text(), .input_ends = false}, sema::Purpose::simulate, session);
  if (!plan)
    return Error(ErrorCode::invalid_data,
                 path + " must compile on this host for --backfill. Hint: fix the errors above");
  HistoryUpload history(invocation, session);
  VARPULIS_CHECK(history.open(*plan));
  VARPULIS_TRY(Deployed deployed, deploy(invocation, text, remote, {.files = &history}, session));
  const Result<std::string> sent = history.send(*remote.server, deployed.program);
  if (!sent)
    return Error(sent.error().code(),
                 add_to_hint(before_hint(sent.error().message(),
                                         ". The pipeline is deployed and waits for the rest of its history"),
                             "repeat the command, without --new, to resume"));
  history_summary = *sent;
  return deployed;
}

/// The input options apply to the files of --backfill.
std::vector<Option> with_history_options(std::vector<Option> own) {
  own.push_back(text_option("backfill-from", "TIME",
                            "Warm up new and reset streams from their Kafka or JetStream sources before the version "
                            "takes effect: a duration such as 7d, or a time"));
  own = with_backfill_options(std::move(own));
  for (Option& option : input_options()) own.push_back(std::move(option));
  return own;
}

int deploy_as_group(const Invocation& invocation, const std::string& path, Session& session) {
  if (invocation.has("backfill"))
    return usage_error(
        session,
        "--backfill does not apply to a group. Hint: deploy without --backfill, then send the history to POST "
        "/api/v1/cluster/pipeline-groups/ID/inject-batch; or deploy each pipeline separately with --backfill");
  if (invocation.has("backfill-from"))
    return usage_error(session, "--backfill-from does not apply to a group. Hint: deploy each pipeline separately");
  if (invocation.has("replace-files"))
    return usage_error(session, "--replace-files does not apply to a group. Hint: deploy each pipeline separately");
  if (const std::string_view option = given_sigma_option(invocation); !option.empty())
    return usage_error(session, fmt::format("--{} does not apply to a group. Hint: remove the option", option));
  if (!partition_settings(invocation).empty())
    return usage_error(session, "partition options do not apply to a group. Hint: set `replicas` in the group file");
  const Result<std::string> report = deploy_group_file(invocation, path, session);
  if (!report) return fail(session, fmt::format("Deploy failed: {}", report.error().message()));
  session.out.write(*report);
  return exit_fine;
}

int run(const Invocation& invocation, Session& session) {
  if (!invocation.argument_or("file"))
    return usage_error(session,
                       "deploy requires exactly one program file. Hint: pass it either as an argument or with --file");
  const std::string path = *invocation.argument_or("file");
  if (path == "-" && !invocation.has("name"))
    return usage_error(session, "--name is required when the program is read from standard input");
  if (const std::string_view wrong = backfill_misuse(invocation); !wrong.empty()) return usage_error(session, wrong);
  if (invocation.has("backfill-from")) {
    if (invocation.has("backfill"))
      return usage_error(session, "--backfill and --backfill-from cannot be combined. Hint: choose files or sources");
    if (const Result<EventTime> from = backfill_start(invocation); !from)
      return usage_error(session, from.error().message());
  }
  for (const Option& option : input_options()) {
    if (invocation.gave(option.name) && !invocation.has("backfill"))
      return usage_error(session, fmt::format("--{} requires --backfill", option.name));
  }
  if (is_group_file(path) && !has_sigma_rules(path)) return deploy_as_group(invocation, path, session);
  std::string history;
  const Result<Deployed> deployed = deploy_file(invocation, path, history, session);
  if (!deployed) return fail(session, fmt::format("Deploy failed: {}", deployed.error().message()));
  const Pipeline& program = deployed->program;
  session.out.write(fmt::format("Pipeline deployed successfully!\n  ID:     {}\n  Name:   {}\n  Status: {}\n",
                                one_line(program.id), one_line(program.name),
                                program.is_paused() ? "paused" : "running"));
  if (deployed->state) session.out.write(fmt::format("  State:  {}\n", deployed->state->summary()));
  if (!history.empty()) session.out.write(fmt::format("  Backfill: {}\n", history));
  return exit_fine;
}

}  // namespace

Command deploy_command() {
  return {
      .name = "deploy",
      .summary = "Deploy a program to a server as a pipeline",
      .description =
          "If a pipeline with the same name exists, the new version replaces it and preserves all compatible state. "
          "A warning names each stream whose state is reset. On a terminal, the command first shows the effect on each "
          "stream and asks for confirmation before discarding state. "
          "Imported files, and up to 8 MiB of table and lookup files, are uploaded "
          "with the program. A file or directory of Sigma rules becomes one pipeline. Any other .yaml, .yml or .json "
          "file describes a group of pipelines and their routes. "
          "The options from --format on describe the files of --backfill.",
      .examples = {{"deploy or update a program", "varpulis deploy rules.vpl"},
                   {"add a rule that needs a week of history", "varpulis deploy rules.vpl --backfill-from 7d"},
                   {"deploy under a different name", "varpulis deploy -f rules.vpl -n plant"}},
      .positionals = {{.name = "FILE", .kind = ValueKind::file, .summary = "Program file, or - for standard input"}},
      .options = with_history_options(with_remote_options(with_partition_options(with_live_sigma_options(
          {{.name = "file",
            .letter = 'f',
            .kind = ValueKind::file,
            .summary = "Program file, as an alternative to the argument"},
           text_option("name", "NAME", "Pipeline name. Default: the file name without its extension").or_letter('n'),
           {.name = "skip-invalid",
            .summary = "Deploy even if this removes running Sigma rules or filters that have become invalid"},
           {.name = "new", .summary = "Create a new pipeline even if one with the same name exists"},
           {.name = "replace-files",
            .summary = "Use the local files of tables and lookups even if the server has files at the same paths"},
           {.name = "refuse-reset", .summary = "Fail without changing anything if the update may discard state"},
           yes_option(),
           choice_option("partition-mode", "MODE", {"shuffle", "independent"},
                         "Whether one task merges the results of all, or each has its own journal, state and sinks. "
                         "Default: shuffle")})))),
      .failure =
          "the program has errors, a running Sigma rule has become invalid, a loss of state was refused, or the server "
          "rejected the program",
      .run = &run};
}

}  // namespace varpulis::app
