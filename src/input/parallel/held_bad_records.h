#pragma once
#include "codec/bad_record.h"

namespace varpulis::codec {

/// Keeps the bad records of a decoder that runs ahead, so that they can be reported between the right events.
class HeldBadRecords final : public BadRecords {
 public:
  struct Entry {
    std::uint64_t events_before, line, offset;
    std::string cause, raw;
  };

  /// `counts` are those of the decoder, and outlive this object.
  explicit HeldBadRecords(const ReadCounts& counts) : counts_(counts) {}
  void add(const BadRecord& record) override {
    entries_.push_back({.events_before = counts_.events,
                        .line = record.line,
                        .offset = record.offset,
                        .cause = std::string(record.cause),
                        .raw = std::string(record.raw)});
  }
  [[nodiscard]] std::size_t size() const { return entries_.size(); }
  [[nodiscard]] std::vector<Entry> take() { return std::exchange(entries_, {}); }

 private:
  const ReadCounts& counts_;
  std::vector<Entry> entries_;
};

}  // namespace varpulis::codec
