#pragma once
#include "codec/reader.h"

namespace varpulis::app {

/// Hands all calls on: for those who change one of them.
class ForwardingReader : public codec::EventReader {
 public:
  /// `reader` outlives this one.
  explicit ForwardingReader(codec::EventReader& reader) : reader_(reader) {}

  [[nodiscard]] Result<bool> read(data::EpochBuilder& builder, std::size_t positions_max) override {
    return reader_.read(builder, positions_max);
  }
  [[nodiscard]] codec::ReadCounts counts() const override { return reader_.counts(); }
  [[nodiscard]] std::vector<codec::Finding> findings() const override { return reader_.findings(); }
  [[nodiscard]] std::vector<codec::InputPlace> places() const override { return reader_.places(); }
  [[nodiscard]] std::vector<codec::InputPlace> described(std::vector<codec::InputPlace> begin) const override {
    return reader_.described(std::move(begin));
  }
  [[nodiscard]] Result<bool> resume(const std::vector<codec::InputPlace>& places,
                                    codec::Resumption& resumption) override {
    return reader_.resume(places, resumption);
  }
  [[nodiscard]] Result<bool> note_tick(EventTime clock) override { return reader_.note_tick(clock); }
  [[nodiscard]] Result<void> forget_before(const std::vector<codec::InputPlace>& places) override {
    return reader_.forget_before(places);
  }
  [[nodiscard]] bool needs_checkpoint() const override { return reader_.needs_checkpoint(); }
  [[nodiscard]] std::optional<double> progress() const override { return reader_.progress(); }

 private:
  codec::EventReader& reader_;
};

}  // namespace varpulis::app
