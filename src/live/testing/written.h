#pragma once
// The disk of a test: what a program wrote and saved outlives it.
#include <optional>
#include <string>
#include <vector>

#include "engine/engine.h"
#include "live/checkpoints.h"

namespace varpulis::live::testing {

/// Keeps checkpoints in memory.
class Saved final : public CheckpointStore {
 public:
  Result<void> save(const Checkpoint& checkpoint) override;
  Result<std::optional<Checkpoint>> latest(std::vector<std::string>& damaged) override;
  std::vector<Checkpoint> all;
};

/// A file of outputs, one a line, from which an end can be taken back.
class Written final : public engine::OutputSink, public Outlets {
 public:
  void output(const data::Rows& rows, std::size_t begin, std::size_t count) override;
  void print(std::string_view) override {}
  void log(catalog::LogLevel, std::string_view, std::string_view) override {}
  void alert(std::string_view, std::string_view, std::string_view) override {}
  void warning(std::string_view, std::string_view) override {}
  void write(std::size_t, const data::Rows&, std::size_t, std::size_t) override {}
  void end_epoch(const engine::HandedOut& so_far) override { handed_out = so_far; }

  Result<bool> pass_on(bool at_once) override;
  Result<bool> secure(std::uint64_t position) override;
  Result<std::vector<OutputPlace>> places() override;
  Result<void> go_back(const std::vector<OutputPlace>& places) override;
  void repeat(const std::vector<OutputPlace>& places) override;

  /// The program is killed: what it held back is gone.
  void kill();

  std::string file;
  engine::HandedOut handed_out;
  std::size_t bytes_max = SIZE_MAX;  // that the disk has room for
  bool is_read = true;

 private:
  Result<void> flush();
  std::string held_back_;
  bool repeats_ = false;
};

}  // namespace varpulis::live::testing
