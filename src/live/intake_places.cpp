// How far an intake has read, for checkpoints.
#include "live/intake.h"

#include <charconv>

#include "formats/shared/schema/framing.h"

#include "base/base64.h"
#include "live/backfill.h"
#include "live/intake_merge.h"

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
/// Likewise, in base64: see intake_merge_state.cpp.
constexpr std::string_view merge_line = "\tmerge ";
/// A digit for each batch of that index. It is a line of its own, so that earlier releases skip it.
constexpr std::string_view ties_line = "\tties ";

template <typename Number>
void read_number(std::string_view line, std::string_view name, Number& number) {
  if (line.starts_with(name)) std::from_chars(line.data() + name.size(), line.data() + line.size(), number);
}

std::pair<std::string, std::string> source_of(std::string_view front) {
  front.remove_prefix(source_place.size());
  const std::size_t end = front.find('\n');
  return {std::string(front.substr(0, end)), std::string(front.substr(end + 1))};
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
  bool was_kept = false;
  std::uint64_t repairs = 0;
  std::string_view merge_index, ties;
  for (const codec::InputPlace& place : places) {
    std::string_view front = place.front;
    if (front == journal_place || front == unkept_place) {
      was_kept = front == journal_place;
      number_ = place.events;
      lines_left_ = place.bytes;
      std::string_view verdicts = place.verdict;
      while (!verdicts.empty()) {
        const std::string_view verdict = verdicts.substr(0, verdicts.find('\n'));
        verdicts.remove_prefix(std::min(verdicts.size(), verdict.size() + 1));
        read_number(verdict, arrival_line, last_arrival_);
        read_number(verdict, answers_line, first_answers_);
        input_times_.load(verdict);
        if (verdict.starts_with(guard_line)) VARPULIS_CHECK(load_guard(verdict));
        if (verdict.starts_with(merge_line)) merge_index = verdict.substr(merge_line.size());
        if (verdict.starts_with(ties_line)) ties = verdict.substr(ties_line.size());
        const std::size_t end = verdict.find(' ');
        for (const std::unique_ptr<Type>& type : types_) {
          if (end != std::string_view::npos && type->key() == verdict.substr(0, end)) type->faults.times.load(verdict.substr(end + 1));
        }
      }
    } else if (front.starts_with(source_place)) {
      source_places_[source_of(front)] = place.verdict;
    } else if (front.starts_with(lines_place)) {
      if (!place.verdict.ends_with('\n'))
        return Error(ErrorCode::invalid_data,
                     "the messages in the checkpoint are corrupt. Hint: restore the state from a backup (on a server: "
                     "`varpulis restore`); without one, start with empty state: use a new state directory, or delete "
                     "and redeploy the pipeline");
      front.remove_prefix(lines_place.size());
      const auto time = static_cast<std::int64_t>(place.bytes);
      add_lines(*types_[type_of_key(std::string(front))], place.verdict, EventTime{time}, EventTime{std::max(time, static_cast<std::int64_t>(place.events))});
    } else if (front == keys_place) {
      VARPULIS_CHECK(keys_.load(place.verdict));
    } else if (front == open_records_place) {
      VARPULIS_CHECK(open_records_.load(place.verdict));
    } else if (front == repairs_place) {
      repairs = place.events;
    } else if (front != Backfill::place_name) {
      resumption.other_inputs.emplace_back("the program's connectors");
    }
  }
  if (!merge_index.empty()) VARPULIS_CHECK(load_merge_index(from_base64(merge_index).value_or(""), ties));
  follow_probations();
  if (was_kept && number_ > 0 && options_.journal == nullptr)
    return lacking(
        fmt::format("the latest checkpoint covers {} journal entries, but "
                    "the journal no longer exists",
                    number_));
  // Now, while nothing has been taken back of what the missing events set off.
  VARPULIS_CHECK(begin());
  resumption.comes_again = was_kept ? repairs == options_.repairs : all_can_be_read_again();
  return true;
}

bool Intake::all_can_be_read_again() const {
  return std::ranges::all_of(origins_, [](const std::unique_ptr<Origin>& origin) {
    return origin->type != nullptr && origin->type->sources->recurrence != nullptr &&
           std::ranges::all_of(origin->subscriptions, [&](const catalog::ConnectorSettings& subscription) {
             return origin->type->sources->recurrence(subscription) == catalog::Recurrence::from_every_place;
           });
  });
}

std::vector<codec::InputPlace> Intake::places() const {
  std::string verdicts;
  for (const std::unique_ptr<Type>& type : types_) {
    if (const std::string verdict = type->faults.times.save(); !verdict.empty()) verdicts += fmt::format("{} {}\n", type->key(), verdict);
  }
  if (last_arrival_ != INT64_MIN) verdicts += fmt::format("{}{}\n", arrival_line, last_arrival_);
  if (options_.answers != nullptr && has_begun_)
    verdicts += fmt::format("{}{}\n", answers_line, options_.answers->first_needed());
  if (last_arrival_ != INT64_MIN) verdicts += save_guards() + input_times_.save();
  if (is_merging()) {
    append_base64(verdicts += merge_line, save_merge_index());
    (verdicts += '\n') += ties_line;
    for (const SplitMerge::Batch* const batch : merge_->batches()) verdicts += batch->breaks_ties ? '1' : '0';
    verdicts += '\n';
  }
  // The entry of the next line, and how many of its lines are left.
  const auto journalled = std::ranges::find_if(lines_, [](const Lines& lines) { return lines.number > 0; });
  const std::uint64_t number = journalled == lines_.end() ? number_ : journalled->number;
  std::vector<codec::InputPlace> places;
  places.push_back({.front = std::string(keeps() || options_.is_replay ? journal_place : unkept_place),
                    .events = number,
                    .bytes = lines_left_.value_or(journalled == lines_.end() ? 0 : records_left(number)),
                    .verdict = std::move(verdicts)});
  for (const auto& [source, place] : source_places_) {
    places.push_back({.front = fmt::format("{}{}\n{}", source_place, source.first, source.second), .verdict = place});
  }
  const auto add_place = [&places](const Lines& lines) {
    places.push_back(
        {.front = fmt::format("{}{}", lines_place, lines.type->key()),
         .events = static_cast<std::uint64_t>(lines.arrival.ns),
         .bytes = static_cast<std::uint64_t>(lines.time.ns),
         .verdict = lines.parsed ? MessageReader::as_json(lines.text, *lines.parsed) : std::string(lines.text)});
  };
  for (const SplitMerge::Batch* const batch : merge_->batches())
    std::ranges::for_each(static_cast<const QueuedBatch*>(batch)->lines, add_place);
  for (const Lines& lines : lines_) {
    if (lines.number == 0 && !lines.text.empty() && !lines.history) add_place(lines);
  }
  if (std::string keys = keys_.save(number); !keys.empty())
    places.push_back({.front = std::string(keys_place), .verdict = std::move(keys)});
  const OpenRecords* const open = journalled == lines_.end() ? &open_records_ : journalled->open_before.get();
  if (open != nullptr && !open->empty())
    places.push_back({.front = std::string(open_records_place), .verdict = open->save()});
  if (options_.repairs > 0) places.push_back({.front = std::string(repairs_place), .events = options_.repairs, .verdict = {}});
  return places;
}

std::vector<codec::InputPlace> Intake::described(std::vector<codec::InputPlace> begin) const { return before_first_ ? *before_first_ : std::move(begin); }

Result<void> Intake::forget_before(const std::vector<codec::InputPlace>& places) {
  if (options_.journal == nullptr) return {};
  for (const codec::InputPlace& place : places) {
    if (place.front == journal_place || place.front == unkept_place) return options_.journal->cover_up_to(place.events);
  }
  return {};
}

}  // namespace varpulis::live
