#pragma once
// Servers, state directories and recordings store a program as one text, so the files of its tables and lookups are
// appended to it:
//   #file|<path in base64> <content in base64>
// Tools that read VPL see comments. `#file?` marks a file that a server discards if it has its own at that path.
#include <map>
#include <string>
#include <string_view>

#include "base/result.h"

namespace varpulis::vpl {

/// A view of the lines at the end of a program. They are decoded only on request.
class AttachedFiles {
 public:
  /// Of all files of a program on a server. In base64, they leave a third of the largest request for the program.
  static constexpr std::size_t bytes_max = std::size_t{8} << 20U;

  struct File {
    std::string_view encoded;
    bool is_fallback = false;

    [[nodiscard]] std::size_t size() const;
  };

  /// `text` outlives this.
  explicit AttachedFiles(std::string_view text);

  /// The text before the files.
  [[nodiscard]] std::string_view program() const { return program_; }
  [[nodiscard]] Result<std::string> content_of(const std::string& path) const;
  [[nodiscard]] std::size_t bytes() const;
  /// Adds the files of an earlier version that this one lacks and still mentions. `earlier` outlives this.
  void inherit(const AttachedFiles& earlier);
  /// The program, followed by `files`.
  [[nodiscard]] std::string text() const;

  /// Appends a file to a text. It replaces an earlier one with the same path.
  static void append(std::string& text, std::string_view path, std::string_view content, bool is_fallback = false);

  std::map<std::string, File, std::less<>> files;  // by path, as the program writes it

 private:
  std::string_view program_;
};

}  // namespace varpulis::vpl
