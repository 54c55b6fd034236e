#pragma once
// One call of `.enrich` or `.score` and the log of answers (catalog/answer_log.h).
#include <optional>
#include <string>
#include <string_view>

#include "catalog/answer_log.h"
#include "catalog/operator.h"

namespace varpulis::ops {

class LoggedAnswers {
 public:
  /// `asker` tells the operator from others of its stream, and says what form its answers have.
  LoggedAnswers(const catalog::OperatorContext& context, std::string_view asker);

  /// False: answers are not kept, and nothing else may be called.
  [[nodiscard]] bool are_kept() const { return log_ != nullptr; }
  [[nodiscard]] bool has_earlier() const { return has_earlier_; }

  /// The same on every machine and in every release.
  [[nodiscard]] std::uint64_t hash_of(std::string_view question) const;
  /// Of the i-th row, as in AnswerLog.
  [[nodiscard]] bool has(const data::Rows& rows, std::size_t i, std::uint64_t hash) const;
  [[nodiscard]] std::optional<std::string> take(const data::Rows& rows, std::size_t i, std::uint64_t hash) const;

  /// Gives the number by which add_row() names it: many rows may get one answer.
  [[nodiscard]] std::uint32_t add_answer(std::string text);
  void add_row(const data::Rows& rows, std::size_t i, std::uint64_t hash, std::uint32_t answer);
  /// Hands the rows to the log, if there are any. To be called before they are passed on.
  void keep() const;

 private:
  catalog::AnswerLog* log_;
  bool has_earlier_;
  std::uint64_t asker_ = 0;
  catalog::AnswerLog::Answers answers_;
};

}  // namespace varpulis::ops
