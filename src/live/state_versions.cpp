// One version of a program after another: each takes what came to it, then there is a checkpoint, and only then the
// next one begins.
#include <filesystem>

#include "base/hinted_message.h"
#include "live/state_folder.h"
#include "os/text_file.h"

namespace varpulis::live {

Result<void> StateFolder::begin_version(const ProgramFiles& version, const catalog::Catalog& catalog,
                                        const Earlier& earlier) {
  if (!entries_) return {};
  const Result<std::optional<ProgramFiles>> kept = kept_version();
  if (kept && *kept && (*kept)->is_like(version.without_secrets(catalog))) return {};
  VARPULIS_TRY(const bool has_more, has_uncovered_input());
  // Folders of older releases do not say which version it was.
  if (!has_more || (kept && !*kept)) return keep_version(version, catalog);

  const auto compile = [&]() -> Result<std::shared_ptr<const plan::Plan>> {
    if (!kept) return kept.error();
    if (past_.note) return Error(ErrorCode::unavailable, "the previous version failed on that input");
    VARPULIS_TRY(const ProgramFiles complete, (*kept)->with_secrets_of(version, catalog));
    mark_ = complete.mark(options_.release);
    Result<std::shared_ptr<const plan::Plan>> plan = earlier.compile(complete);
    if (plan) return plan;
    return Error(plan.error().code(), "the previous version no longer compiles: " + plan.error().message());
  };
  const std::string& name = version.files.front().name;
  const Result<std::shared_ptr<const plan::Plan>> plan = compile();
  if (!plan) {
    options_.tell(
        Severity::note,
        fmt::format(
            "{} has changed, and the new version processes the pending journal entries: {}. Hint: no action is needed "
            "and no event is lost, but the results since the last checkpoint may differ from those already sent",
            name, without_hint(plan.error().message())));
    return keep_version(version, catalog);
  }
  options_.tell(
      Severity::note,
      fmt::format("{} has changed; the previous version processes the pending journal entries first. To use the new "
                  "version for such entries, delete {} before starting",
                  name, version_path()));
  VARPULIS_TRY(const bool is_done, earlier.run(*plan));
  return is_done ? keep_version(version, catalog) : Result<void>();
}

Result<void> StateFolder::keep_version(const ProgramFiles& version, const catalog::Catalog& catalog) {
  if (!entries_) return {};
  VARPULIS_CHECK(os::write_file(version_path(), version.without_secrets(catalog).packed()));
  mark_ = version.mark(options_.release);
  return {};
}

/// None: the folder does not say.
Result<std::optional<ProgramFiles>> StateFolder::kept_version() const {
  if (std::error_code error; !std::filesystem::exists(version_path(), error)) return std::optional<ProgramFiles>();
  VARPULIS_TRY(const std::string packed, os::read_file(version_path()));
  Result<ProgramFiles> kept = ProgramFiles::unpacked(packed);
  if (!kept) return std::move(kept).error().during("reading " + version_path());
  return std::optional(std::move(*kept));
}

/// Whether the journal has something that no checkpoint has seen.
Result<bool> StateFolder::has_uncovered_input() {
  std::vector<std::string> damaged;
  VARPULIS_TRY(const std::optional<Checkpoint> newest, checkpoints_.latest(damaged));
  const JournalRecord seen = newest ? known_places(newest->inputs).next.value_or(JournalRecord()) : JournalRecord();
  if (seen.left > 0) return true;
  if (entries_->next_number() <= seen.entry + 1) return false;
  // What is wrong with the journal is told by the intake that reads it.
  const Result<std::unique_ptr<journal::ProgramJournal::Reader>> reader = entries_->read_from(seen.entry + 1);
  if (!reader) return true;
  auto entry = (*reader)->next();
  while (entry && *entry && !is_input((*entry)->kind)) entry = (*reader)->next();
  return !entry || entry->has_value();
}

}  // namespace varpulis::live
