#pragma once
#include <cstdint>
#include <functional>
#include <optional>
#include <string>

#include "codec/bad_record.h"
#include "os/file.h"

namespace varpulis::codec {

struct DeadLetterOptions {
  std::function<std::int64_t()> date = nullptr;  // ns since 1970; null: lines do not say when they were written
  std::uint64_t bytes_max = 0;                   // of the file; 0: any
};

/// A row that a connector never takes.
struct RefusedRow {
  std::string_view connector;
  std::string_view target;  // by which the program knows where it was to go; empty: it does not
  std::string_view cause;
  std::string_view record;  // as it was sent
};

/// The journal entry that causes a dead letter, and a position in it. Entry 0: there is none.
struct LetterOrigin {
  std::uint64_t entry = 0, index = 0;
};

/// Where a pipeline stores its dead letters. The defaults are for a store that does not use the journal.
class DeadLetters : public BadRecords {
 public:
  /// Called before the journal is replayed from this entry.
  [[nodiscard]] virtual Result<void> recover(std::uint64_t /*first_entry*/) { return {}; }
  virtual void add_input(const BadRecord& record, const LetterOrigin& /*origin*/) { add(record); }
  /// Announces the origin of a later add_refused() with the same target and record.
  virtual void note_receipt(const RefusedRow& /*row*/, const LetterOrigin& /*origin*/) {}
  virtual void add_refused(const RefusedRow& row) = 0;
  /// An error means that further letters are only counted.
  [[nodiscard]] virtual Result<void> flush(bool to_disk) = 0;
  /// After flush(): why no checkpoint may cover the letters added so far.
  [[nodiscard]] virtual Result<void> check() const { return {}; }
  [[nodiscard]] virtual Result<void> close() = 0;
  /// Whether the journal can outlive the file.
  [[nodiscard]] virtual bool is_replicated() const { return false; }
  [[nodiscard]] virtual std::uint64_t written() const = 0;
  [[nodiscard]] virtual const std::string& path() const = 0;
};

/// A line of DeadLetterFile, without the line feed. `date`: ns since 1970.
[[nodiscard]] std::string dead_letter_line(const BadRecord& record, std::optional<std::int64_t> date);
[[nodiscard]] std::string dead_letter_line(const RefusedRow& row, std::optional<std::int64_t> date);
[[nodiscard]] Error dead_letters_full(const std::string& path, std::uint64_t bytes_max);

/// Writes bad records to a JSON Lines file: `{"timestamp": ..., "source": ..., "line": ..., "offset": ..., "cause": ..., "raw": ...}`, or `raw_base64` when
/// the record is not UTF-8. Messages have `from` in place of `line` and `offset`, refused rows `connector` and `target` in place of all three. The file is opened for appending when the
/// first record comes; without one there is no file. Others may put a shorter file in its place meanwhile (lock_file()).
class DeadLetterFile final : public DeadLetters {
 public:
  static constexpr std::uint64_t state_bytes_max = 100'000'000;  // of a file that belongs to the state of a program

  explicit DeadLetterFile(std::string path, DeadLetterOptions options = {}) : path_(std::move(path)), options_(std::move(options)) {}
  ~DeadLetterFile() override;
  DeadLetterFile(const DeadLetterFile&) = delete;
  DeadLetterFile& operator=(const DeadLetterFile&) = delete;

  void add(const BadRecord& record) override;
  void add_refused(const RefusedRow& row) override;
  /// Writes out what is buffered, with `to_disk` beyond the system's own buffers. An error of opening or writing is given once here, and again
  /// by close(); that the file is full is given here, once each time.
  [[nodiscard]] Result<void> flush(bool to_disk) override;
  /// The first error of opening or writing. Recovery adds the missing records, unless a checkpoint covers them.
  [[nodiscard]] Result<void> check() const override { return error_ ? *error_ : Result<void>(); }
  /// Writes out what is buffered. The first error of opening or writing, if there was one; records after it are only counted.
  [[nodiscard]] Result<void> close() override;
  [[nodiscard]] std::uint64_t written() const override { return written_; }
  [[nodiscard]] const std::string& path() const override { return path_; }

 private:
  /// False after an error, which it keeps.
  bool succeeds(std::string_view what, std::error_code error);
  [[nodiscard]] bool open();
  [[nodiscard]] bool has_room();
  void write_out();
  [[nodiscard]] std::optional<std::int64_t> date() const;
  void write(std::string_view line);

  std::string path_;
  DeadLetterOptions options_;
  os::File file_;
  std::string waiting_;      // whole lines
  std::uint64_t bytes_ = 0;  // of the file, as far as it is known
  std::optional<Error> error_;
  bool has_durable_name_ = false;
  bool has_told_ = false;  // of the error, by flush()
  bool is_full_ = false, has_told_full_ = false;
  std::uint64_t written_ = 0;
};

}  // namespace varpulis::codec
