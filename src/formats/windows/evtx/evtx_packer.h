#pragma once
#include <unordered_map>

#include "formats/shared/log/log_format.h"

namespace varpulis::formats::windows {

/// Stores the text and integer fields of records compactly while they are sorted. Names are half of a typical event,
/// so they become numbers, which only the same packer understands.
class EvtxPacker {
 public:
  /// Appends to `out`.
  void pack(const codec::LogRecord& record, std::string& out);
  /// Columns copy the texts unless `packed` has an owner. False: it is not a result of pack().
  [[nodiscard]] bool unpack(std::string_view packed, bool has_owner, codec::LogRecord& record) const;

 private:
  struct Name {
    std::string_view text;   // a key of numbers_
    std::uint16_t next = 0;  // the name that last followed it
  };
  /// 0: there is no room for the name.
  [[nodiscard]] std::uint16_t number_of(std::string_view name);

  std::unordered_map<std::string, std::uint16_t> numbers_;
  std::vector<Name> names_{Name{}};
  std::string key_;
};

}  // namespace varpulis::formats::windows
