#include "connect/email_sink.h"

#include <atomic>
#include <deque>
#include <future>

#include "connect/email_settings.h"
#include "connect/network.h"
#include "connect/record_queue.h"
#include "data/fingerprint.h"
#include "data/text.h"
#include "net/backoff.h"

namespace varpulis::connect {
namespace {

using catalog::SinkAnswer;

constexpr std::size_t notes_max = 500;  // in a mail
/// For so long a recipient is tried again that the server has put off while it took the others. Greylisting usually
/// ends after five minutes.
constexpr std::chrono::minutes deferral_max{15};

/// Sends what is in the queue, a mail at a time.
class Mailer {
 public:
  explicit Mailer(EmailSettings settings) : settings_(std::move(settings)) {
    network().post([this] {
      pause_.emplace(network());
      repeat_pause_.emplace(network());
    });
  }
  ~Mailer() {
    const auto gone = std::make_shared<std::promise<void>>();
    network().post([this, gone] {
      delivery_.reset();
      pause_.reset();
      repetition_.reset();
      repeat_pause_.reset();
      gone->set_value();
    });
    gone->get_future().wait();
  }
  Mailer(const Mailer&) = delete;
  Mailer& operator=(const Mailer&) = delete;

  [[nodiscard]] RecordQueue& queue() { return queue_; }
  /// There are new notes. `at_once`: no others are waited for.
  void call(bool at_once) {
    network().post([this, at_once] {
      if (delivery_ || waits_for_ == Wait::next_attempt || queue_.look(sent_notes_, 1, [](const std::string&) {}) == 0) return;
      if (at_once) return send();
      if (waits_for_ == Wait::more) return;
      waits_for_ = Wait::more;
      pause_->start(settings_.gather, [this] { send(); });
    });
  }

 private:
  enum class Wait : std::uint8_t { nothing, more, next_attempt };
  /// A mail that the server has answered. Its notes stay in the queue while it, or one before it, is owed to a recipient.
  struct Sent {
    std::size_t notes = 0;
    net::Mail owed;       // with these recipients alone
    std::string refusal;  // the recipients refused for good
    std::chrono::steady_clock::time_point given_up;
  };

  void send() {
    waits_for_ = Wait::nothing;
    pause_->stop();
    std::vector<Note> notes;
    std::string all;
    under_way_ = queue_.look(sent_notes_, notes_max, [&](const std::string& record) {
      notes.push_back(read_note(record));
      data::append_bytes(all, record);
    });
    data::append_bytes(all, queue_.done() + sent_notes_);
    net::Mail mail{.sender = settings_.from.address, .recipients = {}, .content = {}};
    for (const MailAddress& to : settings_.to) mail.recipients.push_back(to.address);
    const EventTime now{std::chrono::nanoseconds(std::chrono::system_clock::now().time_since_epoch()).count()};
    mail.content = mail_text({.from = settings_.from, .to = settings_.to, .subject = settings_.subject, .id = data::fingerprint(all), .date = now}, notes);
    content_ = mail.content;
    queue_.try_now();
    delivery_ = std::make_unique<net::MailDelivery>(network(), settings_.server, std::move(mail), [this](const net::MailOutcome& outcome) { take(outcome); });
  }

  void take(const net::MailOutcome& outcome) {
    using Kind = net::MailOutcome::Kind;
    delivery_.reset();
    if (outcome.kind == Kind::try_again) {
      const std::chrono::milliseconds wait = backoff_.next();
      queue_.failed(with_retry(outcome.cause, wait));
      waits_for_ = Wait::next_attempt;
      pause_->start(wait, [this] { send(); });
      return;
    }
    backoff_ = net::Backoff(retry_first, retry_last);
    const bool is_repeating = !sent_.empty();
    sent_notes_ += under_way_;
    sent_.push_back({.notes = std::exchange(under_way_, 0),
                     .owed = {.sender = settings_.from.address, .recipients = outcome.deferred, .content = std::move(content_)},
                     .refusal = outcome.cause,
                     .given_up = std::chrono::steady_clock::now() + deferral_max});
    if (!is_repeating) go_on(outcome.deferral, true);
    call(false);
  }

  /// Settles the mails in front that are owed to no recipient, and sends the next one again. Later mails go out meanwhile: one full mailbox does not
  /// keep alerts from the others.
  void go_on(const std::string& deferral, bool was_put_off) {
    for (; !sent_.empty() && sent_.front().owed.recipients.empty(); sent_.pop_front()) {
      queue_.settle(sent_.front().notes, sent_.front().refusal);
      sent_notes_ -= sent_.front().notes;
      repeat_backoff_ = net::Backoff(retry_first, retry_last);
      was_put_off = false;
    }
    if (sent_.empty()) return;
    const std::chrono::milliseconds wait = was_put_off ? repeat_backoff_.next() : std::chrono::milliseconds(0);
    if (was_put_off) queue_.failed(with_retry(deferral, wait));
    repeat_pause_->start(wait, [this] {
      repetition_ = std::make_unique<net::MailDelivery>(network(), settings_.server, sent_.front().owed, [this](const net::MailOutcome& outcome) { take_repeated(outcome); });
    });
  }
  void take_repeated(const net::MailOutcome& outcome) {
    repetition_.reset();
    Sent& sent = sent_.front();
    const auto refuse = [&](const std::string& cause) { sent.refusal += (sent.refusal.empty() || cause.empty() ? "" : "; ") + cause; };
    const bool has_failed = outcome.kind == net::MailOutcome::Kind::try_again;
    const std::string& deferral = has_failed ? outcome.cause : outcome.deferral;
    if (!has_failed) {
      sent.owed.recipients = outcome.deferred;
      refuse(outcome.cause);
    }
    if (!sent.owed.recipients.empty() && std::chrono::steady_clock::now() >= sent.given_up) {
      refuse(fmt::format("could not deliver the email to {} within {} minutes: {}",
                         fmt::join(sent.owed.recipients, ", "), deferral_max.count(), deferral));
      sent.owed.recipients.clear();
    }
    go_on(deferral, true);
  }

  const EmailSettings settings_;
  RecordQueue queue_;

  // Of the network thread.
  std::deque<Sent> sent_;
  std::size_t sent_notes_ = 0;  // in these: the notes in front
  std::size_t under_way_ = 0;   // of the notes behind them
  std::string content_;         // of their mail
  Wait waits_for_ = Wait::nothing;
  net::Backoff backoff_{retry_first, retry_last}, repeat_backoff_{retry_first, retry_last};
  std::optional<net::Timer> pause_, repeat_pause_;
  std::unique_ptr<net::MailDelivery> delivery_, repetition_;
};

class EmailSink final : public catalog::Sink {
 public:
  explicit EmailSink(EmailSettings settings) : mailer_(std::move(settings)) {}

  void encode(const data::Rows& rows, std::size_t begin, std::size_t count, std::string& lines) override {
    for (std::size_t i = begin; i < begin + count; ++i) append_note(lines, note_of(rows, i));
  }
  Result<SinkAnswer> write(const catalog::SinkRecords& records) override {
    const std::size_t taken = mailer_.queue().add(records);
    if (taken > 0) mailer_.call(false);
    if (taken < records.count)
      return SinkAnswer{
          .outcome = SinkAnswer::Outcome::try_again, .taken = taken, .cause = "earlier emails have not been sent yet"};
    return SinkAnswer{.taken = taken};
  }
  Result<std::uint64_t> make_durable() override { return mailer_.queue().done(); }
  void hurry() override { mailer_.call(true); }
  [[nodiscard]] bool delivers_later() const override { return true; }
  [[nodiscard]] std::string state() const override { return mailer_.queue().state(); }
  [[nodiscard]] std::vector<catalog::Refusal> take_refusals() override { return mailer_.queue().take_refusals(); }
  [[nodiscard]] catalog::SinkHealth health() const override { return mailer_.queue().health(); }
  /// What was sent stays.
  [[nodiscard]] Result<std::string> place() override { return std::string("sent"); }
  [[nodiscard]] bool still_has(std::string_view /*place*/) override { return true; }

 private:
  mutable Mailer mailer_;
};

}  // namespace

Result<void> check_email(const catalog::ConnectorSettings& settings) {
  VARPULIS_CHECK(email_settings(settings));
  return {};
}

std::int64_t batch_delay_of_email(const catalog::ConnectorSettings& settings) {
  const Result<EmailSettings> email = email_settings(settings);
  return email ? std::chrono::nanoseconds(email->gather).count() : 0;
}

std::string target_of_email(const catalog::ConnectorSettings& settings) {
  std::string given;
  for (const std::string_view name : {"host", "port", "from", "to", "username", "subject"}) {
    const data::Value* const value = settings.find(name);
    data::append_bytes(given, value == nullptr ? std::string() : data::display(*value));
  }
  return fmt::format("{} {}", settings.connector, data::fingerprint(given));
}

Result<std::unique_ptr<catalog::Sink>> open_email_sink(const catalog::ConnectorSettings& settings, const catalog::SinkHost& host) {
  VARPULIS_TRY(EmailSettings wanted, email_settings(settings));
  wanted.server.address.egress = catalog::egress_of(host.permissions);
  return std::unique_ptr<catalog::Sink>(std::make_unique<EmailSink>(std::move(wanted)));
}

}  // namespace varpulis::connect
