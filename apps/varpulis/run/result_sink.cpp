#include "apps/varpulis/run/result_sink.h"

#include "apps/varpulis/run/table_output.h"
#include "apps/varpulis/text/listing.h"
#include "apps/varpulis/text/readable_times.h"
#include "data/text.h"
#include "formats/json/json_pieces.h"
#include "formats/listing/listing_writer.h"
#include "report/match_timeline.h"

namespace varpulis::app {
namespace {

/// What turns rows into text as they come; null for JSON Lines, and for styles that collect or only count.
std::unique_ptr<codec::OutputWriter> make_writer(OutputStyle style, const Session& session) {
  switch (style) {
    case OutputStyle::readable: return codec::make_terminal_writer(session.out.is_colored());
    case OutputStyle::table: return codec::make_table_writer();
    case OutputStyle::listing_lines:
      return codec::make_debug_listing_writer({.prefix = "OUTPUT EVENT: ", .separator = " - "});
    case OutputStyle::json_lines:
    case OutputStyle::timeline:
    case OutputStyle::listing:
    case OutputStyle::listing_verbose:
    case OutputStyle::none: return nullptr;
  }
  return nullptr;
}

}  // namespace

ResultSink::ResultSink(const Options& options, const plan::Plan& plan, Session& session)
    : options_(options),
      plan_(&plan),
      session_(session),
      writer_(make_writer(options.style, session)),
      unsent_(plan.sinks.size(), 0) {
  if (options.shows_origins) origins_.emplace(plan);
  if (options.style != OutputStyle::json_lines) return;
  json_ = std::make_unique<codec::JsonPieces>([&session](std::string_view text) { session.out.write(text); });
}

ResultSink::~ResultSink() = default;

void ResultSink::use_pool(std::shared_ptr<os::ThreadPool> pool) {
  // A terminal shows outputs and the notes of other writers together, so their order matters.
  if (json_ && !session_.out.is_terminal()) json_->use_pool(std::move(pool));
}

Output& ResultSink::messages() {
  if (json_) json_->flush();
  return session_.error;
}

void ResultSink::end_epoch(const engine::HandedOut& so_far) {
  handed_out_ = so_far;
  if (json_) json_->poll();
}

void ResultSink::output(const data::Rows& rows, std::size_t begin, std::size_t count) {
  if (options_.before_output) options_.before_output(rows, begin, count);
  if (origins_) {
    const data::Rows own = origins_->of(rows, begin, count);
    show(own, 0, own.size());
  } else {
    show(rows, begin, count);
  }
}

void ResultSink::match(const catalog::MatchRecord& record) {
  if (origins_) origins_->add(record);
  if (options_.style == OutputStyle::timeline) {
    session_.out.write(report::timeline_text(record, {.columns = session_.out.columns(), .has_colour = session_.out.is_colored()}));
  }
  if (drawings_.matches.size() < options_.drawings_max) drawings_.matches.push_back(record);
  else if (options_.drawings_max > 0) ++drawings_.left_out;
}

void ResultSink::show(const data::Rows& rows, std::size_t begin, std::size_t count) {
  if (options_.table) return options_.table->add(rows, begin, count);
  buffer_.clear();
  switch (options_.style) {
    case OutputStyle::json_lines:
      if (options_.has_readable_times) return json_->write(with_readable_times(rows, begin, count), 0, count);
      return json_->write(rows, begin, count);
    case OutputStyle::readable:
    case OutputStyle::table:
    case OutputStyle::listing_lines: {
      const bool is_for_people = options_.style == OutputStyle::readable || options_.style == OutputStyle::table;
      if (is_for_people || options_.has_readable_times) {
        writer_->write(with_readable_times(rows, begin, count), 0, count, buffer_);
      } else {
        writer_->write(rows, begin, count, buffer_);
      }
      session_.out.write(buffer_);
      return;
    }
    case OutputStyle::listing_verbose:
      for (std::size_t i = begin; i < begin + count; ++i) {
        buffer_ += fmt::format("OUTPUT EVENT: {} - ", rows.type_of(i));
        append_debug_fields(buffer_, rows, i);
        buffer_ += '\n';
      }
      session_.out.write(buffer_);
      buffer_.clear();
      [[fallthrough]];
    case OutputStyle::listing:
      for (std::size_t i = begin; i < begin + count; ++i) {
        buffer_ += fmt::format("  - {}: ", rows.type_of(i));
        append_debug_fields(buffer_, rows, i);
        buffer_ += '\n';
      }
      summary_.add(buffer_);
      return;
    case OutputStyle::timeline:
    case OutputStyle::none: return;
  }
}

void ResultSink::print(std::string_view line) {
  Output& output = options_.style == OutputStyle::json_lines ? messages() : session_.out;
  output.write(output.shown(line) + "\n");
}

void ResultSink::log(catalog::LogLevel level, std::string_view stream, std::string_view line) {
  messages().write(fmt::format("[{}] {}: {}\n", catalog::name(level), stream, session_.error.shown(line)));
}

void ResultSink::alert(std::string_view stream, std::string_view message, std::string_view webhook) {
  if (!webhook.empty()) ++alerts_unsent_;
  Output& output = options_.style == OutputStyle::json_lines ? messages() : session_.out;
  output.write(fmt::format("ALERT [{}] {}\n", stream, output.shown(message)));
}

void ResultSink::warning(std::string_view stream, std::string_view message) {
  messages().write(fmt::format("warning: {}: {}\n", stream, session_.error.shown(message)));
}

void ResultSink::write(std::size_t sink, const data::Rows& /*rows*/, std::size_t /*begin*/, std::size_t count) {
  if (!options_.has_connectors && !plan_->sinks[sink].for_alerts) unsent_[sink] += count;
}

void ResultSink::use(const plan::Plan& plan) {
  plan_ = &plan;
  unsent_.assign(plan.sinks.size(), 0);
}

void ResultSink::flush() {
  if (json_) json_->flush();
  if (!writer_) return;
  buffer_.clear();
  writer_->flush(buffer_);
  session_.out.write(buffer_);
}

Result<void> ResultSink::write_summary() {
  if (summary_.empty()) return {};
  session_.out.write("\nOutput Events Summary:\n");
  return std::exchange(summary_, TextSpool()).read([&](std::string_view piece) { session_.out.write(piece); });
}

std::vector<std::string> ResultSink::losses() const {
  std::vector<std::string> lines;
  for (std::size_t i = 0; i < unsent_.size(); ++i) {
    if (unsent_[i] > 0)
      lines.push_back(fmt::format("{} rows for the connector {} were not sent: this command opens no connectors",
                                  unsent_[i], plan_->sinks[i].connector));
  }
  if (alerts_unsent_ > 0 && !options_.has_connectors)
    lines.push_back(fmt::format("{} {} printed and not sent: this command opens no connectors", alerts_unsent_, alerts_unsent_ == 1 ? "alert was" : "alerts were"));
  const std::uint64_t non_finite = (json_ ? json_->non_finite() : 0) + (writer_ ? writer_->non_finite() : 0);
  if (non_finite > 0) lines.push_back(fmt::format("{} values were written as null: NaN or infinite", non_finite));
  if (origins_) {
    for (std::string& loss : origins_->losses()) lines.push_back(std::move(loss));
  }
  return lines;
}

}  // namespace varpulis::app
