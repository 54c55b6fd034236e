// Opens, starts and closes the sources.
#include <algorithm>

#include <fmt/format.h>

#include "client/after_backfill.h"
#include "client/prefetch_setting.h"
#include "live/backfill.h"
#include "live/calendar.h"
#include "live/fetch/fetcher_port.h"
#include "live/fetch/history_range.h"
#include "live/redacted_connectors.h"
#include "live/route_connector.h"
#include "live/route_plan.h"

namespace varpulis::live {
namespace {

/// Makes the oldest retained message the default initial position. False: the settings are unchanged.
bool default_to_oldest(catalog::ConnectorSettings& settings, const catalog::ConnectorDescriptor& type) {
  const bool marks_backfill = type.name == "kafka" && settings.find(client::after_backfill_setting) == nullptr;
  if (marks_backfill) settings.parameters.emplace_back(client::after_backfill_setting, data::Value::text("true"));
  for (const auto& parameter : type.parameters) {
    const bool is_position = parameter.name == "begin" || parameter.name == "auto_offset_reset";
    if (!is_position || settings.find(parameter.name) != nullptr) continue;
    settings.parameters.emplace_back(parameter.name,
                                     data::Value::text(parameter.name == "begin" ? "start" : "earliest"));
    return true;
  }
  return marks_backfill;
}

}  // namespace

Result<void> Fetcher::open() {
  limit_prefetch();
  for (Input& input : inputs_) {
    if (options_.is_replay || input.spec.is_api() || input.spec.is_route()) continue;
    VARPULIS_TRY(input.source, open_source(*input.spec.type, input.spec.subscriptions, options_.host));
  }
  return {};
}

/// Only the client of Kafka fetches much in advance.
void Fetcher::limit_prefetch() {
  const auto is_kafka = [](const Input& input) { return !input.spec.is_api() && input.spec.type->name == "kafka"; };
  const auto clients = static_cast<std::uint64_t>(std::ranges::count_if(inputs_, is_kafka));
  if (!options_.prefetch_bytes || clients == 0) return;
  const data::Value share = data::Value::text(std::to_string(options_.prefetch_bytes() / clients));
  for (Input& input : inputs_) {
    if (!is_kafka(input)) continue;
    for (catalog::ConnectorSettings& each : input.spec.subscriptions)
      each.parameters.emplace_back(client::prefetch_setting, share);
  }
}

void Fetcher::configure(const plan::Plan& plan) {
  std::vector<MergePolicy> policies = merge_policies(plan);
  const MutexLock lock(mutex_);
  splits_.configure(std::move(policies));
  for (const Input& input : inputs_) {
    if (!input.spec.is_route()) continue;
    for (const catalog::ConnectorSettings& settings : input.spec.subscriptions) {
      if (route_in(settings.parameters).is_awaited)
        splits_.expect_task(input.spec.index, settings.connector.substr(0, settings.connector.rfind('#')));
    }
  }
}

Result<void> Fetcher::start(const SourceOffsets& offsets, std::int64_t last_arrival) {
  {
    const MutexLock lock(mutex_);
    arrivals_.go_on_from(last_arrival, clock_.now());
    // Requests that came during recovery were stamped before the last arrival in the journal was known.
    for (MessageBatch& batch : queue_) {
      if (batch.view().arrival < last_arrival) batch.set_arrival(last_arrival);
    }
    if (const std::int64_t date = clock_.date(); last_arrival > date + Calendar::believed_after) {
      notes_.push_back(
          fmt::format("earlier messages have arrival times {} ahead of the system clock; arrival times never decrease, "
                      "so they remain ahead. Hint: check the host's time synchronization",
                      rough_duration(last_arrival - date)));
    }
    open_sources_ = inputs_.size();
    const auto list = offsets.find({std::string(wait_list_connector), {}});
    splits_.start(list == offsets.end() ? std::string() : list->second, clock_.now());
    queue_wait_list();
  }
  for (Input& input : inputs_) {
    if (input.spec.is_api()) continue;
    Result<void> started = start_source(input, offsets);
    if (started) continue;
    close();
    return std::move(started).error().during(fmt::format("opening connector {}", input.spec.connector));
  }
  for (const Input& input : inputs_) {
    if (!input.spec.is_api()) input.port->note_started();
  }
  is_running_ = true;
  silent_since_.reset();
  return {};
}

Result<void> Fetcher::start_source(Input& input, const SourceOffsets& offsets) {
  InputSpec& spec = input.spec;
  for (std::size_t i = 0; options_.backfill != nullptr && i < spec.subscriptions.size(); ++i) {
    const bool follows_history = options_.backfill->continues(spec.event_types[i]);
    if (follows_history && default_to_oldest(spec.subscriptions[i], *spec.type)) input.source.reset();
  }
  if (spec.is_route()) input.source = options_.routes->open_source(spec.subscriptions.front());
  if (!input.source) { VARPULIS_TRY(input.source, open_source(*spec.type, spec.subscriptions, options_.host)); }
  if (options_.history != nullptr) input.source = options_.history->limit(spec, std::move(input.source));
  std::vector<catalog::SourcePlace> places;
  for (const auto& [source, offset] : offsets) {
    if (source.first == spec.connector) places.push_back({.part = source.second, .text = offset});
  }
  Result<void> started = input.source->start(places, *input.port);
  if (started) return started;
  const std::string message = started.error().message();
  const auto is_named = [&](const catalog::SourcePlace& place) {
    return !place.text.empty() && message.find(fmt::format("`{}`", place.text)) != std::string::npos;
  };
  if (std::ranges::none_of(places, is_named)) return started;
  return Error(
      started.error().code(),
      message + ". Hint: if the connector previously read another source, rename the connector to reset its offset");
}

void Fetcher::close() {
  is_running_ = false;
  {
    const MutexLock lock(mutex_);
    splits_.stop();
  }
  for (Input& input : inputs_) input.source.reset();
  const MutexLock lock(mutex_);
  std::erase_if(queue_, [&](const MessageBatch& batch) VARPULIS_REQUIRES(mutex_) {
    MessageBatchView rest = batch.view();
    // A later wait list would claim that the dropped messages were delivered.
    if (batch.input ? !inputs_[*batch.input].spec.redelivers() : rest.connector == silence_connector) return false;
    queue_bytes_ -= batch.bytes.size();
    if (batch.input) unopened_.pop_back();
    if (batch.meter) batch.meter->arriving_bytes -= batch.bytes.size();
    for (catalog::SourceMessage message; rest.next(message);) --inputs_[*batch.input].statistics.messages;
    return true;
  });
  for (Input& input : inputs_) {
    input.closed = {.message = input.statistics.messages, .batch = input.batches};
    input.is_paused = input.is_check_queued = false;
    end_outage(input);
  }
}

std::string Fetcher::unreachable_source(std::int64_t duration_min) const {
  const MutexLock lock(mutex_);
  for (const Input& input : inputs_) {
    if (input.unreachable_since && clock_.now() - *input.unreachable_since >= duration_min) return input.spec.connector;
  }
  return {};
}

void Fetcher::end_outage(Input& input) {
  if (const auto since = std::exchange(input.unreachable_since, std::nullopt))
    outages_.note_outage(*since, clock_.now());
}

}  // namespace varpulis::live
