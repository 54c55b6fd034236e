#pragma once
// A program with all that it imports, as it is kept: without its secrets.
#include <string>
#include <string_view>
#include <vector>

#include "apps/varpulis/input/program_file.h"

namespace varpulis::app {

struct ProgramFiles {
  struct File {
    std::string name;  // by which the program imports it
    std::string text;
    friend bool operator==(const File&, const File&) = default;
  };
  std::vector<File> files;  // the program itself first

  /// Errors: a file that it imports cannot be read.
  [[nodiscard]] static Result<ProgramFiles> of(const ProgramText& program, const Session& session);
  [[nodiscard]] ProgramText program() const;
  /// Whether it is the same version, whatever the files are called.
  [[nodiscard]] bool is_like(const ProgramFiles& other) const;
  /// The program with the secrets of another version of it: those of a connector that is declared alike there but for them. Errors: there is none.
  [[nodiscard]] Result<ProgramText> program_with_secrets_of(const ProgramText& other, const Session& session) const;

  /// All of it as one text, and back.
  [[nodiscard]] std::string packed() const;
  [[nodiscard]] static Result<ProgramFiles> unpacked(std::string_view packed);
};

}  // namespace varpulis::app
