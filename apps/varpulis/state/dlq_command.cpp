#include "apps/options/text_table.h"
#include "apps/varpulis/cli/commands.h"
#include "apps/varpulis/remote/remote_options.h"
#include "apps/varpulis/state/letter_place.h"
#include "base/digits.h"
#include "codec/bad_record.h"

namespace varpulis::app {
namespace {

constexpr std::size_t record_bytes_max = SIZE_MAX;  // what is shown here was asked for

letters::FilterTexts asked_in(const Invocation& invocation) {
  return {.ids = fmt::format("{}", fmt::join(invocation.all("id"), ",")),
          .connector = invocation.text("connector"),
          .cause = invocation.text("cause"),
          .from = invocation.text("from"),
          .until = invocation.text("until")};
}

std::string table(const std::vector<letters::Letter>& all) {
  std::vector<TableColumn> columns{{.heading = "id"},
                                   {.heading = "stored", .is_optional = true},
                                   {.heading = "route"},
                                   {.heading = "cause"},
                                   {.heading = "record"}};
  for (const letters::Letter& letter : all) {
    add_row(columns, {one_line(letter.id), one_line(letter.timestamp), one_line(way_of(letter)), one_line(letter.cause),
                      one_line(codec::excerpt(letter.record))});
  }
  return text_table(columns);
}

Result<int> list(LetterPlace& place, const Invocation& invocation, Session& session) {
  VARPULIS_TRY(const letters::Letters::Page page, place.read(asked_in(invocation), static_cast<std::size_t>(invocation.integer("offset")), static_cast<std::size_t>(invocation.integer("limit"))));
  if (invocation.has("json")) {
    for (const letters::Letter& letter : page.letters) session.out.write(letters::to_json(letter, record_bytes_max) + "\n");
    return exit_fine;
  }
  if (page.letters.empty()) session.out.write("no dead letters\n");
  else session.out.write(table(page.letters));
  if (page.total > page.letters.size())
    session.error.write(fmt::format("note: showing {} of {} dead letters; use --limit and --offset to see more\n",
                                    page.letters.size(), grouped(page.total)));
  return exit_fine;
}

Result<int> show(LetterPlace& place, const Invocation& invocation, Session& session) {
  VARPULIS_TRY(const letters::Letters::Page page, place.read(asked_in(invocation), static_cast<std::size_t>(invocation.integer("offset")), static_cast<std::size_t>(invocation.integer("limit"))));
  if (page.letters.empty())
    return Error(ErrorCode::not_found,
                 "no matching dead letter found. Hint: `varpulis dlq list` shows the dead letters "
                 "and their ids");
  std::string last;
  for (const letters::Letter& found : page.letters) {
    if (found.id == last) continue;
    last = found.id;
    VARPULIS_TRY(const letters::Letters::Page whole, place.read({.ids = found.id}, 0, 1));
    const letters::Letter& letter = whole.letters.empty() ? found : whole.letters.front();
    if (invocation.has("json")) {
      session.out.write(letters::to_json(letter, record_bytes_max) + "\n");
      continue;
    }
    session.out.write(fmt::format("{}{}{}, {}\n  {}\n", one_line(letter.id), letter.timestamp.empty() ? "" : "  ", one_line(letter.timestamp), one_line(way_of(letter)), one_line(letter.cause)));
    session.out.write(fmt::format("  {}\n", session.out.shown(letter.record)));
  }
  return exit_fine;
}

Result<int> replay(LetterPlace& place, const Invocation& invocation, Session& session) {
  letters::Replayed sum;
  // A server does what it can in some time, and says what is left.
  for (;;) {
    VARPULIS_TRY(const letters::Replayed done, place.replay(asked_in(invocation), invocation.text("to") == "input"));
    sum.accepted += done.accepted;
    sum.failed = done.failed;
    sum.left = done.left;
    sum.failures = done.failures;
    if (done.left == 0 || done.accepted == 0 || session.interrupted) break;
  }
  session.out.write(fmt::format("{} replayed, {} failed{}\n", grouped(sum.accepted), grouped(sum.failed),
                                sum.left > 0 ? fmt::format(", {} not attempted", grouped(sum.left)) : std::string()));
  for (const letters::Replayed::Failure& each : sum.failures) session.error.write(fmt::format("  {}  {}\n", one_line(each.id), one_line(each.cause)));
  return sum.failed + sum.left > 0 ? exit_failed : exit_fine;
}

Result<int> drop(LetterPlace& place, const Invocation& invocation, Session& session) {
  VARPULIS_TRY(const std::uint64_t removed, place.remove(asked_in(invocation)));
  return print_result(session, fmt::format("{} removed\n", grouped(removed)));
}

Result<int> run(const Invocation& invocation, Session& session) {
  const std::string& action = invocation.positionals[0];
  const bool is_folder = invocation.positionals.size() > 1;
  const auto refuse = [&session](std::string_view why) { return usage_error(session, why); };
  if (is_folder == invocation.has("program"))
    return refuse(
        "expected exactly one dead-letter queue. Hint: pass either a state directory, or "
        "--program NAME for a pipeline on a server");
  if (action != "replay" && (invocation.has("to") || invocation.has("file")))
    return refuse("--to and -f are valid only for `dlq replay`");
  if (!is_folder && invocation.has("file"))
    return refuse("-f cannot be used with --program. Hint: omit -f; the server uses the deployed program");
  const letters::FilterTexts asked = asked_in(invocation);
  const bool names_some = !(asked.ids + asked.connector + asked.cause + asked.from + asked.until).empty();
  if (action == "drop" && names_some == invocation.has("all"))
    return refuse(
        "`dlq drop` requires either a filter (--id, --connector, --cause, "
        "--from, --until) or --all, but not both");
  if (action != "drop" && invocation.has("all")) return refuse("--all is valid only for `dlq drop`");

  VARPULIS_TRY(const auto place, is_folder
                                     ? letters_in_folder(invocation.positionals[1], invocation.text("file"), session)
                                     : letters_on_server(invocation, invocation.text("program"), session));
  const auto act = action == "list" ? &list : action == "show" ? &show : action == "replay" ? &replay : &drop;
  return act(*place, invocation, session);
}

}  // namespace

Command dlq_command() {
  return {
      .name = "dlq",
      .summary = "List, show, replay and remove dead letters: malformed input records and rows that a sink rejected",
      .description =
          "Works on the dead-letter queue in a --state-dir, even while its pipeline runs, or on that of a pipeline on "
          "a server.\n\n"
          "replay resends each row to the sink that rejected it, over a separate connection. Input records, and rows "
          "with --to "
          "input, are submitted to the pipeline as events. A state directory accepts events only while its pipeline is "
          "stopped; "
          "they are processed at the next start. Accepted dead letters are removed from the queue. A crash between "
          "delivery and "
          "removal can cause duplicates.",
      .examples = {{"list the dead letters of a pipeline", "varpulis dlq list state/"},
                   {"resend rows after the sink has recovered",
                    "varpulis dlq replay state/ -f rules.vpl --connector Alerts"},
                   {"resend rows on a server", "varpulis dlq replay --program rules --connector Alerts"},
                   {"remove old dead letters", "varpulis dlq drop state/ --until 2026-03-01"}},
      .positionals = {{.name = "ACTION",
                       .kind = ValueKind::choice,
                       .summary = "Action to perform",
                       .required = true,
                       .choices = {"list", "show", "replay", "drop"}},
                      {.name = "DIR",
                       .kind = ValueKind::directory,
                       .summary = "State directory (--state-dir) of the pipeline. For a "
                                  "pipeline on a server, use --program instead"}},
      .options =
          with_remote_options({{.name = "program",
                                .kind = ValueKind::text,
                                .value_name = "NAME",
                                .summary = "Name or id of a pipeline on a server"},
                               {.name = "id",
                                .kind = ValueKind::text,
                                .value_name = "ID",
                                .summary = "Select the dead letter with this id, as shown by list; can be repeated",
                                .repeated = true},
                               {.name = "connector",
                                .kind = ValueKind::text,
                                .value_name = "NAME",
                                .summary = "Select dead letters that this "
                                           "sink rejected or that came from this source"},
                               {.name = "cause",
                                .kind = ValueKind::text,
                                .value_name = "TEXT",
                                .summary = "Select dead letters whose cause contains this string"},
                               {.name = "from",
                                .kind = ValueKind::text,
                                .value_name = "TIME",
                                .summary = "Select dead letters stored at "
                                           "or after this time, such as 2026-03-02T09:00:00Z"},
                               {.name = "until",
                                .kind = ValueKind::text,
                                .value_name = "TIME",
                                .summary = "Select dead letters stored before this time"},
                               {.name = "limit",
                                .kind = ValueKind::integer,
                                .value_name = "N",
                                .default_value = "100",
                                .summary = "For list and show: maximum number of dead letters to print",
                                .minimum = 1,
                                .maximum = 1000},
                               {.name = "offset",
                                .kind = ValueKind::integer,
                                .value_name = "N",
                                .default_value = "0",
                                .summary = "For list and show: number of dead letters to skip"},
                               {.name = "to",
                                .kind = ValueKind::choice,
                                .value_name = "TARGET",
                                .summary = "For replay: submit rejected rows to the pipeline as input events",
                                .choices = {"input"}},
                               {.name = "file",
                                .letter = 'f',
                                .kind = ValueKind::file,
                                .value_name = "FILE",
                                .summary = "For replay from a state directory: program file"},
                               {.name = "all", .summary = "For drop: remove all dead letters"},
                               {.name = "json", .summary = "Print JSON Lines"}}),
      .failure = "the directory or pipeline does not exist, or some dead letters were not accepted",
      .run = &run};
}

}  // namespace varpulis::app
