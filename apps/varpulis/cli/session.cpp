#include "apps/varpulis/cli/session.h"

#include "apps/varpulis/cli/config_file.h"
#include "apps/varpulis/cli/credentials.h"
#include "apps/varpulis/cli/help.h"
#include "apps/varpulis/cli/version.h"
#include "os/terminal.h"

namespace varpulis::app {

std::size_t FileOutput::columns() const { return os::terminal_columns(file_).value_or(Output::columns()); }

bool FileOutput::write(std::string_view text) {
  if (error_) return false;
  const bool hides = secrets_ != nullptr && !secrets_->empty();
  if (!hides && text.size() >= buffer_bytes_max) {
    if (flush()) error_ = file_.write(text);
    return !error_;
  }
  if (hides) buffer_ += secrets_->hidden(text);
  else buffer_ += text;
  const bool line_ended = !text.empty() && text.back() == '\n';
  return buffer_.size() >= buffer_bytes_max || (is_terminal_ && line_ended) ? flush() : true;
}

bool FileOutput::flush() {
  if (!error_) error_ = file_.write(buffer_);
  buffer_.clear();
  return !error_;
}

bool FileOutput::sync() {
  if (flush()) error_ = file_.sync_if_supported();
  return !error_;
}

std::optional<std::string> FileOutput::failure() const {
  if (!error_ || error_ == std::errc::broken_pipe) return std::nullopt;
  return error_.message();
}

std::atomic<bool>* watch_reload_requests(const Session& session) {
  const bool has_terminal = os::is_terminal(session.input) || session.out.is_terminal() || session.error.is_terminal();
  return has_terminal || session.catch_hangup == nullptr ? nullptr : &session.catch_hangup();
}

int fail(Session& session, std::string_view message) {
  session.out.flush();
  session.error.write(fmt::format("Error: {}\n", message));
  return exit_failed;
}

int print_result(Session& session, const Result<std::string>& text) {
  if (!text) return fail(session, text.error());
  session.out.write(*text);
  return exit_fine;
}

int usage_error(Session& session, std::string_view message) {
  fail(session, message);
  return exit_usage;
}

int run_program(std::span<const std::string> arguments, Session& session) {
  if (arguments.empty() && session.out.is_terminal() && os::is_terminal(session.input))
    return run_program(std::array<std::string, 1>{"interactive"}, session);
  const ConfigReader config = [&](const std::string& path,
                                  std::string_view command) -> Result<std::vector<std::pair<std::string, std::string>>> {
    VARPULIS_TRY(const std::vector<ConfigEntry> entries, read_config(path));
    if (const std::vector<std::string> parts = parts_without_effect(entries); !parts.empty()) {
      session.error.write(
          fmt::format("note: {}: this version ignores the following settings: {}\n", path, fmt::join(parts, ", ")));
    }
    return options_of_config(command, entries);
  };
  Result<Invocation> parsed = parse_command_line(arguments, session.environment, config);
  if (!parsed) {
    const Command* command = nullptr;
    for (const std::string& argument : arguments) {
      if (command == nullptr) command = find_command(argument);
    }
    session.error.write(fmt::format("Error: {}\nTry '{}{} --help'.\n", parsed.error().message(), program_name,
                                    command == nullptr ? "" : fmt::format(" {}", command->name)));
    return exit_usage;
  }
  const Invocation& invocation = parsed.value();
  if (invocation.version) {
    session.out.write(version_line());
    return exit_fine;
  }
  if (invocation.help) {
    session.out.write(invocation.command == nullptr ? overview_text() : help_text(*invocation.command));
    return exit_fine;
  }
  if (const Result<void> known = find_credentials(invocation, session); !known) return fail(session, known.error());
  const Result<int> ended = invocation.command->run(invocation, session);
  int code = ended ? *ended : fail(session, ended.error());
  session.out.flush();
  if (const auto failure = session.out.failure(); failure && code == exit_fine) {
    code = fail(session, fmt::format("cannot write to standard output: {}", *failure));
  }
  session.error.flush();
  return code;
}

}  // namespace varpulis::app
