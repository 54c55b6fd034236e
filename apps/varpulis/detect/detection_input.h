#pragma once
#include "apps/varpulis/cli/command_line.h"
#include "apps/varpulis/cli/session.h"
#include "codec/reader.h"
#include "detect/rule_files.h"
#include "input/parallel_reading.h"
#include "os/temporary_folder.h"

namespace varpulis::app {

inline constexpr std::string_view detection_format_option = "input-format";

/// Whether the program asks for every record as a `SigmaEvent`, as translated rules do.
[[nodiscard]] bool is_sigma_program(const detect::RuleFile& file);

/// Sigma rules see other types and fields than the remaining rules, so with both kinds each input is decoded twice.
struct DetectionInput {
  std::optional<os::TemporaryFolder> copies;  // of pipes that are decoded twice
  std::unique_ptr<codec::EventReader> reader;
  bool is_decoded_twice = false;
};

[[nodiscard]] Result<DetectionInput> open_detection_input(const detect::RuleFiles& rules,
                                                          const std::vector<std::string>& paths,
                                                          const Invocation& invocation, codec::BadRecords* bad_records,
                                                          const std::shared_ptr<const codec::ParallelReading>& parallel,
                                                          Session& session);

}  // namespace varpulis::app
