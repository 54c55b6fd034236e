#include "hosting/results.h"

namespace varpulis::hosting {

ResultFeed::Subscription ResultFeed::listen(Listener listener) {
  const MutexLock lock(mutex_);
  listeners_.emplace(++last_number_, std::move(listener));
  return {*this, last_number_};
}

void ResultFeed::leave(std::uint64_t number) {
  const MutexLock lock(mutex_);
  listeners_.erase(number);
}

void ResultFeed::give(const ResultsPtr& results) {
  const MutexLock lock(mutex_);
  for (const auto& [number, listener] : listeners_) listener(results);
  std::deque<std::string>& kept = kept_[results->kind];
  // Only the last ones are looked at, however many came together.
  std::string_view rest = results->text;
  if (rest.ends_with('\n')) rest.remove_suffix(1);
  std::deque<std::string> lines;
  for (bool is_first = false; !is_first && lines.size() < lines_kept_max;) {
    const std::size_t begin = rest.rfind('\n');
    is_first = begin == std::string_view::npos;
    const std::string_view line = is_first ? rest : rest.substr(begin + 1);
    if (line.size() <= line_bytes_max) lines.emplace_front(line);
    if (!is_first) rest = rest.substr(0, begin);
  }
  kept.insert(kept.end(), std::make_move_iterator(lines.begin()), std::make_move_iterator(lines.end()));
  while (kept.size() > lines_kept_max) kept.pop_front();
}

std::deque<std::string> ResultFeed::last(Results::Kind kind) const {
  const MutexLock lock(mutex_);
  const auto kept = kept_.find(kind);
  return kept == kept_.end() ? std::deque<std::string>() : kept->second;
}

}  // namespace varpulis::hosting
