// This file does not change: what release 0.1 stored opens in every later one.
#include "live/release_0_1.h"

#include "data/xxh3.h"
#include "state/snapshot.h"

namespace varpulis::live {
namespace {

constexpr std::string_view magic = "varpulis checkpoint 4\n";

// magic, 16 hexadecimal digits of the hash of the rest, a line feed, the checkpoint as a snapshot.
std::optional<std::string_view> unsealed(std::string_view text) {
  if (text.size() < magic.size() + 17) return std::nullopt;
  const std::string_view hash = text.substr(magic.size(), 16);
  const std::string_view snapshot = text.substr(magic.size() + 17);
  if (hash != fmt::format("{:016x}", XXH3_64bits(snapshot.data(), snapshot.size()))) return std::nullopt;
  return snapshot;
}

Result<Checkpoint> read(std::string_view snapshot) {
  state::SnapshotReader from(snapshot);
  Checkpoint checkpoint;
  std::uint64_t inputs = 0;
  VARPULIS_CHECK(from.section("inputs"));
  VARPULIS_CHECK(from.get(inputs));
  for (; inputs > 0; --inputs) {
    codec::InputPlace& place = checkpoint.inputs.emplace_back();
    VARPULIS_CHECK(from.get(place.front));
    VARPULIS_CHECK(from.get(place.events));
    VARPULIS_CHECK(from.get(place.bytes));
  }
  VARPULIS_CHECK(from.section("engine"));
  VARPULIS_CHECK(from.get(checkpoint.engine));
  if (from.at_end()) return checkpoint;
  // Written by builds between the releases.
  VARPULIS_CHECK(from.section("verdicts"));
  for (codec::InputPlace& place : checkpoint.inputs) VARPULIS_CHECK(from.get(place.verdict));
  return checkpoint;
}

}  // namespace

bool is_of_release_0_1(std::string_view file) { return file.starts_with(magic); }

std::optional<Checkpoint> checkpoint_of_release_0_1(std::string_view file) {
  const std::optional<std::string_view> snapshot = unsealed(file);
  if (!snapshot) return std::nullopt;
  Result<Checkpoint> checkpoint = read(*snapshot);
  return checkpoint ? std::optional(std::move(*checkpoint)) : std::nullopt;
}

}  // namespace varpulis::live
