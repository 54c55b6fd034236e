#pragma once
// A saved state: blobs, each with a name and the version of its form, and a directory behind them. It is written in one pass, and what it holds
// can be told without the program that wrote it.
//
//   "varpulis checkpoint 5\n", the bytes of all blobs, the directory, its offset (8 bytes), the XXH3 hash of everything before (8 bytes), "VARPULIS"
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "base/result.h"

namespace varpulis::state {

/// What finds the owner of a blob, in this program or in another version of it.
struct BlobName {
  std::string stream;               // empty: the program as a whole, or its driver
  std::string part;                 // of the stream: `stream` itself, or an operator: its word, with a number where it has namesakes, `distinct 2`
  std::uint32_t version = 1;        // of the form of the bytes
  std::uint32_t first_class = 0;    // the classes of keys (data/key_class.h) that it is about ...
  std::uint32_t end_class = 0;      // ... up to here; 0: all keys together
  std::string key;                  // text that another version's operator must have, too, to go on with it
  std::string fingerprint;          // of the definition: equal where nothing has changed; empty: there is none

  friend bool operator==(const BlobName&, const BlobName&) = default;
};

struct Blob {
  BlobName name;
  std::string_view bytes;
};

class SavedState;
class SnapshotWriter;

class SavedStateWriter {
 public:
  /// Takes the next bytes. What fails there is for the caller to know.
  using Write = std::function<void(std::string_view bytes)>;
  explicit SavedStateWriter(Write write);
  ~SavedStateWriter();
  SavedStateWriter(const SavedStateWriter&) = delete;
  SavedStateWriter& operator=(const SavedStateWriter&) = delete;

  void add(BlobName name, std::string_view bytes);
  /// Streams one blob for each name, as save(index, writer) writes it. Adds none if all are empty.
  void add_shards(std::vector<BlobName> names, const std::function<void(std::uint32_t, SnapshotWriter&)>& save);
  /// All blobs of another saved state.
  void add(const SavedState& from);
  /// Continues the work of another, unfinished writer. `copy` writes all that it wrote, and returns its directory().
  [[nodiscard]] Result<void> add_copy(const std::function<Result<std::string>(const Write& write)>& copy);
  /// The names and sizes of the blobs so far.
  [[nodiscard]] std::string directory() const;
  /// Writes the directory. Nothing may be added afterwards.
  void finish();

 private:
  void write(std::string_view bytes);
  struct Hash;
  struct Entry {
    BlobName name;
    std::uint64_t size = 0;
  };
  Write write_;
  std::unique_ptr<Hash> hash_;
  std::uint64_t offset_ = 0;
  std::vector<Entry> entries_;
};

/// Reads what a SavedStateWriter wrote.
class SavedState {
 public:
  /// Begins every saved state, of any version.
  static constexpr std::string_view any_magic = "varpulis checkpoint ";
  static constexpr std::string_view magic = "varpulis checkpoint 5\n";

  /// `bytes` must outlive the result. Errors: `version_mismatch` for a later form, `invalid_data` for damage.
  [[nodiscard]] static Result<SavedState> open(std::string_view bytes);

  /// In the order in which they were written.
  [[nodiscard]] const std::vector<Blob>& blobs() const { return blobs_; }
  /// Those of a stream, as numbers of blobs().
  [[nodiscard]] const std::vector<std::uint32_t>& of_stream(std::string_view stream) const;
  /// The first one with this name; null: there is none.
  [[nodiscard]] const Blob* find(std::string_view stream, std::string_view part) const;

 private:
  std::vector<Blob> blobs_;
  std::unordered_map<std::string, std::vector<std::uint32_t>> by_stream_;
};

}  // namespace varpulis::state
