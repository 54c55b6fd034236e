#pragma once
// A run on a terminal: results and messages as they come, and below them one line that is drawn anew.
#include <string>

#include "apps/varpulis/cli/session.h"
#include "apps/varpulis/run/event_loop.h"
#include "apps/varpulis/run/forwarding_sink.h"
#include "live/instance.h"

namespace varpulis::app {

class LiveScreen {
 public:
  /// `terminal` outlives the screen.
  explicit LiveScreen(Session& terminal);
  /// To be used in its place.
  [[nodiscard]] Session& session() { return session_; }
  [[nodiscard]] ProgressLine& line() { return line_; }

 private:
  /// What is written stands above the line.
  class Above final : public Output {
   public:
    Above(Output& inner, ProgressLine& line) : inner_(inner), line_(line) {}
    bool write(std::string_view text) override {
      if (inner_.is_terminal()) line_.clear();
      return inner_.write(text);
    }
    bool flush() override { return inner_.flush(); }
    bool sync() override { return inner_.sync(); }
    [[nodiscard]] bool is_terminal() const override { return inner_.is_terminal(); }
    [[nodiscard]] bool is_colored() const override { return inner_.is_colored(); }
    [[nodiscard]] std::size_t columns() const override { return inner_.columns(); }
    [[nodiscard]] bool is_open() const override { return inner_.is_open(); }
    [[nodiscard]] std::optional<std::string> failure() const override { return inner_.failure(); }

   private:
    Output& inner_;
    ProgressLine& line_;
  };

  ProgressLine line_;
  Above out_, error_;
  Session session_;
};

/// Remembers what a program has told last: an alert, or the row of a program that has none.
class LastResult final : public ForwardingSink {
 public:
  using ForwardingSink::ForwardingSink;
  void output(const data::Rows& rows, std::size_t begin, std::size_t count) override;
  void alert(std::string_view stream, std::string_view message, std::string_view webhook) override;
  void alert_origin(const catalog::AlertOrigin& origin) override;
  /// `09:03:00 Hot machine: press`; empty: nothing yet.
  [[nodiscard]] const std::string& text() const { return text_; }

 private:
  std::string text_;
  EventTime time_;  // of the alert that comes next
  bool has_alerts_ = false;
};

/// The text of that line: what fits is more the wider the terminal is, so that what matters stands in front.
class LiveStatus {
 public:
  LiveStatus(live::Instance& instance, const LastResult& last) : instance_(instance), last_(last) {}
  /// Looks at the program once a second, since counting what it keeps takes time.
  [[nodiscard]] std::string text();

 private:
  using Clock = std::chrono::steady_clock;
  [[nodiscard]] std::string counted();

  live::Instance& instance_;
  const LastResult& last_;
  Clock::time_point looked_ = Clock::now();
  std::uint64_t events_ = 0;
  std::string counted_;
};

}  // namespace varpulis::app
