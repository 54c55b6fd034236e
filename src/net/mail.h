#pragma once
// Handing mail to a server, by SMTP.
#include <chrono>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/secret.h"
#include "net/connection.h"
#include "net/timer.h"

namespace varpulis::net {

struct MailServer {
  Address address;               // with `tls`: it speaks TLS from the first byte
  std::optional<Tls> start_tls;  // it has to change to TLS before it is told anything
  std::string user;              // empty: no authentication
  Secret password;
  std::chrono::milliseconds timeout{30'000};  // for each answer but the one to the whole mail
};

struct Mail {
  std::string sender;                  // addresses without names
  std::vector<std::string> recipients;
  std::string content;                 // headers and body; lines end with CR LF, and none begins with a point
};

struct MailOutcome {
  enum class Kind : std::uint8_t { sent, try_again, refused };
  Kind kind = Kind::sent;
  std::string cause;                       // a sentence; where it was sent: the recipients refused for good
  std::vector<std::string> deferred = {};  // where it was sent: recipients that the server may take later
  std::string deferral = {};               // what it said of them
};

/// Hands one mail over. Made, used and destroyed on the network thread.
class MailDelivery final : Connection::Events {
 public:
  /// `done` is the last call, and may destroy the MailDelivery. `loop` outlives it.
  MailDelivery(Loop& loop, const MailServer& server, Mail mail, std::function<void(const MailOutcome&)> done);

 private:
  struct Reply {
    int code = 0;
    std::vector<std::string> lines;  // without the code
    [[nodiscard]] bool is_fine() const { return code >= 200 && code < 400; }
    [[nodiscard]] bool is_final() const { return code >= 500; }
  };
  enum class Step : std::uint8_t { greeting, hello, start_tls, sign_in, user, password, sender, recipients, data, content };

  void opened() override;
  std::size_t received(std::string_view bytes) override;
  void fill(std::string& out) override { out += std::exchange(out_, {}); }
  void closed(const std::string& cause) override;

  void say(Step step, const std::string& line);
  void take(const Reply& reply);
  void take_hello(const Reply& reply);
  void take_recipient(const Reply& reply);
  void say_recipient();
  [[nodiscard]] std::string told(const Reply& reply) const;
  void finish(MailOutcome outcome);
  void finish(const Reply& reply, std::string_view what);

  MailServer server_;
  Mail mail_;
  std::function<void(const MailOutcome&)> done_;
  Step step_ = Step::greeting;
  bool is_secure_;
  std::string out_;
  std::size_t asked_ = 0, accepted_ = 0;  // recipients
  std::string left_out_;                  // recipients that do not get it, and why
  std::vector<std::string> deferred_;     // recipients that may be accepted later
  std::string deferral_;                  // and why not now
  Timer limit_;
  std::unique_ptr<Connection> connection_;
};

}  // namespace varpulis::net
