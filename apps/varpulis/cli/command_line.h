#pragma once
// Arguments to an Invocation, by the command table. Pure: the environment comes in as a function.
#include <functional>
#include <span>
#include <string>

#include "apps/options/invocation.h"
#include "apps/varpulis/cli/command_table.h"

namespace varpulis::app {

/// Reads an environment variable; no result when it is not set.
using Environment = std::function<std::optional<std::string>(std::string_view name)>;

/// Gives values for options of a command from the configuration file at `path`, as (option, value) pairs.
using ConfigReader = std::function<Result<std::vector<std::pair<std::string, std::string>>>(const std::string& path,
                                                                                            std::string_view command)>;

/// Understands `arguments` (without the program's name). What is not given comes from the environment, else from the
/// configuration file
/// that --config names. An error is wrong usage; its message is for the user.
[[nodiscard]] Result<Invocation> parse_command_line(std::span<const std::string> arguments,
                                                    const Environment& environment,
                                                    const ConfigReader& read_config = nullptr);

}  // namespace varpulis::app
