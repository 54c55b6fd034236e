#include "server/known_numbers.h"

#include <atomic>
#include <future>

#include <gtest/gtest.h>

#include "engine/compile.h"
#include "functions/register.h"
#include "hosting/host.h"
#include "hosting/local_worker.h"
#include "ops/register.h"
#include "server/awaited.h"

namespace varpulis::server {
namespace {

/// Time passes when the test says so.
class ManualClock final : public Clock {
 public:
  [[nodiscard]] std::int64_t now() override { return ns_; }
  [[nodiscard]] std::int64_t date() override { return 1'700'000'000 * ns_per_s + ns_; }
  [[nodiscard]] bool wait_until(std::int64_t /*moment*/) override { return true; }
  void pass(std::int64_t ns) { ns_ += ns; }

 private:
  std::atomic<std::int64_t> ns_ = 0;
};

TEST(KnownNumbers, of_a_busy_program_are_those_before_and_hide_no_others) {
  catalog::Catalog catalog;
  ops::register_operators(catalog);
  functions::register_functions(catalog);
  functions::register_aggregates(catalog);
  const auto plan = engine::compile("main.vpl", "stream All = T .emit(v: v)", catalog, {.purpose = sema::Purpose::run}).plan;
  ManualClock clock;
  const std::unique_ptr<hosting::Host> host = hosting::Host::open(catalog, clock, {.threads = 2}).value();
  hosting::LocalWorker worker(*host, clock, {});
  std::vector<std::shared_ptr<const tenancy::Program>> programs;
  for (const std::string id : {"a", "b"}) {
    programs.push_back(std::make_shared<const tenancy::Program>(tenancy::Program{.id = id}));
    const hosting::Assignment program{
        .id = id, .name = id, .owner = id, .number = static_cast<std::uint32_t>(programs.size()), .plan = plan};
    ASSERT_TRUE(awaited<Result<hosting::Recovery>>([&](const auto& done) {
      worker.start(program, hosting::Worker::Start::as_stored, [](const Result<void>&) {}, done);
    }));
  }
  KnownNumbers numbers(worker, clock);
  EXPECT_TRUE(numbers.ask(programs)[0].numbers);

  std::promise<void> end, begun;
  host->find("a")->between_steps([&] {
    begun.set_value();
    end.get_future().wait();
  });
  begun.get_future().wait();
  clock.pass(ns_per_s);
  for (const std::int64_t asked_for : {0, 3}) {
    clock.pass(asked_for * ns_per_s);
    const std::vector<KnownNumbers::Known> known = numbers.ask(programs);
    ASSERT_TRUE(known[0].numbers);
    EXPECT_EQ(known[0].unanswered, asked_for * ns_per_s);
    EXPECT_LT(known[0].date, clock.date());
    EXPECT_EQ(known[1].date, clock.date());
    EXPECT_EQ(known[1].unanswered, 0);
  }
  end.set_value();
}

}  // namespace
}  // namespace varpulis::server
