#include "ops/lookups/logged_answers.h"

#include <charconv>

#include "data/fingerprint.h"

namespace varpulis::ops {
namespace {

std::uint64_t stable_hash(std::string_view bytes) {
  const std::string digits = data::fingerprint(bytes);
  std::uint64_t hash = 0;
  std::from_chars(digits.data(), digits.data() + 2 * sizeof hash, hash, 16);
  return hash;
}

catalog::AnswerLog::Question question_at(const data::Rows& rows, std::size_t i, std::uint64_t hash) {
  return {.position = rows.keys->first_position + rows.position(i), .hash = hash};
}

}  // namespace

LoggedAnswers::LoggedAnswers(const catalog::OperatorContext& context, std::string_view asker)
    : log_(context.evaluation.answers), has_earlier_(log_ != nullptr && log_->has_earlier()) {
  if (log_ == nullptr) return;
  asker_ = stable_hash(fmt::format("{}\n{}", context.stream, asker));
  answers_.first_position = context.epoch.first_position;
}

std::uint64_t LoggedAnswers::hash_of(std::string_view question) const { return asker_ ^ stable_hash(question); }

bool LoggedAnswers::has(const data::Rows& rows, std::size_t i, std::uint64_t hash) const {
  return log_->has(question_at(rows, i, hash));
}

std::optional<std::string> LoggedAnswers::take(const data::Rows& rows, std::size_t i, std::uint64_t hash) const {
  return log_->take(question_at(rows, i, hash));
}

std::uint32_t LoggedAnswers::add_answer(std::string text) {
  answers_.texts.push_back(std::move(text));
  return static_cast<std::uint32_t>(answers_.texts.size() - 1);
}

void LoggedAnswers::add_row(const data::Rows& rows, std::size_t i, std::uint64_t hash, std::uint32_t answer) {
  answers_.rows.push_back({.question = question_at(rows, i, hash), .answer = answer});
}

void LoggedAnswers::keep() const {
  if (!answers_.rows.empty()) log_->add(answers_);
}

}  // namespace varpulis::ops
