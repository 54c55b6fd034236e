// How far an intake has read, for checkpoints.
#include <charconv>

#include <fmt/format.h>

#include "formats/shared/schema/framing.h"
#include "live/answer_journal.h"
#include "live/backfill.h"
#include "live/intake_stages.h"

namespace varpulis::live {
namespace {

/// Parts of places(): how far the journal was read, by a run that kept its messages there or by one that did not; how far each source was; lines that
/// came and were not read, where no journal has them; how often the journal had been repaired.
constexpr std::string_view journal_place = "journal", unkept_place = "journal, not kept", source_place = "source ", lines_place = "lines ", repairs_place = "repairs";

/// The keys of the requests that were handed over.
constexpr std::string_view keys_place = "keys";

/// Records that wait for further lines: before the entry of the journal if lines of it are left, else after it.
constexpr std::string_view open_records_place = "open records";

/// Lines among the verdicts on types, in the place of the journal: when the last message came, and the first entry with
/// answers of lookups that are still needed.
constexpr std::string_view arrival_line = "\tarrival ", answers_line = "\tanswers ";

template <typename Number>
void read_number(std::string_view line, std::string_view name, Number& number) {
  if (line.starts_with(name)) std::from_chars(line.data() + name.size(), line.data() + line.size(), number);
}

std::pair<std::string, std::string> source_of(std::string_view front) {
  front.remove_prefix(source_place.size());
  const std::size_t end = front.find('\n');
  return {std::string(front.substr(0, end)), std::string(front.substr(end + 1))};
}

Result<RecordBatch> stored_records(const codec::InputPlace& place, MessageTypes& types) {
  if (!place.verdict.ends_with('\n'))
    return Error(ErrorCode::invalid_data,
                 "the messages in the checkpoint are corrupt. Hint: restore the state from a backup (on a server: "
                 "`varpulis restore`); without one, start with empty state: use a new state directory, or delete and "
                 "redeploy the pipeline");
  const auto time = static_cast<std::int64_t>(place.bytes), arrival = static_cast<std::int64_t>(place.events);
  RecordWriter records;
  records.lines_for(nullptr, types.with_key(place.front.substr(lines_place.size())), time) = place.verdict;
  return RecordBatch({.arrival = {std::max(time, arrival)}}, std::move(records));
}

void add_record_places(const RecordBatch& batch, std::vector<codec::InputPlace>& places) {
  for (const RecordRun& run : batch.runs()) {
    const std::string* const parsed = batch.text()->parsed.get();
    places.push_back(
        {.front = std::string(lines_place) + run.type->key(),
         .events = static_cast<std::uint64_t>(batch.header.arrival.ns),
         .bytes = static_cast<std::uint64_t>(run.time.ns),
         .verdict = parsed != nullptr ? MessageReader::as_json(run.text, *parsed) : std::string(run.text)});
  }
}

}  // namespace

KnownPlaces known_places(const std::vector<codec::InputPlace>& places) {
  KnownPlaces known;
  for (const codec::InputPlace& place : places) {
    if (place.front == journal_place || place.front == unkept_place) known.next = {.entry = place.events, .left = place.bytes};
    else if (place.front.starts_with(source_place)) known.sources[source_of(place.front)] = place.verdict;
    known.has_lines = known.has_lines || place.front.starts_with(lines_place);
  }
  std::erase_if(known.sources, [](const auto& each) { return each.first.second.starts_with(schema::part_prefix); });
  return known;
}

std::uint64_t first_entry_of(const std::vector<codec::InputPlace>& places) {
  return std::max<std::uint64_t>(known_places(places).next.value_or(JournalRecord()).entry, 1);
}

Result<bool> Intake::resume(const std::vector<codec::InputPlace>& places, codec::Resumption& resumption) {
  InputJournal& journal = stages_->journal;
  bool was_kept = false;
  std::uint64_t repairs = 0;
  std::vector<std::string_view> lines;
  std::deque<RecordBatch> records;
  for (const codec::InputPlace& place : places) {
    const std::string_view front = place.front;
    if (front == journal_place || front == unkept_place) {
      was_kept = front == journal_place;
      VARPULIS_CHECK(load_journal_place(place, lines));
    } else if (front.starts_with(source_place)) {
      stages_->offsets[source_of(front)] = place.verdict;
    } else if (front.starts_with(lines_place)) {
      VARPULIS_TRY(RecordBatch batch, stored_records(place, stages_->types));
      records.push_back(std::move(batch));
    } else if (front == keys_place) {
      VARPULIS_CHECK(stages_->parser.keys().load(place.verdict));
    } else if (front == open_records_place) {
      VARPULIS_CHECK(stages_->parser.open_records().load(place.verdict));
    } else if (front == repairs_place) {
      repairs = place.events;
    } else if (front != Backfill::place_name) {
      resumption.other_inputs.emplace_back("the program's connectors");
    }
  }
  VARPULIS_CHECK(stages_->merger.load(lines, std::move(records)));
  if (was_kept && journal.last_number() > 0 && stages_->options.journal == nullptr)
    return journal.missing_entries(fmt::format(
        "the latest checkpoint covers {} journal entries, but the journal no longer exists", journal.last_number()));
  // Missing entries must be found before any output is rolled back.
  VARPULIS_CHECK(journal.open());
  resumption.comes_again =
      was_kept ? repairs == stages_->options.repairs : std::ranges::all_of(stages_->inputs, &InputSpec::can_rewind);
  return true;
}

/// Also appends the lines of its text to `lines`.
Result<void> Intake::load_journal_place(const codec::InputPlace& place, std::vector<std::string_view>& lines) {
  std::uint64_t first_answers = 0;
  for (std::string_view rest = place.verdict; !rest.empty();) {
    const std::string_view line = lines.emplace_back(rest.substr(0, rest.find('\n')));
    rest.remove_prefix(std::min(rest.size(), line.size() + 1));
    read_number(line, arrival_line, last_arrival_);
    read_number(line, answers_line, first_answers);
    input_times_.load(line);
    if (line.starts_with(InputClocks::line_prefix)) VARPULIS_CHECK(stages_->clocks.load(line));
    stages_->types.load(line);
  }
  stages_->journal.seek({.entry = place.events, .left = place.bytes}, first_answers);
  return {};
}

std::string Intake::journal_place_text() const {
  const AnswerJournal* const answers = stages_->options.answers;
  std::string lines = stages_->types.save();
  if (last_arrival_ != INT64_MIN) lines += fmt::format("{}{}\n", arrival_line, last_arrival_);
  if (answers != nullptr && stages_->journal.is_open())
    lines += fmt::format("{}{}\n", answers_line, answers->first_needed());
  if (last_arrival_ != INT64_MIN) lines += stages_->clocks.save() + input_times_.save();
  return lines + stages_->merger.save();
}

std::vector<codec::InputPlace> Intake::places() const {
  const InputJournal& journal = stages_->journal;
  const RecordBatch* const next = stages_->merger.first_journaled();
  const std::uint64_t entry = next == nullptr ? journal.last_number() : next->header.entry;
  std::vector<codec::InputPlace> places;
  places.push_back(
      {.front = std::string(journal.is_written() || stages_->options.is_replay ? journal_place : unkept_place),
       .events = entry,
       .bytes = journal.records_left().value_or(next == nullptr ? 0 : next->records_left()),
       .verdict = journal_place_text()});
  for (const auto& [source, offset] : stages_->offsets)
    places.push_back({.front = fmt::format("{}{}\n{}", source_place, source.first, source.second), .verdict = offset});
  for (const RecordBatch* const batch : stages_->merger.stored_batches()) add_record_places(*batch, places);
  if (std::string keys = stages_->parser.keys().save(entry); !keys.empty())
    places.push_back({.front = std::string(keys_place), .verdict = std::move(keys)});
  const OpenRecords* const open = next == nullptr ? &stages_->parser.open_records() : next->header.open_before.get();
  if (open != nullptr && !open->empty())
    places.push_back({.front = std::string(open_records_place), .verdict = open->save()});
  if (stages_->options.repairs > 0)
    places.push_back({.front = std::string(repairs_place), .events = stages_->options.repairs, .verdict = {}});
  return places;
}

std::vector<codec::InputPlace> Intake::described(std::vector<codec::InputPlace> begin) const {
  if (before_first_) return *before_first_;
  return begin;
}

Result<void> Intake::forget_before(const std::vector<codec::InputPlace>& places) {
  journal::ProgramJournal* const entries = stages_->options.journal;
  for (const codec::InputPlace& place : places) {
    if (entries != nullptr && (place.front == journal_place || place.front == unkept_place))
      return entries->cover_up_to(place.events);
  }
  return {};
}

bool Intake::needs_checkpoint() const {
  return stages_->options.journal != nullptr && stages_->options.journal->needs_room();
}

}  // namespace varpulis::live
