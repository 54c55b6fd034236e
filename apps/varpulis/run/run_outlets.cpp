#include "apps/varpulis/run/run_outlets.h"

#include "base/assert.h"

namespace varpulis::app {

Result<bool> RunOutlets::pass_on(bool at_once) {
  if (at_once) session_.out.flush();
  if (connectors_ != nullptr) {
    VARPULIS_CHECK(connectors_->pass_on(at_once));
    connectors_->hand_over_refused(dead_letters_);
  }
  if (at_once) keep_bad_records(false);
  return session_.out.is_open();
}

Result<bool> RunOutlets::secure(std::uint64_t position) {
  VARPULIS_ASSERT(sink_.handed_out().position == position);
  sink_.flush();
  VARPULIS_CHECK(sink_.write_summary());
  if (!session_.out.sync()) return false;
  if (connectors_ != nullptr) {
    VARPULIS_CHECK(connectors_->make_durable());
    connectors_->hand_over_refused(dead_letters_);
  }
  keep_bad_records(true);
  return true;
}

Result<std::vector<live::OutputPlace>> RunOutlets::places() {
  if (connectors_ == nullptr) return std::vector<live::OutputPlace>();
  return connectors_->places();
}

Result<void> RunOutlets::go_back(const std::vector<live::OutputPlace>& places) {
  if (connectors_ == nullptr) return {};
  return connectors_->go_back(places);
}

void RunOutlets::repeat(const std::vector<live::OutputPlace>& places) {
  if (connectors_ != nullptr) connectors_->repeat(places);
}

std::vector<live::OutputPlace> RunOutlets::unsent() {
  if (connectors_ == nullptr) return {};
  std::vector<live::OutputPlace> rows = connectors_->unsent();
  // What was refused meanwhile is not among them.
  connectors_->hand_over_refused(dead_letters_);
  keep_bad_records(true);
  return rows;
}

void RunOutlets::take_up(const std::vector<live::OutputPlace>& unsent) {
  if (connectors_ != nullptr) connectors_->take_up(unsent);
}

void RunOutlets::keep_bad_records(bool to_disk) {
  if (dead_letters_ == nullptr) return;
  // Those that cannot be kept are no reason to stop: they are counted, and that is told once.
  const Result<void> written = connectors_ != nullptr ? connectors_->flush_letters(*dead_letters_, to_disk) : dead_letters_->flush(to_disk);
  if (!written) {
    session_.error.write(fmt::format("warning: {}: from here on bad records are only counted\n", written.error().message()));
    session_.error.flush();
  }
}

}  // namespace varpulis::app
