#include "apps/varpulis/run/live_screen.h"

#include "apps/varpulis/text/listing.h"
#include "apps/varpulis/text/readable_times.h"
#include "base/digits.h"
#include "data/text.h"

namespace varpulis::app {
namespace {

std::string time_of_day(EventTime time) {
  const CivilTime civil = civil_time(time);
  return fmt::format("{:02}:{:02}:{:02}", civil.hour, civil.minute, civil.second);
}

}  // namespace

LiveScreen::LiveScreen(Session& terminal)
    : line_(terminal.error),
      out_(terminal.out, line_),
      error_(terminal.error, line_),
      session_{.catalog = terminal.catalog,
               .out = out_,
               .error = error_,
               .input = terminal.input,
               .environment = terminal.environment,
               .interrupted = terminal.interrupted,
               .catch_hangup = terminal.catch_hangup,
               .catch_question = terminal.catch_question,
               .secrets = terminal.secrets,
               .credentials = terminal.credentials} {}

void LastResult::output(const data::Rows& rows, std::size_t begin, std::size_t count) {
  if (!has_alerts_ && count > 0) {
    const data::Rows last = with_readable_times(rows, begin + count - 1, 1);
    text_ = fmt::format("{} {}", time_of_day(last.time(0)), last.type_of(0));
    std::string_view separator = " ";
    last.batch->for_each_field(last.row(0), [&](std::size_t column) {
      text_ += fmt::format("{}{}: {}", std::exchange(separator, ", "), last.batch->schema->name(column),
                           data::display(last.batch->columns[column]->value(last.row(0))));
    });
  }
  ForwardingSink::output(rows, begin, count);
}

void LastResult::alert(std::string_view stream, std::string_view message, std::string_view webhook) {
  has_alerts_ = true;
  text_ = fmt::format("{} {}: {}", time_of_day(time_), stream, message);
  ForwardingSink::alert(stream, message, webhook);
}

void LastResult::alert_origin(const catalog::AlertOrigin& origin) {
  time_ = origin.time;
  ForwardingSink::alert_origin(origin);
}

std::string LiveStatus::text() {
  const std::string& last = last_.text();
  return counted() + (last.empty() ? last : fmt::format(" · {}", last));
}

std::string LiveStatus::counted() {
  const double passed = std::chrono::duration<double>(Clock::now() - looked_).count();
  if (passed < 1 && !counted_.empty()) return counted_;
  const std::uint64_t events = instance_.deployment().events();
  counted_ =
      fmt::format("{} events/s",
                  grouped(static_cast<std::uint64_t>(static_cast<double>(events - events_) / std::max(passed, 0.001))));
  events_ = events;
  looked_ = Clock::now();
  if (instance_.intake() != nullptr) {
    const live::IntakeStatistics input = instance_.intake()->statistics();
    counted_ += fmt::format(" · {:.1f} s behind", static_cast<double>(input.behind_ns) / static_cast<double>(ns_per_s));
    for (const auto& connector : input.connectors) {
      if (!connector.is_connected.value_or(true)) counted_ += fmt::format(" · {} is not connected", connector.name);
    }
  }
  for (const live::SinkStatistics& sink : instance_.sink_statistics()) {
    if (sink.waiting > 0) counted_ += fmt::format(" · {} rows pending for {}", grouped(sink.waiting), sink.connector);
  }
  std::uint64_t open_matches = 0, most = 0;
  for (const engine::StreamStatistics& stream : instance_.engine().statistics().streams) {
    for (const engine::OperatorStatistics& each : stream.operators) {
      // Only patterns know the most that they had.
      open_matches += each.state.most_rows > 0 ? each.state.rows : 0;
      most += each.state.most_rows;
    }
  }
  if (most > 0)
    counted_ += fmt::format(" · {} partial {}", grouped(open_matches), open_matches == 1 ? "match" : "matches");
  return counted_;
}

}  // namespace varpulis::app
