#pragma once
// Where results of a run go: outputs as JSON Lines or for people, and everything else that a program says.
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "apps/varpulis/cli/session.h"
#include "apps/varpulis/text/text_spool.h"
#include "codec/writer.h"
#include "engine/engine.h"
#include "engine/match_origins.h"
#include "os/thread_pool.h"
#include "report/match_drawing.h"

namespace varpulis::codec {
class JsonPieces;
}

namespace varpulis::app {

class TableOutput;

/// How outputs are shown.
enum class OutputStyle {
  json_lines,       // one JSON object a line on standard output; prints, logs and alerts on standard error
  readable,         // a row a line for people: time, type, `field: value`
  table,            // aligned tables
  listing_lines,    // the original's `OUTPUT EVENT: T - {...}`, as they come
  timeline,         // not outputs but matches: lanes of their events over time
  listing,          // the original's: collected for the summary at the end
  listing_verbose,  // the same, and `OUTPUT EVENT: ...` as they come
  none,             // only counted
};

class ResultSink final : public engine::OutputSink {
 public:
  struct Options {
    OutputStyle style = OutputStyle::json_lines;
    bool shows_origins = false;     // `--provenance`: rows that stem from a match say so; the program must be compiled to record matches
    std::size_t drawings_max = 0;   // matches that are kept for drawings
    bool has_readable_times = false;  // `--times text`; outputs for people always have them
    bool has_connectors = false;      // false: rows of `.to` are counted as not sent
    std::function<void(const data::Rows& rows, std::size_t begin, std::size_t count)> before_output =
        nullptr;  // sees all outputs first
    std::shared_ptr<TableOutput> table = nullptr;  // `--output FILE`: takes the outputs, whatever the style
  };
  /// `session` and `plan` outlive the sink.
  ResultSink(const Options& options, const plan::Plan& plan, Session& session);
  ~ResultSink() override;

  void output(const data::Rows& rows, std::size_t begin, std::size_t count) override;
  void print(std::string_view line) override;
  void log(catalog::LogLevel level, std::string_view stream, std::string_view line) override;
  void alert(std::string_view stream, std::string_view message, std::string_view webhook) override;
  void warning(std::string_view stream, std::string_view message) override;
  void write(std::size_t sink, const data::Rows& rows, std::size_t begin, std::size_t count) override;
  void match(const catalog::MatchRecord& record) override;
  void end_epoch(const engine::HandedOut& so_far) override;

  /// With Options::shows_origins: the rows with their field `_match`, for sinks.
  [[nodiscard]] data::Rows with_origins(const data::Rows& rows, std::size_t begin, std::size_t count) {
    return origins_->of(rows, begin, count);
  }
  /// The pool may encode JSON outputs, which are then held back until flush().
  void use_pool(std::shared_ptr<os::ThreadPool> pool);
  /// Another version of the program takes over: its sinks are counted anew.
  void use(const plan::Plan& plan);
  /// Gives standard output the rows that are held back to be laid out together.
  void flush();
  /// The outputs that are collected for the end, with their heading; later ones are collected anew.
  [[nodiscard]] Result<void> write_summary();
  [[nodiscard]] TableOutput* table() const { return options_.table.get(); }
  [[nodiscard]] const engine::HandedOut& handed_out() const { return handed_out_; }
  /// Matches for drawings: the first ones, up to Options::drawings_max.
  [[nodiscard]] const report::MatchDrawings& drawings() const { return drawings_; }
  /// What did not leave the program, one line each: "12 rows for the connector Bus were not sent: ...".
  [[nodiscard]] std::vector<std::string> losses() const;

 private:
  /// Standard error, once the outputs that precede a message are written.
  [[nodiscard]] Output& messages();
  void show(const data::Rows& rows, std::size_t begin, std::size_t count);

  Options options_;
  const plan::Plan* plan_;
  Session& session_;
  std::unique_ptr<codec::JsonPieces> json_;  // of the style json_lines; else null
  std::unique_ptr<codec::OutputWriter>
      writer_;  // of other styles that write to standard output as rows come; else null
  engine::HandedOut handed_out_;
  std::vector<std::uint64_t> unsent_;            // by sink
  std::uint64_t alerts_unsent_ = 0;
  std::optional<engine::MatchOrigins> origins_;
  report::MatchDrawings drawings_;
  TextSpool summary_;  // the lines `  - Type: {...}` collected for the end
  std::string buffer_;
};

}  // namespace varpulis::app
