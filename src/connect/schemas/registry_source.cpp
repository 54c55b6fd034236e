// Fetches schemas on a thread of its own, because sources must not wait in SourcePort::take().
#include <condition_variable>
#include <map>
#include <thread>

#include "base/hinted_message.h"
#include "connect/retry_notice.h"
#include "connect/schemas/delayed_splits.h"
#include "connect/schemas/registry.h"
#include "connect/schemas/source_filter.h"
#include "formats/shared/schema/framing.h"
#include "net/backoff.h"

namespace varpulis::connect {
namespace {

class RegistrySource final : public SourceFilter {
 public:
  RegistrySource(std::unique_ptr<catalog::Source> inner, TopicSubject subject_of,
                 std::unique_ptr<SchemaRegistry> registry, const codec::FormatRegistry& formats)
      : SourceFilter(std::move(inner)),
        subject_of_(std::move(subject_of)),
        registry_(std::move(registry)),
        formats_(formats) {}
  ~RegistrySource() override {
    {
      const MutexLock lock(mutex_);
      is_stopped_ = true;
    }
    registry_->cancel();
    changed_.notify_all();
    if (thread_.joinable()) thread_.join();
    close();
    const MutexLock lock(mutex_);
    std::size_t count = 0;
    for (const Held& held : held_) count += held.messages.size();
    if (count > 0)
      SourceFilter::tell(
          fmt::format("{} unacknowledged messages were still waiting for the schema registry, and are lost "
                      "unless the broker delivers them again. Hint: restore the registry before you stop the pipeline",
                      count));
  }

  Result<void> start(const std::vector<catalog::SourcePlace>& places, catalog::SourcePort& port) override {
    splits_.emplace(port.splits());
    VARPULIS_CHECK(SourceFilter::start(places, port));
    thread_ = std::thread([this] { work(); });
    return {};
  }
  void resume() override {
    if (const MutexLock lock(mutex_); held_bytes_ >= held_bytes_max) return;
    SourceFilter::resume();
  }

 private:
  static constexpr std::size_t held_bytes_max = 4U << 20U, stored_bytes_max = 64U << 20U;
  using Key = std::pair<std::uint32_t, std::string>;  // schema ID and subject

  /// A copy of the arguments of take().
  struct Held {
    std::vector<catalog::SourceMessage> messages;
    std::deque<std::string> texts;
    catalog::SourcePlace place;
    std::optional<std::string> split;  // none without messages
    std::size_t bytes = 0;
  };

  /// None: the message can pass as it is.
  [[nodiscard]] std::optional<Key> key_to_resolve(const catalog::SourceMessage& message) VARPULIS_REQUIRES(mutex_) {
    const std::optional<std::uint32_t> id = schema::framed_id(message.payload);
    if (!id || (id == passed_id_ && message.topic == passed_topic_)) return std::nullopt;
    if (std::optional<std::string> subject = subject_of_(message.topic)) {
      Key key(*id, std::move(*subject));
      if (const auto known = local_ids_.find(key); known == local_ids_.end() || known->second != *id) return key;
    }
    passed_id_ = id;
    passed_topic_ = message.topic;
    return std::nullopt;
  }

  bool take(std::span<const catalog::SourceMessage> messages, const catalog::SourcePlace& place) override {
    const MutexLock lock(mutex_);
    bool waits = !held_.empty();
    for (const catalog::SourceMessage& message : messages) waits = waits || key_to_resolve(message);
    has_paused_ = false;
    if (!waits) return is_accepted_ = SourceFilter::take(messages, place);
    Held& held = held_.emplace_back();
    held.place = place;
    held.bytes = sizeof(Held) + place.text.size();
    if (!messages.empty()) held.split = splits_->delay(place.part);
    held.messages.assign(messages.begin(), messages.end());
    for (catalog::SourceMessage& message : held.messages) {
      for (std::string_view* const text : {&message.payload, &message.topic, &message.members}) {
        *text = held.texts.emplace_back(*text);
        held.bytes += text->size() + sizeof(std::string);
      }
    }
    held_bytes_ += held.bytes;
    changed_.notify_all();
    has_paused_ = held_bytes_ >= held_bytes_max || !is_accepted_;
    return !has_paused_;
  }
  catalog::SplitPort& splits() override { return *splits_; }
  void end(std::optional<Error> cause) override {
    const MutexLock lock(mutex_);
    if (!ending_) ending_.emplace(std::move(cause));
    changed_.notify_all();
  }
  /// The source counts as disconnected while messages wait, so that idle time does not close their windows.
  void set_connected(bool is_connected) override {
    const MutexLock lock(mutex_);
    is_inner_connected_ = is_connected;
    SourceFilter::set_connected(is_connected && !is_fetching_);
  }
  void set_fetching(bool is_fetching) {
    const MutexLock lock(mutex_);
    is_fetching_ = is_fetching;
    SourceFilter::set_connected(is_inner_connected_ && !is_fetching);
  }

  void work() {
    MutexLock lock(mutex_);
    while (!is_stopped_) {
      if (!held_.empty()) {
        Held& held = held_.front();
        lock.unlock();
        const Result<void> resolved = resolve(held);
        lock.lock();
        if (!resolved) return is_stopped_ ? void() : SourceFilter::end(resolved.error());
        if (held.split) splits_->begin_delivery(*held.split);
        is_accepted_ = SourceFilter::take(held.messages, held.place);
        if (held.split) splits_->end_delivery(*held.split);
        held_bytes_ -= held.bytes;
        held_.pop_front();
      } else if (ending_) {
        return SourceFilter::end(std::move(*ending_));
      } else if (has_paused_ && is_accepted_) {
        // Repeated until messages arrive: the source may get this while it is about to pause.
        lock.unlock();
        SourceFilter::resume();
        lock.lock();
        if (held_.empty()) changed_.wait_for(lock, std::chrono::milliseconds(100));
      } else {
        changed_.wait(lock);
      }
    }
  }

  /// Stores the schemas of the messages, and marks those without a usable one.
  Result<void> resolve(Held& held) {
    if (const auto now = std::chrono::steady_clock::now(); now - rejected_since_ > registry_rejection_lifetime) {
      rejected_.clear();
      rejected_since_ = now;
    }
    for (catalog::SourceMessage& message : held.messages) {
      MutexLock lock(mutex_);
      const std::optional<Key> key = key_to_resolve(message);
      if (!key) continue;
      if (!local_ids_.contains(*key) && !rejected_.contains(*key)) {
        lock.unlock();
        VARPULIS_CHECK(fetch(*key));
        lock.lock();
      }
      const auto known = local_ids_.find(*key);
      message.payload = held.texts.emplace_back(
          known != local_ids_.end() ? schema::with_framed_id(message.payload, known->second)
                                    : fmt::format("{}{}\n{}", schema::rejected_mark, rejected_[*key], message.payload));
    }
    return {};
  }

  Result<void> fetch(const Key& key) {
    const Result<std::uint32_t> local = store_schema(key);
    if (local) {
      const MutexLock lock(mutex_);
      local_ids_[key] = *local;
      return {};
    }
    const Error& error = local.error();
    if (error.code() != ErrorCode::not_found && error.code() != ErrorCode::invalid_data) return error;
    rejected_[key] = with_default_hint(
        fmt::format("cannot use schema ID {}: {}", key.first, error.message()),
        error.code() == ErrorCode::not_found
            ? "check that the producer uses the same registry, and name its context in `schema_subject`"
            : "correct or simplify the schema that the producer registers");
    std::ranges::replace(rejected_[key], '\n', ' ');
    return {};
  }

  /// Returns the local ID. Subjects share it if they have the same schema under one ID.
  Result<std::uint32_t> store_schema(const Key& key) {
    VARPULIS_TRY(const std::string text, stored_form(key));
    for (std::uint32_t variant = 0; const auto local = schema::local_id(key.first, variant); ++variant) {
      const auto [entry, is_new] = stored_.try_emplace(*local, text);
      if (is_new) {
        store({.part = schema::registry_part(*local), .text = text});
        stored_bytes_ += text.size();
      }
      if (entry->second == text) return *local;
    }
    return Error(
        ErrorCode::invalid_data,
        "another registry context has a different schema with this ID. Hint: declare a connector for each context");
  }

  Result<std::string> stored_form(const Key& key) {
    if (stored_bytes_ > stored_bytes_max)
      return Error(
          ErrorCode::invalid_data,
          "the connector's schemas exceed 64 MB. Hint: register fewer schema versions, then restart the pipeline");
    set_fetching(true);
    const Result<RegisteredSchema> found = ask_until_answered(key.first, key.second);
    set_fetching(false);
    if (!found) return found.error();
    if (found->type == "JSON") return std::string("json\n");
    for (const codec::FormatDescriptor* const format : formats_.all()) {
      if (format->schemas == nullptr || format->schemas->registry_type != found->type) continue;
      VARPULIS_TRY(const schema::Definition definition, format->schemas->define(found->source));
      return fmt::format("{}\n{}", format->name, definition.text);
    }
    return Error(ErrorCode::invalid_data,
                 fmt::format("the schema type {} is not supported. Hint: have the producer use AVRO, PROTOBUF or JSON",
                             found->type));
  }

  Result<RegisteredSchema> ask_until_answered(std::uint32_t id, std::string_view subject) {
    net::Backoff backoff(std::chrono::milliseconds(200), std::chrono::seconds(5));
    for (std::string told;;) {
      Result<RegisteredSchema> found = registry_->by_id(id, subject);
      if (found || found.error().code() != ErrorCode::unavailable) {
        if (!told.empty()) tell("the schema registry is available again");
        return found;
      }
      const std::chrono::milliseconds wait = backoff.next();
      const std::string& cause = found.error().message();
      if (std::exchange(told, cause) != cause)
        tell(retry_notice(fmt::format("messages are waiting for schema ID {}: {}", id, cause), wait));
      MutexLock lock(mutex_);
      if (changed_.wait_for(lock, wait, [this]() VARPULIS_REQUIRES(mutex_) { return is_stopped_; })) return found;
    }
  }

  const TopicSubject subject_of_;
  std::unique_ptr<SchemaRegistry> registry_;
  const codec::FormatRegistry& formats_;
  std::optional<DelayedSplits> splits_;

  Mutex mutex_;
  std::condition_variable changed_;
  std::map<Key, std::uint32_t> local_ids_ VARPULIS_GUARDED_BY(mutex_);  // of this run: registries get replaced
  std::optional<std::uint32_t> passed_id_ VARPULIS_GUARDED_BY(mutex_);  // saves the lookup for a run of like messages
  std::string passed_topic_ VARPULIS_GUARDED_BY(mutex_);
  std::deque<Held> held_ VARPULIS_GUARDED_BY(mutex_);
  std::size_t held_bytes_ VARPULIS_GUARDED_BY(mutex_) = 0;
  std::optional<std::optional<Error>> ending_ VARPULIS_GUARDED_BY(mutex_);
  bool has_paused_ VARPULIS_GUARDED_BY(mutex_) = false;
  bool is_accepted_ VARPULIS_GUARDED_BY(mutex_) = true;  // false: the intake applies backpressure, and will resume
  bool is_inner_connected_ VARPULIS_GUARDED_BY(mutex_) = true;
  bool is_fetching_ VARPULIS_GUARDED_BY(mutex_) = false;
  bool is_stopped_ VARPULIS_GUARDED_BY(mutex_) = false;

  // Of the thread.
  std::map<std::uint32_t, std::string> stored_;  // by local ID
  std::map<Key, std::string> rejected_;
  std::chrono::steady_clock::time_point rejected_since_;
  std::size_t stored_bytes_ = 0;
  std::thread thread_;
};

}  // namespace

std::unique_ptr<catalog::Source> with_registry(std::unique_ptr<catalog::Source> source, TopicSubject subject_of,
                                               std::unique_ptr<SchemaRegistry> registry,
                                               const codec::FormatRegistry& formats) {
  return std::make_unique<RegistrySource>(std::move(source), std::move(subject_of), std::move(registry), formats);
}

}  // namespace varpulis::connect
