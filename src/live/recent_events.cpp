#include "live/recent_events.h"

#include <deque>

#include "formats/json/json_writer.h"
#include "live/input_declarations.h"
#include "live/intake.h"
#include "live/recording_file.h"

namespace varpulis::live {
namespace {

/// The last lines of a stretch.
class LatestLines {
 public:
  explicit LatestLines(const Stretch& stretch) : stretch_(stretch) {}

  void add(const data::Epoch& epoch) {
    std::vector<std::size_t> next_row(epoch.types.size());
    for (std::uint32_t position = 0; position < epoch.positions; ++position) {
      const std::uint32_t type = epoch.type_of_position[position];
      if (type != data::Epoch::no_type) add(epoch.types[type], next_row[type]++);
    }
  }

  [[nodiscard]] RecentEvents all() const {
    RecentEvents events{.lines = {}, .count = lines_.size(), .first = INT64_MAX, .last = INT64_MIN, .is_cut = is_cut_};
    events.lines.reserve(bytes_);
    for (const Line& line : lines_) {
      events.lines += line.text;
      events.first = std::min(events.first, line.time);
      events.last = std::max(events.last, line.time);
    }
    return events;
  }

 private:
  struct Line {
    std::int64_t time = 0;
    std::string text;
  };

  void add(const data::Rows& rows, std::size_t row) {
    Line line{.time = rows.time(row).ns, .text = {}};
    if (line.time < stretch_.from || line.time > stretch_.until) return;
    writer_->write(rows, row, 1, line.text);
    bytes_ += line.text.size();
    lines_.push_back(std::move(line));
    for (; lines_.size() > stretch_.events_max || bytes_ > stretch_.bytes_max; lines_.pop_front()) {
      bytes_ -= lines_.front().text.size();
      is_cut_ = true;
    }
  }

  Stretch stretch_;
  std::unique_ptr<codec::OutputWriter> writer_ = codec::make_nested_json_writer();
  std::deque<Line> lines_;
  std::size_t bytes_ = 0;
  bool is_cut_ = false;
};

Result<std::unique_ptr<Intake>> open_replay(journal::ProgramJournal& input, const plan::Plan& plan,
                                            const catalog::Catalog& catalog, Clock& clock,
                                            Intake::Options options = {}) {
  use_declarations(options.input, plan);
  options.journal = &input;
  options.is_replay = options.takes_requests = true;
  return Intake::open(plan, catalog, clock, std::move(options));
}

}  // namespace

void RecordedInput::set_entries(const RecentInput& input, std::size_t bytes_max) {
  constexpr std::size_t entry_overhead_bytes = 32;
  const RecentInput::Snapshot all = input.snapshot();
  std::size_t first = all.entries.size();
  for (std::size_t bytes = 0; first > 0; --first) {
    bytes += all.entries[first - 1].bytes.size() + entry_overhead_bytes;
    if (bytes > bytes_max) break;
  }
  is_complete = all.is_complete && first == 0;
  entries = recording_header;
  for (const journal::Entry& entry : std::span(all.entries).subspan(first)) append_recording_entry(entries, entry);
  append_recording_commit(entries, UINT64_MAX);
}

Result<std::unique_ptr<codec::EventReader>> RecordedInput::read(RecentInput& journal, const plan::Plan& plan,
                                                                const catalog::Catalog& catalog, Clock& clock) const {
  const CommittedRecording recording = parse_recording(entries);
  if (recording.size != entries.size())
    return Error(ErrorCode::invalid_data,
                 "the recorded input is corrupt. Hint: retry, and report a bug if this recurs");
  for (const journal::Entry& entry : recording.entries) VARPULIS_CHECK(journal.append_copy(entry));
  Intake::Options options;
  if (!is_complete) options.protected_inputs = protected_inputs;
  VARPULIS_TRY(std::unique_ptr<Intake> intake, open_replay(journal, plan, catalog, clock, std::move(options)));
  return std::unique_ptr<codec::EventReader>(std::move(intake));
}

Result<RecentEvents> recent_events(journal::ProgramJournal& input, const plan::Plan& plan,
                                   const catalog::Catalog& catalog, Clock& clock, const Stretch& stretch) {
  constexpr std::size_t positions_max = 4096;
  VARPULIS_TRY(const std::unique_ptr<Intake> intake, open_replay(input, plan, catalog, clock));
  const data::Projection everything = data::Projection::all();
  data::EpochBuilder builder(everything);
  LatestLines latest(stretch);
  for (bool goes_on = true; goes_on;) {
    VARPULIS_TRY(goes_on, intake->read(builder, positions_max));
    if (builder.positions() > 0) latest.add(builder.finish());
  }
  return latest.all();
}

}  // namespace varpulis::live
