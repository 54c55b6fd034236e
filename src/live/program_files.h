#pragma once
// A version of a program with all that it imports. It is kept without its secrets.
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "catalog/catalog.h"

namespace varpulis::live {

struct ProgramFiles {
  struct File {
    std::string name;  // by which the program imports it
    std::string text;
    friend bool operator==(const File&, const File&) = default;
  };
  std::vector<File> files;  // the program itself first

  /// Whether it is the same version, whatever the files are called.
  [[nodiscard]] bool is_like(const ProgramFiles& other) const;
  /// A short text that is another one after each change of the program or of the release.
  [[nodiscard]] std::string mark(std::string_view release) const;

  [[nodiscard]] ProgramFiles without_secrets(const catalog::Catalog& catalog) const;
  /// With the secrets of another version: those of a connector that is declared alike there but for them. Errors: there
  /// is none.
  [[nodiscard]] Result<ProgramFiles> with_secrets_of(const ProgramFiles& other, const catalog::Catalog& catalog) const;

  /// All of it as one text, and back.
  [[nodiscard]] std::string packed() const;
  [[nodiscard]] static Result<ProgramFiles> unpacked(std::string_view packed);
};

}  // namespace varpulis::live
