#include "apps/varpulis/replay/replay_control.h"

#include <charconv>

#include "report/match_timeline.h"

namespace varpulis::app {

void ResultWatch::output(const data::Rows& rows, std::size_t begin, std::size_t count) {
  has_result_ = true;
  ForwardingSink::output(rows, begin, count);
}

void ResultWatch::write(std::size_t sink, const data::Rows& rows, std::size_t begin, std::size_t count) {
  has_result_ = true;
  ForwardingSink::write(sink, rows, begin, count);
}

void ResultWatch::match(const catalog::MatchRecord& record) {
  timelines_ += report::timeline_text(record, {.columns = drawings_.columns(), .has_colour = drawings_.is_colored()});
  ForwardingSink::match(record);
}

void ResultWatch::end_epoch(const engine::HandedOut& so_far) {
  if (has_result_) drawings_.write(timelines_);
  timelines_.clear();
  ForwardingSink::end_epoch(so_far);
}

bool StepQuestions::goes_on(bool has_result) {
  if (until_result_ && !has_result) return true;
  until_result_ = false;
  if (left_ > 0) {
    --left_;
    return true;
  }
  session_.out.flush();
  for (;;) {
    if (session_.error.is_terminal()) {
      if (!std::exchange(has_explained_, true))
        session_.error.write("Enter: next event; a number: that many events; m: next result; q: quit\n");
      session_.error.write("> ");
      session_.error.flush();
    }
    const std::optional<std::string> line = next_line();
    if (!line || *line == "q") return false;
    if (line->empty()) return true;
    if (*line == "m") return until_result_ = true;
    const auto [end, error] = std::from_chars(line->data(), line->data() + line->size(), left_);
    if (error == std::errc() && end == line->data() + line->size() && left_ > 0) {
      --left_;
      return true;
    }
    left_ = 0;
    session_.error.write(fmt::format(
        "unknown command `{}`. Hint: press Enter for the next event, or type a number of events, m for the next "
        "result or q to quit\n",
        *line));
  }
}

std::optional<std::string> StepQuestions::next_line() {
  constexpr int noticing_ms = 100;  // how soon Ctrl-C counts
  std::string line;
  while (!session_.interrupted && session_.input.is_open()) {
    if (!session_.input.wait_readable(noticing_ms)) continue;
    char c = 0;
    if (session_.input.read({&c, 1}).value != 1) return line.empty() ? std::nullopt : std::optional(line);
    if (c == '\n') return line;
    if (c != '\r') line += c;
  }
  return std::nullopt;
}

}  // namespace varpulis::app
