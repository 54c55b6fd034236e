#include <filesystem>

#include <fmt/ranges.h>

#include "apps/varpulis/cli/commands.h"
#include "apps/varpulis/remote/remote_options.h"
#include "apps/varpulis/verify/compared_events.h"
#include "data/text.h"
#include "verify/render.h"

namespace varpulis::app {
namespace {

/// Without events nothing was verified, which is not a success.
Result<int> verdict_of(bool is_verified, bool has_events) {
  if (has_events) return is_verified ? exit_fine : exit_found;
  return Error(ErrorCode::not_found, "no recorded event is read by the program. Hint: send events, then verify again");
}

Result<int> verify_recording(const std::string& path, const Invocation& invocation, Session& session) {
  const bool is_json = invocation.text("format") == "json";
  const auto listed = static_cast<std::size_t>(invocation.integer("limit"));
  // A recording brings the settings of its run. The other options of a comparison keep their defaults.
  Command comparison = *invocation.command;
  comparison.options = with_comparison_options(std::move(comparison.options));
  Invocation with_defaults = invocation;
  with_defaults.command = &comparison;
  VARPULIS_TRY(const std::unique_ptr<ComparedEvents> events, ComparedEvents::open({path}, with_defaults, session));
  VARPULIS_TRY(const whynot::Case program, events->program(path));
  VARPULIS_TRY(const verify::Verification found, verify::verify(program, events->setup()));
  session.out.write(is_json ? verify::render_json(found, listed).text() + '\n' : verify::render_text(found, listed));
  return verdict_of(found.is_verified(), found.events > 0);
}

Result<int> verify_on_server(const std::string& wanted, const Invocation& invocation, Session& session) {
  VARPULIS_TRY(const Remote remote, open_remote(invocation, session));
  VARPULIS_TRY(const std::vector<Pipeline> pipelines, list_pipelines(*remote.server));
  VARPULIS_TRY(const Pipeline pipeline, choose_pipeline(pipelines, wanted));
  JsonObject request;
  request.set("limit", invocation.integer("limit"));
  request.set("ignore", fmt::to_string(fmt::join(invocation.items("ignore"), ",")));
  VARPULIS_TRY(const data::Map answer, remote.server->ask("POST", pipeline.path("/verify"), request.text()));
  const data::Value *const text = answer.find("text"), *const is_verified = answer.find("verified");
  if (text == nullptr || is_verified == nullptr || is_verified->kind() != data::Kind::boolean)
    return remote.server->stranger();
  if (invocation.text("format") == "json") {
    data::Map members;
    for (const auto& [name, value] : answer.entries()) {
      if (name != "text") members.set(name, value);
    }
    std::string json;
    data::JsonLosses losses;
    data::append_json(json, data::Value::map(std::move(members)), losses);
    session.out.write(json + '\n');
  } else {
    session.out.write(data::display(*text));
  }
  return verdict_of(is_verified->as_boolean(), answer.find("from") != nullptr);
}

/// A directory of rules often has the name of its pipeline.
bool is_recording(const std::string& target) {
  std::error_code error;
  return std::filesystem::is_directory(target, error) ? std::filesystem::exists(target + "/journal", error)
                                                      : replay::names_recording(target);
}

Result<int> run_verify(const Invocation& invocation, Session& session) {
  const std::string& target = invocation.positionals.front();
  return is_recording(target) ? verify_recording(target, invocation, session)
                              : verify_on_server(target, invocation, session);
}

}  // namespace

Command verify_command() {
  return {
      .name = "verify",
      .summary = "Check whether late events or wrong clocks have changed the alerts of a pipeline",
      .description =
          "Runs the recorded input twice, as it arrived and in event-time order, and compares the alerts. The report "
          "lists missed and false alerts with the late or early events responsible. It recommends the smallest "
          "per_key, out_of_order or max_delay setting that removes the difference in a further run. Nothing is sent to "
          "external systems.",
      .examples = {{"verify the recent input of a pipeline on a server", "varpulis verify rules"},
                   {"verify a recording of `varpulis run --record`", "varpulis verify recording"}},
      .positionals = {{.name = "PIPELINE",
                       .kind = ValueKind::text,
                       .summary = "Pipeline name or id, or the directory or archive of a recording",
                       .required = true}},
      .options = with_remote_options({format_option("Output format", {"text", "json"}),
                                      integer_option("limit", "N", "Maximum number of alerts and of senders to list")
                                          .within(0, 1000)
                                          .or_default("10"),
                                      {.name = "ignore",
                                       .kind = ValueKind::text,
                                       .value_name = "FIELDS",
                                       .summary = "Alert fields to ignore when comparing, such as seen_at",
                                       .repeated = true}}),
      .failure = "the pipeline or recording does not exist, or has no events",
      .found = "alerts are missed, false or changed",
      .run = &run_verify};
}

}  // namespace varpulis::app
