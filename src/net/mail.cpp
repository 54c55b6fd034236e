#include "net/mail.h"

#include <algorithm>
#include <charconv>

#include "base/base64.h"
#include "os/host.h"

namespace varpulis::net {
namespace {

/// How we introduce ourselves: servers want a name with a point in it, or an address.
std::string own_name() {
  const std::string name = os::host_name();
  return name.find('.') == std::string::npos ? "[127.0.0.1]" : name;
}

std::string in_capitals(std::string_view text) {
  std::string capitals(text);
  std::ranges::transform(capitals, capitals.begin(), [](char c) { return c >= 'a' && c <= 'z' ? static_cast<char>(c - 32) : c; });
  return capitals;
}

/// Whether one of the words is in the line.
bool has_word(std::string_view line, std::string_view word) {
  while (!line.empty()) {
    if (line.substr(0, line.find(' ')) == word) return true;
    line.remove_prefix(std::min(line.size(), line.find(' ') == std::string_view::npos ? line.size() : line.find(' ') + 1));
  }
  return false;
}

}  // namespace

MailDelivery::MailDelivery(Loop& loop, const MailServer& server, Mail mail, std::function<void(const MailOutcome&)> done)
    : server_(server), mail_(std::move(mail)), done_(std::move(done)), is_secure_(server.address.tls.has_value()), limit_(loop) {
  limit_.start(server_.timeout, [this] {
    closed(
        fmt::format("{} did not respond in time. Hint: check `host`, `port` and `encryption`", server_.address.text()));
  });
  connection_ = std::make_unique<Connection>(loop, server_.address, static_cast<Connection::Events&>(*this));
}

void MailDelivery::opened() {
  if (step_ == Step::start_tls) {
    is_secure_ = true;
    say(Step::hello, "EHLO " + own_name());
  }
}

void MailDelivery::closed(const std::string& cause) { finish({.kind = MailOutcome::Kind::try_again, .cause = cause}); }

std::size_t MailDelivery::received(std::string_view bytes) {
  static constexpr std::size_t reply_bytes_max = 64 * 1024;
  Reply reply;
  for (std::size_t at = 0;;) {
    const std::size_t end = bytes.find('\n', at);
    if (end == std::string_view::npos) {
      if (bytes.size() > reply_bytes_max)
        closed(fmt::format(
            "{} did not send a valid SMTP response. Hint: check the port (usually 587 for starttls, 465 for tls)",
            server_.address.text()));
      return 0;
    }
    std::string_view line = bytes.substr(at, end - at);
    if (line.ends_with('\r')) line.remove_suffix(1);
    at = end + 1;
    const std::from_chars_result read = std::from_chars(line.data(), line.data() + std::min<std::size_t>(line.size(), 3), reply.code);
    if (read.ec != std::errc() || read.ptr != line.data() + 3) {
      closed(fmt::format(
          "{} did not send a valid SMTP response. Hint: check the port (usually 587 for starttls, 465 for tls)",
          server_.address.text()));
      return 0;
    }
    reply.lines.emplace_back(line.substr(std::min<std::size_t>(line.size(), 4)));
    if (line.size() > 3 && line[3] == '-') continue;
    take(reply);  // may be the end of this
    return at;
  }
}

void MailDelivery::say(Step step, const std::string& line) {
  step_ = step;
  out_ += line + "\r\n";
  // RFC 5321, 4.5.3.2.6: the server has the mail by then, and delivers it although the client has given up and sends it again.
  static constexpr std::chrono::milliseconds content_timeout = std::chrono::minutes(10);
  const std::chrono::milliseconds timeout = step == Step::content ? std::max(server_.timeout, content_timeout) : server_.timeout;
  limit_.start(timeout, [this, timeout] {
    closed(fmt::format("{} did not respond within {} s", server_.address.text(), timeout.count() / 1000));
  });
  connection_->wake();
}

void MailDelivery::take(const Reply& reply) {
  switch (step_) {
    case Step::greeting:
      if (!reply.is_fine()) return finish(reply, "");
      return say(Step::hello, "EHLO " + own_name());
    case Step::hello: return take_hello(reply);
    case Step::start_tls:
      if (!reply.is_fine()) return finish(reply, "");
      return connection_->secure(*server_.start_tls);
    case Step::user:
      if (reply.is_fine()) return say(Step::password, to_base64(server_.user));
      break;
    case Step::password:
      if (reply.is_fine()) return say(Step::sign_in, to_base64(server_.password.reveal()));
      break;
    case Step::sign_in:
      if (reply.is_fine()) return say(Step::sender, fmt::format("MAIL FROM:<{}>", mail_.sender));
      break;
    case Step::sender:
      if (reply.is_fine()) return say_recipient();
      return finish(reply, fmt::format("mail from {}", mail_.sender));
    case Step::recipients: return take_recipient(reply);
    case Step::data:
      if (!reply.is_fine()) return finish(reply, "the message");
      return say(Step::content, mail_.content + ".");
    case Step::content:
      if (!reply.is_fine()) return finish(reply, "the message");
      return finish({.kind = MailOutcome::Kind::sent, .cause = left_out_, .deferred = deferred_, .deferral = deferral_});
  }
  // The server's administrator may correct that.
  finish({.kind = MailOutcome::Kind::try_again,
          .cause = fmt::format("{} rejected the login of `{}`: {}. Hint: check `username` and `password`",
                               server_.address.text(), server_.user, told(reply))});
}

void MailDelivery::take_hello(const Reply& reply) {
  if (!reply.is_fine()) return finish(reply, "");
  std::string sign_in;
  bool can_start_tls = false;
  for (const std::string& line : reply.lines) {
    const std::string extension = in_capitals(line);
    if (extension == "STARTTLS") can_start_tls = true;
    if (extension.starts_with("AUTH ")) sign_in = extension;
  }
  if (server_.start_tls && !is_secure_) {
    if (can_start_tls) return say(Step::start_tls, "STARTTLS");
    return finish(
        {.kind = MailOutcome::Kind::try_again,
         .cause = fmt::format(
             "{} does not offer STARTTLS. Hint: use another port, or set `encryption: \"none\"` if sending in "
             "plaintext is acceptable",
             server_.address.text())});
  }
  if (server_.user.empty()) return say(Step::sender, fmt::format("MAIL FROM:<{}>", mail_.sender));
  if (has_word(sign_in, "PLAIN")) {
    std::string secret;
    secret += '\0';
    secret += server_.user;
    secret += '\0';
    secret += server_.password.reveal();
    return say(Step::sign_in, "AUTH PLAIN " + to_base64(Secret(std::move(secret)).reveal()));
  }
  if (has_word(sign_in, "LOGIN")) return say(Step::user, "AUTH LOGIN");
  finish({.kind = MailOutcome::Kind::try_again,
          .cause = fmt::format("{} does not offer PLAIN or LOGIN authentication{}. Hint: check `encryption` "
                               "and `port`, or remove `username`",
                               server_.address.text(), is_secure_ ? "" : " without encryption")});
}

void MailDelivery::say_recipient() { say(Step::recipients, fmt::format("RCPT TO:<{}>", mail_.recipients[asked_])); }

void MailDelivery::take_recipient(const Reply& reply) {
  const std::string& recipient = mail_.recipients[asked_++];
  if (reply.is_fine()) {
    ++accepted_;
  } else {
    if (!reply.is_final()) deferred_.push_back(recipient);
    std::string& causes = reply.is_final() ? left_out_ : deferral_;
    causes += fmt::format("{}{} did not accept mail to {}: {}", causes.empty() ? "" : "; ", server_.address.text(),
                          recipient, told(reply));
  }
  if (asked_ < mail_.recipients.size()) return say_recipient();
  if (accepted_ > 0) return say(Step::data, "DATA");
  if (deferred_.empty()) return finish({.kind = MailOutcome::Kind::refused, .cause = left_out_});
  finish({.kind = MailOutcome::Kind::try_again, .cause = deferral_});
}

std::string MailDelivery::told(const Reply& reply) const {
  std::string text = fmt::format("{} {}", reply.code, fmt::join(reply.lines, " "));
  std::ranges::replace_if(text, [](char c) { return static_cast<unsigned char>(c) < 0x20 || static_cast<unsigned char>(c) > 0x7e; }, '?');
  return text.substr(0, 300);
}

void MailDelivery::finish(const Reply& reply, std::string_view what) {
  const bool is_refusal = reply.is_final() && !what.empty();
  finish({.kind = is_refusal ? MailOutcome::Kind::refused : MailOutcome::Kind::try_again,
          .cause = fmt::format("{} did not accept {}: {}", server_.address.text(), what.empty() ? "mail" : what,
                               told(reply))});
}

void MailDelivery::finish(MailOutcome outcome) {
  limit_.stop();
  const std::function<void(const MailOutcome&)> done = std::exchange(done_, nullptr);
  if (!done) return;
  // What was decided holds, however the other side takes its leave.
  static constexpr std::chrono::milliseconds farewell{500};
  out_ = "QUIT\r\n";
  connection_->finish(farewell, [done, outcome = std::move(outcome)] { done(outcome); });
}

}  // namespace varpulis::net
