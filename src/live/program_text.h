#pragma once
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "catalog/lookup.h"
#include "live/program_files.h"

namespace varpulis::live {

struct ProgramText {
  std::string name;  // what diagnostics call it: the path, or "<expr>"
  std::string text;
  /// The files that it imports, by name; null: they are read where they are.
  std::shared_ptr<const std::map<std::string, std::string>> imports = nullptr;
  /// What its `.enrich` get, if that was recorded.
  std::shared_ptr<const catalog::RecordedAnswers> answers = nullptr;
  std::optional<bool> input_ends = std::nullopt;  // see engine::CompileOptions
  [[nodiscard]] Result<std::string> read_import(const std::string& path) const;
};

/// The text of a program file, in UTF-8 with line feeds whatever system wrote it; `-` is standard input. Errors name the path.
[[nodiscard]] Result<std::string> read_program(const std::string& path);

/// Only programs with live input have stored versions.
[[nodiscard]] ProgramText program_text_of(const ProgramFiles& version);

}  // namespace varpulis::live
