#include "live/recent_events.h"

#include <deque>

#include "codec/writer.h"
#include "live/input_declarations.h"
#include "live/intake.h"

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

}  // namespace

Result<RecentEvents> recent_events(journal::ProgramJournal& input, const plan::Plan& plan,
                                   const catalog::Catalog& catalog, Clock& clock, const Stretch& stretch) {
  constexpr std::size_t positions_max = 4096;
  Intake::Options options;
  use_declarations(options.input, plan);
  options.journal = &input;
  options.is_replay = options.takes_guests = true;
  VARPULIS_TRY(const std::unique_ptr<Intake> intake, Intake::open(plan, catalog, clock, std::move(options)));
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
