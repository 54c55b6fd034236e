#include "live/source_monitor.h"

#include <algorithm>

#include "codec/bad_record.h"
#include "live/backfill.h"
#include "plan/event_keys.h"
#include "plan/time_marks.h"

namespace varpulis::live {
namespace {

constexpr std::int64_t disorder_lasts = ns_per_minute, disorder_warning_interval = ns_per_minute;
constexpr std::int64_t fast_clock_lasts = 10 * ns_per_minute;  // devices may report rarely
constexpr std::int64_t unread_grace = 5 * ns_per_s;            // a shared topic may begin with other types
constexpr std::int64_t assessment_pause_factor = 50;           // limits assessments to 2% of the time

std::vector<std::uint64_t> disorder_counters(const engine::Engine& engine) {
  const engine::Statistics statistics = engine.statistics();
  std::vector<std::uint64_t> counts;
  counts.reserve(statistics.streams.size());
  for (const engine::StreamStatistics& stream : statistics.streams) {
    counts.push_back(stream.counters[static_cast<std::size_t>(catalog::Counter::out_of_order)] +
                     stream.counters[static_cast<std::size_t>(catalog::Counter::late)]);
  }
  return counts;
}

}  // namespace

SourceMonitor::Source& SourceMonitor::source_named(std::string_view connector) {
  for (Source& source : sources_) {
    if (source.quality.connector == connector) return source;
  }
  return sources_.emplace_back(Source{.quality = {.connector = std::string(connector)}});
}

void SourceMonitor::observe(const data::Epoch& epoch, std::span<const SourceRun> runs, const plan::Plan& plan,
                            const engine::Engine& engine) {
  for (const SourceRun& run : runs) {
    if (Source& source = source_named(run.connector); !source.quality.is_read) find_unread(source, epoch, run, plan);
  }
  if (!plan.sql.tables.empty()) columns_.observe(epoch, plan, clock_.now());
  note_ticks(epoch);
  if (epoch.in_order) return;
  for (const data::Rows& rows : epoch.types) {
    if (!rows.empty() && !rows.type->starts_with(plan::time_mark_prefix)) find_delayed(rows, epoch, runs);
  }
  if (!has_delayed_ || !counted_.empty()) return;
  // Earlier counts come from a restored state or a backfill.
  counted_ = disorder_counters(engine);
  for (const plan::Stage& stage : plan.stages) static_cast<void>(late_events_.take_missed_deadlines(stage.name));
}

void SourceMonitor::note_ticks(const data::Epoch& epoch) {
  for (std::uint32_t position = 0; epoch.ticks > 0 && position < epoch.positions; ++position) {
    if (epoch.type_of_position[position] != data::Epoch::no_type) continue;
    const std::int64_t before = position == 0 ? clock_after_epoch_ : epoch.clock[position - 1];
    if (before != idle_until_) idle_from_ = before;
    idle_until_ = epoch.clock[position];
  }
  clock_after_epoch_ = epoch.clock.back();
}

void SourceMonitor::observe_outliers(const data::Epoch& epoch, Intake& intake, const plan::Plan& plan) {
  const std::int64_t now = clock_.now();
  for (const auto& [connector, event] : intake.outliers()) {
    if (event.position - epoch.first_position >= epoch.positions) continue;  // of an earlier epoch
    Source& source = source_named(connector);
    SourceQuality::FastClock& fast = source.quality.fast_clock;
    if (now >= std::exchange(source.fast_clock_ends_at, now + fast_clock_lasts)) fast = {};
    ++source.quality.outliers;
    ++fast.events;
    source.has_new_outliers = now >= source.next_clock_warning_at;
    // The lead of one clock varies a little with the time of delivery.
    const auto ahead = static_cast<std::uint64_t>(event.ahead_ns);
    if (ahead <= fast.ahead_ns + fast.ahead_ns / 10) continue;
    const auto position = static_cast<std::uint32_t>(event.position - epoch.first_position);
    const data::Rows& rows = epoch.types[epoch.type_of_position[position]];
    const plan::EventKeys keys(plan);
    const std::optional<std::size_t> row = plan::row_at(rows, position);
    fast = {.events = fast.events,
            .ahead_ns = ahead,
            .event_type = codec::excerpt(*rows.type),
            .key = row ? keys.text(*rows.type, keys.value(rows, *row)) : std::string(),
            .origin = codec::excerpt(intake.origin_at(event.position))};
  }
}

void SourceMonitor::find_unread(Source& source, const data::Epoch& epoch, const SourceRun& run,
                                const plan::Plan& plan) {
  // A stray request to a pipeline with connectors would otherwise be reported forever.
  if (run.connector.empty() && !plan.sources.empty()) return;
  SourceQuality& quality = source.quality;
  const std::uint64_t end = std::min(run.first + run.count, epoch.first_position + epoch.positions);
  std::uint32_t previous = data::Epoch::no_type;
  for (std::uint64_t position = std::max(run.first, epoch.first_position); position < end; ++position) {
    const std::uint32_t type = epoch.type_of_position[position - epoch.first_position];
    if (type == data::Epoch::no_type) continue;
    if (type != previous) {
      const std::string& name = *epoch.types[type].type;
      // A peer mark shows that another task has read an event of this input.
      if (name.starts_with(plan::time_mark_prefix) && name[plan::time_mark_prefix.size()] != plan::peer_prefix)
        continue;
      if (plan.projection.find(name) != nullptr || name == Backfill::covered_type) {
        quality.is_read = true;
        quality.unread = 0;
        quality.unread_types.clear();
        source.unread_due_at.reset();
        return;
      }
      add_listed_name(quality.unread_types, codec::excerpt(name));
      previous = type;
    }
    if (quality.unread++ == 0) source.unread_due_at = clock_.now() + unread_grace;
  }
}

void SourceMonitor::find_delayed(const data::Rows& rows, const data::Epoch& epoch, std::span<const SourceRun> runs) {
  auto run = runs.end();
  Delayed* delayed = nullptr;  // of that run
  for (std::size_t i = 0; i < rows.size(); ++i) {
    const std::int64_t time = rows.time(i).ns, clock = epoch.clock[rows.position(i)];
    if (time >= clock) continue;
    const std::uint64_t position = epoch.first_position + rows.position(i);
    const auto has_ended = [position](const SourceRun& each) { return each.first + each.count <= position; };
    if (delayed == nullptr || has_ended(*run)) {
      run = std::ranges::partition_point(runs, has_ended);
      if (run == runs.end()) return;
      delayed = &source_named(run->connector).delayed[*rows.type];
    }
    ++delayed->events;
    if (clock == idle_until_ && time >= idle_from_) ++delayed->after_idle_time;
    delayed->delay_ns =
        std::max(delayed->delay_ns, static_cast<std::uint64_t>(clock) - static_cast<std::uint64_t>(time));
    has_delayed_ = true;
  }
}

std::optional<std::int64_t> SourceMonitor::due_at() const {
  std::int64_t due = std::min(has_delayed_ ? next_assessment_at_ : INT64_MAX, columns_.due_at());
  for (const Source& source : sources_) {
    due = std::min(due, source.unread_due_at.value_or(INT64_MAX));
    if (source.has_new_outliers) due = std::min(due, clock_.now());
  }
  return due == INT64_MAX ? std::nullopt : std::optional(due);
}

std::vector<std::string> SourceMonitor::update(const plan::Plan& plan, const engine::Engine& engine, bool is_final) {
  std::vector<std::string> warnings;
  if (!due_at()) return warnings;
  const std::int64_t now = clock_.now();
  if (has_delayed_ && (is_final || now >= next_assessment_at_)) assess(plan, engine, warnings);
  columns_.update(now, warnings);
  for (Source& source : sources_) {
    if (std::exchange(source.has_new_outliers, false)) {
      source.next_clock_warning_at = now + fast_clock_lasts;
      warnings.push_back(fast_clock_message(source.quality));
    }
    if (now < source.unread_due_at.value_or(INT64_MAX)) continue;
    source.unread_due_at.reset();
    warnings.push_back(unread_message(source.quality));
  }
  return warnings;
}

void SourceMonitor::assess(const plan::Plan& plan, const engine::Engine& engine, std::vector<std::string>& warnings) {
  const std::int64_t now = clock_.now();
  for (Source& source : sources_) {
    if (now >= source.disorder_ends_at) source.quality.recent = {};
  }
  const std::vector<std::uint64_t> before = std::exchange(counted_, disorder_counters(engine));
  for (const plan::Stage& stage : plan.stages) {
    const std::uint64_t count =
        counted_[stage.declaration] - before[stage.declaration] + late_events_.take_missed_deadlines(stage.name);
    if (count > 0) attribute(stage, count);
  }
  for (Source& source : sources_) {
    source.delayed.clear();
    if (source.harmful == 0) continue;
    source.quality.out_of_order += source.harmful;
    source.quality.recent.events += std::exchange(source.harmful, 0);
    source.disorder_ends_at = now + disorder_lasts;
    if (now < source.next_warning_at) continue;
    source.next_warning_at = now + disorder_warning_interval;
    warnings.push_back(disorder_message(source.quality));
  }
  has_delayed_ = false;
  next_assessment_at_ = now + std::clamp((clock_.now() - now) * assessment_pause_factor, ns_per_s, 10 * ns_per_s);
}

/// Counters do not identify events, so the count goes to the stream's sources in the order of their delays.
void SourceMonitor::attribute(const plan::Stage& stage, std::uint64_t count) {
  std::vector<std::pair<Source*, Delayed>> suspects;
  for (Source& source : sources_) {
    Delayed sum;
    for (const auto& [type, delayed] : source.delayed) {
      if (!std::ranges::binary_search(stage.raw_types, type)) continue;
      sum.events += delayed.events;
      sum.after_idle_time += delayed.after_idle_time;
      sum.delay_ns = std::max(sum.delay_ns, delayed.delay_ns);
    }
    if (sum.events > 0) suspects.emplace_back(&source, sum);
  }
  std::ranges::stable_sort(suspects, std::greater(), [](const auto& each) { return each.second.delay_ns; });
  for (const auto& [source, delayed] : suspects) {
    const std::uint64_t share = std::min(count, delayed.events);
    if (share == 0) break;
    count -= share;
    source->harmful = std::max(source->harmful, share);  // several streams may count the same event
    SourceQuality::Disorder& recent = source->quality.recent;
    recent.delay_ns = std::max(recent.delay_ns, delayed.delay_ns);
    recent.follows_idle_time = delayed.after_idle_time == delayed.events;
    add_listed_name(recent.streams, stage.name);
  }
}

void SourceMonitor::reset() {
  for (Source& source : sources_)
    source = {.quality = {.connector = source.quality.connector,
                          .out_of_order = source.quality.out_of_order,
                          .outliers = source.quality.outliers}};
  columns_ = {};
  counted_.clear();
  has_delayed_ = false;
}

std::vector<SourceQuality> SourceMonitor::statistics() const {
  std::vector<SourceQuality> all;
  for (const Source& source : sources_) {
    SourceQuality& quality = all.emplace_back(source.quality);
    if (clock_.now() >= source.disorder_ends_at) quality.recent = {};
    if (clock_.now() >= source.fast_clock_ends_at) quality.fast_clock = {};
    if (source.unread_due_at) quality.unread = 0;
  }
  return all;
}

}  // namespace varpulis::live
