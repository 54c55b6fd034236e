#pragma once
// What leaves the engine of a hosted program.
#include "formats/json/json_writer.h"
#include "hosting/epoch_timer.h"
#include "hosting/program.h"

namespace varpulis::hosting {

/// Alerts and notes go to the listeners at once. Rows are written once, and kept apart by the request whose event has
/// set them off, so that many requests can share an epoch.
class Program::Sink final : public engine::OutputSink, public catalog::AlertLifecycleObserver {
 public:
  /// Rows that follow each other, of one request or of none.
  struct Piece {
    std::uint64_t call = 0;  // as in live::RequestPart; 0: none
    Results results;
    /// The last rows that may have times or durations, each with the index of its first line.
    std::vector<std::pair<std::size_t, data::Rows>> temporal = {};

    /// Before the lines of rows [begin, end) are counted.
    void note_types(const data::Rows& rows, std::size_t begin, std::size_t end);
    /// The lines that a ResultFeed retains, with `types` after `data`. Empty: no row can have types.
    [[nodiscard]] std::string last_lines_with_types() const;
  };

  explicit Sink(Program& program) : program_(program) {}

  void output(const data::Rows& rows, std::size_t begin, std::size_t count) override;
  void print(std::string_view line) override { program_.tell(line); }
  void log(catalog::LogLevel level, std::string_view stream, std::string_view line) override;
  void alert_origin(const catalog::AlertOrigin& origin) override { next_alert_ = origin; }
  void alert_lifecycle(std::string_view stream, const catalog::AlertLifecycle& lifecycle,
                       std::string_view message) override;
  void alert(std::string_view stream, std::string_view message, std::string_view webhook) override;
  void warning(std::string_view stream, std::string_view message) override;
  void write(std::size_t sink, const data::Rows& rows, std::size_t begin, std::size_t count) override;
  void match(const catalog::MatchRecord& record) override;
  void end_epoch(const engine::HandedOut& so_far) override;

  /// What has come out since the last call, in its order.
  [[nodiscard]] std::vector<Piece> take() { return std::exchange(pieces_, {}); }
  /// The end of an epoch stops it.
  [[nodiscard]] EpochTimer& timer() { return timer_; }

 private:
  /// Positions of the epoch that belong to one request, or to none.
  struct Stretch {
    std::uint64_t call = 0;
    std::size_t end = SIZE_MAX;
  };
  [[nodiscard]] Stretch stretch_at(std::size_t position) const;

  Program& program_;
  std::unique_ptr<codec::OutputWriter> writer_ = codec::make_nested_json_writer();
  std::vector<Piece> pieces_;
  EpochTimer timer_;
  catalog::AlertOrigin next_alert_;
  catalog::AlertLifecycle next_lifecycle_;
};

}  // namespace varpulis::hosting
