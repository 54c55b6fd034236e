#include "apps/varpulis/input/input_findings.h"

namespace varpulis::app {

void InputFindings::tell(const codec::EventReader& reader, Session& session, bool has_ended) {
  std::vector<codec::Finding> findings = reader.findings();
  std::erase_if(findings, [has_ended](const codec::Finding& finding) { return finding.comes_first || (!has_ended && finding.severity == Severity::note); });
  const std::size_t before = told_.size();
  codec::add_findings(told_, findings);
  for (std::size_t i = before; i < told_.size(); ++i) {
    session.error.write(fmt::format("{}: {}\n", told_[i].severity == Severity::note ? "note" : "warning", session.error.shown(told_[i].text)));
  }
  if (told_.size() > before) session.error.flush();
}

Result<bool> WarningReader::read(data::EpochBuilder& builder, std::size_t positions_max) {
  Result<bool> more = ForwardingReader::read(builder, positions_max);
  if (has_told_ || builder.events() == 0) return more;
  has_told_ = true;
  for (const codec::Finding& finding : findings()) {
    if (!finding.comes_first) continue;
    session_.error.write(fmt::format("warning: {}\n", session_.error.shown(finding.text)));
    session_.error.flush();
  }
  return more;
}

}  // namespace varpulis::app
