#include "telemetry/log.h"

#include <cmath>

#include "base/display_width.h"
#include "base/time.h"
#include "telemetry/json_text.h"

namespace varpulis::telemetry {
namespace {

/// To the millisecond, always: columns stay where they are.
std::string time_text(std::int64_t ns) {
  const CivilTime time = civil_time(EventTime{ns});
  return fmt::format("{:04}-{:02}-{:02}T{:02}:{:02}:{:02}.{:03}Z", time.year, time.month, time.day, time.hour, time.minute, time.second,
                     time.nanosecond / ns_per_ms);
}

std::string capital(std::string_view word) {
  std::string text(word);
  for (char& c : text) c = static_cast<char>(c - 'a' + 'A');
  return text;
}

/// Quoted where it is not one word.
void append_word(std::string& out, std::string_view value) {
  const std::string word = one_line(value);
  if (!word.empty() && word.find_first_of(" \"=") == std::string::npos) out += word;
  else append_json_text(out, word);
}

std::string text_line(std::int64_t time, LogLevel level, std::string_view target, std::string_view message, Log::Fields fields,
                      const TraceContext* trace) {
  std::string line = fmt::format("{} {} {}: {}", time_text(time), capital(name(level)), one_line(target), one_line(message));
  for (const LogField& field : fields) {
    line += fmt::format(" {}=", field.name);
    if (const auto* text = std::get_if<std::string_view>(&field.value)) append_word(line, *text);
    else append_json(line, field.value);
  }
  if (trace != nullptr) line += fmt::format(" trace_id={}", text(trace->trace_id));
  return line + '\n';
}

std::string json_line(std::int64_t time, LogLevel level, std::string_view target, std::string_view message, Log::Fields fields,
                      const TraceContext* trace) {
  std::string line = fmt::format(R"({{"timestamp":"{}","level":"{}","target":)", time_text(time), name(level));
  append_json_text(line, target);
  line += R"(,"message":)";
  append_json_text(line, message);
  for (const LogField& field : fields) {
    line += fmt::format(R"(,"{}":)", field.name);
    append_json(line, field.value);
  }
  if (trace != nullptr) line += fmt::format(R"(,"trace_id":"{}","span_id":"{}")", text(trace->trace_id), text(trace->span_id));
  return line + "}\n";
}

Attribute kept(const LogField& field) {
  Attribute attribute{.name = std::string(field.name), .value = false};
  std::visit(
      [&attribute](const auto& value) {
        if constexpr (std::is_same_v<std::remove_cvref_t<decltype(value)>, std::string_view>) attribute.value = std::string(value);
        else attribute.value = value;
      },
      field.value);
  return attribute;
}

}  // namespace

bool Log::wants(LogLevel level, std::string_view target) const {
  const std::shared_lock lock(filtering_);
  return options_.filter.wants(level, target);
}

void Log::change(LogFilter filter) {
  const std::unique_lock lock(filtering_);
  options_.filter = std::move(filter);
}

void Log::write(LogLevel level, std::string_view target, std::string_view message, Fields fields, const TraceContext* trace) {
  if (!wants(level, target)) return;
  const std::int64_t time = clock_.date();
  const std::string line = (options_.format == LogFormat::json ? json_line : text_line)(time, level, target, message, fields, trace);
  {
    const MutexLock lock(writing_);
    options_.write(line);
  }
  if (options_.also == nullptr) return;
  LogRecord record{.time = time, .level = level, .target = std::string(target), .message = std::string(message), .fields = {}, .trace = {}};
  for (const LogField& field : fields) record.fields.push_back(kept(field));
  if (trace != nullptr) record.trace = *trace;
  options_.also->add(std::move(record));
}

}  // namespace varpulis::telemetry
