#include "apps/varpulis/cli/session.h"

#include "apps/varpulis/cli/config_file.h"
#include "apps/varpulis/cli/credentials.h"
#include "apps/varpulis/cli/help.h"
#include "apps/varpulis/cli/version.h"
#include "os/terminal.h"

namespace varpulis::app {
namespace {

/// The remedy for a message that ends with a file system error; empty for any other message.
std::string_view file_error_hint(std::string_view message) {
  const auto is = [&](std::errc cause) { return message.ends_with(": " + std::make_error_code(cause).message()); };
  if (is(std::errc::no_such_file_or_directory)) return ". Hint: check the path and the current directory";
  if (is(std::errc::is_a_directory)) return ". Hint: specify a file, not a directory";
  if (is(std::errc::not_a_directory))
    return ". Hint: the path names an existing file where a directory is required; choose another path";
  if (is(std::errc::no_space_on_device)) return ". Hint: free disk space and retry";
  if (is(std::errc::permission_denied)) return ". Hint: check the owner and permissions of the path";
  if (is(std::errc::read_only_file_system)) return ". Hint: choose a path on a writable file system";
  if (is(std::errc::too_many_files_open)) return ". Hint: raise the limit of open files (`ulimit -n`)";
  return {};
}

}  // namespace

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
  if (!error_ && !buffer_.empty()) error_ = file_.write(buffer_);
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
  session.error.write(fmt::format("Error: {}{}\n", message, file_error_hint(message)));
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
  const ConfigReader config =
      [&](const std::string& path,
          std::string_view command) -> Result<std::vector<std::pair<std::string, std::string>>> {
    const Result<std::vector<ConfigEntry>> loaded = read_config(path);
    if (!loaded) {
      return Error(
          loaded.error().code(),
          fmt::format("{}\n-c/--config expects a configuration file in YAML or TOML{}.", loaded.error().message(),
                      path.ends_with(".vpl") ? ", not a VPL program: remove the option"
                                             : ", with the sections that `varpulis config-gen` prints"));
    }
    const std::vector<ConfigEntry>& entries = *loaded;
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
    code = fail(session, fmt::format("cannot write to standard output: {}. Hint: the output is incomplete; check the "
                                     "free space of its file or the reader of its pipe",
                                     *failure));
  }
  session.error.flush();
  return code;
}

}  // namespace varpulis::app
