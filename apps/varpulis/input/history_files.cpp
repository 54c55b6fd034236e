#include "apps/varpulis/input/history_files.h"

#include <algorithm>

#include "apps/options/input_options.h"
#include "codec/forwarding_reader.h"
#include "input/ordering.h"

namespace varpulis::app {
namespace {

/// Measures progress in event time, because sorted and merged input has no file offset.
struct SortedHistory final : codec::ForwardingReader {
  Result<bool> read(data::EpochBuilder& builder, std::size_t positions_max) override {
    Result<bool> has_more = reader->read(builder, positions_max);
    reached = builder.clock();
    return has_more;
  }
  [[nodiscard]] std::optional<double> progress() const override {
    const auto elapsed = [this](EventTime time) {
      return static_cast<double>(time.ns) - static_cast<double>(span.first.ns);
    };
    if (elapsed(span.last) <= 0) return reader->progress();
    return std::clamp(elapsed(reached) / elapsed(span.last), 0.0, 1.0);
  }

  EventTime reached = EventTime::min();
  codec::TimeSpan span;
  std::unique_ptr<codec::EventReader> reader;
};

/// The event type of the sources if they all have the same, or empty.
std::string only_source_type(const plan::Plan& plan) {
  const auto is_same = [&](const sema::BoundSource& source) { return source.event == plan.sources.front().event; };
  return !plan.sources.empty() && std::ranges::all_of(plan.sources, is_same) ? plan.sources.front().event
                                                                             : std::string();
}

}  // namespace

std::vector<Option> with_backfill_options(std::vector<Option> own) {
  own.push_back({.name = "backfill",
                 .kind = ValueKind::file,
                 .value_name = "FILES",
                 .summary = "History to process before the live input: a file, a directory or a quoted glob. Live "
                            "events that the history covers are skipped",
                 .repeated = true});
  own.push_back(
      {.name = "backfill-alerts",
       .summary = "Send notifications for alerts from the history. By default, they are only marked and recorded"});
  return own;
}

std::string_view backfill_misuse(const Invocation& invocation) {
  if (invocation.has("backfill-alerts") && !invocation.has("backfill")) return "--backfill-alerts requires --backfill";
  if (std::ranges::count(invocation.all("backfill"), "-") > 0)
    return "--backfill cannot read standard input. Hint: save the history to a file";
  return {};
}

Result<std::unique_ptr<codec::EventReader>> open_history(const Invocation& invocation, const plan::Plan& plan,
                                                         codec::BadRecords* bad_records, const Session& session,
                                                         EventTime not_after) {
  std::vector<codec::ReaderOptions> inputs;
  for (const std::string& path : invocation.all("backfill")) {
    codec::ReaderOptions& input = inputs.emplace_back(reader_options(invocation, path));
    input.decode.time_use = "--backfill";
    use_declarations(input, plan);
    input.sql.is_partial = true;
    input.bad_records = bad_records;
    if (input.decode.event_type.empty()) input.decode.event_type = only_source_type(plan);
  }
  auto history = std::make_unique<SortedHistory>();
  const codec::OrderingOptions ordering{
      .temporary_directory = session.temporary_directory(), .span = &history->span, .not_after = not_after};
  VARPULIS_TRY(history->reader, codec::open_ordered_reader(inputs, ordering));
  if (history->span.first.ns == 0 && history->span.last.ns == 0)
    return Error(
        ErrorCode::invalid_data,
        fmt::format("the events in {} have no timestamps, so the end of the history is unknown. Hint: name the "
                    "field with --time-field",
                    inputs.front().path));
  history->forward_to(history->reader.get());
  return std::unique_ptr<codec::EventReader>(std::move(history));
}

}  // namespace varpulis::app
