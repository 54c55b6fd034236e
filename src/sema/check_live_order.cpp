#include "sema/check_live_order.h"

#include <algorithm>

#include "catalog/connector.h"
#include "data/text.h"

namespace varpulis::sema {
namespace {

constexpr std::string_view racing_sources = "W224", sink_without_key = "W225", sink_matches_source = "W232";

/// Equal for two `.from` that read the same messages.
std::string source_identity(const BoundSource& source) {
  if (source.type == "postgres_cdc") return source.connector;  // all tables share one log
  std::string identity = source.connector;
  for (const std::string_view name : {"topic", "partition", "table", "query", "path", "stream", "stream_key", "channel",
                                      "list", "bucket", "prefix"}) {
    const auto found = std::ranges::find(source.parameters, name, &data::Map::Entry::first);
    if (found != source.parameters.end()) identity += '\n' + data::display(found->second);
  }
  return identity;
}

bool depends_on_order(const BoundStream& stream) {
  return std::ranges::any_of(stream.operators, [](const catalog::BoundOperator& each) {
    return each.spec->needs_order() || each.spec->needs_time() ||
           each.spec->state_scope().rows == catalog::StateScope::Rows::of_one_key;
  });
}

class SourceRaces {
 public:
  /// The live sources behind a stream.
  struct Feed {
    std::map<std::string, const BoundSource*> sources;  // by identity
    bool is_checked = false;  // one rule reads them all, so its readers need no second warning
  };

  explicit SourceRaces(Analysis& analysis) : analysis_(analysis) {
    for (const BoundStream& stream : analysis.bound.streams) {
      producers_[stream.name].push_back(&stream);
      for (const std::string& type : stream.routes) producers_[type].push_back(&stream);
    }
    for (const BoundSource& source : analysis.bound.sources)
      sources_[source.event].sources.emplace(source_identity(source), &source);
  }

  const Feed& check(const BoundStream& stream) {
    const auto [known, is_new] = feeds_.try_emplace(&stream);
    if (!is_new) return known->second;
    Feed feed = input_of(stream);
    if (depends_on_order(stream) && !std::exchange(feed.is_checked, true) && feed.sources.size() > 1)
      warn(stream, feed);
    return known->second = std::move(feed);
  }

 private:
  Feed input_of(const BoundStream& stream) {
    Feed all;
    std::size_t checked = 0;
    bool has_unchecked = false;
    const auto add = [&](const Feed& part) {
      all.sources.insert(part.sources.begin(), part.sources.end());
      if (part.is_checked) checked = std::max(checked, part.sources.size());
      else has_unchecked = has_unchecked || !part.sources.empty();
    };
    for (const BoundInput& input : stream.inputs) {
      add(sources_[input.type]);
      for (const BoundStream* producer : producers_[input.type]) {
        if (!producer->routes_left_out.contains({input.type, stream.name})) add(check(*producer));
      }
    }
    all.is_checked = !has_unchecked && checked == all.sources.size();
    return all;
  }

  void warn(const BoundStream& stream, const Feed& feed) {
    catalog::StreamSettings settings;
    for (const catalog::BoundOperator& each : stream.operators) static_cast<void>(each.spec->configure(settings));
    if (settings.event_time) return;
    Diagnostic& found = analysis_.warning(
        racing_sources, stream.at,
        fmt::format("stream `{}` depends on event order, but reads {} live sources without `.watermark`",
                    stream.part_of.empty() ? stream.name : stream.part_of, feed.sources.size()));
    for (const auto& [identity, source] : feed.sources)
      found.labels.push_back({.at = source->at, .message = fmt::format("source of `{}`", source->event)});
    found.help = "add `.watermark(out_of_order: ...)` with the longest time by which one source can trail another";
  }

  Analysis& analysis_;
  std::map<std::string, std::vector<const BoundStream*>> producers_;  // by event type
  std::map<std::string, Feed> sources_;                               // likewise
  std::map<const BoundStream*, Feed> feeds_;
};

void check_sink_key(Analysis& analysis, const BoundSink& sink) {
  const bool is_kafka = sink.type == "kafka";
  if (sink.for_alerts || (!is_kafka && sink.type != "kinesis")) return;
  const std::string_view parameter = is_kafka ? "key" : "partition_key";
  if (std::ranges::count(sink.parameters, parameter, &data::Map::Entry::first) > 0) return;
  const bool is_sql = std::ranges::any_of(analysis.declarations.streams_in_order, [&](const auto* stream) {
    return stream->is_sql && stream->name.at.file == sink.at.file;
  });
  const std::string option = is_sql ? "'key.fields' = 'FIELD'" : fmt::format("{}: \"FIELD\"", parameter);
  analysis
      .warning(sink_without_key, sink.at,
               fmt::format("sink `{}` has no `{}`, so the event type selects the {}", sink.connector, parameter,
                           is_kafka ? "partition" : "shard"))
      .help = fmt::format("add `{}` with the field whose rows must stay in order, such as a customer ID", option);
}

/// A wildcard that also selects the topic of a sink makes the program read its own results.
void check_feedback(Analysis& analysis, const BoundSink& sink) {
  const auto topic = std::ranges::find(sink.parameters, "topic", &data::Map::Entry::first);
  if (topic == sink.parameters.end() || (sink.type != "kafka" && sink.type != "mqtt" && sink.type != "nats")) return;
  const std::string name = data::display(topic->second);
  const auto matches = analysis.catalog.connector(sink.type)->sources->matches;
  for (const BoundSource& source : analysis.bound.sources) {
    const catalog::ConnectorSettings settings{
        .connector = source.connector, .type = source.type, .parameters = source.parameters};
    const data::Value* const pattern = settings.find("topic");
    if (source.connector != sink.connector || pattern == nullptr || data::display(*pattern) == name ||
        !matches(settings, name))
      continue;
    Diagnostic& found =
        analysis.warning(sink_matches_source, sink.at,
                         fmt::format(R"(topic "{}" matches the pattern "{}", so the program reads its own results)",
                                     name, data::display(*pattern)));
    found.labels.push_back({.at = source.at, .message = "read here"});
    found.help = "narrow the pattern, or write to a topic that it does not match";
    return;
  }
}

}  // namespace

void check_live_order(Analysis& analysis) {
  if (analysis.options.purpose != Purpose::check || analysis.diagnostics.has_errors()) return;
  for (const BoundSink& sink : analysis.bound.sinks) {
    check_sink_key(analysis, sink);
    check_feedback(analysis, sink);
  }
  if (analysis.bound.sources.size() < 2) return;
  SourceRaces races(analysis);
  for (const BoundStream& stream : analysis.bound.streams) races.check(stream);
}

}  // namespace varpulis::sema
