#include "apps/varpulis/run/run_meter.h"

namespace varpulis::app {

void RunMeter::output(const data::Rows& rows, std::size_t begin, std::size_t count) {
  meter_.add_outputs(rows, begin, count);
  ForwardingSink::output(rows, begin, count);
}

void RunMeter::look_at(const data::Epoch& epoch, const data::Projection& read) {
  begun_ = std::chrono::steady_clock::now();
  meter_.look_at(epoch, read);
}

void RunMeter::end_step() {
  if (begun_) meter_.add_step(std::chrono::duration<double>(std::chrono::steady_clock::now() - *begun_).count());
  begun_.reset();
}

}  // namespace varpulis::app
