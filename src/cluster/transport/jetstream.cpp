#include "cluster/transport/jetstream.h"

#include <nlohmann/json.hpp>

#include <charconv>
#include <deque>

#include "base/base64.h"
#include "cluster/transport/json_fields.h"
#include "net/post_and_wait.h"

namespace varpulis::cluster {
namespace {

using Reply = NatsClient::Reply;
using JsonValue = nlohmann::json;

constexpr std::chrono::milliseconds unknown_delay{100};
constexpr std::size_t read_messages_max = 2'000, read_bytes_max = std::size_t{1} << 20U;
// Per connection. nats-server drops a client that has 64 MiB pending, and acknowledgements wait behind those bytes.
constexpr std::size_t reads_in_flight_max = 4;
constexpr std::size_t published_bytes_max = std::size_t{512} << 10U, message_overhead = 1024;

// What JetStream says in `err_code`.
constexpr std::uint64_t no_placement = 10'005, no_leader = 10'008, no_message = 10'037, no_storage = 10'047,
                        name_in_use = 10'058, no_stream = 10'059, wrong_sequence = 10'071, not_stored = 10'077;

std::uint64_t count_in(const JsonValue& object, const char* name) {
  const JsonValue& value = member_of(object, name);
  return value.is_number_unsigned() ? value.get<std::uint64_t>() : 0;
}

/// An answer of the interface of JetStream.
struct Said {
  JsonValue json;
  std::uint64_t code = 0;

  [[nodiscard]] Error error() const {
    return {ErrorCode::unavailable,
            fmt::format("JetStream error: {} ({})", text_in(member_of(json, "error"), "description"), code)};
  }
  [[nodiscard]] Result<void> outcome() const { return code == 0 ? Result<void>() : error(); }
};

std::vector<JetStream::Replica> followers_in(const JsonValue& group) {
  std::vector<JetStream::Replica> followers;
  for (const JsonValue& each : member_of(group, "replicas")) {
    followers.push_back({.name = text_in(each, "name"),
                         .id = text_in(each, "peer"),
                         .is_current = member_of(each, "current") == true,
                         .is_pending = member_of(each, "pending") == true,
                         .lag = count_in(each, "lag"),
                         .silence = static_cast<std::int64_t>(count_in(each, "active"))});
  }
  return followers;
}

}  // namespace

std::string JetStream::Kind::stream_name() const {
  return number == 0 ? std::string(name) : fmt::format("{}_{}", name, number);
}

std::string JetStream::Kind::stored_subject(std::string_view subject) const {
  if (number == 0) return std::string(subject);
  const std::size_t second = subject.find('.') + 1;
  return fmt::format("{}{}.{}", subject.substr(0, second), number, subject.substr(second));
}

std::string JetStream::Kind::plain_subject(std::string_view stored) const {
  if (number == 0) return std::string(stored);
  const std::size_t second = stored.find('.') + 1;
  return std::string(stored.substr(0, second)).append(stored.substr(stored.find('.', second) + 1));
}

/// Of the network thread.
struct JetStream::Work : std::enable_shared_from_this<Work> {
  explicit Work(net::Loop& given_loop) : loop(given_loop) {}

  void request(std::string subject, std::string headers, std::string body, NatsClient::Hear hear) {
    loop.post([own = shared_from_this(), subject = std::move(subject), headers = std::move(headers),
               body = std::move(body), hear = std::move(hear)]() mutable {
      if (own->client) own->client->request(subject, headers, body, std::move(hear));
      else hear(Error(ErrorCode::cancelled, "this node is shutting down. Hint: retry after it has restarted"));
    });
  }

  struct Read {
    std::string subject, body;
    NatsClient::Hear hear;
  };

  /// Like request(), for one with large replies. Any thread.
  void queue_read(std::string subject, std::string body, NatsClient::Hear hear) {
    loop.post([own = shared_from_this(), read = Read{std::move(subject), std::move(body), std::move(hear)}] {
      own->queued_reads.push_back(read);
      own->start_read();
    });
  }
  void start_read() {
    if (!client)
      return fail_queued_reads(
          Error(ErrorCode::cancelled, "this node is shutting down. Hint: retry after it has restarted"));
    if (queued_reads.empty() || reads_in_flight == reads_in_flight_max) return;
    Read read = std::move(queued_reads.front());
    queued_reads.pop_front();
    ++reads_in_flight;
    client->request(read.subject, {}, read.body, [this, hear = std::move(read.hear)](const Result<Reply>& reply) {
      if (!hear(reply)) return false;
      --reads_in_flight;
      // During an outage the queued reads would time out one after the other.
      if (reply) start_read();
      else fail_queued_reads(reply.error());
      return true;
    });
  }
  void fail_queued_reads(const Error& error) {
    for (const Read& each : std::exchange(queued_reads, {})) each.hear(error);
  }

  /// `read` makes the result of what JetStream has said.
  template <typename T>
  void ask(std::string subject, std::string headers, std::string body, std::function<Result<T>(const Said&)> read,
           Done<T> done) {
    request(std::move(subject), std::move(headers), std::move(body),
            [this, read = std::move(read), done = std::move(done)](const Result<Reply>& reply) {
              Said said{.json = reply ? JsonValue::parse(reply->body, nullptr, false) : JsonValue()};
              said.code = count_in(member_of(said.json, "error"), "err_code");
              if (client) client->note_answer(said.json.is_object() && said.code != no_leader);
              if (!reply) return done(reply.error()), true;
              answer<T>(said.json.is_object() ? read(said) : no_responder(), done);
              return true;
            });
  }

  [[nodiscard]] static Error no_responder() {
    return {ErrorCode::unavailable,
            "no NATS server is currently serving the stream. Hint: check with `varpulis cluster status` that a "
            "majority of the JetStream servers is running"};
  }

  /// See Stream for why an unknown outcome waits.
  template <typename T>
  void answer(Result<T> result, const Done<T>& done) {
    const bool waits = !result && (result.error().code() == ErrorCode::unavailable ||
                                   result.error().code() == ErrorCode::limit_exceeded);
    if (!waits) return done(std::move(result));
    if (!timer) timer.emplace(loop);
    if (delayed.empty()) timer->start(unknown_delay, [this] { give_delayed(); });
    delayed.emplace_back([error = result.error(), done] { done(error); });
  }
  void give_delayed() {
    for (const auto& give : std::exchange(delayed, {})) give();
  }

  net::Loop& loop;
  std::unique_ptr<NatsClient> client;  // null: it is closed
  std::optional<net::Timer> timer;
  std::vector<std::function<void()>> delayed;
  std::deque<Read> queued_reads;
  std::size_t reads_in_flight = 0;
};

JetStream::JetStream(net::Loop& loop, std::vector<NatsServer> servers, std::string inbox, Kind kind)
    : loop_(loop), kind_(kind), work_(std::make_shared<Work>(loop)) {
  net::post_and_wait(loop, [&] {
    work_->client = std::make_unique<NatsClient>(loop, std::move(servers), std::move(inbox));
    health_ = work_->client->health();
  });
}

void JetStream::close() {
  // The second time behind the requests that the answers have made.
  for (int round = 0; round < 2; ++round) {
    net::post_and_wait(loop_, [&] {
      work_->client.reset();
      work_->timer.reset();
      work_->give_delayed();
    });
  }
}

void JetStream::set_servers(std::vector<NatsServer> servers) {
  loop_.post([work = work_, servers = std::move(servers)] {
    if (work->client) work->client->set_servers(servers);
  });
}

std::string JetStream::api(std::string_view what) const {
  return fmt::format("$JS.API.{}.{}", what, kind_.stream_name());
}

std::size_t JetStream::payload_bytes_max() const {
  return std::clamp<std::size_t>(health_->payload_bytes_max, 2 * message_overhead, published_bytes_max) -
         message_overhead;
}

void JetStream::publish(const Publication& publication, Done<std::uint64_t> done) {
  // Never Nats-Expected-Last-Msg-Id: one wrong value stops the stream for good.
  std::string headers = fmt::format(
      "Nats-Msg-Id: {}\r\nNats-Expected-Last-Subject-Sequence: {}\r\nNats-Expected-Last-Subject-Sequence-Subject: "
      "{}\r\n",
      publication.id, publication.expected, kind_.stored_subject(publication.expected_subject));
  const auto read = [](const Said& said) -> Result<std::uint64_t> {
    if (said.code == wrong_sequence) return Error(ErrorCode::already_exists, said.error().message());
    if (said.code == not_stored && said.error().message().find("maximum bytes") != std::string::npos)
      return Error(ErrorCode::limit_exceeded, said.error().message());
    if (said.code != 0 || count_in(said.json, "seq") == 0) return said.error();
    return count_in(said.json, "seq");
  };
  work_->ask<std::uint64_t>(kind_.stored_subject(publication.subject), std::move(headers), publication.bytes, read,
                            std::move(done));
}

void JetStream::last(const std::string& subject, Done<std::optional<Message>> done) {
  const auto read = [subject](const Said& said) -> Result<std::optional<Message>> {
    if (said.code == no_message) return std::optional<Message>();
    const JsonValue& message = member_of(said.json, "message");
    if (count_in(message, "seq") == 0) return said.error();
    return std::optional(Message{.sequence = count_in(message, "seq"),
                                 .subject = subject,
                                 .bytes = from_base64(text_in(message, "data"), {}).value_or("")});
  };
  work_->ask<std::optional<Message>>(api("STREAM.MSG.GET"), {},
                                     JsonValue{{"last_by_subj", kind_.stored_subject(subject)}}.dump(), read,
                                     std::move(done));
}

void JetStream::read(const std::string& prefix, std::uint64_t from, Done<std::vector<Message>> done) {
  read_matching(prefix + "*", from, std::move(done));
}

void JetStream::read_matching(const std::string& subjects, std::uint64_t from, Done<std::vector<Message>> done) {
  constexpr int end_of_batch = 204, none_found = 404;
  const JsonValue asked{{"seq", from},
                        {"next_by_subj", kind_.stored_subject(subjects)},
                        {"batch", read_messages_max},
                        {"max_bytes", read_bytes_max}};
  const auto messages = std::make_shared<std::vector<Message>>();
  work_->queue_read(api("DIRECT.GET"), asked.dump(),
                    [work = work_.get(), kind = kind_, messages, done = std::move(done)](const Result<Reply>& reply) {
                      if (!reply) return done(reply.error()), true;
                      if (reply->status == 0) {
                        const std::string_view digits = reply->header("Nats-Sequence");
                        Message& message =
                            messages->emplace_back(Message{.subject = kind.plain_subject(reply->header("Nats-Subject")),
                                                           .bytes = std::string(reply->body)});
                        std::from_chars(digits.data(), digits.data() + digits.size(), message.sequence);
                        return false;
                      }
                      if (reply->status == end_of_batch || reply->status == none_found) done(std::move(*messages));
                      else work->answer<std::vector<Message>>(Work::no_responder(), done);
                      return true;
                    });
}

void JetStream::purge(const std::string& subject, std::uint64_t below, Done<void> done) {
  work_->ask<void>(api("STREAM.PURGE"), {}, JsonValue{{"filter", kind_.stored_subject(subject)}, {"seq", below}}.dump(),
                   &Said::outcome, std::move(done));
}

void JetStream::set_up(const Settings& settings, Done<void> done) {
  const std::string stream = JsonValue{
      {"name", kind_.stream_name()},
      {"subjects", JsonValue::array({kind_.stored_subject(kind_.subjects)})},
      {"storage", "file"},
      {"retention", "limits"},
      {"discard", "new"},
      {"max_bytes", settings.bytes_max},
      {"num_replicas", settings.replicas},
      {"duplicate_window", duplicate_window},
      {"allow_direct", true}}.dump();
  const auto read = [](const Said& said) -> Result<void> {
    const std::string message = said.error().message();
    // A cluster uses one code for all reasons why it cannot place the replicas.
    if (said.code == no_storage ||
        (said.code == no_placement && message.find("insufficient storage") != std::string::npos))
      return Error(ErrorCode::limit_exceeded, message);
    return said.code == name_in_use ? Error(ErrorCode::already_exists, {}) : said.outcome();
  };
  work_->ask<void>(api("STREAM.CREATE"), {}, stream, read,
                   [work = work_.get(), update = api("STREAM.UPDATE"), stream, read,
                    done = std::move(done)](const Result<void>& made) {
                     if (made || made.error().code() != ErrorCode::already_exists) return done(made);
                     work->ask<void>(update, {}, stream, read, done);
                   });
}

void JetStream::measure(Done<Measures> done) {
  const auto read = [](const Said& said) -> Result<Measures> {
    if (said.code != 0)
      return said.code == no_stream ? Error(ErrorCode::not_found, said.error().message()) : said.error();
    const JsonValue& group = member_of(said.json, "cluster");
    if (!member_of(group, "replicas").empty() && text_in(group, "leader").empty())
      return Error(ErrorCode::unavailable,
                   "the JetStream servers have no leader. Hint: a majority of them must be running and connected");
    const JsonValue& config = member_of(said.json, "config");
    return Measures{
        .bytes = count_in(member_of(said.json, "state"), "bytes"),
        .followers = followers_in(group),
        .leader = text_in(group, "leader"),
        .settings = {.bytes_max = count_in(config, "max_bytes"), .replicas = count_in(config, "num_replicas")}};
  };
  work_->ask<Measures>(api("STREAM.INFO"), {}, {}, read, std::move(done));
}

void JetStream::move_leader(const std::string& server, Done<void> done) {
  JsonValue request;
  request["placement"]["preferred"] = server;
  work_->ask<void>(api("STREAM.LEADER.STEPDOWN"), {}, request.dump(), &Said::outcome, std::move(done));
}

void JetStream::list_followers(Done<std::vector<Replica>> done) {
  const auto read = [](const Said& said) -> Result<std::vector<Replica>> {
    return followers_in(member_of(member_of(said.json, "data"), "meta_cluster"));
  };
  work_->ask<std::vector<Replica>>("$SYS.REQ.SERVER.PING.JSZ", {}, R"({"leader_only": true})", read, std::move(done));
}

void JetStream::check_server(const std::string& name, std::string_view stream, Done<void> done) {
  const auto read = [](const Said& said) -> Result<void> {
    const JsonValue& health = member_of(said.json, "data");
    if (text_in(health, "status") == "ok") return {};
    return health.is_object()
               ? Error(ErrorCode::unavailable, text_in(health, "status") + ": " + text_in(health, "error"))
               : said.error();
  };
  const JsonValue query{{"server_name", name}, {"account", stream.empty() ? "" : "$G"}, {"stream", stream}};
  work_->ask<void>("$SYS.REQ.SERVER.PING.HEALTHZ", {}, query.dump(), read, std::move(done));
}

void JetStream::remove_server(const std::string& id, Done<void> done) {
  work_->ask<void>("$JS.API.SERVER.REMOVE", {}, JsonValue{{"peer_id", id}}.dump(), &Said::outcome, std::move(done));
}

}  // namespace varpulis::cluster
