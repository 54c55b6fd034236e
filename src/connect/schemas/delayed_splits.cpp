#include "connect/schemas/delayed_splits.h"

namespace varpulis::connect {

void DelayedSplits::expect_rounds() {
  const MutexLock lock(mutex_);
  has_rounds_ = true;
  port_.expect_rounds();
}

void DelayedSplits::set_state(std::string_view split, catalog::SplitState state) {
  const std::string name(split);
  const MutexLock lock(mutex_);
  splits_[name].state = state;
  forward(name);
}

bool DelayedSplits::is_paused(std::string_view split) {
  const MutexLock lock(mutex_);
  if (!port_.is_paused(split)) return false;
  splits_[std::string(split)].state = catalog::SplitState::behind;
  return true;
}

void DelayedSplits::select(std::string_view split) {
  const MutexLock lock(mutex_);
  selected_ = split;
  if (!is_delivering_) port_.select(split);
}

std::string DelayedSplits::delay(const std::string& part) {
  const MutexLock lock(mutex_);
  std::string split = has_rounds_ && selected_.empty() ? part : selected_;
  ++splits_[split].delayed;
  forward(split);
  return split;
}

void DelayedSplits::begin_delivery(const std::string& split) {
  const MutexLock lock(mutex_);
  is_delivering_ = true;
  if (!selected_.empty()) port_.select(split);
}

void DelayedSplits::end_delivery(const std::string& split) {
  const MutexLock lock(mutex_);
  is_delivering_ = false;
  if (!selected_.empty()) port_.select(selected_);
  --splits_[split].delayed;
  forward(split);
}

void DelayedSplits::forward(const std::string& split) {
  const Split& own = splits_[split];
  const catalog::SplitState state = own.delayed > 0 ? catalog::SplitState::behind : own.state;
  port_.set_state(split, state);
  if (state == catalog::SplitState::closed) splits_.erase(split);
}

}  // namespace varpulis::connect
