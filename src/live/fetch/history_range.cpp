#include "live/fetch/history_range.h"

#include <algorithm>
#include <charconv>

#include <fmt/format.h>

#include "catalog/split_port.h"
#include "client/start_time.h"
#include "formats/shared/schema/framing.h"

namespace varpulis::live {
namespace {

std::uint64_t offset_number(std::string_view text) {
  std::uint64_t number = 0;
  std::from_chars(text.data(), text.data() + text.size(), number);
  return number;
}

}  // namespace

/// A split that has reached its end stays paused and caught up, and its further messages are discarded.
class HistoryRange::BoundedSource final : public catalog::Source, catalog::SourcePort, catalog::SplitPort {
 public:
  BoundedSource(HistoryRange& range, const InputSpec& input, std::unique_ptr<catalog::Source> inner)
      : range_(range),
        bounds_(range.bounds_),
        connector_(input.connector),
        offset_after_(input.type->sources->offset_after),
        inner_(std::move(inner)) {}
  ~BoundedSource() override { inner_.reset(); }

  Result<void> start(const std::vector<catalog::SourcePlace>& places, catalog::SourcePort& port) override {
    port_ = &port;
    for (const catalog::SourcePlace& place : places) {
      if (place.part.starts_with(schema::part_prefix)) continue;
      const MutexLock lock(mutex_);
      Split& split = split_named(place.part);
      const std::uint64_t offset = offset_number(place.text);
      if (split.end && offset > *split.end)
        return Error(ErrorCode::unavailable,
                     fmt::format("the backfill has read {} up to offset {}, but the pipeline only up to {}. Hint: "
                                 "repeat the backfill",
                                 place.part, offset, *split.end));
      split.is_done = split.is_done || offset == split.end;
    }
    return inner_->start(places, *this);
  }
  void resume() override { inner_->resume(); }
  void confirm(std::uint64_t /*number*/) override {}

 private:
  struct Split {
    std::optional<std::uint64_t> end;
    bool is_done = false;
  };

  Split& split_named(std::string_view name) VARPULIS_REQUIRES(mutex_) {
    if (const auto known = splits_.find(name); known != splits_.end()) return known->second;
    Split& split = splits_[std::string(name)];
    if (const auto end = bounds_.offsets.find({connector_, std::string(name)}); end != bounds_.offsets.end()) {
      split.end = offset_number(end->second);
    } else if (!bounds_.time) {
      const MutexLock lock(range_.mutex_);
      split.is_done = range_.has_omitted_split_ = true;
    }
    return split;
  }

  void note_older_messages(const catalog::SourcePlace& place) {
    const MutexLock lock(range_.mutex_);
    range_.has_older_ = true;
    if (place.text == client::older_messages_deleted)
      range_.truncated_.try_emplace({connector_, place.part.substr(client::older_messages_part.size())});
  }

  void note_first_message(const std::string& part, const catalog::SourceMessage& message) {
    const MutexLock lock(range_.mutex_);
    const auto found = range_.truncated_.find({connector_, part});
    if (found != range_.truncated_.end() && !found->second) found->second = EventTime{message.time};
  }

  bool take(std::span<const catalog::SourceMessage> messages, const catalog::SourcePlace& place) override {
    const MutexLock lock(mutex_);
    if (has_ended_) return false;
    if (place.part.starts_with(schema::part_prefix)) return port_->take(messages, place);
    if (place.part.starts_with(client::older_messages_part)) return note_older_messages(place), true;
    Split& split = split_named(place.part);
    if (split.is_done) return true;
    if (!messages.empty()) note_first_message(place.part, messages.front());
    const auto beyond = std::ranges::find_if(messages, [&](const catalog::SourceMessage& message) {
      return split.end ? offset_after_(message) > *split.end : message.time > bounds_.time->ns;
    });
    std::uint64_t offset = beyond == messages.end() ? offset_number(place.text) : offset_after_(*beyond) - 1;
    offset = std::min(offset, split.end.value_or(offset));
    const bool has_room = port_->take({messages.begin(), beyond}, {.part = place.part, .text = std::to_string(offset)});
    split.is_done = beyond != messages.end() || offset == split.end;
    if (split.is_done) port_->splits().set_state(place.part, catalog::SplitState::caught_up);
    return has_room;
  }

  void end(std::optional<Error> cause) override {
    const MutexLock lock(mutex_);
    if (!std::exchange(has_ended_, true)) port_->end(std::move(cause));
  }
  void tell(std::string_view text) override { port_->tell(text); }
  void set_connected(bool is_connected) override {
    const MutexLock lock(mutex_);
    if (!has_ended_) port_->set_connected(is_connected);
  }
  catalog::SplitPort& splits() override { return *this; }

  void expect_rounds() override { port_->splits().expect_rounds(); }
  bool begin_round() override {
    const MutexLock lock(mutex_);
    return !has_ended_ && port_->splits().begin_round();
  }
  /// A complete round has announced all splits.
  void end_round(bool is_complete) override {
    const MutexLock lock(mutex_);
    if (has_ended_) return;
    port_->splits().end_round(is_complete);
    has_ended_ = is_complete && std::ranges::all_of(splits_, [](const auto& each) { return each.second.is_done; });
    if (has_ended_) port_->end(std::nullopt);
  }
  void set_state(std::string_view name, catalog::SplitState state) override {
    using enum catalog::SplitState;
    const MutexLock lock(mutex_);
    if (has_ended_) return;
    Split& split = split_named(name);
    // The bounds were set before this source started, so its present end is not before them.
    split.is_done = split.is_done || state == caught_up || state == closed;
    port_->splits().set_state(name, split.is_done && state != closed ? caught_up : state);
  }
  bool is_paused(std::string_view name) override {
    const MutexLock lock(mutex_);
    return has_ended_ || split_named(name).is_done || port_->splits().is_paused(name);
  }

  HistoryRange& range_;
  const HistoryBounds bounds_;
  const std::string connector_;
  std::uint64_t (*const offset_after_)(const catalog::SourceMessage&);
  catalog::SourcePort* port_ = nullptr;
  Mutex mutex_;  // taken before those of the range and the port
  std::map<std::string, Split, std::less<>> splits_ VARPULIS_GUARDED_BY(mutex_);
  bool has_ended_ VARPULIS_GUARDED_BY(mutex_) = false;
  std::unique_ptr<catalog::Source> inner_;
};

void HistoryRange::set_bounds(HistoryBounds bounds) {
  bounds_ = std::move(bounds);
  const MutexLock lock(mutex_);
  has_omitted_split_ = false;
}

std::unique_ptr<catalog::Source> HistoryRange::limit(const InputSpec& input, std::unique_ptr<catalog::Source> source) {
  return std::make_unique<BoundedSource>(*this, input, std::move(source));
}

bool HistoryRange::has_omitted_split() const {
  const MutexLock lock(mutex_);
  return has_omitted_split_;
}

OlderMessages HistoryRange::older_messages() const {
  const MutexLock lock(mutex_);
  OlderMessages older{.exist = has_older_};
  // Retention applies to a whole topic, so a split without messages is judged by the others.
  for (const auto& [split, first] : truncated_) {
    if (first) older.deleted_until = std::max(older.deleted_until, *first);
  }
  if (!truncated_.empty() && older.deleted_until == EventTime::min()) older.deleted_until = EventTime::max();
  return older;
}

}  // namespace varpulis::live
