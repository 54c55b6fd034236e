#include "letters/sender.h"

#include <algorithm>
#include <map>

#include "base/hinted_message.h"
#include "data/text.h"
#include "live/redacted_connectors.h"
#include "live/sink_target.h"

namespace varpulis::letters {

struct Sender::Way {
  const sema::BoundSink* sink = nullptr;  // of the plan
  std::string mark;
  std::unique_ptr<catalog::Sink> opened;
  std::uint64_t taken = 0;  // records, since it was opened
};

Sender::Sender(std::shared_ptr<const plan::Plan> plan, const catalog::Catalog& catalog, catalog::SinkHost host, std::function<bool()> pause)
    : plan_(std::move(plan)), catalog_(catalog), host_(std::move(host)), pause_(std::move(pause)) {
  for (const sema::BoundSink& sink : plan_->sinks) {
    const catalog::ConnectorDescriptor* const type = catalog_.connector(sink.type);
    if (type == nullptr || type->sinks == nullptr) continue;
    auto way = std::make_unique<Way>();
    way->sink = &sink;
    way->mark = live::target_mark(sink, *type);
    ways_.push_back(std::move(way));
  }
}

Sender::~Sender() = default;

/// Where the program has changed, the only way to the same connector will do.
Result<Sender::Way*> Sender::way_of(const Letter& letter) {
  Way* found = nullptr;
  bool is_clear = true;
  for (const std::unique_ptr<Way>& way : ways_) {
    if (!letter.target.empty() && way->mark == letter.target) {
      found = way.get();
      is_clear = true;
      break;
    }
    if (way->sink->connector != letter.connector) continue;
    is_clear = is_clear && (found == nullptr || found->mark == way->mark);
    found = way.get();
  }
  if (found == nullptr)
    return Error(ErrorCode::not_found,
                 fmt::format("the program has no sink for connector {}. Hint: replay with the program "
                             "version that produced the row",
                             letter.connector));
  if (!is_clear)
    return Error(ErrorCode::not_found,
                 fmt::format("the program has changed, and none of its sinks for connector {} matches the "
                             "row's original destination. Hint: replay with the program version that produced "
                             "the row",
                             letter.connector));
  if (found->opened) return found;
  const sema::BoundSink& sink = *found->sink;
  catalog::ConnectorSettings settings{
      .connector = sink.connector, .type = sink.type, .parameters = sink.parameters, .formats = &catalog_.formats()};
  // Brokers end a connection when another one has its name, and the program has one.
  for (auto& [name, value] : settings.parameters) {
    if (name == "client_id") value = data::Value::text(data::display(value) + "-letters");
  }
  VARPULIS_TRY(found->opened, live::open_sink(*catalog_.connector(sink.type), settings, host_));
  return found;
}

std::vector<Fate> Sender::send(const std::vector<Letter>& letters) {
  std::vector<Fate> fates(letters.size());
  std::map<Way*, std::vector<std::size_t>> chosen;
  for (std::size_t i = 0; i < letters.size(); ++i) {
    if (!letters[i].is_refused()) {
      fates[i].cause =
          "the dead letter is a malformed input record, not a rejected row, so it cannot be sent to a sink. Hint: send "
          "the corrected record as input, then remove the dead letter with `varpulis dlq drop`";
      continue;
    }
    if (const Result<Way*> way = way_of(letters[i])) chosen[*way].push_back(i);
    else fates[i].cause = way.error().message();
  }
  for (const auto& [way, indices] : chosen) send(*way, letters, indices, fates);
  return fates;
}

void Sender::send(Way& way, const std::vector<Letter>& letters, const std::vector<std::size_t>& chosen, std::vector<Fate>& fates) {
  using Outcome = catalog::SinkAnswer::Outcome;
  std::vector<std::size_t> taken;  // by the sink, which has not answered for them yet
  std::string trouble;
  std::size_t next = 0;
  while (next < chosen.size()) {
    std::string lines;
    for (std::size_t i = next; i < chosen.size(); ++i) lines += letters[chosen[i]].record + '\n';
    const Result<catalog::SinkAnswer> answer = way.opened->write({.lines = lines, .count = chosen.size() - next});
    if (!answer) {
      trouble = answer.error().message();
      break;
    }
    const std::size_t count = answer->outcome == Outcome::done ? chosen.size() - next : answer->taken;
    for (std::size_t i = 0; i < count; ++i) taken.push_back(chosen[next++]);
    way.taken += count;
    if (answer->outcome == Outcome::refused) fates[chosen[next++]].cause = answer->cause;
    if (answer->outcome != Outcome::try_again || pause_()) continue;
    trouble = add_to_hint(fmt::format("{} is not ready: {}", way.sink->connector, answer->cause),
                          "the dead letter is kept, so replay it when the destination is available");
    break;
  }
  for (; next < chosen.size(); ++next) fates[chosen[next]].cause = trouble;

  way.opened->hurry();
  std::uint64_t open = taken.size();
  for (;;) {
    const Result<std::uint64_t> durable = way.opened->make_durable();
    if (!durable) {
      trouble = durable.error().message();
      break;
    }
    open = std::min<std::uint64_t>(way.taken - std::min(way.taken, *durable), taken.size());
    if (open == 0) break;
    if (pause_()) continue;
    trouble = add_to_hint(fmt::format("{} did not respond in time{}{}", way.sink->connector,
                                      way.opened->state().empty() ? "" : ": ", way.opened->state()),
                          "the dead letter is kept, so replay it if the row did not arrive");
    break;
  }
  const std::size_t answered = taken.size() - static_cast<std::size_t>(open);
  for (std::size_t i = 0; i < taken.size(); ++i) {
    if (i < answered) fates[taken[i]].is_accepted = true;
    else fates[taken[i]].cause = trouble;
  }
  for (const catalog::Refusal& refusal : way.opened->take_refusals()) {
    const auto refused = std::ranges::find_if(taken, [&](std::size_t i) { return fates[i].is_accepted && letters[i].record == refusal.record; });
    if (refused != taken.end()) fates[*refused] = {.cause = refusal.cause};
  }
  // It may have failed for good, or still be busy with what is no longer waited for: another time it begins anew.
  if (!trouble.empty()) {
    way.opened.reset();
    way.taken = 0;
  }
}

}  // namespace varpulis::letters
