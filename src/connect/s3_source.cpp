#include "connect/s3_source.h"

#include <algorithm>
#include <chrono>
#include <deque>
#include <list>
#include <span>
#include <thread>

#include "connect/loaded_connector.h"
#include "connect/loaded_lookup.h"
#include "connect/loaded_source.h"
#include "connect/own_client.h"
#include "connect/s3_object_reader.h"
#include "connect/s3_store.h"
#include "connect/table_messages.h"
#include "connect/taken_objects.h"

namespace varpulis::connect {
namespace {

constexpr std::int64_t look_interval_ms = 10'000;
constexpr std::size_t open_objects_max = 16;  // per prefix

/// Where one `.from` gets its objects. Each object in a sliding window is a split. The first one that is not paused is
/// read, so without a merge the objects follow each other.
class Prefix {
 public:
  Prefix(const catalog::ConnectorSettings& settings)
      : prefix_(text_of(settings, "prefix")), has_headers_(text_of(settings, "format") == "csv" && text_of(settings, "columns").empty()), interval_(number_of(settings, "poll_interval", look_interval_ms)) {}

  [[nodiscard]] const std::string& name() const { return prefix_; }
  void subscribe(const catalog::ConnectorSettings& subscription) { tables_.add(subscription); }
  [[nodiscard]] bool restore(std::string_view place) { return taken_.restore(place); }

  /// Keeps its splits apart from those of another prefix that contains the same objects.
  void set_nested() { split_suffix_ = fmt::format(" ({}*)", prefix_); }
  /// Nothing is due before this time, unless a paused split resumes.
  [[nodiscard]] std::chrono::steady_clock::time_point next_work() const {
    if (is_busy_) return {};
    return unopened_.empty() ? next_look_ : std::chrono::steady_clock::time_point::max();
  }

  /// Finds new objects and moves the window. False: it did not work.
  bool announce(S3Store& store, std::chrono::steady_clock::time_point now, const varpulis_taker& taker,
                std::string& cause) {
    if (unopened_.empty() && (now >= next_look_ || taker.is_survey)) {
      S3Store::Failure failure;
      if (!look(store, taker, failure)) return cause = failure.cause, false;
      // Multiples of the interval keep the prefixes in step, so that objects written together are found together.
      const std::chrono::milliseconds interval(std::max<std::int64_t>(interval_, 1));
      const auto end = std::chrono::steady_clock::now(), earliest = end + (end - now);
      next_look_ = earliest + interval - earliest.time_since_epoch() % interval;
    }
    slide(taker);
    if (!taker.is_survey) return true;
    for (const Open& each : window_) taker.set_state(taker.to, part_text(each.split), varpulis_behind);
    // Stands for the objects that are yet to be written.
    taker.set_state(taker.to, part_text(prefix_ + "*"), varpulis_caught_up);
    return true;
  }

  /// Hands over the next records. False: it did not work.
  bool read(S3Store& store, const varpulis_taker& taker, std::string& cause) {
    const auto open = find_unpaused(false, taker);
    is_busy_ = open != window_.end();
    if (!is_busy_) return true;
    if (!open->reader) {
      open->reader = std::make_unique<S3ObjectReader>(
          store, piece_, open->object,
          S3ObjectReader::Options{.tables = tables_, .has_header = has_headers_, .known = records_of(open->object)});
    }
    piece_.share_among(static_cast<std::size_t>(
        std::ranges::count_if(window_, [](const Open& each) { return each.reader != nullptr; })));
    taker.select(taker.to, part_text(open->split));
    return advance(*open, taker, cause);
  }

 private:
  struct Open {
    S3Store::Object object;
    std::string split;
    std::unique_ptr<S3ObjectReader> reader = nullptr;
    bool is_read = false, has_messages = false;
  };

  [[nodiscard]] std::uint64_t records_of(const S3Store::Object& object) const {
    return taken_.records_of(object.key, object.changed);
  }
  std::list<Open>::iterator find_unpaused(bool is_read, const varpulis_taker& taker) {
    return std::ranges::find_if(window_, [&](const Open& each) {
      return each.is_read == is_read && !taker.is_paused(taker.to, part_text(each.split));
    });
  }

  bool look(S3Store& store, const varpulis_taker& taker, S3Store::Failure& failure) {
    std::vector<S3Store::Object> objects;
    if (!store.list(prefix_, {}, SIZE_MAX, objects, failure)) return false;
    std::erase_if(objects, [this](const S3Store::Object& each) {
      const auto is_reading = [&](const Open& open) {
        return !open.is_read && open.object.key == each.key && open.object.changed == each.changed;
      };
      return each.key.ends_with('/') || taken_.has(each.key, each.changed) || std::ranges::any_of(window_, is_reading);
    });
    // The objects that an earlier run had open come first.
    std::ranges::sort(objects, {}, [this](const S3Store::Object& each) {
      return std::tuple(records_of(each) == 0, std::string_view(each.changed), std::string_view(each.key));
    });
    unopened_.assign(std::make_move_iterator(objects.begin()), std::make_move_iterator(objects.end()));
    if (!std::exchange(has_listed_, true)) skip_vanished(taker);
    return true;
  }
  void skip_vanished(const varpulis_taker& taker) {
    std::vector<std::pair<std::string_view, std::string_view>> listed;
    listed.reserve(unopened_.size());
    for (const S3Store::Object& each : unopened_) listed.emplace_back(each.key, each.changed);
    for (const std::uint64_t records : taken_.forget_open_except(listed)) {
      const std::string text = fmt::format(
          "skipped the rest of the object that the previous run was reading, after {} lines ({} since startup): "
          "the object was deleted or replaced",
          records, ++passed_over_);
      taker.tell(taker.to, part_text(text));
      give_place(taker);
    }
  }

  /// An object that has been read stays behind until a successor replaces it. Event time therefore does not pass the
  /// earliest end in the window while unopened objects remain.
  void slide(const varpulis_taker& taker) {
    fill_window(taker);
    // One at a time, and only when all have given messages, because an empty split blocks the merge.
    if (!unopened_.empty() && find_unpaused(false, taker) == window_.end()) {
      if (const auto done = find_unpaused(true, taker); done != window_.end()) replace(done, taker);
    }
    for (auto next = window_.begin(); next != window_.end();) {
      const auto each = next++;
      if (each->is_read && (unopened_.empty() || !each->has_messages)) replace(each, taker);
    }
  }
  void fill_window(const varpulis_taker& taker, std::size_t size = open_objects_max) {
    for (; !unopened_.empty() && window_.size() < size; unopened_.pop_front()) {
      std::string split = unopened_.front().key + split_suffix_;
      while (std::ranges::count(window_, split, &Open::split) > 0) split += " (replaced)";
      taker.set_state(taker.to, part_text(split), varpulis_behind);
      window_.push_back({.object = std::move(unopened_.front()), .split = std::move(split)});
    }
  }
  void replace(std::list<Open>::iterator done, const varpulis_taker& taker) {
    fill_window(taker, open_objects_max + 1);
    taker.set_state(taker.to, part_text(done->split), varpulis_closed);
    window_.erase(done);
  }

  bool advance(Open& open, const varpulis_taker& taker, std::string& cause) {
    S3Download& download = open.reader->download();
    // Fetched ahead, a piece that fails is only asked for again. Under a reader it ends that, and the object is read anew up to the place.
    if (download.runs_low()) return download.fetch() || take_failure(open, taker, cause);
    const Result<void> read = hand_over(open, taker);
    if (read) return true;
    if (open.reader->is_table() &&
        read.error().code() == ErrorCode::io) {  // of the local disk, so the object is tried again
      cause = fmt::format("object {}: {}", open.object.key, read.error().message());
      open.reader.reset();
      return false;
    }
    if (!download.failure()) return pass_over(open, read.error().message(), taker), true;
    const bool is_settled = take_failure(open, taker, cause);
    open.reader.reset();
    return is_settled;
  }
  /// False: it is to be tried again.
  bool take_failure(Open& open, const varpulis_taker& taker, std::string& cause) {
    using Kind = S3Store::Failure::Kind;
    const S3Store::Failure failure = *open.reader->download().failure();
    switch (failure.kind) {
      case Kind::other: cause = fmt::format("object {}: {}", open.object.key, failure.cause); return false;
      case Kind::archived:
        pass_over(open, "the object is archived. Hint: to ingest it, restore it and copy it onto itself", taker);
        break;
      case Kind::missing: pass_over(open, "the object was deleted before it was fully read", taker); break;
      case Kind::replaced:
        // The new one may have the same time, so this one does not count as taken.
        tell_passed_over(open.object, "the object was replaced; the new version is read from the beginning", taker);
        taken_.set_records(open.object.key, open.object.changed, 0);
        close(open);
        give_place(taker);
        break;
    }
    return true;
  }

  /// The next records of the object. After an error those before it are handed over.
  Result<void> hand_over(Open& open, const varpulis_taker& taker) {
    const S3Store::Object& object = open.object;
    texts_.clear();
    std::vector<std::string> notes;
    const Result<bool> is_there = open.reader->read(texts_, notes);
    for (const std::string& note : notes) taker.tell(taker.to, part_text(note));
    const bool is_over = is_there && !*is_there;
    if (!is_over && open.reader->records() <= records_of(object)) return is_there ? Result<void>() : is_there.error();
    taken_.set_records(object.key, object.changed, open.reader->records());
    open.has_messages = open.has_messages || !texts_.empty();
    if (is_over) finish(open);
    messages_.clear();
    for (const std::string& text : texts_) messages_.push_back({.payload = part_text(text), .topic = part_text(object.key), .time = varpulis_no_time, .members = {}});
    give_place(taker, messages_);
    return is_there ? Result<void>() : is_there.error();
  }
  void give_place(const varpulis_taker& taker, std::span<const varpulis_message> messages = {}) const {
    const std::string place = taken_.text();
    taker.take(taker.to, messages.data(), messages.size(), {.part = part_text(prefix_), .place = part_text(place)});
  }
  static void close(Open& open) {
    open.reader.reset();
    open.is_read = true;
  }
  void finish(Open& open) {
    taken_.add(open.object.key, open.object.changed);
    close(open);
  }
  void tell_passed_over(const S3Store::Object& object, std::string_view cause, const varpulis_taker& taker) {
    const std::uint64_t lines = records_of(object);
    const std::string what = lines == 0
                                 ? fmt::format("skipped object {}", object.key)
                                 : fmt::format("skipped the rest of object {} after {} lines", object.key, lines);
    const std::string text = fmt::format("{} ({} since startup): {}", what, ++passed_over_, cause);
    taker.tell(taker.to, part_text(text));
  }
  void pass_over(Open& open, std::string_view cause, const varpulis_taker& taker) {
    tell_passed_over(open.object, cause, taker);
    finish(open);
    give_place(taker);
  }

  std::string prefix_, split_suffix_;
  bool has_headers_;  // each object begins with the names of its columns
  std::int64_t interval_;
  TableSubscription tables_;
  TakenObjects taken_;
  PieceSize piece_;
  std::list<Open> window_;
  std::deque<S3Store::Object> unopened_;
  std::chrono::steady_clock::time_point next_look_;
  bool has_listed_ = false, is_busy_ = true;
  std::uint64_t passed_over_ = 0;  // objects
  std::vector<std::string> texts_;
  std::vector<varpulis_message> messages_;
};

struct S3Objects {
  std::unique_ptr<S3Store> store;
  std::list<Prefix> prefixes;
  bool has_told = false;
};

varpulis_result poll(S3Objects& objects, std::int64_t wait_ms, const varpulis_taker& taker, std::string& cause) {
  auto next = std::chrono::steady_clock::now() + std::chrono::milliseconds(wait_ms);
  for (const Prefix& prefix : objects.prefixes) next = std::min(next, prefix.next_work());
  std::this_thread::sleep_until(next);
  const auto now = std::chrono::steady_clock::now();  // shared, so that the prefixes are listed in the same rounds
  for (Prefix& prefix : objects.prefixes) {
    if (!prefix.announce(*objects.store, now, taker, cause)) return varpulis_not_now;
  }
  for (Prefix& prefix : objects.prefixes) {
    if (!prefix.read(*objects.store, taker, cause)) return varpulis_not_now;
  }
  if (!std::exchange(objects.has_told, true)) {
    const std::string text = fmt::format("connected to {}", objects.store->place());
    taker.tell(taker.to, part_text(text));
  }
  return varpulis_fine;
}

const varpulis_source_client s3_source_client = {
    .open = [](const varpulis_settings* subscriptions, std::size_t count, const varpulis_host* host, const varpulis_place* places, std::size_t place_count, varpulis_take_text take, void* to) -> void* {
      auto objects = std::make_unique<S3Objects>();
      Result<std::unique_ptr<S3Store>> store = S3Store::open(settings_of_part(subscriptions[0], *host), egress_of_part(*host));
      if (!store) return refuse(store.error().message(), take, to);
      objects->store = std::move(*store);
      for (std::size_t i = 0; i < count; ++i) {
        Prefix prefix(settings_of_part(subscriptions[i], *host));
        if (std::ranges::find(objects->prefixes, prefix.name(), &Prefix::name) != objects->prefixes.end()) continue;
        for (std::size_t k = 0; k < place_count; ++k) {
          if (text_of(places[k].part) != prefix.name() || prefix.restore(text_of(places[k].place))) continue;
          return refuse("the state was written by a newer release. Hint: use that release, or a new state directory",
                        take, to);
        }
        objects->prefixes.push_back(std::move(prefix));
      }
      return objects.release();
    },
    .poll = [](void* source, std::int64_t wait_ms, const varpulis_taker* taker, varpulis_take_text take, void* to) {
      std::string cause;
      const varpulis_result result = poll(*static_cast<S3Objects*>(source), wait_ms, *taker, cause);
      return result == varpulis_fine ? result : say(result, cause, take, to);
    },
    .confirm = nullptr,
    .close = [](void* source) { delete static_cast<S3Objects*>(source); },
};

}  // namespace

Result<std::unique_ptr<catalog::Source>> open_s3_source(const std::vector<catalog::ConnectorSettings>& subscriptions,
                                                        const catalog::SourceHost& host) {
  return make_loaded_source(s3_source_client, subscriptions, host, [subscriptions](void* source) {
    for (Prefix& prefix : static_cast<S3Objects*>(source)->prefixes) {
      for (const catalog::ConnectorSettings& each : subscriptions) {
        if (text_of(each, "prefix") == prefix.name()) prefix.subscribe(each);
        else if (prefix.name().starts_with(text_of(each, "prefix"))) prefix.set_nested();
      }
    }
  });
}

}  // namespace varpulis::connect
