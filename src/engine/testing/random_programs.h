#pragma once
// Seeded programs and events for the property tests of partitioning.
#include <map>
#include <random>
#include <string>
#include <vector>

#include <fmt/format.h>

#include "data/epoch_builder.h"

namespace varpulis::engine::random_programs {

struct Event {
  std::string type;
  std::int64_t time_ms = 0;
  std::map<std::string, data::Value> fields;
};

/// Each expression draws at most one number, so that a seed means the same with every compiler.
class Generator {
 public:
  explicit Generator(std::uint32_t seed) : seed_(seed) {}

  /// With equal timestamps, late events, idle periods and unusual keys.
  std::vector<Event> events() {
    std::vector<Event> events;
    const std::int64_t late_one_in = 4 + below(20);
    for (std::int64_t n = 0, time = 10'000; n < 150; ++n) {
      time += below(90) == 0 ? 31'000 : below(3) * 50;
      Event event{.type = pick({"A", "A", "A", "B", "B", "C", "Unread"}), .time_ms = time, .fields = {}};
      if (below(late_one_in) == 0) event.time_ms -= below(40) * 50;
      event.fields["k"] = key();
      event.fields["j"] = data::Value::integer(below(2));
      event.fields["n"] = data::Value::integer(n);
      if (below(20) > 0) event.fields["v"] = data::Value::integer(below(10));
      events.push_back(std::move(event));
    }
    return events;
  }

  /// Connected streams whose rows all have the fields k, j, v and n. The planner rejects some of these programs.
  std::string program() {
    std::string text;
    const std::int64_t streams = 1 + below(3);
    const bool rolls_up = below(6) == 0;
    for (std::int64_t s = 0; s < streams; ++s) {
      text += fmt::format("stream S{} = ", s);
      const std::string input = s == 0 ? "A" : fmt::format("S{}", below(5) == 0 ? 0 : s - 1);
      const std::string from = rolls_up ? input : source(input);
      text += from;
      if (s == 0 && below(2) == 0) text += watermark();
      if (below(2) == 0) text += from == input && below(3) == 0 ? expiring_operator() : row_operator();
      if (rolls_up) text += aggregated(fmt::format("{}ms, align: true", 200 * (s * s + s + (s == 0 ? 1 : 0))));
      else if (from.find(".select") == std::string::npos && below(3) > 0) text += window();
      if (below(2) == 0) text += row_operator();
      if (below(6) == 0) text += R"( .alert(message: "{n}"))";
      text += R"( .emit(k: k, j: j, v: v, n: n, severity: if n % 2 == 0 then "low" else "high"))"
              "\n";
    }
    if (text.find("late_to") != std::string::npos) text += "stream Rest = Late .distinct(k) .emit(n: n)\n";
    return text;
  }

  /// Likewise, with streams or operators that need all keys or another key.
  std::string merging_program() {
    std::string text = below(3) == 0 ? cut_stream() : program();
    if (text.find(".watermark") == std::string::npos && below(4) == 0) {
      for (std::size_t at = 0; (at = text.find('B', at)) != std::string::npos;) text[at] = 'F';
      text = fmt::format("stream F = B {}\n{}",
                         pick({".throttle(200ms, per: k)", ".distinct([k, v], within: 1s)", ".throttle(100ms)",
                               ".where(v > 0) .distinct([k, v], within: 1s)", ".limit(30)"}),
                         text);
    }
    const std::string last = text.substr(text.rfind("stream S") + std::string_view("stream ").size(), 2);
    if (below(6) > 0) text += merging_stream("M0", last);
    if (below(4) == 0) text += merging_stream("M1", below(2) == 0 ? "S0" : "M0");
    return text;
  }

 private:
  static constexpr std::string_view emitted = " .emit(k: k, j: j, v: v, n: n, at: now())\n";

  std::string cut_stream() {
    std::string text = "stream S0 = " + source("A");
    if (below(4) == 0) text += watermark();
    if (below(3) == 0) text += pick({" .where(v > 2)", " .where(v > 7)", " .distinct(v, per: k)"});
    if (text.find(".select") != std::string::npos) {
      text += pick({" .limit(12)", " .distinct(v)", " .throttle(200ms)"});
    } else if (below(4) == 0) {
      text += window() + " .throttle(200ms)";
    } else {
      text += fmt::format(
          " .partition_by(k) .window({}, align: true) .aggregate(j: last(j), v: count(), n: last(n))"
          " .top(2, by: v desc)",
          pick({"100ms", "400ms", "600ms, sliding: 200ms", "250ms, sliding: 100ms"}));
    }
    return text + std::string(emitted);
  }

  std::string merging_stream(std::string_view name, const std::string& input) {
    std::string text = fmt::format("stream {} = ", name);
    switch (below(8)) {
      case 0: return text + input + pick({" .limit(20)", " .distinct(v)", " .throttle(300ms)"}) + std::string(emitted);
      case 1:
        return text + input + " as a -> " + pick({"C", "NOT C"}) +
               " .within(400ms) .emit(k: a.k, j: 0, v: 1, n: a.n)\n";
      case 2: text += fmt::format("merge({}, C)", input); break;
      case 3: text = fmt::format("stream T{0} = timer(2s)\n{1}merge({2}, T{0})", name, text, input); break;
      default: text += input;
    }
    text += pick({"", "", "", " .partition_by(v)", " .watermark(out_of_order: 300ms)"});
    text += fmt::format(" .window({})", pick({"700ms", "400ms, align: true", "1s, align: true", "session: 300ms", "3",
                                              "900ms, sliding: 300ms", "600ms, sliding: 200ms, align: true"}));
    return text + " .aggregate(k: first(k), j: last(j), v: count(), n: sum(n))" + std::string(emitted);
  }

  std::int64_t below(std::int64_t end) {
    return static_cast<std::int64_t>(engine_() % static_cast<std::uint64_t>(end));
  }
  std::string pick(std::initializer_list<std::string_view> choices) {
    return std::string(choices.begin()[below(std::ssize(choices))]);
  }

  data::Value key() {
    const std::int64_t number = below(6);
    switch (below(30)) {
      case 0:
      case 1: return {};
      case 2: return data::Value::null();
      case 3: return data::Value::text(std::to_string(number));
      case 4: return data::Value::real(static_cast<double>(number));
      default: return data::Value::integer(number);
    }
  }

  std::string watermark() {
    const std::string text = fmt::format(" .watermark(out_of_order: {})", pick({"0ms", "200ms", "700ms"}));
    return text + pick({"", "", "", " .allowed_lateness(500ms)", " .allowed_lateness(0ms, late_to: Late)"});
  }

  std::string source(const std::string& input) {
    switch (below(7)) {
      case 0:
      case 1: return join(input);
      case 2:
      case 3: return pattern(input);
      case 4: return fmt::format("merge({}, B)", input);
      default: return input;
    }
  }

  std::string join(const std::string& input) {
    const std::string kind = pick({"join", "join", "left_join", "right_join", "full_join"});
    std::string on = below(4) == 0 ? input + ".j == B.j and " : "";
    on += input + ".k == B.k" +
          pick({"", "", ", pairs: all", ", pairs: all, max_per_key: 2", ", before: 100ms, after: 400ms"});
    if (kind != "join" && below(2) == 0) on += ", unmatched: at_expiry";
    return fmt::format("{0}({1}, B) .on({2}) .window(600ms) .select(k: {3}, j: j, v: B.n, n: n)", kind, input, on,
                       pick({"k", "k", "B.k"}));
  }

  std::string pattern(const std::string& input) {
    std::string text = input + " as a -> " +
                       pick({"B as b", "B where v > a.v as b", "all B as b .longest()", "all B as b -> C",
                             "B as b -> C .selection(any)", "NOT C -> B as b", "NOT C where k == a.k -> B as b",
                             "NOT B", "NOT B where k == a.k", "NOT A where v > 3", "B as b .not(C where v > a.v)",
                             "all B as b -> NOT C -> A", "B as b .not(C) .strict()"});
    if (text.find("as b") == std::string::npos || below(4) > 0) text += " .within(800ms)";
    text += below(8) == 0 ? " .partition_by(k, j)" : " .partition_by(k)";
    return text + " .select(k: a.k, j: a.j, v: match_duration_ms, n: a.n)";
  }

  std::string window() {
    return aggregated(pick({"500ms", "400ms, align: true", "1200ms, align: true", "900ms, sliding: 300ms",
                            "600ms, sliding: 200ms, align: true", "session: 300ms", "2", "3, sliding: 1"}));
  }

  std::string aggregated(const std::string& size) {
    const std::string text = fmt::format(" .partition_by({}) .window({})", below(8) == 0 ? "k, j" : "k", size);
    return below(5) == 0 ? text : text + " .aggregate(j: last(j), v: sum(n), n: last(n))";
  }

  std::string expiring_operator() {
    return pick(
        {" .distinct(k, within: 200ms)", " .distinct(j, per: k, within: 700ms)", " .throttle(200ms, per: [k, j])"});
  }

  std::string row_operator() {
    return pick({" .where(v > 2)", R"( .print("{k} {n}"))", R"( .print("{n}"))", " .distinct([v, k])",
                 " .distinct(v, per: k)", " .distinct(k, within: 300ms)", " .throttle(300ms, per: k)",
                 " .limit(6, per: k)", " .order_by(n desc)"});
  }

  std::uint32_t seed_;
  std::mt19937 engine_{seed_};
};

inline void add_event(data::EpochBuilder& builder, const Event& event) {
  data::TypeBuilder& type = builder.type(event.type);
  for (const auto& [name, value] : event.fields) {
    if (auto* column = type.field(name); column != nullptr && !value.is_missing()) column->value(type.row(), value);
  }
  builder.end_event(type, {event.time_ms * ns_per_ms});
}

}  // namespace varpulis::engine::random_programs
