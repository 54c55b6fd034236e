#pragma once
#include <map>

#include "input/record_source.h"

namespace varpulis::codec {

/// A checkpoint recognizes files, not rows. This check keeps a resumed run from processing rows again that a Delta Lake
/// table has moved to new files.
class RewriteCheck {
 public:
  /// `source` has resumed, and outlives the check.
  void add(RecordSource& source);
  /// `unmatched` are the places of the checkpoint that no source has recognized.
  [[nodiscard]] Result<void> verify(const std::vector<InputPlace>& unmatched) const;

 private:
  std::map<std::string, std::vector<RecordSource*>> new_files_;  // by table ID
  RecordSource* rewrite_ = nullptr;                              // one of them with LiveFile::may_be_rewrite
};

}  // namespace varpulis::codec
