#pragma once
#include "input/parallel/part_request.h"
#include "input/record_source.h"

namespace varpulis::codec {

/// The events of one input in parts of bounded size. Any thread may use it, one at a time.
class PartSource {
 public:
  virtual ~PartSource() = default;
  [[nodiscard]] virtual RecordSource& source() = 0;
  /// As RecordSource::resume(), for an input that cannot pause.
  [[nodiscard]] virtual Result<void> resume(std::vector<InputPlace>& places, Resumption& resumption) = 0;
  /// Called before the first part, for one input after the other.
  [[nodiscard]] virtual Result<void> prepare() { return {}; }
  /// Sets `epochs`, which is empty. False: that was the last part. What precedes an error counts.
  [[nodiscard]] virtual Result<bool> decode_part(const PartRequest& request, std::vector<data::Epoch>& epochs) = 0;
  /// Behind the latest part.
  [[nodiscard]] virtual InputPlace place() const = 0;
  [[nodiscard]] virtual bool is_in_arrival_order() const = 0;
};
using PartSources = std::vector<std::unique_ptr<PartSource>>;

[[nodiscard]] std::unique_ptr<PartSource> arrival_parts(std::unique_ptr<RecordSource> source);

/// Gives the inputs their pool, if they are large enough together. True: read them with make_part_reader().
[[nodiscard]] bool enable_parallel_reading(std::span<const std::unique_ptr<RecordSource>> sources);

}  // namespace varpulis::codec
