// `varpulis move` and `varpulis moves`.
#include "api_client/path.h"
#include "apps/options/text_table.h"
#include "apps/varpulis/cli/commands.h"
#include "apps/varpulis/remote/remote_options.h"
#include "base/digits.h"
#include "base/hinted_message.h"
#include "base/json_writer.h"
#include "data/members.h"
#include "library/run_clock.h"

namespace varpulis::app {
namespace {

constexpr std::string_view moves_path = "/api/v1/moves";
/// With a server that does not answer, and with a target that has yet to confirm.
constexpr std::int64_t move_patience = 30 * ns_per_s;

/// Gives the move when nothing more is to be expected of it.
Result<data::Map> wait_for_move(api_client::Client& server, data::Map move, Session& session) {
  RunClock clock(session.interrupted);
  const std::string path = fmt::format("{}/{}", moves_path, text_member(move, "id"));
  const auto is_open = [&move] {
    const std::string state = text_member(move, "state");
    return truth_member(move, "under_way") || state == "leaving" || state == "moved";
  };
  std::int64_t end = clock.now() + move_patience;
  for (std::int64_t pause = 5 * ns_per_ms; is_open(); pause = std::min(pause + pause / 4, 500 * ns_per_ms)) {
    if (!clock.wait_until(clock.now() + pause))
      return Error(ErrorCode::cancelled,
                   "interrupted; the move continues on the server. Hint: use `varpulis moves` to check it, or add "
                   "--remove PIPELINE to cancel it "
                   "while it is still sending");
    Result<data::Map> now = server.ask("GET", path);
    // A server that was started anew has called it off, and forgotten it since.
    if (!now && now.error().code() == ErrorCode::not_found) return data::Map();
    if (now) move = std::move(*now);
    if (now && truth_member(move, "under_way")) end = clock.now() + move_patience;
    if (clock.now() < end) continue;
    if (now) return move;
    return Error(ErrorCode::unavailable, fmt::format("{}. The move will complete or abort when the server is available "
                                                     "again. Hint: check the outcome with `varpulis moves`",
                                                     without_hint(now.error().message())));
  }
  return move;
}

Result<std::string> move_pipeline(const Invocation& invocation, const std::string& wanted, Session& session) {
  VARPULIS_TRY(const Remote remote, open_remote(invocation, session));
  const Secret key = invocation.has("to-key") ? Secret(invocation.text("to-key")) : remote.key;
  if (session.secrets != nullptr) session.secrets->add(std::string(key.reveal()));
  JsonObject body;
  body.set("to", invocation.text("to")).set("from", invocation.text("from"));
  body.set("api_key", key.reveal()).set("tenant", invocation.text("tenant"));
  const std::string path = fmt::format("/api/v1/pipelines/{}/move", api_client::path_part(wanted));
  VARPULIS_TRY(data::Map move, remote.server->ask("POST", path, body.text()));
  VARPULIS_TRY(move, wait_for_move(*remote.server, std::move(move), session));
  const std::string state = text_member(move, "state"), target = one_line(text_member(move, "to"));
  std::string why = one_line(text_member(move, "error"));
  if (state == "moved") {
    return Error(ErrorCode::unavailable, fmt::format("pipeline {0} was handed over to {1}, which has not confirmed the "
                                                     "move: {2}. The pipeline starts there as soon as that server "
                                                     "responds. Hint: if that server is permanently lost, run "
                                                     "`varpulis moves --reclaim {0}` to resume the pipeline here",
                                                     wanted, target, without_hint(why)));
  }
  if (state != "confirmed" && state != "released") {
    if (why.empty()) why = "the server stopped before the move completed. Hint: repeat the command";
    return Error(ErrorCode::unavailable,
                 fmt::format("cannot move pipeline {}: {}", wanted,
                             with_default_hint(why, "resolve this cause, then repeat the command")));
  }
  std::string line =
      fmt::format("Pipeline {} moved to {} (generation {}", wanted, target, number_member(move, "generation"));
  if (move.find("pause_ms") != nullptr) {
    line +=
        fmt::format(", {} bytes, input paused for {} ms",
                    grouped(static_cast<std::uint64_t>(number_member(move, "bytes"))), number_member(move, "pause_ms"));
  }
  session.out.write(line + ").\n");
  for (const std::string& note : texts_member(move, "notes"))
    session.error.write(fmt::format("note: {}\n", one_line(note)));
  return std::string();
}

std::string move_in_words(const data::Map& move) {
  static constexpr std::pair<std::string_view, std::string_view> words[] = {
      {"leaving", "sending"},
      {"called_off", "aborted; the target server has not been notified yet"},
      {"moved", "moved; the target server has not confirmed yet"},
      {"confirmed", "running on the target; events are forwarded and a local copy is retained"},
      {"released", "running on the target; events are forwarded"},
      {"arriving", "receiving; waiting for the source server to commit"}};
  const std::string state = text_member(move, "state"), why = text_member(move, "error");
  const auto* const known = std::ranges::find(words, state, [](const auto& each) { return each.first; });
  return one_line(
      fmt::format("{}{}{}", known == std::end(words) ? state : known->second, why.empty() ? "" : ": ", why));
}

std::string moves_table(const std::vector<data::Map>& moves) {
  if (moves.empty()) return "no pipeline moves\n";
  std::vector<TableColumn> columns{
      {.heading = "name"}, {.heading = "to"}, {.heading = "generation", .is_number = true}, {.heading = "state"}};
  for (const data::Map& move : moves) {
    add_row(columns, {one_line(text_member(move, "name")), one_line(text_member(move, "to")),
                      std::to_string(number_member(move, "generation")), move_in_words(move)});
  }
  return text_table(columns);
}

/// The path of the newest one of a pipeline.
Result<std::string> path_of_move(const std::vector<data::Map>& moves, const std::string& wanted) {
  const data::Map* found = nullptr;
  for (const data::Map& move : moves) {
    if (text_member(move, "pipeline_id") != wanted && text_member(move, "name") != wanted) continue;
    if (found != nullptr && text_member(*found, "pipeline_id") != text_member(move, "pipeline_id")) {
      return Error(
          ErrorCode::invalid_argument,
          fmt::format("multiple pipelines are named {}. Hint: pass the pipeline id shown by `varpulis moves --json`",
                      wanted));
    }
    found = &move;
  }
  if (found == nullptr)
    return Error(ErrorCode::not_found,
                 fmt::format("no move found for pipeline {}. Hint: `varpulis moves` lists all moves", wanted));
  return fmt::format("{}/{}", moves_path, text_member(*found, "id"));
}

Result<int> run_moves(const Invocation& invocation, Session& session) {
  const auto is_given = [&](const char* name) { return invocation.has(name); };
  if (std::ranges::count_if(std::array{"reclaim", "remove", "json"}, is_given) > 1)
    return usage_error(session, "only one of --reclaim, --remove and --json can be used at a time");
  VARPULIS_TRY(const Remote remote, open_remote(invocation, session));
  VARPULIS_TRY(const std::vector<data::Map> moves, list_all(*remote.server, "moves", 1000));
  const bool takes_back = invocation.has("reclaim");
  if (!takes_back && !invocation.has("remove"))
    return print_result(session, invocation.has("json") ? json_lines_of(moves) : moves_table(moves));
  const std::string wanted = invocation.text(takes_back ? "reclaim" : "remove");
  VARPULIS_TRY(const std::string path, path_of_move(moves, wanted));
  // Servers of every release understand the former path.
  VARPULIS_CHECK(takes_back ? remote.server->ask("POST", path + "/take-back") : remote.server->ask("DELETE", path));
  return print_result(session, takes_back ? fmt::format("Pipeline {} reclaimed.\n", wanted)
                                          : fmt::format("Move of {} ended.\n", wanted));
}

}  // namespace

Command move_command() {
  return {
      .name = "move",
      .summary = "Move a running pipeline to another server",
      .description =
          "The pipeline keeps its id, state, versions and dead letters. No accepted event is lost, even if either "
          "server crashes during the "
          "move. Events sent to the source server are delayed briefly and then forwarded. Both servers need "
          "--state-dir and must be able to "
          "reach each other. A pipeline that uses local files cannot be moved.",
      .examples = {{"move a pipeline to another host", "varpulis move rules --to https://second:9000"},
                   {"move a tenant's pipeline, using the keys of both servers",
                    "varpulis move rules --tenant acme --to https://second:9000 --to-key \"$KEY\""}},
      .positionals = {{.name = "PIPELINE", .kind = ValueKind::text, .summary = "Pipeline name or id"}},
      .options = with_pipeline_options(
          {{.name = "to",
            .kind = ValueKind::text,
            .value_name = "URL",
            .summary = "URL at which the source server reaches the target server",
            .required = true},
           text_option("from", "URL",
                       "URL at which the target server reaches the source server. Default: the source's --public-url, "
                       "or its address and port"),
           text_option("to-key", "KEY",
                       "API key of the receiving tenant on the target server. Default: the key used for --server")
               .or_variable("VARPULIS_TO_KEY"),
           text_option(
               "tenant", "TENANT",
               "Tenant that owns the pipeline (name or id). The tenant is transferred too, with its keys and users")}),
      .failure = "the pipeline was not moved, or the target server has not confirmed the move yet",
      .run = on_named_pipeline(&move_pipeline)};
}

Command moves_command() {
  return {.name = "moves",
          .summary = "List, cancel or finalize the pipeline moves of a server",
          .examples = {{"list the moves", "varpulis moves"},
                       {"stop forwarding once all clients use the target server", "varpulis moves --remove rules"}},
          .options = with_remote_options({text_option("remove", "PIPELINE",
                                                      "Cancel the move of this pipeline, stop forwarding its events, "
                                                      "or discard an incoming move whose source server is lost"),
                                          text_option("reclaim", "PIPELINE",
                                                      "Resume this pipeline here from the copy retained by its move. "
                                                      "Use only if the target server is permanently down"),
                                          {.name = "json", .summary = "Print JSON Lines"}}),
          .failure = "the request to the server failed, or the state of the move does not allow the action",
          .run = &run_moves};
}

}  // namespace varpulis::app
