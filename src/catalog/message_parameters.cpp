#include "catalog/message_parameters.h"

#include <algorithm>

namespace varpulis::catalog {
namespace {

constexpr ConnectorParameter parameter(std::string_view name, ParameterKind kind, std::string_view summary) { return {.name = name, .kind = kind, .in_to = false, .summary = summary}; }

constexpr ConnectorParameter parameters[] = {
    parameter("format", ParameterKind::text, "The message format: {source formats}. Default: json."),
    parameter("columns", ParameterKind::names,
              "For csv and w3c: the column names, as an array or a header line. Rows have these fields, including "
              "`event_type` and `timestamp`. "
              "Default: each message starts with a header line."),
    parameter("decimal", ParameterKind::text, "For csv: the decimal separator, point or comma. Default: point."),
    parameter("records", ParameterKind::text,
              "For JSON and MessagePack: the array in each message that holds the events, such as Records[]. For XML: "
              "the path of the event "
              "elements."),
    parameter(
        "multiline", ParameterKind::boolean,
        "For logs: append lines without a time, such as stack traces, to the record before them. Default: false."),
    parameter("encoding", ParameterKind::text, "The character encoding of messages, such as latin1. Default: UTF-8."),
    parameter("type_field", ParameterKind::text,
              "Whether `event_type`, `type` and `EventID` set the event type: auto, or none to read them as ordinary "
              "fields. Default: auto, except for a declared field `type`."),
    parameter("time_field", ParameterKind::text,
              "The field that holds the event time: a name, a path, or two comma-separated fields."),
    parameter("time_format", ParameterKind::text,
              "The timestamp format, such as %d/%m/%Y %H:%M. Default: common formats are detected."),
    parameter("time_zone", ParameterKind::text,
              "The time zone of timestamps that specify none, such as Europe/Copenhagen. Default: UTC."),
    parameter("expect_every", ParameterKind::duration,
              "The longest normal pause between messages. A server or cluster reports a longer silence as a health "
              "issue. Default: learned from the source's history."),
    parameter("order", ParameterKind::text,
              "How the connector's events are ordered: time merges them with all other input by event time, and "
              "arrival processes them as they are fetched. Default: time."),
    parameter("max_wait", ParameterKind::duration,
              "How long other input waits while this connector or one of its partitions is unreachable. Default: 5m."),
    parameter("max_delay", ParameterKind::duration,
              "How long the producer may hold events back, for example to send them in batches. Idle time counts only "
              "after that. Default: 0s."),
    parameter("max_ahead", ParameterKind::duration,
              "How far a timestamp may be ahead of its arrival. A later event is a bad record. Default: 1d."),
    parameter("trust_clocks", ParameterKind::boolean,
              "Let every timestamp advance time, even one that is far ahead of the other events. Default: false."),
};

}  // namespace

void add_message_parameters(ConnectorDescriptor& descriptor) {
  const auto format = std::ranges::find(descriptor.parameters, "format", &ConnectorParameter::name);
  const bool has_format = format != descriptor.parameters.end(), writes_formats = has_format && format->in_to;
  if (has_format) format->in_from = true;  // its summary speaks of rows, too
  for (const ConnectorParameter& each : parameters) {
    const bool applies_to_rows = each.name.starts_with("time_") || each.name == "expect_every" ||
                                 each.name == "order" || each.name.starts_with("max_") || each.name == "trust_clocks";
    if ((has_format && each.name == "format") || (descriptor.gives_rows && !applies_to_rows)) continue;
    descriptor.parameters.push_back(each);
    if (each.name == "columns") descriptor.parameters.back().in_to = writes_formats;
  }
}

bool is_message_parameter(const ConnectorParameter& parameter) {
  return std::ranges::any_of(parameters, [&](const ConnectorParameter& each) {
    return each.name == parameter.name && parameter.summary.starts_with(each.summary.substr(0, each.summary.find('{')));
  });
}

}  // namespace varpulis::catalog
