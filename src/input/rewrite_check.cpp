#include "input/rewrite_check.h"

#include "base/display_width.h"
#include "input/logged_table.h"

namespace varpulis::codec {

void RewriteCheck::add(RecordSource& source) {
  if (!source.is_new() || source.logged() == nullptr) return;
  const formats::delta::LiveFile* const file = source.logged()->live_file();
  if (file != nullptr && file->may_be_rewrite) rewrites_.emplace(source.logged()->table->snapshot.id, &source);
}

Result<void> RewriteCheck::verify(const std::vector<InputPlace>& unmatched) const {
  if (rewrites_.empty()) return {};
  for (const InputPlace& place : unmatched) {
    if (place.events == 0) continue;
    const InputVerdict verdict = input_verdict(place.verdict);
    if (verdict.path_in_table.empty()) {
      // Earlier releases did not store the table of a file.
      RecordSource& source = *rewrites_.begin()->second;
      source.faults().tell("rewritten",
                           fmt::format("{} may repeat rows of a file that the checkpoint covers and that is no longer "
                                       "in the input. Hint: if the table was rewritten, use a new checkpoint directory",
                                       source.name()));
      continue;
    }
    const auto rewrite = rewrites_.find(verdict.table_id);
    if (rewrite == rewrites_.end()) continue;
    const LoggedTable& table = *rewrite->second->logged()->table;
    if (table.snapshot.files.contains(verdict.path_in_table)) continue;
    return Error(ErrorCode::invalid_data,
                 fmt::format("the {} was rewritten since the checkpoint: {} was removed, and {} may repeat its rows. "
                             "Hint: use a new checkpoint directory",
                             table.name, one_line(verdict.path_in_table), one_line(rewrite->second->logged()->path)));
  }
  return {};
}

}  // namespace varpulis::codec
