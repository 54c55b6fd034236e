#include "apps/varpulis/state/stored_journal.h"

#include <algorithm>
#include <filesystem>

#include "apps/options/text_table.h"
#include "apps/varpulis/text/listing.h"
#include "base/digits.h"
#include "live/message_batch.h"
#include "live/message_lines.h"
#include "live/state_folder.h"
#include "live/wait_list.h"
#include "report/number_text.h"

namespace varpulis::app {
namespace {

std::string time_text(std::int64_t ns) { return format_time(EventTime{ns}); }

std::string entries_text(std::uint64_t first, std::uint64_t last) {
  return first == last ? fmt::format("entry {} of the journal is", grouped(first))
                       : fmt::format("entries {} to {} of the journal are", grouped(first), grouped(last));
}

}  // namespace

Result<std::optional<StoredJournal>> stored_journal(const std::string& folder) {
  StoredJournal stored;
  stored.folder = folder + std::string(live::journal_folder);
  std::vector<std::string> damaged;
  VARPULIS_TRY(const std::optional<live::Checkpoint> newest,
               live::CheckpointFolder(folder, live::run_name).latest(damaged));
  std::uint64_t left = 0;
  if (newest) {
    const live::KnownPlaces known = live::known_places(newest->inputs);
    stored.has_checkpoint = known.next.has_value();
    if (known.next) {
      stored.seen = known.next->entry;
      left = known.next->left;
    }
    for (const auto& [source, place] : known.sources) stored.parts[source].place = place;
  }
  std::error_code error;
  stored.is_there = std::filesystem::is_directory(stored.folder, error);
  if (!stored.is_there && stored.seen == 0) return std::optional<StoredJournal>();

  std::uint64_t expected = std::max<std::uint64_t>(stored.seen, 1);
  const auto expect = [&](std::uint64_t number) {
    if (number > expected)
      stored.gaps.push_back({.first = expected, .last = number - 1, .after = stored.last, .before = std::nullopt});
    expected = std::max(expected, number + 1);
  };
  const auto see = [&](const journal::Entry& entry) {
    if (entry.number >= expected) expect(entry.number);
    if (!live::is_input(entry.kind)) return;  // a repair loses nothing with it
    const bool is_behind = entry.number > stored.seen || (entry.number == stored.seen && left > 0);
    ++stored.entries;
    stored.entries_behind += is_behind ? 1 : 0;
    stored.given_up += entry.kind == live::lost_entry ? 1 : 0;
    if (!live::has_messages(entry.kind)) return;
    live::MessageBatchView batch = live::MessageBatchView::of(entry.kind, entry.bytes);
    if (batch.connector == live::wait_list_connector || batch.connector == live::checked_connector) return;
    StoredJournal::Part& part = stored.parts[{std::string(batch.connector), std::string(batch.part)}];
    part.last = batch.arrival;
    if (!batch.place.empty()) part.place = batch.place;
    if (!stored.first) stored.first = batch.arrival;
    stored.last = batch.arrival;
    if (!stored.gaps.empty() && !stored.gaps.back().before) stored.gaps.back().before = batch.arrival;
    std::uint64_t messages = 0;
    for (catalog::SourceMessage message; batch.next(message);) ++messages;
    part.messages += messages;
    stored.messages += messages;
    stored.messages_behind += is_behind ? messages : 0;
  };
  if (stored.is_there) {
    VARPULIS_TRY(stored.survey, journal::survey(*journal::system_disk(), stored.folder, live::journal_program, see));
  }
  expect(std::max(stored.survey.next, stored.seen + 1));
  return std::optional(std::move(stored));
}

std::vector<std::string> StoredJournal::losses() const {
  std::vector<std::string> all = survey.damage;
  for (const Gap& gap : gaps) {
    if (seen > 0 && gap.first == seen && survey.next <= seen) {
      all.push_back(
          fmt::format("the newest checkpoint covers {} journal entries, {}: all input after the checkpoint is missing",
                      grouped(seen),
                      is_there ? fmt::format("but the journal has only {}", grouped(survey.next - 1))
                               : fmt::format("but {} does not exist", folder)));
      continue;
    }
    if (seen == 0 && gap.first == 1) {
      all.push_back(fmt::format(
          "no checkpoint exists and the start of the journal is no longer available: the pipeline's earlier state is "
          "missing{}",
          gap.before ? fmt::format(", as is the input received before {}", time_text(*gap.before)) : std::string()));
      continue;
    }
    std::string text = fmt::format("{} missing", entries_text(gap.first, gap.last));
    if (gap.after && gap.before)
      text += fmt::format(" (received between {} and {})", time_text(*gap.after), time_text(*gap.before));
    else if (gap.before) text += fmt::format(" (received before {})", time_text(*gap.before));
    else if (gap.after) text += fmt::format(" (received after {})", time_text(*gap.after));
    all.push_back(std::move(text));
  }
  return all;
}

std::string journal_text(const StoredJournal& stored) {
  std::string text = stored.folder + ": ";
  if (!stored.is_there) {
    text += "not found\n";
  } else {
    text += fmt::format("{}, {} entries with {} messages", report::bytes_text(stored.survey.bytes),
                        grouped(stored.entries), grouped(stored.messages));
    if (stored.first)
      text += fmt::format(", received from {} to {}", time_text(*stored.first), time_text(*stored.last));
    text += stored.has_checkpoint ? fmt::format("\n  after the newest checkpoint: {} entries with {} messages\n",
                                                grouped(stored.entries_behind), grouped(stored.messages_behind))
                                  : std::string("\n  no checkpoint covers these entries yet\n");
    if (stored.given_up > 0)
      text += fmt::format("  {} entries were discarded by `state repair`\n", grouped(stored.given_up));
  }
  TableColumn connectors{.heading = "connector", .cells = {}},
      names{.heading = "partition", .cells = {}, .is_optional = true},
      messages{.heading = "messages", .cells = {}, .is_number = true},
      times{.heading = "last received", .cells = {}, .is_optional = true},
      places{.heading = "offset", .cells = {}, .is_optional = true};
  for (const auto& [source, part] : stored.parts) {
    connectors.cells.push_back(source.first);
    names.cells.push_back(source.second);
    messages.cells.push_back(grouped(part.messages));
    times.cells.push_back(part.last ? time_text(*part.last) : std::string());
    places.cells.push_back(part.place);
  }
  if (!stored.parts.empty())
    text += text_table(
        {std::move(connectors), std::move(names), std::move(messages), std::move(times), std::move(places)}, 2);
  return text;
}

std::string record_excerpt(const std::string& folder, std::uint64_t entry, std::uint64_t left) {
  std::string excerpt;
  const auto see = [&](const journal::Entry& each) {
    if (each.number == entry) excerpt = live::record_excerpt(each, left);
  };
  if (!journal::survey(*journal::system_disk(), folder + std::string(live::journal_folder), live::journal_program, see))
    return {};
  return excerpt;
}

}  // namespace varpulis::app
