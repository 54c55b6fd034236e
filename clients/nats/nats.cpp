// The part for NATS.
#include "clients/nats/nats_connection.h"
#include "clients/nats/nats_connectors.h"

namespace varpulis::clients {

varpulis_result reach_nats(const varpulis_settings* settings, const varpulis_host* host, varpulis_take_text take, void* to) {
  const Settings given(settings->settings, settings->count);
  NatsConnection connection(given, Host(*host));
  if (!connection.wrong().empty()) return detail::give(never(connection.wrong()), take, to);
  if (Outcome outcome = connection.open(); outcome.result != varpulis_fine) return detail::give(outcome, take, to);
  std::string found = "connected to " + connection.place() + (connection.user().empty() ? "" : " as " + connection.user());
  const std::string stream = given.get("stream");
  if (stream.empty()) return detail::give({.text = found}, take, to);
  jsCtx* made = nullptr;
  jsStreamInfo* info = nullptr;
  jsErrCode error = static_cast<jsErrCode>(0);
  natsStatus status = natsConnection_JetStream(&made, connection.get(), nullptr);
  const Handle<jsCtx, &jsCtx_Destroy> streams(made);
  if (status == NATS_OK) status = js_GetStreamInfo(&info, made, stream.c_str(), nullptr, &error);
  if (status != NATS_OK)
    return detail::give(
        not_now(found + ", but stream " + stream + " is not accessible: " + cause_of(status) +
                (status == NATS_NOT_FOUND
                     ? ". Hint: create the stream, or correct `stream`"
                     : ". Hint: check that JetStream is enabled and that this user may access the stream")),
        take, to);
  found += ", whose stream " + stream + " has " + std::to_string(info->State.Msgs) + " messages";
  jsStreamInfo_Destroy(info);
  return detail::give({.text = found}, take, to);
}

std::string subject_of_rows(const Settings& settings, const Host& host) { return settings.get("topic", host.connector + "-output"); }

std::string refusal_of_subject(std::string_view subject) {
  const bool has_empty_word = subject.empty() || subject.front() == '.' || subject.back() == '.' || subject.find("..") != std::string_view::npos;
  if (!has_empty_word && subject.find_first_of(" \t\r\n*>") == std::string_view::npos) return {};
  return "cannot publish to invalid subject `" + std::string(subject) +
         "`. Hint: use non-empty tokens separated by dots, without spaces, `*` or `>`";
}

}  // namespace varpulis::clients

extern "C" const varpulis_connector* varpulis_connector_4(varpulis_text type) {
  using namespace varpulis::clients;
  const std::string_view name = view(type);
  if (name == "nats_stream") return &nats_stream_connector;
  return name == "nats" ? &nats_subject_connector : nullptr;
}
