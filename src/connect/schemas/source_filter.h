#pragma once
// A source between a connector's own source and the intake. It stores what decoding needs as offsets of its own
// (formats/shared/schema/framing.h), and may change payloads before the journal gets them.
#include <deque>
#include <functional>
#include <optional>

#include "base/mutex.h"
#include "catalog/source.h"

namespace varpulis::connect {

/// Passes everything through. A subclass calls close() first in its destructor.
class SourceFilter : public catalog::Source, protected catalog::SourcePort {
 public:
  /// `initial` is stored before the first message.
  explicit SourceFilter(std::unique_ptr<catalog::Source> inner, std::vector<catalog::SourcePlace> initial = {})
      : initial_(std::move(initial)), inner_(std::move(inner)) {}
  ~SourceFilter() override { close(); }

  Result<void> start(const std::vector<catalog::SourcePlace>& places, catalog::SourcePort& port) override;
  void resume() override { inner_->resume(); }
  void confirm(std::uint64_t number) override { inner_->confirm(number); }
  void confirm_places(std::uint64_t calls) override;

 protected:
  bool take(std::span<const catalog::SourceMessage> messages, const catalog::SourcePlace& place) override;
  void end(std::optional<Error> cause) override { port_->end(std::move(cause)); }
  void tell(std::string_view text) override { port_->tell(text); }
  void set_connected(bool is_connected) override { port_->set_connected(is_connected); }
  void set_lag(std::string_view part, std::uint64_t messages) override { port_->set_lag(part, messages); }
  catalog::SplitPort& splits() override { return port_->splits(); }

  void store(const catalog::SourcePlace& place);
  void close() { inner_.reset(); }

 private:
  std::vector<catalog::SourcePlace> initial_;
  catalog::SourcePort* port_ = nullptr;
  Mutex calls_mutex_;
  std::uint64_t calls_ VARPULIS_GUARDED_BY(calls_mutex_) = 0;
  std::uint64_t confirmed_stores_ VARPULIS_GUARDED_BY(calls_mutex_) = 0;
  std::deque<std::uint64_t> stores_ VARPULIS_GUARDED_BY(calls_mutex_);  // their numbers among the calls
  std::unique_ptr<catalog::Source> inner_;
};

/// Whether a filter applies to the messages of a topic.
using TopicTest = std::function<bool(std::string_view topic)>;
/// The registry subject of a topic; empty: it is unknown. None: the topic uses no registry.
using TopicSubject = std::function<std::optional<std::string>(std::string_view topic)>;

class SchemaRegistry;
/// Stores the schema of each framed message. Messages wait, in their order, while the registry is asked.
[[nodiscard]] std::unique_ptr<catalog::Source> with_registry(std::unique_ptr<catalog::Source> source,
                                                             TopicSubject subject_of,
                                                             std::unique_ptr<SchemaRegistry> registry,
                                                             const codec::FormatRegistry& formats);
/// Stores Sparkplug births and resolves aliases. It must be the outermost filter, because it reads its offsets.
[[nodiscard]] std::unique_ptr<catalog::Source> with_sparkplug(std::unique_ptr<catalog::Source> source,
                                                              TopicTest applies);

}  // namespace varpulis::connect
