// email: mails to people, through a server that speaks SMTP.
#include "connect/email_sink.h"
#include "connect/parameters.h"
#include "connect/reach.h"

namespace varpulis::connect {
namespace {

constexpr catalog::SinkSupport sinks = {.target = &target_of_email,
                                        .open = &open_email_sink,
                                        .batch_bytes = 0,
                                        .check = &check_email,
                                        .tells_people = true,
                                        .batch_delay = &batch_delay_of_email};

}  // namespace

using catalog::ParameterKind;

catalog::ConnectorDescriptor email_connector() {
  return {
      .name = "email",
      .parameters = {required(setting("host", ParameterKind::text, "Host name or IP address of the SMTP server.")),
                     setting("port", ParameterKind::integer,
                             "Port. Default: 587; 465 with `encryption: \"tls\"`; 25 for localhost."),
                     setting("encryption", ParameterKind::text,
                             "Encryption mode: starttls, tls (implicit TLS) or none. Default: starttls; tls on "
                             "port 465; otherwise none for localhost."),
                     setting("username", ParameterKind::text, "User name, if the server requires authentication."),
                     secret("password", "Password."),
                     required(sink_only("from", ParameterKind::text, "Sender: an address, or `Name <address>`.")),
                     required(
                         sink_only("to", ParameterKind::names, "Recipients: an address or an array of addresses.")),
                     sink_only("subject", ParameterKind::text,
                               "Subject of every email. Default: the row's `subject` field, or the start of the body."),
                     setting("gather", ParameterKind::duration,
                             "Interval within which rows are combined into one email. Default: 10 seconds."),
                     setting("timeout", ParameterKind::duration,
                             "Response timeout. The timeout after sending a complete email is at least 10 "
                             "minutes. Default: 30 seconds."),
                     names_file(setting("ca_file", ParameterKind::text,
                                        "File of trusted CA certificates. Default: the system trust store."))},
      .plain_texts = {"encryption", "from", "to", "subject"},
      .summary = "Sends emails that contain the `text` field of each row, or all fields.",
      .example =
          "connector Mail = email(host: \"smtp.example.com\", username: \"rules\", password: \"${env:MAIL_PASSWORD}\", "
          "from: \"rules@example.com\", to: \"ops@example.com\")",
      .is_source = false,
      .sinks = &sinks,
      .test = &reach_email,
  };
}

}  // namespace varpulis::connect
