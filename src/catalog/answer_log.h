#pragma once
// What lookups and models answered is no function of a program's events. It is kept, so that the same events give the
// same rows again after a crash.
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace varpulis::catalog {

/// Operators call it on any thread.
class AnswerLog {
 public:
  struct Question {
    std::uint64_t position = 0;  // of the row, in the whole input
    std::uint64_t hash = 0;      // of the operator and of what it asks
    friend auto operator<=>(const Question&, const Question&) = default;
  };
  /// What the rows of one call of an operator got.
  struct Answers {
    struct Row {
      Question question;
      std::uint32_t answer = 0;  // in `texts`
    };
    std::uint64_t first_position = 0;  // of the epoch
    std::vector<std::string> texts;    // in the operator's own form
    std::vector<Row> rows;
  };

  AnswerLog() = default;
  AnswerLog(const AnswerLog&) = delete;
  AnswerLog& operator=(const AnswerLog&) = delete;
  virtual ~AnswerLog() = default;

  /// False: no answer of an earlier run is left, so operators need not look for one.
  [[nodiscard]] virtual bool has_earlier() const = 0;
  /// Whether take() would give an answer.
  [[nodiscard]] virtual bool has(const Question& question) = 0;
  /// What an earlier run got. Each answer is given once; those to equal questions come in their order.
  [[nodiscard]] virtual std::optional<std::string> take(const Question& question) = 0;
  /// Before the operator passes on the rows that got them.
  virtual void add(const Answers& answers) = 0;
};

}  // namespace varpulis::catalog
