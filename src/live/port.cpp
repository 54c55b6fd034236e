#include "live/port.h"

#include <algorithm>
#include <iterator>

namespace varpulis::live {

std::string trouble_of(const SinkStatistics& sink) {
  if (!sink.is_failing || sink.state.empty()) return "the destination is not responding";
  return sink.state.substr(0, sink.state.find(catalog::retry_separator));
}

SinkStatistics::Circuit circuit_of(const catalog::SinkHealth& health) {
  if (!health.is_cut_off) return SinkStatistics::Circuit::closed;
  return health.is_trying ? SinkStatistics::Circuit::half_open : SinkStatistics::Circuit::open;
}

void RefusedRows::add(catalog::Refusal refusal) {
  if (count_++ == 0) cause_ = refusal.cause;
  waiting_.push_back(std::move(refusal));
}

void RefusedRows::add(std::vector<catalog::Refusal> refusals) {
  for (catalog::Refusal& refusal : refusals) add(std::move(refusal));
}

void RefusedRows::add(std::string_view lines, std::string_view cause) {
  while (!lines.empty()) {
    const std::string_view line = lines.substr(0, lines.find('\n'));
    lines.remove_prefix(std::min(lines.size(), line.size() + 1));
    add({.record = std::string(line), .cause = std::string(cause)});
  }
}

void RefusedRows::add(RefusedRows others) {
  if (count_ == 0) cause_ = std::move(others.cause_);
  if (kept_ == 0) path_ = std::move(others.path_);
  count_ += others.count_;
  kept_ += others.kept_;
  std::ranges::move(others.waiting_, std::back_inserter(waiting_));
}

void RefusedRows::hand_over(std::string_view connector, std::string_view target, codec::DeadLetters* file) {
  for (const catalog::Refusal& refusal : waiting_) {
    if (file == nullptr) break;
    const std::uint64_t before = file->written();
    file->add_refused({.connector = connector, .target = target, .cause = refusal.cause, .record = refusal.record});
    if (file->written() == before) continue;
    ++kept_;
    path_ = file->path();
  }
  waiting_.clear();
}

std::string RefusedRows::why() const {
  std::string text = cause_;
  if (kept_ == count_) text += fmt::format("; stored in {}", path_);
  else if (kept_ > 0) text += fmt::format("; {} stored in {}", kept_, path_);
  return text;
}

}  // namespace varpulis::live
