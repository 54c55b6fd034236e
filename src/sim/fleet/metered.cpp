#include "sim/fleet/metered.h"

namespace varpulis::sim {

class Metered::MeteredSignal final : public cluster::Signal {
 public:
  explicit MeteredSignal(Metered& metered) : metered_(metered), inner_(metered.process_.signal()) {}

  void raise() override {
    metered_.when_paid([inner = inner_] { inner->raise(); });
  }
  bool wait(std::int64_t time) override {
    metered_.pay();
    const bool is_raised = inner_->wait(time);
    metered_.resumed_at_ = metered_.processor_time_();
    return is_raised;
  }

 private:
  Metered& metered_;
  const std::shared_ptr<cluster::Signal> inner_;
};

void Metered::spawn(std::function<void()> work) {
  process_.spawn([this, delay = debt(), work = std::move(work)] {
    process_.pause(delay);
    spent_.erase(&process_.world().timeline().running());
    resumed_at_ = processor_time_();
    work();
    pay();
  });
}

std::shared_ptr<cluster::Signal> Metered::signal() { return std::make_shared<MeteredSignal>(*this); }

void Metered::pay() {
  const std::int64_t due = debt();
  resumed_at_.reset();
  spent_[&process_.world().timeline().running()] += due;
  process_.pause(due);
}

std::int64_t Metered::take_spent() {
  const std::int64_t unpaid = debt();
  return std::exchange(spent_[&process_.world().timeline().running()], -unpaid) + unpaid;
}

}  // namespace varpulis::sim
