#pragma once
// Both ends of an ArrowArrayStream: table formats export one, and the decoder consumes it.
#include <functional>
#include <memory>
#include <optional>

#include "formats/shared/table/arrow_field.h"

namespace varpulis::codec {

/// An array under construction. Copies share the buffers.
struct ArrowData {
  std::size_t length = 0, offset = 0;
  std::int64_t null_count = 0;  // -1: unknown
  std::vector<const void*> buffers;
  std::vector<std::shared_ptr<const void>> owners;  // of the buffers
  std::vector<ArrowData> children;
  std::vector<ArrowData> dictionary;  // at most one

  template <typename Container>
  void share_buffer(std::shared_ptr<Container> buffer) {
    buffers.push_back(buffer->data());
    owners.push_back(std::move(buffer));
  }
  template <typename Container>
  void add_buffer(Container buffer) {
    share_buffer(std::make_shared<Container>(std::move(buffer)));
  }
};

/// The next batch, a struct array. None: the end.
using NextArrowBatch = std::function<Result<std::optional<ArrowData>>()>;
/// The caller releases the result.
[[nodiscard]] ArrowArrayStream export_arrow_stream(std::vector<ArrowField> columns, NextArrowBatch next,
                                                   std::function<std::uint64_t()> held_bytes = {});

/// Releases the array with its last owner.
using ArrowBatchPtr = std::shared_ptr<const ArrowArray>;
[[nodiscard]] ArrowBatchPtr adopt_array(const ArrowArray& array);
/// Shares the buffers of `array`, which is `owner` or a part of it.
[[nodiscard]] ArrowData shared_array(const ArrowArray& array, const ArrowBatchPtr& owner);

/// Owns a stream of struct arrays.
class ArrowStream {
 public:
  explicit ArrowStream(ArrowArrayStream stream) : stream_(stream) {}
  ArrowStream(const ArrowStream&) = delete;
  ArrowStream& operator=(const ArrowStream&) = delete;
  ~ArrowStream() { stream_.release(&stream_); }

  [[nodiscard]] Result<std::vector<ArrowField>> columns();
  /// Null: the end.
  [[nodiscard]] Result<ArrowBatchPtr> next();
  /// The memory of the stream and its latest batch, as given to export_arrow_stream(). 0: releasing it frees nothing.
  [[nodiscard]] std::uint64_t held_bytes() const;

 private:
  [[nodiscard]] Error last_error(int code);

  ArrowArrayStream stream_;
};

}  // namespace varpulis::codec
