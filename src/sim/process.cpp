#include "sim/process.h"

namespace varpulis::sim {
namespace {

constexpr std::int64_t some_date = 1'700'000'000 * ns_per_s;

class FiberSignal final : public cluster::Signal, public std::enable_shared_from_this<FiberSignal> {
 public:
  explicit FiberSignal(Process& process) : process_(process), timeline_(process.world().timeline()) {}

  void raise() override {
    if (!std::exchange(is_raised_, true) && waiter_ != nullptr) process_.post(waking());
  }
  bool wait(std::int64_t time) override {
    if (!is_raised_) {
      waiter_ = &timeline_.running();
      ++waits_;
      process_.after(time, waking());
      timeline_.suspend();
    }
    return std::exchange(is_raised_, false);
  }

 private:
  [[nodiscard]] std::function<void()> waking() {
    return [own = shared_from_this(), wait = waits_] {
      if (own->waits_ == wait && own->waiter_ != nullptr) own->timeline_.resume(*std::exchange(own->waiter_, nullptr));
    };
  }

  Process& process_;
  Timeline& timeline_;
  Timeline::Fiber* waiter_ = nullptr;
  std::uint64_t waits_ = 0;
  bool is_raised_ = false;
};

}  // namespace

Process::Process(World& world, std::string machine, bool has_true_speed)
    : world_(world),
      machine_(std::move(machine)),
      speed_percent_(has_true_speed || world.one_in(2) ? 100 : world.about(70, 140)),
      date_at_zero_(some_date - world.about(ns_per_ms, ns_per_hour)),
      shown_(world.about(ns_per_s, ns_per_hour)),
      shown_at_(world.timeline().now()) {}

std::int64_t Process::now() {
  return is_clock_stopped_ ? shown_ : shown_ + (world_.timeline().now() - shown_at_) * speed_percent_ / 100;
}

bool Process::wait_until(std::int64_t moment) {
  if (!is_dead_) pause(moment - now());
  return !is_dead_;
}

void Process::spawn(std::function<void()> work) {
  Timeline& timeline = world_.timeline();
  post([&timeline, &fiber = timeline.make_fiber(*this, std::move(work))] { timeline.resume(fiber); });
}

std::shared_ptr<cluster::Signal> Process::signal() { return std::make_shared<FiberSignal>(*this); }

void Process::after(std::int64_t time, std::function<void()> work) { run_at(now() + time, std::move(work)); }

void Process::post(std::function<void()> work) { after(world_.about(1'000, 300'000), std::move(work)); }

void Process::run_at(std::int64_t moment, std::function<void()> work) {
  const std::int64_t time = std::max<std::int64_t>(moment - now(), 0) * 100 / speed_percent_ + 2;
  world_.timeline().after(time, [this, moment, work = std::move(work)]() mutable {
    if (is_suspended_) put_off_.emplace_back(moment, std::move(work));
    else if (now() < moment) run_at(moment, std::move(work));
    else work();
  });
}

void Process::suspend(bool stops_clock) {
  if (is_dead_ || is_suspended_) return;
  shown_ = now();
  shown_at_ = world_.timeline().now();
  is_suspended_ = true;
  is_clock_stopped_ = stops_clock;
}

void Process::go_on() {
  if (std::exchange(is_clock_stopped_, false)) shown_at_ = world_.timeline().now();
  is_suspended_ = false;
  for (auto& [moment, work] : std::exchange(put_off_, {})) run_at(moment, std::move(work));
}

void Process::die() {
  is_dead_ = true;
  remove_trap();
  go_on();
}

void Process::set_trap(std::optional<Edge> edge, std::uint64_t uses, std::function<void()> fault) {
  trapped_edge_ = edge;
  uses_left_ = uses;
  fault_ = std::move(fault);
}

bool Process::touch(Edge edge) {
  if (fault_ && trapped_edge_.value_or(edge) == edge && --uses_left_ == 0) std::exchange(fault_, nullptr)();
  return !is_dead_;
}

}  // namespace varpulis::sim
