#include "live/redacted_connectors.h"

#include "catalog/known_secrets.h"

namespace varpulis::live {
namespace {

using SecretsPtr = std::shared_ptr<const catalog::KnownSecrets>;

Error redacted(const Error& error, const catalog::KnownSecrets& secrets) {
  return {error.code(), secrets.hidden(error.message())};
}

template <typename T>
Result<T> redacted(Result<T> result, const catalog::KnownSecrets& secrets) {
  if (result) return result;
  return redacted(result.error(), secrets);
}

class RedactedSink final : public catalog::Sink {
 public:
  RedactedSink(std::unique_ptr<catalog::Sink> sink, SecretsPtr secrets)
      : secrets_(std::move(secrets)), sink_(std::move(sink)) {}

  Result<catalog::SinkAnswer> write(const catalog::SinkRecords& records) override {
    VARPULIS_TRY(catalog::SinkAnswer answer, redacted(sink_->write(records), *secrets_));
    if (!answer.cause.empty()) answer.cause = secrets_->hidden(answer.cause);
    return answer;
  }
  std::vector<catalog::Refusal> take_refusals() override {
    std::vector<catalog::Refusal> refusals = sink_->take_refusals();
    for (catalog::Refusal& each : refusals) each.cause = secrets_->hidden(each.cause);
    return refusals;
  }
  [[nodiscard]] std::string state() const override { return secrets_->hidden(sink_->state()); }
  Result<std::uint64_t> make_durable() override { return redacted(sink_->make_durable(), *secrets_); }
  Result<std::string> place() override { return redacted(sink_->place(), *secrets_); }
  Result<void> go_back(std::string_view place) override { return redacted(sink_->go_back(place), *secrets_); }
  Result<void> commit(std::string_view place) override { return redacted(sink_->commit(place), *secrets_); }

  void encode(const data::Rows& rows, std::size_t begin, std::size_t count, std::string& lines) override {
    sink_->encode(rows, begin, count, lines);
  }
  [[nodiscard]] bool delivers_later() const override { return sink_->delivers_later(); }
  [[nodiscard]] catalog::SinkHealth health() const override { return sink_->health(); }
  void confirm_refusals() override { sink_->confirm_refusals(); }
  void hurry() override { sink_->hurry(); }
  bool still_has(std::string_view place) override { return sink_->still_has(place); }

 private:
  SecretsPtr secrets_;
  std::unique_ptr<catalog::Sink> sink_;
};

class RedactedPort final : public catalog::SourcePort {
 public:
  RedactedPort(catalog::SourcePort& port, SecretsPtr secrets) : port_(port), secrets_(std::move(secrets)) {}

  void end(std::optional<Error> cause) override {
    if (cause) cause = redacted(*cause, *secrets_);
    port_.end(std::move(cause));
  }
  void tell(std::string_view text) override { port_.tell(secrets_->hidden(text)); }

  bool take(std::span<const catalog::SourceMessage> messages, const catalog::SourcePlace& place) override {
    return port_.take(messages, place);
  }
  void set_connected(bool is_connected) override { port_.set_connected(is_connected); }
  void set_lag(std::string_view part, std::uint64_t messages) override { port_.set_lag(part, messages); }
  catalog::SplitPort& splits() override { return port_.splits(); }

 private:
  catalog::SourcePort& port_;
  SecretsPtr secrets_;
};

class RedactedSource final : public catalog::Source {
 public:
  RedactedSource(std::unique_ptr<catalog::Source> source, SecretsPtr secrets)
      : secrets_(std::move(secrets)), source_(std::move(source)) {}

  Result<void> start(const std::vector<catalog::SourcePlace>& places, catalog::SourcePort& port) override {
    return redacted(source_->start(places, port_.emplace(port, secrets_)), *secrets_);
  }
  void resume() override { source_->resume(); }
  void confirm(std::uint64_t number) override { source_->confirm(number); }
  void confirm_places(std::uint64_t calls) override { source_->confirm_places(calls); }

 private:
  SecretsPtr secrets_;
  std::optional<RedactedPort> port_;  // outlives the source, whose threads call it
  std::unique_ptr<catalog::Source> source_;
};

}  // namespace

Result<std::unique_ptr<catalog::Sink>> open_sink(const catalog::ConnectorDescriptor& type,
                                                 const catalog::ConnectorSettings& settings, catalog::SinkHost host) {
  const auto secrets = std::make_shared<catalog::KnownSecrets>();
  secrets->add(&type, settings);
  if (secrets->empty()) return type.sinks->open(settings, host);
  if (host.tell) host.tell = [secrets, tell = host.tell](std::string_view text) { tell(secrets->hidden(text)); };
  VARPULIS_TRY(std::unique_ptr<catalog::Sink> sink, redacted(type.sinks->open(settings, host), *secrets));
  return {std::make_unique<RedactedSink>(std::move(sink), secrets)};
}

Result<std::unique_ptr<catalog::Source>> open_source(const catalog::ConnectorDescriptor& type,
                                                     const std::vector<catalog::ConnectorSettings>& subscriptions,
                                                     const catalog::SourceHost& host) {
  const auto secrets = std::make_shared<catalog::KnownSecrets>();
  for (const catalog::ConnectorSettings& each : subscriptions) secrets->add(&type, each);
  if (secrets->empty()) return type.sources->open(subscriptions, host);
  VARPULIS_TRY(std::unique_ptr<catalog::Source> source, redacted(type.sources->open(subscriptions, host), *secrets));
  return {std::make_unique<RedactedSource>(std::move(source), secrets)};
}

}  // namespace varpulis::live
