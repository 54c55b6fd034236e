// `/ws`: questions, events and results over one connection. The messages are those that existing clients know; each has the members that one or the
// other of them reads.

#include <algorithm>

#include "base/hinted_message.h"
#include "base/json_writer.h"
#include "cluster/wire.h"
#include "os/resources.h"
#include "server/body.h"
#include "server/callers.h"
#include "server/routes/handlers.h"
#include "server/services.h"
#include "server/socket_event.h"

namespace varpulis::server {
namespace {

JsonObject message(std::string_view type) { return JsonObject().set("type", type); }

std::string joined(std::initializer_list<std::string_view> parts) {
  std::size_t size = 0;
  for (const std::string_view part : parts) size += part.size();
  std::string text;
  text.reserve(size);
  for (const std::string_view part : parts) text += part;
  return text;
}

/// One client. Its messages come on the network thread.
class Conversation final : public std::enable_shared_from_this<Conversation> {
 public:
  Conversation(Services& services, CallPtr call) : services_(services), call_(std::move(call)) {}
  /// For one message that a worker has relayed. The reply becomes the response to `relay`.
  Conversation(Services& services, CallPtr client, CallPtr relay, const RelayedMessage& relayed)
      : services_(services),
        call_(std::move(client)),
        relay_(std::move(relay)),
        answer_time_(relayed.answer_time),
        answers_(relayed.answers) {}

  void begin() {
    subscription_ = services_.gateway.follow(call_->caller.tenant, {},
                                             [weak = weak_from_this()](const hosting::ResultsPtr& results) {
                                               if (const std::shared_ptr<Conversation> own = weak.lock())
                                                 own->show(*results);
                                             });
  }
  void end() { subscription_ = {}; }

  void hear(std::string_view text) {
    // Only the leader can hold and forward the events of a pipeline that moves to another server.
    if (services_.relay_message && (relays_all_ || has_leaving_pipeline())) {
      relays_all_ = true;
      return ask_leader(text);
    }
    if (std::optional<SocketEvent> event = plain_socket_event(text)) return inject(std::move(*event));
    const Result<Body> body = Body::parse(text);
    const Result<std::string> type = body ? body->text("type") : Result<std::string>(body.error());
    if (!type) return fail(type.error().message());
    if (services_.relay_message && (*type == "load_file" || *type == "get_streams" || *type == "get_metrics"))
      return ask_leader(text);
    if (*type == "load_file") return load(*body);
    if (*type == "inject_event") return inject(socket_event_of(*body));
    if (*type == "get_streams") return say_streams();
    if (*type == "get_metrics") return say_metrics();
    if (*type == "subscribe" || *type == "unsubscribe") return say(message(*type + "d").set_json("topics", body->json("topics").empty() ? "[]" : body->json("topics")));
    fail(
        fmt::format("unknown message type `{}`: expected load_file, inject_event, get_streams, get_metrics, subscribe "
                    "or unsubscribe",
                    *type));
  }

 private:
  [[nodiscard]] bool has_leaving_pipeline() const {
    return std::ranges::any_of(services_.directory.moves(call_->caller.tenant),
                               [](const auto& move) { return move->state == tenancy::Move::State::leaving; });
  }
  void ask_leader(std::string_view text) {
    constexpr std::size_t relayed_bytes_max = std::size_t{16} << 20U;
    if (relayed_bytes_ >= relayed_bytes_max)
      return fail("too many messages are waiting for the leader. Hint: wait for their replies");
    relayed_bytes_ += sizeof(std::string) + text.size();
    relayed_.emplace_back(text);
    if (relayed_.size() == 1) relay_next();
  }
  void relay_next() {
    const RelayedMessage next{.key_id = call_->caller.key_id,
                              .peer = call_->peer,
                              .request_id = call_->request_id,
                              .text = relayed_.front(),
                              .answer_time = answer_time_,
                              .answers = answers_};
    services_.relay_message(next, [weak = weak_from_this()](Result<std::string> reply) {
      const std::shared_ptr<Conversation> own = weak.lock();
      if (!own) return;
      if (reply) own->say(std::move(*reply));
      else
        own->fail(with_default_hint(fmt::format("this message needs the leader: {}", reply.error().message()),
                                    "retry later"));
      own->finish_relay();
    });
  }
  void finish_relay() {
    relayed_bytes_ -= sizeof(std::string) + relayed_.front().size();
    relayed_.pop_front();
    if (!relayed_.empty() && (!relays_all_ || has_leaving_pipeline())) return relay_next();
    relays_all_ = false;
    relayed_bytes_ = 0;
    for (const std::string& text : std::exchange(relayed_, {})) hear(text);
  }

  void say(std::string text) {
    if (relay_) return relay_->answer_bytes(std::move(text));
    if (!call_->client->send(call_->number, std::move(text))) ++skipped_;
  }
  void say(const JsonObject& text) { say(text.text()); }
  void fail(std::string_view why) { say(message("error").set("message", why)); }
  void deny(tenancy::Right needed) {
    say(message("error")
            .set("message", "Insufficient permissions for this operation")
            .set("hint", permission_hint(needed, call_->caller.rights)));
  }

  struct Running {
    std::shared_ptr<const tenancy::Program> program;
    hosting::Status status;
  };
  [[nodiscard]] std::vector<Running> programs() const {
    std::vector<Running> running;
    for (const std::shared_ptr<const tenancy::Program>& program : services_.directory.programs(call_->caller.tenant)) {
      std::optional<hosting::Status> status = services_.gateway.status(program->id);
      if (!program->is_stopped && status && status->is_active())
        running.push_back({.program = program, .status = std::move(*status)});
    }
    return running;
  }

  void fail_without_programs() {
    for (const std::shared_ptr<const tenancy::Program>& program : services_.directory.programs(call_->caller.tenant)) {
      if (program->is_stopped)
        return say(message("error").set("message", paused_text(*program)).set("code", "pipeline_paused"));
    }
    say(message("error")
            .set("message", "No engine loaded. Load a .vpl file first.")
            .set("hint",
                 "no pipeline is running; deploy one with `varpulis deploy FILE`, or send a `load_file` message"));
  }

  void show(const hosting::Results& results) {
    if (results.kind == hosting::Results::Kind::note) return;
    if (results.kind == hosting::Results::Kind::skipped) skipped_ += results.count;
    if (const std::uint64_t skipped = skipped_.exchange(0); skipped > 0) say(message("warning").set("message", fmt::format("skipped {} events", skipped)));
    for (std::string_view rest = results.text; !rest.empty();) {
      const std::string_view line = rest.substr(0, rest.find('\n'));
      rest.remove_prefix(std::min(rest.size(), line.size() + 1));
      if (results.kind == hosting::Results::Kind::alert) say(alert_message(results.program, line));
      else say(joined({R"({"type": "output_event", )", line.substr(1)}));
    }
  }

  /// `line` has `stream`, `timestamp`, `message` and possibly `severity`. Editors also read `alert_type` and `data`, consoles `title` and `source`.
  [[nodiscard]] std::string alert_message(const std::string& program_id, std::string_view line) {
    const Result<Body> alert = Body::parse(line);
    const std::string stream = alert ? alert->json("stream") : "\"\"";
    const std::shared_ptr<const tenancy::Program> program = services_.directory.program(program_id);
    JsonObject text = message("alert")
                          .set("id", fmt::format("{}-{}", program_id, ++alerts_))
                          .set_json("alert_type", stream)
                          .set_json("title", stream);
    // Released clients expect this value where the program gives none.
    if (alert && alert->json("severity").empty()) text.set("severity", "warning");
    text.set("source", program ? program->name : program_id).set_json("data", "{}");
    return fmt::format("{}, {}", text.text().substr(0, text.text().size() - 1), line.substr(1));
  }

  void load(const Body& body) {
    const Result<std::string> path = body.text("path");
    if (!path) return fail(path.error().message());
    if (!call_->caller.rights.has(tenancy::Right::deploy)) return deny(tenancy::Right::deploy);
    const bool is_taken = services_.work.try_add(call_->caller.tenant, [own = shared_from_this(), path = *path] {
      own->services_.load_file(own->call_->caller.tenant, path, [own, path](const Result<Programs::Deployed>& loaded) {
        JsonObject answer =
            message("load_result").set("success", loaded.ok()).set("streams_loaded", loaded ? loaded->streams : 0);
        if (loaded) answer.set_json("error", "null");
        else answer.set("error", loaded.error().message());
        if (loaded && loaded->changes) loaded->changes->add_to(answer);
        tenancy::AuditEntry entry = entry_of(*own->call_, "pipeline_deploy", path);
        if (!loaded) {
          entry.outcome = loaded.error().code() == ErrorCode::permission_denied ? tenancy::AuditEntry::Outcome::denied
                                                                                : tenancy::AuditEntry::Outcome::failure;
          entry.detail = loaded.error().message();
        }
        own->services_.audit.add(
            std::move(entry), [own, answer] { own->say(answer); },
            [own](const std::string& sentence) { own->fail(sentence); });
      });
    });
    if (!is_taken) fail("the server is busy. Hint: retry in a few seconds");
  }

  /// An event that goes to all programs of the tenant.
  struct Injection {
    std::shared_ptr<Conversation> conversation;
    std::string type;  // as JSON
    std::int64_t begun = 0;
    std::atomic<std::size_t> left = 0;  // programs that have not answered
    std::atomic<bool> is_fine = true;
  };

  void inject(Result<SocketEvent> event) {
    if (!event) return fail(event.error().message());
    if (!call_->caller.rights.has(tenancy::Right::inject)) return deny(tenancy::Right::inject);
    std::vector<Running> running = programs();
    if (running.empty()) return fail_without_programs();
    // Such pipelines reject events, which is an error only if no other pipeline takes them.
    const auto is_by_source = [](const Running& each) {
      return each.program->partitioning.has_stateful_tasks && !each.program->partitioning.is_hashed;
    };
    if (!std::ranges::all_of(running, is_by_source)) std::erase_if(running, is_by_source);
    const Quotas::Answer quota = services_.quotas.take(call_->caller.tenant, running.size());
    if (quota.refusal) return say(message("error").set("message", quota.refusal->sentence).set("code", quota.refusal->code).set("retry_after", quota.refusal->retry_after_s));
    const auto injection = std::make_shared<Injection>();
    injection->conversation = shared_from_this();
    injection->type = std::move(event->type);
    injection->begun = services_.clock.now();
    injection->left = running.size();
    const auto done = [injection](const Result<hosting::Taken>& answer) {
      injection->conversation->note(*injection, answer);
    };
    for (const Running& each : running)
      services_.detours.take(each.program->id, {event->text}, {}, done, call_->client->lend());
  }

  void note(Injection& injection, const Result<hosting::Taken>& answer) {
    if (!answer || answer->bad_records > 0) injection.is_fine = false;
    answer_time_ += services_.clock.now() - injection.begun;
    ++answers_;
    if (--injection.left > 0) return;
    say(joined({R"({"type": "event_injected", "event_type": )", injection.type,
                injection.is_fine ? R"(, "success": true})" : R"(, "success": false})"}));
  }

  /// Of the server, in seconds.
  [[nodiscard]] double uptime() const { return static_cast<double>(services_.clock.now() - services_.started_at) / static_cast<double>(ns_per_s); }

  void say_streams() {
    JsonList data, streams;
    for (const Running& each : programs()) {
      for (const std::string& name : *each.status.streams) {
        const double rate = static_cast<double>(each.status.events) / std::max(uptime(), 1.0);
        data.add(JsonObject()
                     .set("name", name)
                     .set("source", each.program->name)
                     .set_json("operations", "[]")
                     .set("events_per_second", rate)
                     .set("status", "active"));
        streams.add(JsonObject()
                        .set("id", fmt::format("{}/{}", each.program->id, name))
                        .set("name", name)
                        .set("event_count", each.status.events));
      }
    }
    say(message("streams").set_json("data", data.text()).set_json("streams", streams.text()));
  }

  void say_metrics() {
    std::uint64_t events = 0, outputs = 0, streams = 0, errors = 0;
    for (const Running& each : programs()) {
      events += each.status.events;
      outputs += each.status.outputs;
      streams += each.status.streams->size();
      errors += each.status.bad_records;
    }
    const double seconds = std::max(uptime(), 1e-3);
    const os::ProcessUsage use = os::process_usage();
    const JsonObject data = JsonObject()
                                .set("events_processed", events)
                                .set("events_emitted", outputs)
                                .set("errors", errors)
                                .set("active_streams", streams)
                                .set("uptime_secs", seconds)
                                .set("throughput_eps", static_cast<double>(events) / seconds)
                                .set("avg_latency_ms", static_cast<double>(answer_time_) / static_cast<double>(std::max<std::int64_t>(answers_, 1) * ns_per_ms));
    say(message("metrics")
            .set("events_processed", events)
            .set("output_events_emitted", outputs)
            .set("alerts_generated", outputs)
            .set("active_streams", streams)
            .set("uptime", seconds)
            .set("memory_usage", use.peak_resident_bytes.value_or(0))
            .set("cpu_usage", 100 * use.cpu_seconds.value_or(0) / seconds)
            .set("data", data));
  }

  Services& services_;
  const CallPtr call_;
  const CallPtr relay_;              // null: the client is connected to this process
  std::deque<std::string> relayed_;  // for the leader, one at a time
  std::size_t relayed_bytes_ = 0;
  bool relays_all_ = false;  // relayed_ may contain events, which later ones must not overtake
  hosting::ResultFeed::Subscription subscription_;
  std::atomic<std::uint64_t> skipped_ = 0, alerts_ = 0;
  std::atomic<std::int64_t> answer_time_ = 0, answers_ = 0;  // how long events of this client took, in ns
};

}  // namespace

void answer_relayed_message(Services& services, const CallPtr& call) {
  const Result<RelayedMessage> relayed = cluster::wire_value<RelayedMessage>(call->body);
  if (!relayed) return call->refuse(relayed.error());
  const auto client = std::make_shared<Call>();
  client->client = call->client;
  client->peer = relayed->peer;
  client->request_id = relayed->request_id;
  if (const auto key = services.directory.key(relayed->key_id); key && key->revoked_at == 0)
    client->caller = {.key_id = key->id, .tenant = key->tenant, .name = key->name, .rights = key->rights};
  else if (relayed->key_id.empty())
    client->caller = {.key_id = {}, .tenant = services.anonymous_tenant, .name = {}, .rights = tenancy::Rights::all()};
  if (client->caller.tenant.empty())
    return call->answer_bytes(message("error").set("message", "Invalid API key").text());
  std::make_shared<Conversation>(services, client, call, *relayed)->hear(relayed->text);
}

void open_socket(Services& services, const CallPtr& call) {
  if (!call->is_upgrade)
    return call->refuse(426, "upgrade_required",
                        "this route requires a WebSocket upgrade. Hint: connect with a WebSocket client",
                        "Upgrade: websocket\r\n");
  const auto conversation = std::make_shared<Conversation>(services, call);
  const std::string headers = call->protocol.empty() ? std::string() : fmt::format("Sec-WebSocket-Protocol: {}\r\n", call->protocol);
  call->client->open_socket(*call, headers, [conversation](std::string_view text) { conversation->hear(text); }, [conversation] { conversation->end(); });
  conversation->begin();
}

}  // namespace varpulis::server
