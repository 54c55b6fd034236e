#pragma once
// Seeded events whose fields repeat often and sometimes have unusual values, for comparing equivalent programs.
#include <array>
#include <limits>
#include <random>

#include "engine/testing/program_run.h"

namespace varpulis::engine::testing {

/// Events of the types `A`, `B` and `C`, about a second apart. `n` is their number, `g` one of three groups, `v` a small
/// number, `k` and `j` are names in either case, and `o` is `{k: ...}`.
struct MixedEvents {
  std::size_t count = 400;
  std::uint32_t odd_every = 1000;  // one value in so many is missing or of another type
  std::uint32_t delay_max = 0;     // seconds by which an event may be late

  void operator()(data::EpochBuilder& builder, std::size_t i) const {
    using data::Value;
    std::mt19937 random(static_cast<std::uint32_t>(i) * 1009 + odd_every);
    const auto below = [&](std::uint32_t end) { return static_cast<std::int64_t>(random() % end); };
    const auto or_odd = [&](const Value& usual) {
      const std::array odd{Value(),
                           Value::null(),
                           Value::integer(1),
                           Value::real(1),
                           Value::text("1"),
                           Value::boolean(true),
                           Value::duration(1),
                           Value::real(std::numeric_limits<double>::quiet_NaN())};
      const auto which = static_cast<std::size_t>(below(odd.size()));
      return below(odd_every) == 0 ? odd[which] : usual;
    };
    const auto name = [&] {
      const char* const stem = below(2) == 0 ? "key" : "KEY";
      return or_odd(Value::text(stem + std::to_string(below(12))));
    };
    data::TypeBuilder& type = builder.type(std::array{"A", "A", "B", "B", "C"}[static_cast<std::size_t>(below(5))]);
    const auto set = [&](std::string_view field, const Value& value) {
      if (auto* column = type.field(field)) column->value(type.row(), value);
    };
    set("n", Value::integer(static_cast<std::int64_t>(i)));
    set("g", Value::integer(below(3)));
    set("v", or_odd(Value::integer(below(20))));
    set("k", name());
    set("j", name());
    data::Map object;
    object.set("k", name());
    set("o", or_odd(Value::map(std::move(object))));
    builder.end_event(type, {(static_cast<std::int64_t>(i + delay_max) - below(delay_max + 1)) * ns_per_s});
  }
};

/// `program` gives the outputs of `reference` without fast paths: in one batch, and in small ones with restarts.
inline void expect_same_outputs(const std::string& program, const std::string& reference, const MixedEvents& events) {
  SCOPED_TRACE(fmt::format("{}, odd_every {}", program, events.odd_every));
  for (const std::string& each : {program, reference}) {
    const Compilation compilation = compile("main.vpl", each, every_extension(), {});
    ASSERT_NE(compilation.plan, nullptr) << compilation.diagnostics.all().front().message;
  }
  const auto all = static_cast<std::uint32_t>(events.count);
  const Outcome expected = run(reference, events.count, events, all, {}, SIZE_MAX, {.fast_paths = false});
  EXPECT_FALSE(expected.in_order.empty());
  const Outcome whole = run(program, events.count, events, all, {});
  const Outcome restarted = run(program, events.count, events, 7, {}, 5);
  EXPECT_EQ(whole.in_order, expected.in_order);
  EXPECT_EQ(restarted.in_order, expected.in_order);
  EXPECT_EQ(restarted.counts, whole.counts);
}

}  // namespace varpulis::engine::testing
