#include "hosting/program_sink.h"

#include "base/json_writer.h"
#include "data/value_types.h"
#include "os/memory.h"
#include "runtime/key_warning.h"

namespace varpulis::hosting {

// Types are looked up only for the few lines that are retained, which keeps them off the path of every result.
void Program::Sink::Piece::note_types(const data::Rows& rows, std::size_t begin, std::size_t end) {
  constexpr std::size_t kept = ResultFeed::lines_kept_max;
  if (!data::may_have_temporal_types(*rows.batch)) return;
  if (temporal.size() == 2 * kept) temporal.erase(temporal.begin(), temporal.begin() + kept);
  const std::size_t count = std::min(end - begin, kept);
  temporal.emplace_back(results.count + (end - begin - count), rows.slice(end - count, count));
}

std::string Program::Sink::Piece::last_lines_with_types() const {
  if (temporal.empty()) return {};
  std::vector<std::string> lines;  // the newest first
  lines.reserve(std::min(results.count, ResultFeed::lines_kept_max));
  for (std::string_view rest = results.text; !rest.empty() && lines.size() < ResultFeed::lines_kept_max;) {
    const std::size_t previous_end = os::find_last(rest.substr(0, rest.size() - 1), '\n');
    const std::size_t begin = previous_end == std::string_view::npos ? 0 : previous_end + 1;
    lines.emplace_back(rest.substr(begin));
    rest = rest.substr(0, begin);
  }
  for (const auto& [first, rows] : temporal) {
    for (std::size_t i = 0; i < rows.size(); ++i) {
      const std::size_t age = results.count - 1 - (first + i);
      if (age >= lines.size()) continue;
      const JsonObject types = data::types_json(*rows.batch, rows.row(i));
      if (!types.empty()) lines[age].insert(lines[age].rfind('}'), R"(, "types": )" + types.text());
    }
  }
  return fmt::to_string(fmt::join(lines.rbegin(), lines.rend(), ""));
}

Program::Sink::Stretch Program::Sink::stretch_at(std::size_t position) const {
  const live::Intake* const intake = program_.instance_->intake();
  if (intake == nullptr) return {};
  const std::vector<live::RequestPart>& parts = intake->requests().parts;
  const auto part =
      std::partition_point(parts.begin(), parts.end(), [&](const auto& each) { return each.end <= position; });
  if (part == parts.end()) return {};
  return part->begin <= position ? Stretch{.call = part->call, .end = part->end}
                                 : Stretch{.call = 0, .end = part->begin};
}

void Program::Sink::output(const data::Rows& rows, std::size_t begin, std::size_t count) {
  program_.meter_.add_outputs(rows, begin, count);
  if (program_.alerts_) program_.alerts_->take(rows, begin, begin + count, std::nullopt);
  for (const std::size_t end = begin + count; begin < end;) {
    // Rows come in the order of their positions.
    const Stretch stretch = stretch_at(rows.position(begin));
    std::size_t behind = rows.position(end - 1) < stretch.end ? end : begin + 1;
    while (behind < end && rows.position(behind) < stretch.end) ++behind;
    if (pieces_.empty() || pieces_.back().call != stretch.call)
      pieces_.push_back({.call = stretch.call, .results = {.text = {}, .count = 0}});
    pieces_.back().note_types(rows, begin, behind);
    Results& results = pieces_.back().results;
    writer_->write(rows, begin, behind - begin, results.text);
    results.count += behind - begin;
    begin = behind;
  }
}

void Program::Sink::log(catalog::LogLevel level, std::string_view stream, std::string_view line) {
  program_.tell(fmt::format("[{}] {}: {}", catalog::name(level), stream, line));
}

void Program::Sink::write(std::size_t sink, const data::Rows& rows, std::size_t begin, std::size_t count) {
  if (program_.alerts_) program_.alerts_->take(rows, begin, begin + count, sink);
}

void Program::Sink::match(const catalog::MatchRecord& record) {
  if (program_.alerts_) program_.alerts_->match(record);
}

void Program::Sink::end_epoch(const engine::HandedOut& /*so_far*/) {
  if (program_.alerts_) program_.alerts_->end_epoch();
  timer_.stop();
}

void Program::Sink::alert_lifecycle(std::string_view stream, const catalog::AlertLifecycle& lifecycle,
                                    std::string_view message) {
  if (!lifecycle.resolves) next_lifecycle_ = lifecycle;
  else if (program_.alerts_) program_.alerts_->alert(stream, next_alert_, lifecycle, message);
}

void Program::Sink::alert(std::string_view stream, std::string_view message, std::string_view /*webhook*/) {
  if (program_.alerts_) program_.alerts_->alert(stream, next_alert_, std::exchange(next_lifecycle_, {}), message);
  JsonObject json;
  json.set("stream", stream).set("timestamp", format_time(next_alert_.time)).set("message", message);
  if (!next_alert_.severity.is_default()) json.set("severity", next_alert_.severity.text());
  program_.give({.kind = Results::Kind::alert, .text = json.text() + "\n"});
}

void Program::Sink::warning(std::string_view stream, std::string_view message) {
  const std::string text = fmt::format("{}: {}", stream, message);
  if (message.find(runtime::different_keys_phrase) != std::string_view::npos) program_.warn(text);
  else program_.tell(text);
}

}  // namespace varpulis::hosting
