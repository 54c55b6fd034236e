// Logs of one event a line.
#include "formats/shared/log/log_format.h"

#include <gtest/gtest.h>

#include "formats/testing/read_all.h"

namespace varpulis::codec {
namespace {

using testing::BadRecordLog;
using testing::read_events;
using Lines = std::vector<std::string>;

Lines read(const FormatDescriptor* format, std::string text, Lines* bad = nullptr) {
  ReaderOptions options = testing::text_options(std::move(text));
  options.format = format;
  BadRecordLog log;
  options.bad_records = &log;
  const Lines events = read_events(options);
  if (bad != nullptr) *bad = log.lines;
  return events;
}

constexpr std::string_view nine = "1772442000000000000";  // 2026-03-02T09:00:00Z

TEST(LogFormat, lines_are_events_with_one_field) {
  EXPECT_EQ(read(&lines_format(), "  two  words \r\n\nx\n2026-03-02 09:00:00 up\n[2026-03-02T09:00:00Z] up"),
            (Lines{fmt::format(R"(lines @{} {{"line": Str("  two  words")}})", nine),
                   fmt::format(R"(lines @{} {{"line": Str("x")}})", nine),
                   fmt::format("lines @{} {{\"line\": Str(\"2026-03-02 09:00:00 up\")}}", nine),
                   fmt::format("lines @{} {{\"line\": Str(\"[2026-03-02T09:00:00Z] up\")}}", nine)}));
}

TEST(LogFormat, syslog_of_files) {
  EXPECT_EQ(
      read(testing::file_format("syslog"),
           "2026-03-02T09:00:00+00:00 box sshd[17]: Failed password for root\n"
           "2026-03-02T09:00:00+00:00 box kernel: [1.5] up\n"
           "2026-03-02T09:00:00+00:00 box last message repeated 2 times\n"),
      (Lines{
          fmt::format(
              R"(syslog @{} {{"host": Str("box"), "app": Str("sshd"), "pid": Int(17), "message": Str("Failed password for root")}})",
              nine),
          fmt::format(R"(syslog @{} {{"host": Str("box"), "app": Str("kernel"), "message": Str("[1.5] up")}})", nine),
          fmt::format(R"(syslog @{} {{"host": Str("box"), "message": Str("last message repeated 2 times")}})", nine)}));
}

TEST(LogFormat, syslog_as_it_is_sent) {
  Lines bad;
  EXPECT_EQ(
      read(testing::file_format("syslog"),
           "<165>1 2026-03-02T09:00:00Z box evntslog - ID47 [ex@1 a=\"1\" b=\"say \\\"x\\\"\"][y@2] \xef\xbb\xbfhello\n"
           "<34>1 - - - - - - \n<0>su: denied\nno time, no number\n",
           &bad),
      (Lines{fmt::format(R"(syslog @{} {{"host": Str("box"), "app": Str("evntslog"), "msgid": Str("ID47"), )"
                         R"("data": {{"ex@1": {{"a": Str("1"), "b": Str("say \"x\"")}}, "y@2": {{}}}}, )"
                         R"("message": Str("hello"), "severity": Int(5), "facility": Int(20)}})",
                         nine),
             R"(syslog @0 {"message": Str(""), "severity": Int(2), "facility": Int(4)})",
             R"(syslog @0 {"app": Str("su"), "message": Str("denied"), "severity": Int(0), "facility": Int(0)})"}));
  ASSERT_EQ(bad.size(), 1U);
  EXPECT_TRUE(bad[0].starts_with("4:")) << bad[0];
}

TEST(LogFormat, logfmt) {
  Lines bad;
  EXPECT_EQ(
      read(testing::file_format("logfmt"),
           "ts=2026-03-02T09:00:00Z level=info msg=\"disk \\\"a\\\" is full\" free=0 share=0.5 id=007 dry_run empty=\n"
           "no pairs\nx=\"open\n",
           &bad),
      Lines{fmt::format(R"(logfmt @{} {{"ts": Str("2026-03-02T09:00:00Z"), "level": Str("info"), )"
                        R"("msg": Str("disk \"a\" is full"), "free": Int(0), "share": Float(0.5), "id": Str("007"), )"
                        R"("dry_run": Bool(true), "empty": Str("")}})",
                        nine)});
  EXPECT_EQ(bad.size(), 2U);
}

TEST(LogFormat, cef) {
  EXPECT_EQ(
      read(testing::file_format("cef"),
           "2026-03-02T09:00:00Z box CEF:0|Acme|Fire\\|wall|1.0|100|port scan|7|src=10.0.0.1 spt=1232 msg=a\\=b and c "
           "cs1Label=Rule name cs1=x y\n"),
      Lines{fmt::format(
          R"(cef @{} {{"host": Str("box"), "deviceVendor": Str("Acme"), "deviceProduct": Str("Fire|wall"), )"
          R"("deviceVersion": Str("1.0"), "deviceEventClassId": Str("100"), "name": Str("port scan"), )"
          R"("severity": Int(7), "src": Str("10.0.0.1"), "spt": Int(1232), "msg": Str("a=b and c"), )"
          R"("cs1Label": Str("Rule name"), "cs1": Str("x y")}})",
          nine)});
}

TEST(LogFormat, access_logs) {
  const auto fields = [](std::string line) {
    const Lines events = read(testing::file_format("clf"), std::move(line));
    return events.empty() ? std::string() : events[0].substr(events[0].find('{'));
  };
  EXPECT_EQ(fields("1.2.3.4 - ada [02/Mar/2026:09:00:00 +0000] \"GET /a?b=c HTTP/1.1\" 404 12 \"-\" \"curl/8 \\\"x\\\"\"\n"),
            R"({"host": Str("1.2.3.4"), "user": Str("ada"), "method": Str("GET"), "path": Str("/a?b=c"), )"
            R"("protocol": Str("HTTP/1.1"), "status": Int(404), "size": Int(12), "agent": Str("curl/8 \\\"x\\\"")})");
  EXPECT_EQ(fields("::1 - - [02/Mar/2026:09:00:00 +0000] \"\\x16\\x03\" 400 -\n"),
            R"({"host": Str("::1"), "path": Str("\\x16\\x03"), "status": Int(400), "size": Int(0)})");
  EXPECT_EQ(fields("not a log\n"), "");
}

TEST(LogFormat, is_guessed_from_the_first_line) {
  struct Guess {
    const char* text;
    const char* type;
  };
  for (const Guess& guess : {Guess{"Mar  2 09:00:01 box sshd[1]: Failed password\n", "syslog"},
                             Guess{"2026-03-02T09:00:01.123+01:00 box CRON[1]: (root) CMD\n", "syslog"},
                             Guess{"<34>1 2026-03-02T09:00:00Z box su - ID47 - x\n", "syslog"},
                             Guess{"1.2.3.4 - - [02/Mar/2026:09:00:00 +0000] \"GET / HTTP/1.1\" 200 1 \"-\" \"a (b; c) {\"\n", "clf"},
                             Guess{"level=info msg=\"a, b\" n=1\n", "logfmt"}, Guess{"CEF:0|a|b|1|2|c|3|src=1\n", "cef"},
                             Guess{"2026-03-02 09:00:00,123 ERROR (x) it failed\n", "lines"},
                             Guess{"[2026-03-02T09:00:00Z] it failed\n", "lines"},
                             Guess{"2026/03/02 09:00:00 [error] 12#0: *1 open() failed\n", "lines"},
                             Guess{"2026-03-02T09:00:00Z WARN disk: it is full\n", "lines"},
                             Guess{"[Mon Mar 02 09:00:00.1 2026] [core:error] [pid 5] it failed\n", "lines"},
                             Guess{"[{\"type\": \"J\"}]\n", "J"}, Guess{"T { a: 1 }\n", "T"}, Guess{"T(1)\n", "T"}, Guess{"a,b\n1,2\n", "data"},
                             Guess{"timestamp,sensor\n2026-03-02 09:00:00,x\n", "data"}}) {
    ReaderOptions options = testing::text_options(guess.text);
    options.path = "data";
    const Lines events = read_events(options);
    ASSERT_EQ(events.size(), 1U) << guess.text;
    EXPECT_EQ(events[0].substr(0, events[0].find(' ')), guess.type) << guess.text;
  }
}

TEST(LogFormat, reads_the_same_in_chunks_and_epochs_of_any_size) {
  std::string text;
  for (int i = 0; i < 60; ++i) text += fmt::format("n={} text=\"{}\"\n{}", i, std::string(30, 'x'), i % 9 == 2 ? "bad\n\n" : "");
  const Lines expected = read(testing::file_format("logfmt"), text);
  ASSERT_EQ(expected.size(), 60U);
  for (const std::size_t chunk_bytes : {1U, 50U, 333U}) {
    ReaderOptions options = testing::text_options(text);
    options.format = testing::file_format("logfmt");
    options.chunk_bytes = chunk_bytes;
    EXPECT_EQ(read_events(options, 7), expected) << chunk_bytes;
  }
}

}  // namespace
}  // namespace varpulis::codec
