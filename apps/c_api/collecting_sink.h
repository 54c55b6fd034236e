#pragma once
#include "apps/c_api/output_tables.h"
#include "base/json_writer.h"
#include "engine/engine.h"
#include "library/credential_reference.h"
#include "report/match_drawing.h"

namespace varpulis::c_api {

/// Holds what leaves an engine until the caller takes it.
class CollectingSink final : public engine::OutputSink {
 public:
  static constexpr std::size_t matches_max = 500;

  void output(const data::Rows& rows, std::size_t begin, std::size_t count) override { tables.add(rows, begin, count); }
  void print(std::string_view line) override { add_message("print", {}, {}, line); }
  void log(catalog::LogLevel level, std::string_view stream, std::string_view line) override {
    add_message("log", stream, catalog::name(level), line);
  }
  void alert_origin(const catalog::AlertOrigin& origin) override { severity_ = origin.severity; }
  void alert(std::string_view stream, std::string_view message, std::string_view /*webhook*/) override {
    add_message("alert", stream, severity_.text(), message);
  }
  void warning(std::string_view stream, std::string_view message) override {
    add_message("warning", stream, {}, mask_process_secrets(message));
  }
  void write(std::size_t sink, const data::Rows& /*rows*/, std::size_t /*begin*/, std::size_t count) override {
    unsent[sink] += count;
  }
  void match(const catalog::MatchRecord& record) override {
    if (drawings.matches.size() < matches_max) drawings.matches.push_back(record);
    else ++drawings.left_out;
  }
  void note(std::string_view text) { add_message("note", {}, {}, text); }

  OutputTableBuilder tables;
  report::MatchDrawings drawings;
  JsonList messages;
  std::map<std::size_t, std::uint64_t> unsent;  // rows by sink

 private:
  void add_message(std::string_view kind, std::string_view stream, std::string_view level, std::string_view text) {
    messages.add(JsonObject().set("kind", kind).set("stream", stream).set("level", level).set("text", text));
  }

  catalog::AlertSeverity severity_;
};

}  // namespace varpulis::c_api
