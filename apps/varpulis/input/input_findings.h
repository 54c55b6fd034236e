#pragma once
// What readers find out about their input, on standard error: each thing once.
#include <vector>

#include "apps/varpulis/cli/session.h"
#include "codec/forwarding_reader.h"
#include "codec/reader.h"

namespace varpulis::app {

class InputFindings {
 public:
  /// Prints what the reader has to say and was not printed yet. At the end of the input, so that it does not depend on how events are
  /// taken together; of a live input warnings also while it goes on, because that may be long. What comes first is for WarningReader.
  void tell(const codec::EventReader& reader, Session& session, bool has_ended = true);

 private:
  std::vector<codec::Finding> told_;
};

/// Prints the findings that come first, between reading the first events and feeding them.
class WarningReader final : public codec::ForwardingReader {
 public:
  /// `reader` and `session` outlive it.
  WarningReader(codec::EventReader& reader, Session& session) : ForwardingReader(reader), session_(session) {}
  [[nodiscard]] Result<bool> read(data::EpochBuilder& builder, std::size_t positions_max) override;

 private:
  Session& session_;
  bool has_told_ = false;
};

}  // namespace varpulis::app
