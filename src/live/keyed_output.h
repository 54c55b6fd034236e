#pragma once
// Writes the input events of a reader to the routes of the tasks that own their keys, and marks to the other routes.
#include "live/peer_marks.h"
#include "live/sink_ports.h"
#include "live/task_keys.h"

namespace varpulis::live {

/// Holds nothing that a checkpoint needs. A recovery repeats the rows of each route exactly, though not the marks.
class KeyedOutput {
 public:
  /// Null: the plan is not that of a reader.
  [[nodiscard]] static std::unique_ptr<KeyedOutput> of(const std::shared_ptr<const plan::Plan>& plan);
  KeyedOutput(const plan::Plan& program, std::uint32_t tasks, bool has_other_readers);

  void write(const data::Epoch& epoch, SinkPorts& ports);

 private:
  struct Cursor {
    data::Buffer<std::uint32_t> tasks;  // by row
    bool has_key = false, is_broadcast = false;
    std::size_t mark = 0, next_row = 0;
  };

  void assign(const data::Epoch& epoch);
  void write_limits(std::span<data::LimitReader> readers, std::uint32_t position, EventTime clock, SinkPorts& ports);
  void write_event(const data::Epoch& epoch, std::uint32_t position, SinkPorts& ports, const PeerMarks::Send& send);
  void write_row(const data::Epoch& epoch, std::uint32_t position, std::size_t row, std::uint32_t task,
                 SinkPorts& ports, const PeerMarks::Send& send);

  std::uint32_t tasks_;
  bool has_other_readers_;
  TaskKeys keys_;
  PeerMarks marks_;
  std::vector<std::string> watermarked_types_;
  std::optional<data::WatermarkLimits> sent_limits_;  // none: an earlier run may have sent some
  data::WatermarkLimits limits_;                      // scratch space
  std::vector<Cursor> cursors_;                       // by type of the current epoch
  std::vector<bool> has_rows_;                        // by task, in the current epoch
};

}  // namespace varpulis::live
