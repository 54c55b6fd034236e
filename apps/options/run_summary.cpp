#include "apps/options/run_summary.h"

#include "base/digits.h"
#include "data/text.h"
#include "engine/statistics_json.h"

namespace varpulis::app {
namespace {

std::string counted_word(std::uint64_t count, std::string_view what) {
  return fmt::format("{} {}{}", grouped(count), what, count == 1 ? "" : "s");
}

}  // namespace

bool goes_by_arrival(const plan::Plan& plan) {
  const auto needs_order = [](const catalog::BoundOperator& op) { return op.spec->flags().needs_order; };
  std::vector<bool> has_readers(plan.stages.size()), is_unordered(plan.stages.size());
  for (const plan::Stage& stage : plan.stages) {
    bool reads_unordered = stage.depth == 0;
    for (const std::uint32_t rank : stage.upstream) {
      has_readers[rank] = true;
      const plan::Stage& producer = plan.stages[rank];
      const auto is_produced = [&](const plan::Input& input) {
        return input.type == producer.name || std::ranges::count(producer.routes, input.type) > 0;
      };
      reads_unordered = reads_unordered || (is_unordered[rank] && std::ranges::any_of(stage.inputs, is_produced));
    }
    is_unordered[stage.rank] = reads_unordered && !stage.settings.event_time;
  }
  return std::ranges::any_of(plan.stages, [&](const plan::Stage& stage) {
    if (stage.is_table && !has_readers[stage.rank]) return false;  // the streams that look it up decide
    return is_unordered[stage.rank] && (!has_readers[stage.rank] || std::ranges::any_of(stage.operators, needs_order));
  });
}

std::string summary_text(const RunSummary& summary) {
  std::string out =
      fmt::format("{} · {}", counted_word(summary.events, "event"), counted_word(summary.outputs, summary.output_word));
  if (summary.seconds) out += fmt::format(" · {:.1f} s", *summary.seconds);
  out += fmt::format(" · {} dropped\n", grouped(summary.read.bad_records));
  if (summary.resumed_after > 0) {
    out += fmt::format("  resumed from a checkpoint after {}; skipped {} of this input (already processed)\n",
                       counted_word(summary.resumed_after, "event"), counted_word(summary.passed_over, "event"));
  }
  const auto line = [&](std::uint64_t count, std::string_view what) {
    if (count > 0) out += fmt::format("  {}: {}\n", what, grouped(count));
  };
  line(summary.read.bad_records, summary.dead_letter_file.empty()
                                     ? std::string("bad records, discarded")
                                     : fmt::format("bad records, saved in {}", summary.dead_letter_file));
  line(summary.read.texts_cut, "strings truncated to the length limit");
  line(summary.read.arrays_cut, "arrays truncated to the length limit");
  line(summary.read.fields_dropped, "fields beyond the limit, dropped");
  line(summary.read.values_too_deep, "values nested deeper than the limit, replaced with null");
  line(summary.read.values_not_finite, "NaN and infinite values, replaced with null");
  line(summary.read.decimals_rounded, "decimals rounded to the nearest float");
  line(summary.read.times_unread, "events with an invalid timestamp");
  line(summary.read.times_ambiguous, "ambiguous local times (hour repeated by a daylight saving change)");
  line(summary.read.times_nonexistent, "nonexistent local times (hour skipped by a daylight saving change)");
  if (summary.could_be_sorted && summary.read.times_back > 0) {
    out += fmt::format(
        "  {} out of order, and windows and patterns process events in arrival order. Hint: sort with --order time or, "
        "for live "
        "input, use .watermark(out_of_order: ...) with the longest expected delay\n",
        summary.read.times_back == 1 ? "1 event is" : fmt::format("{} events are", grouped(summary.read.times_back)));
  }
  line(summary.read.cells_unfit, "cells that do not match their column type");
  for (const std::string& loss : summary.losses) out += fmt::format("  {}\n", loss);
  return out;
}

std::string summary_json(const RunSummary& summary, const engine::Statistics& statistics) {
  std::string out = fmt::format(R"({{"events": {}, "outputs": {})", summary.events, summary.outputs);
  if (summary.seconds) out += fmt::format(R"(, "seconds": {:.3f})", *summary.seconds);
  const codec::ReadCounts& read = summary.read;
  out += fmt::format(
      R"(, "input": {{"bad_records": {}, "texts_cut": {}, "arrays_cut": {}, "fields_dropped": {}, "values_too_deep": {}, )"
      R"("cells_unfit": {}, "times_unread": {}, "times_back": {})",
      read.bad_records, read.texts_cut, read.arrays_cut, read.fields_dropped, read.values_too_deep, read.cells_unfit,
      read.times_unread, read.times_back);
  const auto add_if_nonzero = [&out](std::string_view name, std::uint64_t count) {
    if (count > 0) out += fmt::format(R"(, "{}": {})", name, count);
  };
  add_if_nonzero("times_ambiguous", read.times_ambiguous);
  add_if_nonzero("times_nonexistent", read.times_nonexistent);
  add_if_nonzero("values_not_finite", read.values_not_finite);
  add_if_nonzero("decimals_rounded", read.decimals_rounded);
  if (summary.resumed_after > 0)
    out += fmt::format(R"(, "resumed_after": {}, "passed_over": {})", summary.resumed_after, summary.passed_over);
  if (!summary.dead_letter_file.empty()) {
    out += R"(, "dead_letter_file": )";
    data::append_json_text(out, summary.dead_letter_file);
  }
  out += R"(}, "losses": [)";
  for (std::size_t i = 0; i < summary.losses.size(); ++i) {
    if (i > 0) out += ", ";
    data::append_json_text(out, summary.losses[i]);
  }
  return out + R"(], "streams": )" + engine::streams_json(statistics) + "}";
}

}  // namespace varpulis::app
