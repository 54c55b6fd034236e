// slack: messages in a channel, through an incoming webhook.
#include "connect/http_sink.h"
#include "connect/loaded_lookup.h"
#include "connect/note.h"
#include "connect/parameters.h"
#include "connect/reach.h"
#include "data/text.h"

namespace varpulis::connect {
namespace {

using catalog::ConnectorSettings;

/// The same as for a connector of type http.
ConnectorSettings as_http(ConnectorSettings settings) {
  for (auto& [name, value] : settings.parameters) {
    if (name == "webhook_url") name = "url";
  }
  return settings;
}

/// Three characters mean something to the server.
std::string escaped(std::string_view text) {
  std::string result;
  for (const char c : text) {
    if (c == '&') result += "&amp;";
    else if (c == '<') result += "&lt;";
    else if (c == '>') result += "&gt;";
    else result += c;
  }
  return result;
}

void append_messages(const data::Rows& rows, std::size_t begin, std::size_t count, std::string& lines) {
  for (std::size_t i = begin; i < begin + count; ++i) {
    lines += R"({"text": )";
    data::append_json_text(lines, escaped(note_of(rows, i).text));
    lines += "}\n";
  }
}

constexpr catalog::SinkSupport sinks = {
    .target = [](const ConnectorSettings& settings) { return target_of_http(as_http(settings)); },
    .open = [](const ConnectorSettings& settings, const catalog::SinkHost& host) { return open_http_sink(as_http(settings), host, &append_messages); },
    .batch_bytes = 0,
    .tells_people = true,
};

}  // namespace

using catalog::ParameterKind;

catalog::ConnectorDescriptor slack_connector() {
  return {
      .name = "slack",
      .parameters = {required(secret(
                         "webhook_url",
                         "Incoming webhook URL of Slack or a compatible service, such as Mattermost or Rocket.Chat.")),
                     setting("timeout", ParameterKind::duration, "Response timeout. Default: 5 seconds."),
                     names_file(setting("ca_file", ParameterKind::text,
                                        "File of trusted CA certificates. Default: the system trust store."))},
      .summary = "Posts the `text` field of each row, or all fields, to a Slack, Mattermost or Rocket.Chat channel.",
      .example = "connector Channel = slack(webhook_url: \"${env:SLACK_WEBHOOK}\")",
      .is_source = false,
      .sinks = &sinks,
      .test = [](const ConnectorSettings& settings,
                 catalog::ConnectorUse use) { return reach_url(as_http(settings), use); },
  };
}

}  // namespace varpulis::connect
