#pragma once
#include "codec/reader.h"

namespace varpulis::codec {

/// Hands all calls on: for readers that change one of them, or whose input is exchanged.
class ForwardingReader : public EventReader {
 public:
  /// `reader` outlives this one.
  explicit ForwardingReader(EventReader& reader) : reader_(&reader) {}
  ForwardingReader() = default;
  /// Likewise. Null: nothing may be called until there is another one.
  void forward_to(EventReader* reader) { reader_ = reader; }

  [[nodiscard]] Result<bool> read(data::EpochBuilder& builder, std::size_t positions_max) override {
    return reader_->read(builder, positions_max);
  }
  [[nodiscard]] ReadCounts counts() const override { return reader_->counts(); }
  [[nodiscard]] std::vector<Finding> findings() const override { return reader_->findings(); }
  [[nodiscard]] std::vector<InputPlace> places() const override { return reader_->places(); }
  [[nodiscard]] std::vector<InputPlace> described(std::vector<InputPlace> begin) const override {
    return reader_->described(std::move(begin));
  }
  [[nodiscard]] Result<bool> resume(const std::vector<InputPlace>& places, Resumption& resumption) override {
    return reader_->resume(places, resumption);
  }
  [[nodiscard]] Result<bool> note_tick(EventTime clock) override { return reader_->note_tick(clock); }
  [[nodiscard]] Result<void> forget_before(const std::vector<InputPlace>& places) override {
    return reader_->forget_before(places);
  }
  [[nodiscard]] bool needs_checkpoint() const override { return reader_->needs_checkpoint(); }
  [[nodiscard]] std::optional<double> progress() const override { return reader_->progress(); }

 private:
  EventReader* reader_ = nullptr;
};

}  // namespace varpulis::codec
