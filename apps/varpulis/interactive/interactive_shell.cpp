#include "apps/varpulis/interactive/interactive_shell.h"

#include <algorithm>

#include <nlohmann/json.hpp>

#include "apps/varpulis/cli/inner_command.h"
#include "apps/varpulis/input/program_file.h"
#include "apps/varpulis/interactive/interactive_questions.h"
#include "base/name.h"
#include "interactive/written_program.h"
#include "os/text_file.h"
#include "scenario/literal.h"
#include "sql/translate.h"
#include "vpl/program_path.h"

namespace varpulis::app {
namespace {

using Json = InteractiveSession::Json;

std::string_view trimmed(std::string_view text) {
  text.remove_prefix(std::min(text.find_first_not_of(" \t\r"), text.size()));
  return text.substr(0, text.find_last_not_of(" \t\r") + 1);
}

/// `celsius: 31.0  room: "lab"`
std::string fields_text(const Json& fields) {
  std::string text;
  for (const auto& [name, value] : fields.items()) text += fmt::format("  {}: {}", name, value.dump(-1, ' ', false, Json::error_handler_t::replace));
  return text;
}

/// `09:03:00 ` of `2026-03-02T09:03:00Z`.
std::string time_of_day(const std::string& timestamp) {
  const std::size_t begin = timestamp.find('T');
  constexpr std::size_t length = 8;
  return begin == std::string::npos ? std::string() : timestamp.substr(begin + 1, length) + " ";
}

/// `NAME.vpl` and `NAME.scn` belong together.
std::string beside(const std::string& path, std::string_view extension) {
  return vpl::is_program_path(path) ? path.substr(0, path.size() - 4) + std::string(extension)
                                    : path + std::string(extension);
}

}  // namespace

struct InteractiveShell::Command {
  std::string_view name, argument, summary;
  void (*run)(InteractiveShell& shell, const std::string& argument);
};

const std::vector<InteractiveShell::Command>& InteractiveShell::commands() {
  using Self = InteractiveShell;
  static const std::vector<Command> all = {
      {":explain", "", "show the execution plan and operator state",
       [](Self& self, const std::string&) {
         self.say(self.work_.plan() == nullptr ? "no program is loaded. Hint: enter a stream, or use `:load FILE`"
                                               : plan::explain(*self.work_.plan()));
       }},
      {":file", "FILE", "read events from a file", [](Self& self, const std::string& path) { self.take_file(path); }},
      {":gen", "SCHEMA", "generate events of a declared type or a built-in schema (fraud, climate, ...)",
       [](Self& self, const std::string& schema) {
         self.work_.take({{"cmd", "generate"}, {"schema", schema}, {"rate", 10}});
       }},
      {":help", "", "show this list",
       [](Self& self, const std::string&) {
         self.say(
             "Enter VPL statements (finish with an empty line), events such as `Reading {celsius: 31}`, or a command:");
         for (const Command& each : commands())
           self.say(fmt::format("  {:<18} {}", fmt::format("{} {}", each.name, each.argument), each.summary));
       }},
      {":later", "TIME", "advance time by a duration such as 5m, closing windows and triggering timeouts",
       [](Self& self, const std::string& time) { self.let_time_pass(time); }},
      {":load", "FILE", "replace the program with the contents of a file",
       [](Self& self, const std::string& path) { self.work_.take({{"cmd", "load_file"}, {"path", path}}); }},
      {":metrics", "", "show event and result counts",
       [](Self& self, const std::string&) { self.work_.take({{"cmd", "get_metrics"}}); }},
      {":quit", "", "exit the shell", [](Self& self, const std::string&) { self.work_.take({{"cmd", "quit"}}); }},
      {":reset", "", "start over with an empty program",
       [](Self& self, const std::string&) { self.work_.take({{"cmd", "load_vpl"}, {"vpl", ""}}); }},
      {":save", "FILE", "save the program, and a scenario with the session's events and results",
       [](Self& self, const std::string& path) { self.save(path); }},
      {":source", "", "show the current program",
       [](Self& self, const std::string&) { self.work_.take({{"cmd", "get_source"}}); }},
      {":stop", "", "stop generating events",
       [](Self& self, const std::string&) { self.work_.take({{"cmd", "stop_generate"}}); }},
      {":streams", "", "list the streams and their sources",
       [](Self& self, const std::string&) { self.work_.take({{"cmd", "get_streams"}}); }},
      {":timeline", "", "draw a timeline of the matches so far",
       [](Self& self, const std::string&) { self.draw_matches(); }},
      {":topology", "", "show how the streams are connected",
       [](Self& self, const std::string&) { self.work_.take({{"cmd", "get_topology"}}); }},
      {":trace", "on|off", "trace each event through the operators",
       [](Self& self, const std::string& wanted) {
         self.work_.take({{"cmd", "set_trace"}, {"enabled", wanted != "off"}});
       }},
      {":why", "STREAM", "explain why a stream has produced no result",
       [](Self& self, const std::string& stream) { self.tell_why(stream); }},
      {":whynot", "STREAM", "alias for :why", [](Self& self, const std::string& stream) { self.tell_why(stream); }},
  };
  return all;
}

InteractiveShell::InteractiveShell(Session& session, Clock& clock)
    : session_(session),
      work_(session.catalog, clock, {.keeps_history = true}, [this](const Json& response) { show(response); }) {}

void InteractiveShell::say(std::string_view text) { session_.out.write(fmt::format("{}{}", text, text.ends_with('\n') ? "" : "\n")); }

void InteractiveShell::take(std::string_view line) {
  const std::string_view text = trimmed(line);
  if (!block_.empty() && !text.empty()) {
    // What follows a complete statement is another line of it, or what a person types next.
    if (line.front() != ' ' && line.front() != '\t' && (text.front() == ':' || !interactive::begins_statement(text)) &&
        text.front() != '.' && !text.starts_with("->")) {
      end_block();
      return take(line);
    }
    block_ += fmt::format("{}\n", line);
    return;
  }
  if (text.empty()) return end_block();
  if (text.front() == ':') return run_command(text);
  if (interactive::begins_statement(text) || text.starts_with("for ") || text.front() == '#') {
    block_ = fmt::format("{}\n", text);
    return;
  }
  // An event type may be called `Select`.
  if (sql::is_sql(text) && text.find(' ') != std::string_view::npos && text.find('{') == std::string_view::npos)
    return say("SQL cannot be typed in the shell. Hint: save the query in a file, and use `:load FILE`");
  add_event(text);
}


void InteractiveShell::end_block() {
  if (block_.empty()) return;
  added_ = std::exchange(block_, {});
  work_.take({{"cmd", "append_vpl"}, {"vpl", added_}});
}

void InteractiveShell::run_command(std::string_view line) {
  const std::size_t end = std::min(line.find(' '), line.size());
  const std::string_view name = line.substr(0, end);
  const std::string argument(trimmed(line.substr(end)));
  const auto known = std::ranges::find(commands(), name, &Command::name);
  if (known == commands().end()) return say(fmt::format("unknown command {}. Hint: `:help` lists the commands", name));
  if (!known->argument.empty() && argument.empty())
    return say(fmt::format("missing argument. Usage: {} {}", known->name, known->argument));
  known->run(*this, argument);
}

/// `Reading {celsius: 31}`, also `@5s Reading {...}` and `Reading` alone.
void InteractiveShell::add_event(std::string_view line) {
  interactive::TypedEvent event;
  if (line.front() == '@') {
    const Result<EventTime> time = scenario::parse_offset(line);
    if (!time) return say(time.error().message());
    event.time = *time;
    line = trimmed(line);
  }
  const std::size_t length = plain_name_length(line);
  if (length == 0) return say("the input is not a statement, event or command. Hint: `:help` shows what you can enter");
  event.type = line.substr(0, length);
  line = trimmed(line.substr(length));
  if (!line.empty()) {
    Result<data::Map> fields = scenario::parse_fields(line);
    if (!fields || !trimmed(line).empty())
      return say(fmt::format("invalid event, expected `{} {{field: value}}`{}", event.type,
                             fields ? "" : fmt::format(": {}", fields.error().message())));
    event.fields = std::move(*fields);
  }
  work_.inject(std::move(event));
}

void InteractiveShell::take_file(const std::string& path) {
  is_recording_ = true;
  const Result<InteractiveSession::FileRead> read = work_.inject_file(path);
  is_recording_ = false;
  if (!read) return say(read.error().message());
  say(fmt::format("{}, {}{}", counted(read->events, "event"), counted(read->results, "result"),
                  work_.wakes_at() ? "; some streams are waiting "
                                     "for a deadline. Hint: advance time with `:later 5m`"
                                   : ""));
}

void InteractiveShell::let_time_pass(const std::string& time) {
  const std::optional<std::int64_t> passed = parse_duration_ns(time);
  constexpr std::int64_t passed_max = 24 * 60 * 60 * ns_per_s;
  if (!passed || *passed <= 0 || *passed > passed_max)
    return say(
        fmt::format("invalid duration `{}`. Hint: use a positive duration of at most one day, such "
                    "as `:later 90s` or `:later 5m`",
                    time));
  is_recording_ = true;
  work_.pass(*passed);
  is_recording_ = false;
}

bool InteractiveShell::can_look_back() {
  const interactive::EventHistory& history = work_.history();
  if (history.events() == 0) {
    say("the session has no events yet. Hint: enter an event, or read a file with `:file FILE`");
    return false;
  }
  if (history.left_out() > 0) {
    say(
        fmt::format("(only the first {} of {} events are included, because session history is limited to {} MB; "
                    "`varpulis whynot` and `varpulis "
                    "run -o timeline` accept files of any size)",
                    history.events(), history.events() + history.left_out(), interactive::EventHistory::megabytes_max));
  }
  return true;
}

void InteractiveShell::tell_why(const std::string& stream) {
  if (!can_look_back()) return;
  const Result<std::string> text = why_text(stream, {.name = "typed.vpl", .text = work_.source()}, work_.history(), session_);
  say(text ? *text : text.error().message());
}

void InteractiveShell::draw_matches() {
  if (!can_look_back()) return;
  const Result<std::string> text = timelines_text({.name = "typed.vpl", .text = work_.source()}, work_.history(), session_);
  say(text ? *text : text.error().message());
}

void InteractiveShell::save(const std::string& path) {
  const std::string program = beside(path, sql::is_sql(work_.source()) ? ".sql" : ".vpl"),
                    scenario = beside(path, ".scn");
  work_.take({{"cmd", "save"}, {"path", program}});
  if (work_.history().events() == 0 || !can_look_back()) return;
  const std::string text = fmt::format("# typed in a session\n--- program\n{}{}{}--- expect\n", work_.source(), work_.source().ends_with('\n') ? "" : "\n", work_.history().scenario_input());
  if (const Result<void> written = os::write_file(scenario, text); !written) return say(written.error().message());
  static_cast<void>(print_of({"test", "--rewrite", scenario}, session_));
  say(fmt::format("{}: saved the events and their results; run the scenario with `varpulis test {}`", scenario,
                  scenario));
}

void InteractiveShell::show(const Json& response) {
  const std::string type = response["type"].get<std::string>();
  if (type == "output") {
    const std::string time = is_recording_ ? time_of_day(response["timestamp"].get<std::string>()) : std::string();
    return say(session_.out.shown(fmt::format("{}{}{}", time, response["stream"].get<std::string>(), fields_text(response["event"]))));
  }
  if (type == "error") return say(response["message"].get<std::string>());
  if (type == "source") return say(response["vpl"].get<std::string>());
  if (type == "saved") return say(fmt::format("{}: {} lines", response["path"].get<std::string>(), response["lines"].get<std::size_t>()));
  if (type == "metrics") return say(fmt::format("{} events, {} results, {} streams", response["events_processed"].dump(), response["output_events"].dump(), response["streams_count"].dump()));
  if (type == "generator_status")
    return say(fmt::format("{} events generated{}", response["generated"].dump(),
                           response["running"].get<bool>() ? ", still running (use `:stop` to stop)" : ""));
  if (type == "ready")
    return say(fmt::format("varpulis {}: enter a stream and an empty line, then an event. Type `:help` for help",
                           response["version"].get<std::string>()));
  if (type == "loaded") return show_loaded(response);
  if (type == "streams") {
    for (const Json& each : response["streams"]) say(fmt::format("{} reads {}, {} operators", each["name"].get<std::string>(), each["source"].get<std::string>(), each["ops_count"].dump()));
  }
  if (type == "topology") {
    const auto name = [&](const Json& id) { return response["nodes"][id.get<std::size_t>()]["name"].get<std::string>(); };
    for (const Json& edge : response["edges"]) say(fmt::format("{} -> {}", name(edge["from"]), name(edge["to"])));
  }
  if (type == "trace") {
    for (const Json& each : response["entries"]) {
      const std::string stream = each["stream"].get<std::string>();
      say(session_.out.shown(fmt::format("  {}{}{}: {}", each["kind"].get<std::string>(), stream.empty() ? "" : " ", stream, each["detail"].get<std::string>())));
    }
  }
}

void InteractiveShell::show_loaded(const Json& response) {
  for (const auto& [name, words] : {std::pair("added", "is running"), std::pair("removed", "was removed")}) {
    for (const Json& stream : response[name]) {
      const bool is_both = name == std::string_view("removed") && std::ranges::find(response["added"], stream) != response["added"].end();
      if (!is_both) say(fmt::format("{} {}", stream.get<std::string>(), words));
    }
  }
  for (const Json& stream : response["preserved"]) {
    const std::string name = stream.get<std::string>();
    if (added_.find(fmt::format("stream {} ", name)) != std::string::npos)
      say(fmt::format("{} is running, state preserved", name));
  }
  added_.clear();
}

std::vector<std::string> InteractiveShell::completions(std::string_view line) const {
  const std::size_t begin = line.find_last_of(" (.,{") + 1;
  const std::string_view word = line.substr(begin);
  std::vector<std::string> found;
  const auto add = [&](std::string_view candidate) {
    if (candidate.starts_with(word) && std::ranges::find(found, candidate) == found.end()) found.emplace_back(candidate);
  };
  if (begin == 0) {
    for (const Command& each : commands()) add(each.name);
    for (const std::string_view each :
         {"stream", "table", "event", "connector", "fn", "let", "var", "const", "context", "pattern", "import"})
      add(each);
  }
  if (begin > 0 && line[begin - 1] == '.') {
    for (const catalog::OperatorDescriptor* each : session_.catalog.operators()) add(each->name);
    return found;
  }
  if (const auto& plan = work_.plan(); plan != nullptr) {
    for (const sema::DeclaredEvent& event : plan->events) {
      add(event.name);
      for (const auto& [field, type] : event.fields) add(field);
    }
    for (const plan::Stage& stage : plan->stages) add(stage.name);
  }
  if (begin > 0) {
    for (const catalog::FunctionDescriptor* each : session_.catalog.functions()) add(each->name);
  }
  return found;
}

}  // namespace varpulis::app
