#include "input/rewrite_check.h"

#include "base/display_width.h"
#include "input/logged_table.h"

namespace varpulis::codec {
namespace {

/// `paths_read` are files of the table whose rows the checkpoint covers.
Result<void> check_new_files(const std::vector<RecordSource*>& sources, std::set<std::string> paths_read) {
  const LoggedTable& table = *sources.front()->logged()->table;
  std::erase_if(paths_read, [&table](const std::string& path) { return table.snapshot.files.contains(path); });
  if (paths_read.empty()) return {};
  std::set<std::string> files;
  for (const RecordSource* const source : sources) files.insert(source->logged()->path);
  formats::delta::Lineage lineage(files, paths_read);
  VARPULIS_CHECK(table.trace(lineage));
  if (const std::optional<formats::delta::Descent>& descent = lineage.descent())
    return Error(ErrorCode::invalid_data,
                 fmt::format("the {} was rewritten since the checkpoint: {} was removed, and {} may repeat its rows. "
                             "Hint: use a new checkpoint directory",
                             table.name, one_line(descent->origin), one_line(descent->file)));
  if (lineage.untraced() == nullptr) return {};
  return Error(ErrorCode::invalid_data,
               fmt::format("the {} may have been rewritten since the checkpoint: {} was removed, and the log no longer "
                           "has the commits that show whether {} repeats its rows. Hint: use a new checkpoint "
                           "directory, and run more often than `delta.logRetentionDuration`",
                           table.name, one_line(*paths_read.begin()), one_line(*lineage.untraced())));
}

}  // namespace

void RewriteCheck::add(RecordSource& source) {
  if (!source.is_new() || source.logged() == nullptr || !source.logged()->table->is_delta) return;
  const formats::delta::LiveFile* const file = source.logged()->live_file();
  if (file == nullptr) return;
  new_files_[source.logged()->table->snapshot.id].push_back(&source);
  if (file->may_be_rewrite && rewrite_ == nullptr) rewrite_ = &source;
}

Result<void> RewriteCheck::verify(const std::vector<InputPlace>& unmatched) const {
  if (new_files_.empty()) return {};
  std::map<std::string, std::set<std::string>> paths_read;  // by table ID
  for (const InputPlace& place : unmatched) {
    if (place.events == 0) continue;
    const InputVerdict verdict = input_verdict(place.verdict);
    if (!verdict.path_in_table.empty()) {
      paths_read[verdict.table_id].insert(verdict.path_in_table);
    } else if (rewrite_ != nullptr) {
      // Earlier releases did not store the table of a file.
      rewrite_->faults().tell(
          "rewritten", fmt::format("{} may repeat rows of a file that the checkpoint covers and that is no longer "
                                   "in the input. Hint: if the table was rewritten, use a new checkpoint directory",
                                   rewrite_->name()));
    }
  }
  for (const auto& [id, sources] : new_files_) VARPULIS_CHECK(check_new_files(sources, std::move(paths_read[id])));
  return {};
}

}  // namespace varpulis::codec
