// For ordered input, independent tasks must give each key the rows of one process, through crashes and rescaling.
#include <gtest/gtest.h>

#include "hosting/task_input.h"
#include "sim/simulation.h"
#include "sim/testing/seeds.h"
#include "sim/testing/task_workload.h"

namespace varpulis::sim {
namespace {

class IndependentRun {
 public:
  /// `is_hashed`: the events come in requests; otherwise from a log that the producer has partitioned.
  IndependentRun(std::uint64_t seed, bool is_hashed)
      : world_({.seed = seed, .is_traced = prints_traces}), cluster_(world_, testing::plans(), {.workers = 4}) {
    cluster_.site().has_idle_clock = false;
    cluster_.log().resize(log_partitions);
    cluster_.run_for(3 * ns_per_s);
    program_.id = program_.name = "wide";
    program_.tenant = Site::only_tenant;
    program_.source = std::string(is_hashed ? "" : log_input) + rules;
    program_.partitioning = {
        .count = tasks, .has_stateful_tasks = true, .is_independent = true, .is_hashed = is_hashed, .workers = 2};
    cluster_.insist(tenancy::AddProgram{program_});
    cluster_.insist(tenancy::AddPlacement{.program = program_.id, .is_replicated = true});
    for (std::uint32_t i = 0; i < tasks; ++i)
      cluster_.insist(tenancy::AddPlacement{.program = task(i), .is_replicated = true});
    if (is_hashed) open_input();
  }

  Outcome run() {
    expect([this] { return is_spread(); }, "the tasks do not start on two workers");
    for (const std::uint32_t workers : {2U, 4U, 2U}) {
      for (int i = 0; i < 80; ++i) {
        time_ms_ += 1 + static_cast<std::int64_t>(world_.below(400));
        const char* const type = world_.one_in(2) ? "A" : "B";
        add(type, world_.below(keys));
      }
      begin_to_send();
      program_.partitioning.workers = workers;
      cluster_.insist(tenancy::ChangeProgram{.id = program_.id,
                                             .name = {},
                                             .source = {},
                                             .is_stopped = {},
                                             .reason = {},
                                             .partitioning = program_.partitioning});
      crash_and_restart(cluster_.placement_of(task(world_.below(tasks)))->machine);
      if (world_.one_in(3)) crash_and_restart(cluster_.coordinators().front());
      expect([this] { return sent_ == events_.size(); }, "events are not acknowledged");
      expect([this] { return is_spread(); }, "the tasks are not spread evenly over their workers");
    }
    // With requests, the events of one key must advance all tasks. A task that reads the log has only its own.
    time_ms_ += 10'000;
    for (const char* const type : {"B", "A"}) {
      for (std::uint64_t key = 0; key < (input_ ? 1 : keys); ++key) add(type, key);
    }
    is_closing_ = true;
    begin_to_send();
    compare_rows();
    cluster_.insist(tenancy::RemoveProgram{.id = program_.id});
    return cluster_.finish();
  }

 private:
  static constexpr std::uint32_t tasks = 6, log_partitions = 12, keys = 18;
  static constexpr const char* log_input = "connector L = partitioned_log()\nstream Read = A.from(L)\n";
  // The first field of a row names its rule and its key.
  static constexpr const char* rules = R"(connector O = other()
stream Pairs = A as a -> B as b .within(3s) .partition_by(k) .emit(pair: a.k, opened: a.v, closed: b.v) .to(O)
stream Lost = A as a -> NOT B where k == a.k .within(3s) .partition_by(k) .emit(lost: a.k, opened: a.v) .to(O)
stream Sums = A .partition_by(k) .window(5s) .aggregate(key: last(k), total: sum(v)) .emit(summed: key, total: total) .to(O)
)";

  std::string task(std::uint64_t index) const {
    return hosting::task_id(program_.id, static_cast<std::uint32_t>(index));
  }

  void add(const char* type, std::uint64_t key) {
    texts_.emplace_back(key, fmt::format(R"({{"event_type": "{}", "timestamp": {}, "k": {}, "v": {}}})", type, time_ms_,
                                         key, events_.size()));
    events_.push_back({.type = type,
                       .time_ms = time_ms_,
                       .fields = {{"k", data::Value::integer(static_cast<std::int64_t>(key))},
                                  {"v", data::Value::integer(std::ssize(events_))}}});
  }

  void expect(const std::function<bool()>& is_done, const char* violation) {
    for (int seconds = 0; !is_done(); cluster_.run_for(ns_per_s)) {
      if (++seconds == 600) return world_.violate(violation);
      if (input_) input_->send_marks();
    }
  }

  /// The crash often strikes during a move, and some outages end before a failover.
  void crash_and_restart(std::string_view name) {
    const std::string machine(name);
    cluster_.run_for(world_.about(100 * ns_per_ms, 3 * ns_per_s));
    if (world_.one_in(2))
      world_.timeline().run_until(ns_per_s, [this] { return !cluster_.site().directory.placed.unsettled().empty(); });
    cluster_.run_for(world_.about(ns_per_ms, 100 * ns_per_ms));
    cluster_.crash(machine, world_.one_in(2));
    cluster_.run_for(world_.about(2 * ns_per_s, 16 * ns_per_s));
    cluster_.start(machine);
  }

  /// Some parts of a request are lost, and some responses.
  void open_input() {
    const auto send = [this](std::uint32_t index, const std::vector<std::string_view>& events,
                             const live::RequestKeys& request_keys, const hosting::TaskInput::Done& done) {
      const Error lost(ErrorCode::unavailable, "the connection was lost");
      Leader& leader = *cluster_.site().leader;
      if (!leader.leads() || world_.one_in(24)) return done(lost);
      leader.deliveries().take(task(index), hosting::ForwardedRequest::of(events, request_keys), {},
                               [this, lost, done](const Result<hosting::Taken>& taken) {
                                 if (world_.one_in(24)) done(lost);
                                 else done(taken);
                               });
    };
    input_ = hosting::TaskInput::open(*testing::plans().of(program_.source), tasks, send).value();
  }

  void begin_to_send() {
    Process& client = cluster_.clients().process();
    client.spawn([this, &client] {
      while (sent_ < texts_.size() && client.wait_until(client.now() + world_.about(50 * ns_per_ms, ns_per_s))) {
        const std::size_t end = std::min<std::size_t>(texts_.size(), sent_ + 1 + world_.below(8));
        if (input_) send_request(client, end);
        for (std::size_t i = sent_; !input_ && i < end; ++i)
          cluster_.log()[texts_[i].first % log_partitions].push_back(texts_[i].second);
        sent_ = end;
      }
    });
  }

  void send_request(Process& client, std::size_t end) {
    hosting::ForwardedRequest request{.key = std::to_string(sent_), .events = {}, .ids = {}};
    for (std::size_t i = sent_; i < end; ++i) request.events.push_back(texts_[i].second);
    do {
      if (world_.one_in(2)) input_->send_marks();
      const auto taken = client.awaited<hosting::Taken>(
          [&](const auto& done) { input_->take(request.event_views(), request.keys(), {client.date()}, done); });
      if (taken) return;
      world_.count("requests sent again");
      // The retry goes to another node. Marks that the first one still holds are lost, so later events must follow.
      if (!is_closing_ && world_.one_in(3)) open_input();
    } while (client.wait_until(client.now() + world_.about(100 * ns_per_ms, ns_per_s)));
  }

  bool is_spread() const {
    std::map<std::string, std::uint32_t> counts;
    for (std::uint32_t i = 0; i < tasks; ++i) {
      const auto placed = cluster_.placement_of(task(i));
      if (placed->machine.empty() || !placed->target.empty() || !cluster_.runs_on(task(i), placed->machine))
        return false;
      ++counts[placed->machine];
    }
    const auto [least, most] = std::ranges::minmax_element(counts, {}, [](const auto& each) { return each.second; });
    return counts.size() == program_.partitioning.workers && most->second <= least->second + 1;
  }

  void compare_rows() {
    testing::SinkRows expected;
    engine::Engine single(testing::plans().of(rules), {}, expected);
    data::EpochBuilder builder(single.projection());
    for (const engine::random_programs::Event& event : events_) add_event(builder, event);
    single.feed(builder.finish());
    std::vector<std::string> rows;
    const auto collect = [&] {
      rows.clear();
      for (std::uint32_t i = 0; i < tasks; ++i)
        std::ranges::copy(cluster_.receiver_of(task(i)).rows, std::back_inserter(rows));
      return sent_ == events_.size() && rows.size() >= expected.rows.size();
    };
    expect(collect, "rows are missing");
    cluster_.run_for(2 * ns_per_s);
    collect();
    for (std::vector<std::string>* const each : {&rows, &expected.rows})
      std::ranges::stable_sort(*each, {}, [](const std::string& row) { return row.substr(0, row.find(',')); });
    for (const std::string& row : rows) world_.count("rows: " + row.substr(1, row.find(':') - 1));
    if (rows == expected.rows) return;
    const auto [found, wanted] = std::ranges::mismatch(rows, expected.rows);
    world_.violate(fmt::format("the tasks produce {}, but one process produces {}",
                               found == rows.end() ? "no row" : *found,
                               wanted == expected.rows.end() ? "none" : *wanted));
  }

  World world_;
  Simulation cluster_;
  tenancy::Program program_;
  std::shared_ptr<hosting::TaskInput> input_;  // null: the tasks read the log
  std::vector<engine::random_programs::Event> events_;
  std::vector<std::pair<std::uint64_t, std::string>> texts_;  // the key and the JSON of each
  std::int64_t time_ms_ = 1'600'000'000'000;
  std::size_t sent_ = 0;
  bool is_closing_ = false;
};

void run_independent_seeds(bool is_hashed) {
  const std::uint64_t runs = std::max<std::uint64_t>(seeds / 33, 1);
  Counts all;
  for (std::uint64_t seed = first_seed; seed < first_seed + runs; ++seed) {
    const Outcome outcome = IndependentRun(seed, is_hashed).run();
    fmt::print("{}", outcome.trace);
    for (const auto& [what, count] : outcome.counts) all[what] += count;
    EXPECT_TRUE(outcome.violations.empty()) << fmt::format("seed {0}: {1}\nrepeat it with: ./dev sim --seed {0}", seed,
                                                           fmt::join(outcome.violations, "; "));
  }
  if (runs == 1) return;
  for (const char* const what :
       {"rows: pair", "rows: lost", "rows: summed", "moves, replicated", "takeovers by another machine"})
    EXPECT_GT(all[what], 0U) << what;
  EXPECT_EQ(all["events known by their keys"] > 0, is_hashed);
}

TEST(Partitions, independent_tasks_equal_one_process_for_requests) { run_independent_seeds(true); }

TEST(Partitions, independent_tasks_equal_one_process_for_a_partitioned_log) { run_independent_seeds(false); }

}  // namespace
}  // namespace varpulis::sim
