// .watermark(out_of_order: d, late_to: T) and .allowed_lateness(d, late_to: T): settings of a stream, wherever they stand in it.
#include "ops/event_time/reorder.h"
#include "ops/pass_through.h"

namespace varpulis::ops {
namespace {

using namespace catalog;

constexpr Parameter late_to = {
    .name = "late_to",
    .kind = ParameterKind::name,
    .required = false,
    .named = true,
    .summary = "The event type under which late events are forwarded. Default: late events are only counted."};

std::uint64_t duration(const BoundArgument* argument) { return argument == nullptr ? 0 : argument->constant.as_duration(); }

/// The place of a setting in the pipeline does not matter, and of two of a kind the last one counts.
class EventTimeSetting : public OperatorSpec {
 public:
  explicit EventTimeSetting(const BoundCall& call) : text_(describe_call(call)) {
    if (const BoundArgument* name = call.find(late_to.name)) late_to_ = name->bare_name;
  }
  [[nodiscard]] std::unique_ptr<Operator> make() const override { return pass_through(text_)->make(); }
  [[nodiscard]] std::string describe() const override { return text_; }
  void collect_fields(FieldUse&) const override {}
  [[nodiscard]] bool configure(StreamSettings& settings) const override {
    if (!late_to_.empty()) settings.late_to = late_to_;
    set(settings);
    if (settings.event_time) {
      settings.event_time->allowed_lateness = settings.allowed_lateness;
      settings.event_time->late_to = settings.late_to;
    }
    return true;
  }

 private:
  virtual void set(StreamSettings& settings) const = 0;
  std::string text_, late_to_;
};

class Watermark final : public EventTimeSetting {
 public:
  explicit Watermark(const BoundCall& call)
      : EventTimeSetting(call),
        out_of_order_(duration(call.find("out_of_order"))),
        per_key_(duration(call.find("per_key"))) {}

 private:
  void set(StreamSettings& settings) const override {
    settings.event_time = EventTimeSettings{.out_of_order = out_of_order_, .per_key = per_key_, .reorder = reorder()};
  }
  std::uint64_t out_of_order_, per_key_;
};

class AllowedLateness final : public EventTimeSetting {
 public:
  explicit AllowedLateness(const BoundCall& call) : EventTimeSetting(call), bound_(duration(call.find("bound"))) {}

 private:
  void set(StreamSettings& settings) const override { settings.allowed_lateness = bound_; }
  std::uint64_t bound_;
};

OperatorSpecPtr bind_watermark(const BoundCall& call, Diagnostics&) { return std::make_shared<Watermark>(call); }
OperatorSpecPtr bind_allowed_lateness(const BoundCall& call, Diagnostics&) { return std::make_shared<AllowedLateness>(call); }

}  // namespace

OperatorDescriptor watermark_operator() {
  return {
      .name = "watermark",
      .topic = OperatorTopic::running,
      .parameters = {{.name = "out_of_order",
                      .kind = ParameterKind::duration,
                      .required = false,
                      .named = true,
                      .summary = "The maximum delay of out-of-order events. Default: 0."},
                     late_to,
                     {.name = "per_key",
                      .kind = ParameterKind::duration,
                      .required = false,
                      .named = true,
                      .summary =
                          "Gives each key of a partitioned pattern or time window its own time, which follows the "
                          "key's events and trails the watermark by at most this duration. Default: all keys "
                          "share the watermark."}},
      .summary = "Processes the stream in event time, waiting up to a bound for out-of-order events.",
      .details =
          "The watermark is the minimum, over the stream's direct inputs, of the largest timestamp seen minus the "
          "bound. Time windows are "
          "then aligned to the Unix epoch and close when the watermark reaches their end. Order-dependent operators "
          "receive events in "
          "timestamp order, once the watermark reaches them. Older events are late: they are counted and, with "
          "`late_to:`, forwarded under "
          "that type.",
      .example =
          "stream Totals = Order .watermark(out_of_order: 10s) .window(1m)"
          " .aggregate(total: sum(amount)) .emit(total: total)",
      .example_input = R"(
          @50s Order {amount: 20}
          @65s Order {amount: 5}
          @58s Order {amount: 30}
          @70s Order {amount: 1}
      )",
      .traits = {.setting = true},
      .bind = &bind_watermark,
  };
}

OperatorDescriptor allowed_lateness_operator() {
  return {
      .name = "allowed_lateness",
      .topic = OperatorTopic::running,
      .parameters = {{.name = "bound",
                      .kind = ParameterKind::duration,
                      .summary = "How much older than the watermark an event may be."},
                     late_to},
      .summary = "Under `.watermark`: admits events that are older than the watermark, up to a bound.",
      .details =
          "Admitted events enter windows that are still open and pass through other operators immediately. Closed "
          "windows are not corrected.",
      .example =
          "stream Totals = Order .watermark(out_of_order: 5s) .allowed_lateness(10s) .window(1m)"
          " .aggregate(total: sum(amount)) .emit(total: total)",
      .example_input = R"(
          @30s Order {amount: 20}
          @50s Order {amount: 5}
          @38s Order {amount: 30}
          @70s Order {amount: 1}
      )",
      .traits = {.setting = true},
      .bind = &bind_allowed_lateness,
  };
}

}  // namespace varpulis::ops
