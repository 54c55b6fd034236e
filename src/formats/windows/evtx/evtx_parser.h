#pragma once
#include "formats/windows/evtx/evtx_packer.h"
#include "formats/windows/evtx/evtx_record.h"

namespace varpulis::formats::windows {

/// Presents the records of an `.evtx` file to a LogDecoder, one at a time. A record means nothing without its chunk,
/// so one that is decoded later, after sorting, is packed.
class EvtxParser final : public codec::LogFormat {
 public:
  [[nodiscard]] EvtxRecordReader& reader() { return reader_; }
  /// read() reads this record of the chunk, whatever text it is given.
  void select(std::string_view binary_xml, bool needs_only_time) {
    selected_ = binary_xml;
    needs_only_time_ = needs_only_time;
  }
  /// read() is given the result of pack(). Columns copy its texts unless it has an owner.
  void select_packed(bool has_owner) {
    selected_.reset();
    has_owner_ = has_owner;
  }
  /// Appends the fields that read() last found in a selected record.
  void pack(std::string& out) { packer_.pack(*last_, out); }

  [[nodiscard]] std::string_view name() const override { return "WindowsEvent"; }
  [[nodiscard]] Framing framing() const override { return Framing::binary; }
  bool read(std::string_view text, codec::LogRecord& record) override;

 private:
  FlatEvent event_;
  EvtxRecordReader reader_{event_};
  EvtxPacker packer_;
  std::optional<std::string_view> selected_;
  bool needs_only_time_ = false, has_owner_ = false;
  const codec::LogRecord* last_ = nullptr;
};

}  // namespace varpulis::formats::windows
