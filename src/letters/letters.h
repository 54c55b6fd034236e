#pragma once
#include <functional>
#include <string>
#include <vector>

#include "base/result.h"
#include "letters/filter.h"
#include "letters/letter.h"

namespace varpulis::letters {

/// The dead letters of a program, which may go on writing them. Any thread, any process. Without a file there are none.
class Letters {
 public:
  explicit Letters(std::string path) : path_(std::move(path)) {}
  virtual ~Letters() = default;

  struct Page {
    std::vector<Letter> letters;
    std::uint64_t total = 0;  // that the filter takes
  };
  /// The oldest first. Cost: the whole file is read.
  [[nodiscard]] virtual Result<Page> read(const Filter& filter, std::size_t offset, std::size_t letters_max) const;
  /// As if the lines of `more` followed those of the file.
  [[nodiscard]] Result<Page> read_with(std::string_view more, const Filter& filter, std::size_t offset,
                                       std::size_t letters_max) const;
  /// Takes out all that the filter takes; gives their number. After an error or a crash, all or none are removed.
  [[nodiscard]] Result<std::uint64_t> remove(const Filter& filter) const;
  /// Takes out one for each id: an id that stands there twice is that of two equal letters.
  [[nodiscard]] Result<std::uint64_t> remove(const std::vector<std::string>& ids) const;

  using LineTest = std::function<bool(std::string_view line)>;
  [[nodiscard]] virtual Result<std::uint64_t> remove_lines(const LineTest& goes) const;
  /// Visits each complete line, and returns the text after the last one.
  [[nodiscard]] virtual Result<std::string> scan(const std::function<void(std::string_view line)>& visit) const;
  /// Appends all of the lines or, on error, none.
  [[nodiscard]] virtual Result<void> append(std::string_view lines) const;
  [[nodiscard]] virtual Result<void> sync() const;
  [[nodiscard]] virtual std::uint64_t bytes() const;

 private:
  std::string path_;
};

/// Without their line feeds.
[[nodiscard]] std::vector<std::string_view> lines_of(std::string_view text);

}  // namespace varpulis::letters
