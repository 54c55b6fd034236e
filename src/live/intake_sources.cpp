// Starting and closing the sources of an intake, also while another intake tries to take its place.
#include <algorithm>

#include "client/after_backfill.h"
#include "client/prefetch_setting.h"
#include "live/backfill.h"
#include "live/calendar.h"
#include "live/intake_merge.h"
#include "live/intake_port.h"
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

void Intake::Origin::confirm(const Safe& safe) const {
  if (source && safe.message > before) source->confirm(safe.message - before);
  if (source && safe.call > calls_before) source->confirm_places(safe.call - calls_before);
}

/// Before the sources are opened. Only the client of Kafka fetches much in advance.
void Intake::limit_prefetch() {
  const auto is_kafka = [](const auto& origin) { return origin->type != nullptr && origin->type->name == "kafka"; };
  const auto clients = static_cast<std::uint64_t>(std::ranges::count_if(origins_, is_kafka));
  if (!options_.prefetch_bytes || clients == 0) return;
  const data::Value share = data::Value::text(std::to_string(options_.prefetch_bytes() / clients));
  for (const std::unique_ptr<Origin>& origin : origins_) {
    if (!is_kafka(origin)) continue;
    for (catalog::ConnectorSettings& each : origin->subscriptions)
      each.parameters.emplace_back(client::prefetch_setting, share);
  }
}

std::size_t Intake::waiting_bytes() const {
  const MutexLock lock(mutex_);
  return waiting_bytes_;
}

bool Intake::has_paused_source() const {
  const MutexLock lock(mutex_);
  return std::ranges::any_of(origins_, [](const auto& origin) { return origin->has_paused; });
}

/// What an earlier run had taken is read.
Result<void> Intake::begin_new_messages() {
  has_started_ = true;
  if (strangers_ > 0) {
    const MutexLock lock(mutex_);
    news_.push_back(
        fmt::format("skipped {} journal messages from connectors that were removed from the program", strangers_));
  }
  return start();
}

Result<void> Intake::start() {
  if (sources_run_ || is_backfilling()) return {};
  VARPULIS_CHECK(begin());
  VARPULIS_TRY(const SourcePlaces places, places_behind_journal());
  {
    const MutexLock lock(mutex_);
    arrivals_.go_on_from(last_arrival_, clock_.now());
    // Requests that came during recovery were stamped before the last arrival in the journal was known.
    for (MessageBatch& batch : waiting_) {
      if (MessageBatchView::of(batch.kind, batch.bytes).arrival < last_arrival_) batch.set_arrival(last_arrival_);
    }
    if (const std::int64_t date = clock_.date(); last_arrival_ > date + Calendar::believed_after) {
      news_.push_back(
          fmt::format("earlier messages have arrival times {} ahead of the system clock; arrival times never decrease, "
                      "so they remain "
                      "ahead. Hint: check the host's time synchronization",
                      rough_duration(last_arrival_ - date)));
    }
    open_sources_ = origins_.size();
    splits_->start(places.at({std::string(wait_list_connector), {}}), clock_.now());
    queue_wait_list();
  }
  for (const std::unique_ptr<Origin>& origin : origins_) {
    if (origin->type == nullptr) continue;
    Result<void> started = start_source(*origin, places);
    if (started) continue;
    close_sources();
    return std::move(started).error().during(fmt::format("opening connector {}", origin->connector));
  }
  for (const std::unique_ptr<Origin>& origin : origins_) {
    if (origin->type != nullptr) origin->port->note_started();
  }
  sources_run_ = true;
  silent_since_.reset();
  return {};
}

/// How far the sources were taken, with the entries that were not read yet.
Result<Intake::SourcePlaces> Intake::places_behind_journal() {
  SourcePlaces places = source_places_;
  places[{std::string(wait_list_connector), {}}] = merge_->wait_list().encode();
  if (options_.journal == nullptr || options_.journal->next_number() <= number_ + 1) return places;
  VARPULIS_TRY(const auto reader, options_.journal->read_from(number_ + 1));
  for (;;) {
    VARPULIS_TRY(const std::optional<journal::Entry> entry, reader->next());
    if (!entry) return places;
    if (!has_messages(entry->kind)) continue;
    const MessageBatchView batch = MessageBatchView::of(entry->kind, entry->bytes);
    places[{std::string(batch.connector), std::string(batch.part)}] = batch.place;
    last_arrival_ = std::max(last_arrival_, batch.arrival);
  }
}

Result<void> Intake::start_source(Origin& origin, const SourcePlaces& all) {
  for (std::size_t i = 0; options_.backfill != nullptr && i < origin.subscriptions.size(); ++i) {
    const bool follows_history = options_.backfill->continues(types_[origin.types[i]]->name);
    if (follows_history && default_to_oldest(origin.subscriptions[i], *origin.type)) origin.source.reset();
  }
  if (origin.type == &route_descriptor()) origin.source = options_.routes->open_source(origin.subscriptions.front());
  if (!origin.source) { VARPULIS_TRY(origin.source, open_source(*origin.type, origin.subscriptions, options_.host)); }
  std::vector<catalog::SourcePlace> places;
  for (const auto& [source, place] : all) {
    if (source.first == origin.connector) places.push_back({.part = source.second, .text = place});
  }
  Result<void> started = origin.source->start(places, *origin.port);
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

/// What they gave and the journal does not have yet is dropped where it comes again: they cannot be told any more that it is safe.
void Intake::close_sources() {
  sources_run_ = false;
  {
    const MutexLock lock(mutex_);
    splits_->stop();
  }
  for (const std::unique_ptr<Origin>& origin : origins_) origin->source.reset();
  const auto comes_again = [](const Origin& origin) {
    const auto recurs = [&](const catalog::ConnectorSettings& each) {
      return origin.type->sources->recurrence(each) != catalog::Recurrence::never;
    };
    return origin.type != nullptr && origin.type->sources->recurrence != nullptr &&
           std::ranges::all_of(origin.subscriptions, recurs);
  };
  const MutexLock lock(mutex_);
  std::erase_if(waiting_, [&](const MessageBatch& batch) VARPULIS_REQUIRES(mutex_) {
    // A later wait list would claim that the dropped messages were delivered.
    if (batch.is_silence || (batch.has_origin() && !comes_again(*origins_[batch.origin]))) return false;
    waiting_bytes_ -= batch.bytes.size();
    if (batch.meter) batch.meter->arriving_bytes -= batch.bytes.size();
    catalog::SourceMessage message;
    for (MessageBatchView rest = MessageBatchView::of(batch.kind, batch.bytes); rest.next(message);)
      --origins_[batch.origin]->statistics.messages;
    return true;
  });
  for (const std::unique_ptr<Origin>& origin : origins_) {
    origin->before = origin->statistics.messages;
    origin->calls_before = origin->calls;
    origin->has_paused = false;
    end_outage(*origin);
  }
}

Result<bool> Intake::hand_over() {
  VARPULIS_TRY(const bool has_room, keep_all());
  if (!has_room) return false;
  close_sources();
  return keep_all();
}

Result<void> Intake::take_over_from(const Intake& before, const std::vector<codec::InputPlace>& places) {
  counts_before_ = before.counts();
  bytes_read_ = before.bytes_read_;
  options_.recording = before.options_.recording;
  is_first_recorded_ = true;
  outages_.hold_until(before.outages_.held_until());
  codec::Resumption resumption;
  VARPULIS_CHECK(resume(places, resumption));
  return {};
}

/// Makes all that waits as safe as it can be, and tells the sources. False: the journal has no room.
Result<bool> Intake::keep_all() {
  // What lacked room before comes first, and holds up the rest.
  if (!batches_.empty()) VARPULIS_CHECK(keep());
  const std::size_t kept_bytes_max = std::exchange(options_.kept_bytes_max, SIZE_MAX);
  const Result<void> taken = take_waiting();
  options_.kept_bytes_max = kept_bytes_max;
  VARPULIS_CHECK(taken);
  if (!batches_.empty()) return false;
  if (!keeps()) {
    VARPULIS_TRY([[maybe_unused]] const bool is_opened, open_kept(nullptr));
    return true;
  }
  VARPULIS_CHECK(options_.journal->sync());
  confirm_kept();
  return true;
}

/// After a sync of the journal.
void Intake::confirm_kept() {
  std::vector<Safe> safe(origins_.size());
  for (const Kept& kept : kept_) {
    if (!kept.tick && kept.batch.has_origin())
      safe[kept.batch.origin] = {.message = kept.batch.last, .call = kept.batch.call};
  }
  for (std::size_t i = 0; i < origins_.size(); ++i) origins_[i]->confirm(safe[i]);
}

bool Intake::holds_clock() {
  if (options_.holds_clock && options_.holds_clock()) return true;
  return !unreachable_source(0).empty() || outages_.holds_clock(clock_.now());
}

bool Intake::is_caught_up() {
  if (!has_started_ || !lines_.empty() || !batches_.empty() || !kept_.empty() || open_records_.has_event())
    return false;
  if (holds_clock() || is_merging()) return false;
  const MutexLock lock(mutex_);
  if (queue_wait_list() || !waiting_.empty()) return false;
  const auto is_open = [](const SplitStatus& split) { return split.state != catalog::SplitState::caught_up; };
  for (std::size_t i = 0; i < origins_.size() && origins_[i]->type != nullptr; ++i) {
    if (std::ranges::any_of(splits_->status(i).splits, is_open)) return false;
  }
  return true;
}

std::string Intake::unreachable_source(std::int64_t duration_min) {
  const MutexLock lock(mutex_);
  for (const std::unique_ptr<Origin>& origin : origins_) {
    const std::optional<std::int64_t> since = origin->unreachable_since;
    if (since && clock_.now() - *since >= duration_min) return origin->connector;
  }
  return {};
}

void Intake::end_outage(Origin& origin) {
  if (const auto since = std::exchange(origin.unreachable_since, std::nullopt))
    outages_.note_outage(*since, clock_.now());
}

}  // namespace varpulis::live
