// Auditbeat merges the records of an audit event into one document, and has the command line only as an array.
#include "formats/windows/layouts/layouts.h"
#include "formats/windows/layouts/members.h"

namespace varpulis::formats::windows {
namespace {

std::string joined_arguments(FlatEvent& event, std::string_view path) {
  std::string line;
  for (const data::Value& argument : elements_of(value_at(event, path)))
    line.append(line.empty() ? "" : " ").append(scalar_text(event, argument));
  return line;
}

/// `type` lists the merged records.
void restore_record_types(FlatEvent& event) {
  static constexpr std::pair<std::string_view, std::string_view> records[] = {
      {"SYSCALL", "auditd.data.syscall"},   {"EXECVE", "process.args"}, {"SOCKADDR", "auditd.data.socket"},
      {"CWD", "process.working_directory"}, {"PATH", "auditd.paths"},   {"PROCTITLE", "process.title"}};
  std::string first(text_at(event, "auditd.message_type"));
  if (first.empty()) return;
  for (char& c : first) c = c >= 'a' && c <= 'z' ? static_cast<char>(c - 'a' + 'A') : c;
  data::Array types{data::Value::text(first)};
  // Only a system call has further records.
  const bool is_call = !value_at(event, "auditd.data.syscall").is_missing();
  for (const auto& [type, path] : records) {
    if (is_call && type != first && !value_at(event, path).is_missing()) types.push_back(data::Value::text(type));
  }
  event.add_value("type", data::Value::array(std::move(types)));
}

/// `a0`, `a1` and so on are the arguments of a program, or else the registers of the system call.
void restore_audit_arguments(FlatEvent& event) {
  const std::span<const data::Value> arguments = elements_of(value_at(event, "process.args"));
  const std::string_view call = text_at(event, "auditd.data.syscall");
  if (!arguments.empty() && (call.empty() || call.starts_with("execve"))) {
    // Values come last, so the limit on fields drops only the last arguments.
    for (std::size_t i = 0; i < arguments.size(); ++i) event.add_value(event.keep(fmt::format("a{}", i)), arguments[i]);
    return;
  }
  for (const std::string_view section : {"auditd.data", "auditd.log"}) {
    for (const std::string_view name : {"a0", "a1", "a2", "a3"})
      add_default(event, name, std::string(scalar_text(event, value_at(value_at(event, section), name))));
  }
}

}  // namespace

bool restore_auditbeat(FlatEvent& event) {
  const bool is_audit = value_at(event, "auditd").kind() == data::Kind::map;
  if (!is_audit && text_at(event, "event.action") != "process_started") return false;
  // process.title is no substitute, because the kernel truncates it to 128 bytes.
  if (value_at(event, "process.command_line").is_missing())
    add_default(event, "CommandLine", joined_arguments(event, "process.args"));
  if (value_at(event, "process.parent.command_line").is_missing())
    add_default(event, "ParentCommandLine", joined_arguments(event, "process.parent.args"));
  if (!is_audit) return true;
  restore_record_types(event);
  restore_audit_arguments(event);
  return true;
}

}  // namespace varpulis::formats::windows
