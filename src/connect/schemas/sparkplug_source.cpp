#include "connect/schemas/source_filter.h"
#include "formats/shared/schema/framing.h"
#include "formats/sparkplug/sparkplug_births.h"

namespace varpulis::connect {
namespace {

class SparkplugSource final : public SourceFilter {
 public:
  SparkplugSource(std::unique_ptr<catalog::Source> inner, TopicTest applies)
      : SourceFilter(std::move(inner)), applies_(std::move(applies)) {}
  ~SparkplugSource() override { close(); }

  Result<void> start(const std::vector<catalog::SourcePlace>& places, catalog::SourcePort& port) override {
    for (const catalog::SourcePlace& place : places) {
      if (!place.part.starts_with(prefix_)) continue;
      const MutexLock lock(mutex_);
      births_.load({.key = place.part.substr(prefix_.size()), .bytes = place.text});
    }
    return SourceFilter::start(places, port);
  }

 private:
  using Births = protobuf::sparkplug::Births;

  bool take(std::span<const catalog::SourceMessage> messages, const catalog::SourcePlace& place) override {
    const MutexLock lock(mutex_);
    std::vector<catalog::SourceMessage> completed(messages.begin(), messages.end());
    std::deque<std::string> payloads;
    std::vector<Births::Saved> changes;
    for (catalog::SourceMessage& message : completed) {
      const auto topic = protobuf::sparkplug::Topic::parse(message.topic);
      if (!topic || !applies_(message.topic)) continue;
      if (!topic->kind.ends_with("BIRTH")) {
        if (auto payload = births_.complete(*topic, message.payload))
          message.payload = payloads.emplace_back(std::move(*payload));
      } else if (!births_.learn(*topic, message.payload, changes) && !std::exchange(has_reported_limit_, true)) {
        tell(
            fmt::format("birth messages exceed {} MB at {}, so further aliases become dead letters. Hint: divide the "
                        "groups among several connectors",
                        Births::bytes_max >> 20U, message.topic));
      }
    }
    for (Births::Saved& change : changes) store({.part = prefix_ + change.key, .text = std::move(change.bytes)});
    return SourceFilter::take(completed, place);
  }

  const std::string prefix_ = fmt::format("{}birth ", schema::part_prefix);
  const TopicTest applies_;
  Mutex mutex_;
  Births births_ VARPULIS_GUARDED_BY(mutex_);
  bool has_reported_limit_ VARPULIS_GUARDED_BY(mutex_) = false;
};

}  // namespace

std::unique_ptr<catalog::Source> with_sparkplug(std::unique_ptr<catalog::Source> source, TopicTest applies) {
  return std::make_unique<SparkplugSource>(std::move(source), std::move(applies));
}

}  // namespace varpulis::connect
