#pragma once
// The events that went into operators whose results do not list them, found by a second pass.
#include <functional>
#include <map>
#include <string>
#include <vector>

#include "chaos/aim.h"
#include "compare/comparison.h"

namespace varpulis::chaos {

class OperatorInputs final : whynot::Spectator {
 public:
  /// Receives the position of an event. The slots of the events of one window are consecutive.
  using Mark = std::function<void(std::uint64_t position, Target::Evidence evidence, std::uint32_t slot)>;

  /// Selects the rows of a window that has a start: those of its key, up to the time `last`. They are traced.
  void add_window(const compare::MadeRow& window, EventTime last, std::uint32_t first_slot);
  /// Selects all rows that enter an operator, as possible contributors.
  void add_all(const std::string& stage, std::size_t op) { operators_[{stage, op}].selects_all = true; }
  [[nodiscard]] bool has_windows(const std::string& stage, std::size_t op) const;

  /// Runs the program, unless nothing is selected, and marks the selected rows that are events of the input.
  [[nodiscard]] Result<void> find_events(const compare::Contender& of, const compare::Setup& setup, Mark mark);

 private:
  struct Span {
    EventTime last;
    std::uint32_t next_slot = 0;
  };
  using Spans = std::map<EventTime, Span>;  // by start; they do not overlap
  struct Selected {
    bool selects_all = false;
    std::vector<std::string> key_fields;
    std::map<std::string, Spans> by_key;
    Spans of_any_key;  // for rows in which the key is not a field
  };
  static void add_span(Spans& spans, EventTime start, Span span);
  [[nodiscard]] static Span* span_of(Selected& selected, const data::Rows& rows, std::size_t i);

  bool before(const data::Epoch& /*epoch*/) override { return true; }
  void rows_passed(std::string_view stream, std::size_t op, const data::Rows& in, const data::Rows& out) override;

  std::map<std::pair<std::string, std::size_t>, Selected> operators_;  // by stage and position in it
  Mark mark_;
};

}  // namespace varpulis::chaos
