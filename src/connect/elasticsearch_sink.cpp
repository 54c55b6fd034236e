#include "connect/elasticsearch_sink.h"

#include <algorithm>

#include "codec/bad_record.h"
#include "codec/json_answer.h"
#include "connect/http_exchange.h"
#include "connect/http_settings.h"
#include "connect/loaded_connector.h"
#include "connect/loaded_lookup.h"
#include "connect/loaded_sink.h"
#include "connect/own_client.h"
#include "data/text.h"

namespace varpulis::connect {
namespace {

constexpr std::int64_t timeout_ms = 30'000;
constexpr std::size_t request_bytes_max = std::size_t{10} << 20U, unanswered_bytes_min = std::size_t{64} << 10U;
constexpr std::string_view usual_url = "http://localhost:9200";

/// The server alone: in requests of other types a topic is part of the path.
Result<HttpPeer> server_of(catalog::ConnectorSettings settings) {
  std::erase_if(settings.parameters, [](const auto& each) { return each.first == "topic"; });
  return http_peer(settings);
}

/// The index, with the date of the row for `{yyyy}`, `{MM}` and `{dd}`. `row` is a JSON object as codec::make_json_lines_writer() has it.
std::string index_of(std::string_view pattern, std::string_view row) {
  constexpr std::string_view name = "timestamp\": \"";
  const std::size_t time = row.find(name);
  const std::string_view date = time == std::string_view::npos ? std::string_view("1970-01-01") : row.substr(time + name.size(), 10);
  std::string index(pattern);
  for (const auto& [mark, part] : {std::pair(std::string_view("{yyyy}"), date.substr(0, 4)), std::pair(std::string_view("{MM}"), date.substr(5, 2)), std::pair(std::string_view("{dd}"), date.substr(8, 2))}) {
    for (std::size_t at = index.find(mark); at != std::string::npos; at = index.find(mark, at)) index.replace(at, mark.size(), part);
  }
  return index;
}

const data::Value* member(const data::Value* value, std::string_view name) { return value == nullptr || value->kind() != data::Kind::map ? nullptr : value->as_map().find(name); }

class Documents {
 public:
  Documents(HttpPeer peer, std::int64_t timeout) : server_(peer.server.text()), exchange_(std::move(peer.server), std::chrono::milliseconds(timeout)) {
    peer.headers.set("Content-Type", "application/x-ndjson");
    std::string path = peer.target;
    while (path.ends_with('/')) path.pop_back();
    head_ = Secret(fmt::format("POST {}/_bulk HTTP/1.1\r\n{}", path, peer.headers.text()));
  }

  void set_run(std::string_view run) { run_ = run; }

  varpulis_result send(const varpulis_record* records, std::size_t count, std::uint64_t first, std::size_t& taken, std::string& cause) {
    while (taken < count) {
      // What the last answer said of these rows counts.
      const std::uint64_t number = first + taken;
      if (!answered_.empty() && number >= answered_from_ && number < answered_from_ + answered_.size()) {
        const Outcome& outcome = answered_[number - answered_from_];
        if (outcome.is_refused) return cause = outcome.cause, varpulis_fine;
        if (outcome.is_done) {
          ++taken;
          continue;
        }
      }
      if (const varpulis_result result = ask(records + taken, count - taken, number, cause); result != varpulis_fine) return result;
    }
    return varpulis_fine;
  }

 private:
  struct Outcome {
    bool is_done = false, is_refused = false;
    std::string cause;
  };

  varpulis_result ask(const varpulis_record* records, std::size_t count, std::uint64_t first, std::string& cause) {
    std::string body;
    std::size_t rows = 0;
    for (; rows < count; ++rows) {
      const std::size_t before = body.size();
      const std::string_view row = text_of(records[rows].payload);
      body += R"({"create": {"_index": )";
      data::append_json_text(body, index_of(text_of(records[rows].topic), row));
      body += fmt::format(R"(, "_id": "{}-{}"}}}})", run_, first + rows);
      body += '\n';
      body += row;
      body += '\n';
      if (rows == 0 || body.size() <= request_bytes_) continue;
      body.resize(before);
      break;
    }
    Result<HttpExchange::Answer> answer =
        exchange_.ask(fmt::format("{}Content-Length: {}\r\n\r\n{}", head_.reveal(), body.size(), body));
    if (!answer) {
      // Some servers hang up on a request that is too large before their answer can be read, and a slow network does not carry it in time.
      if (body.size() > unanswered_bytes_min) request_bytes_ = body.size() / 2;
      return cause = answer.error().message(), varpulis_not_now;
    }
    if (constexpr int too_large = 413; answer->status == too_large) return take_too_large(first, rows, body.size());
    if (!answer->is_fine()) {
      cause = fmt::format("{} returned {} {}: {}", server_, answer->status, answer->reason,
                          codec::excerpt(std::string_view(answer->body).substr(0, answer->body.find('\n'))));
      constexpr int unauthorized = 401, forbidden = 403;
      if (answer->status == unauthorized || answer->status == forbidden)
        cause +=
            ". Hint: check `username` and `password`, or `api_key`, and "
            "their privileges";
      return varpulis_not_now;
    }
    const Result<data::Map> content = codec::read_answer(answer->body);
    const data::Value* const items = content ? content->find("items") : nullptr;
    if (items == nullptr || items->kind() != data::Kind::array || items->as_array().size() != rows)
      return cause = fmt::format(
                 "{} did not return a valid "
                 "Elasticsearch bulk response. Hint: check `url`",
                 server_),
             varpulis_not_now;
    request_bytes_ = std::min(request_bytes_ + request_bytes_ / 4, allowed_bytes_);
    answered_.clear();
    answered_from_ = first;
    for (const data::Value& item : items->as_array()) answered_.push_back(outcome_of(member(&item, "create")));
    if (!answered_.front().is_done && !answered_.front().is_refused) return cause = answered_.front().cause, varpulis_not_now;
    return varpulis_fine;
  }

  /// The server, or a proxy before it, has a limit that it does not name. Requests are halved until they fit, or are one document.
  varpulis_result take_too_large(std::uint64_t first, std::size_t rows, std::size_t bytes) {
    if (rows > 1) {
      request_bytes_ = allowed_bytes_ = std::min(allowed_bytes_, bytes / 2);
      return varpulis_fine;
    }
    answered_from_ = first;
    answered_ = {{.is_done = false,
                  .is_refused = true,
                  .cause = fmt::format("{} rejected a request of {} bytes as too large (413). Hint: raise "
                                       "`http.max_content_length` on the server, or the limit of its proxy",
                                       server_, bytes)}};
    return varpulis_fine;
  }

  [[nodiscard]] static Outcome outcome_of(const data::Value* item) {
    constexpr std::int64_t there_already = 409, timed_out = 408, too_many = 429, not_yet = 500;
    const data::Value* const status = member(item, "status");
    const std::int64_t code = status != nullptr && status->kind() == data::Kind::integer ? status->as_integer() : not_yet;
    if (code < 300 || code == there_already) return {.is_done = true, .is_refused = false, .cause = {}};
    const data::Value* const error = member(item, "error");
    std::string cause = error == nullptr ? fmt::format("status {}", code) : data::display(*error);
    if (const data::Value* const reason = member(error, "reason")) {
      cause = data::display(*reason);
      if (const data::Value* const deeper = member(member(error, "caused_by"), "reason")) cause += fmt::format(": {}", data::display(*deeper));
    }
    return {.is_done = false, .is_refused = code != timed_out && code != too_many && code < not_yet, .cause = std::move(cause)};
  }

  std::string server_, run_;
  Secret head_;  // includes the credentials
  HttpExchange exchange_;
  std::vector<Outcome> answered_;  // rows of the last request
  std::uint64_t answered_from_ = 0;
  std::size_t allowed_bytes_ = request_bytes_max;  // as far as refusals have shown
  std::size_t request_bytes_ = request_bytes_max;  // less for a while after a request without an answer
};

const varpulis_sink_client elasticsearch_client = {
    .open = [](const varpulis_settings* given, const varpulis_host* host, varpulis_take_text take, void* to) -> void* {
      const catalog::ConnectorSettings settings = settings_of_part(*given, *host);
      Result<HttpPeer> peer = server_of(settings);
      if (!peer) return refuse(peer.error().message(), take, to);
      peer->server.egress = egress_of_part(*host);
      return new Documents(std::move(*peer), number_of(settings, "timeout", timeout_ms));
    },
    // The ids keep rows from coming twice: the server need not be asked.
    .last_number =
        [](void* sink, varpulis_text run, std::uint64_t* last, varpulis_take_text /*take*/, void* /*to*/) {
          static_cast<Documents*>(sink)->set_run(text_of(run));
          *last = varpulis_unknown_number;
          return varpulis_fine;
        },
    .send =
        [](void* sink, const varpulis_record* records, std::size_t count, std::uint64_t first, std::size_t* taken,
           varpulis_take_text take, void* to) {
          std::string cause;
          const varpulis_result result = static_cast<Documents*>(sink)->send(records, count, first, *taken, cause);
          return cause.empty() ? result : say(result, cause, take, to);
        },
    .close = [](void* sink) { delete static_cast<Documents*>(sink); },
    .records_max = 5'000,
    .gather_ms = 200,
};

/// As the parts of this file want it: the index is the topic, and keys are a header.
catalog::ConnectorSettings own_settings(const catalog::ConnectorSettings& settings) {
  catalog::ConnectorSettings own = settings;
  std::string index(text_of(settings, "topic").empty() ? text_of(settings, "index") : text_of(settings, "topic"));
  std::erase_if(own.parameters, [](const auto& each) { return each.first == "topic" || each.first == "index" || each.first == "api_key"; });
  own.parameters.emplace_back("topic", data::Value::text(index));
  if (settings.find("url") == nullptr) own.parameters.emplace_back("url", data::Value::text(usual_url));
  if (const std::string_view key = text_of(settings, "api_key"); !key.empty()) own.parameters.emplace_back("headers", data::Value::text(fmt::format("Authorization: ApiKey {}", key)));
  return own;
}

}  // namespace

Result<void> check_elasticsearch_sink(const catalog::ConnectorSettings& settings) {
  VARPULIS_CHECK(server_of(own_settings(settings)));
  return {};
}

Result<std::unique_ptr<catalog::Sink>> open_elasticsearch_sink(const catalog::ConnectorSettings& settings, const catalog::SinkHost& host) {
  return make_loaded_sink(elasticsearch_client, own_settings(settings), host);
}

}  // namespace varpulis::connect
