#pragma once
// The connection of a client to an HttpServer.
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>

#include "net/answer_queue.h"
#include "net/connection.h"
#include "net/http_server.h"
#include "net/outgoing.h"
#include "net/websocket_peer.h"

namespace varpulis::net {

class HttpRequestReader;
class HttpSession;

/// What the connections of a server share. Used on the network thread.
struct HttpSessions : std::enable_shared_from_this<HttpSessions> {
  HttpSessions(Loop& network, HttpServer::Options given, HttpHandler& handler_of_all);
  ~HttpSessions();
  HttpSessions(const HttpSessions&) = delete;
  HttpSessions& operator=(const HttpSessions&) = delete;

  Loop& loop;
  HttpServer::Options options;
  HttpHandler& handler;
  std::uint64_t now = 0;   // seconds in which there were connections
  std::uint64_t last = 0;  // number of a session or request
  bool is_stopping = false;
  std::unordered_map<std::uint64_t, HttpSession*> requests;  // that are not answered
  std::unordered_map<std::uint64_t, std::unique_ptr<HttpSession>> sessions;

  /// Calls HttpSession::go_on() when nothing else is under way.
  void go_on_later(std::uint64_t session);
};

class HttpSession final : Connection::Events {
 public:
  HttpSession(HttpSessions& all, std::uint64_t number, std::shared_ptr<Accepted> accepted, bool is_one_too_many);
  HttpSession(const HttpSession&) = delete;
  HttpSession& operator=(const HttpSession&) = delete;

  // As those of HttpServer, for the request that waits for them.
  void answer(std::uint64_t request, HttpAnswer answer);
  void read_on();
  void begin(const HttpAnswer& head);
  void send(std::string_view bytes);
  void end();
  void upgrade(std::string_view headers);
  void send_messages(std::span<const std::string> texts);
  void close(std::uint16_t code, std::string_view why);
  [[nodiscard]] std::size_t unsent() const { return outgoing_.size(); }

  [[nodiscard]] bool is_busy() const { return state_ != State::idle || outgoing_.size() > 0 || !answers_.empty(); }
  /// The handler does not count it and owes it no answer: it may be closed for another one.
  [[nodiscard]] bool is_spare() const { return !seat_ && request_ == 0 && answers_.empty(); }
  /// When it came or got its last answer, in the order of HttpSessions::last.
  [[nodiscard]] std::uint64_t quiet_since() const { return quiet_since_; }
  [[nodiscard]] const std::string& peer() const { return connection_.host(); }
  /// Ends it if nothing is under way.
  void stop();
  /// Ends the connection of a cluster member after its current or next response.
  void expire_membership() { is_expired_ = true; }
  [[nodiscard]] bool is_overdue() const {
    return all_.now >= ends_at_ && (state_ == State::reading || answers_.empty());
  }
  void give_up();
  /// The other side has taken all there was.
  void go_on();

 private:
  enum class State : std::uint8_t { idle, reading, answering, streaming, talking, leaving };

  void opened() override;
  std::size_t received(std::string_view bytes) override;
  void fill(std::string& out) override;
  void closed(const std::string& cause) override;

  [[nodiscard]] std::uint64_t in(std::chrono::seconds time) const { return all_.now + static_cast<std::uint64_t>(time.count()) + 1; }
  [[nodiscard]] bool takes_input() const;
  [[nodiscard]] bool may_follow(std::string_view bytes) const;
  void begin_request();
  std::size_t read(std::string_view bytes);
  bool check(HttpRequestReader& reader);
  void refuse(HttpAnswer answer);
  [[nodiscard]] HttpRequest request(const HttpRequestReader& reader) const;
  void give(HttpAnswer answer, bool is_last);
  void answer_earlier(std::uint64_t request, const HttpAnswer& answer);
  void finish_request(bool is_last);
  std::size_t talk(std::string_view bytes);
  void end_talk();
  void leave();
  void vanish();
  void resume();

  HttpSessions& all_;
  std::uint64_t number_;
  bool is_one_too_many_;
  State state_ = State::idle;
  std::uint64_t ends_at_;  // as HttpSessions::now
  std::uint64_t quiet_since_;
  std::shared_ptr<void> seat_;  // of the request
  std::string certificate_;
  bool is_member_ = false, is_expired_ = false;
  std::shared_ptr<HttpRequestReader> reader_;  // of the request that is being read or answered
  bool is_checked_ = false;
  std::size_t body_bytes_max_ = SIZE_MAX;  // of this request
  std::optional<HttpAnswer> refusal_;  // waits for the rest of the request
  std::uint64_t request_ = 0;          // its number, from its end to the end of its answer
  bool is_head_ = false;               // only the headers of the answer are wanted
  bool is_chunked_ = false;            // the stream
  bool is_last_ = false;               // the request
  bool is_paused_ = false;             // something is there that has to wait
  bool reads_on_ = false;              // the next request need not wait for the answer to this one
  Outgoing outgoing_;
  AnswerQueue answers_{outgoing_};  // has the places of the requests before this one
  std::unique_ptr<WebSocketPeer> websocket_;
  Connection connection_;  // last: its events use the rest
};

}  // namespace varpulis::net
