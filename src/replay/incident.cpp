#include "replay/incident.h"

#include "base/mutex.h"
#include "engine/silent_sink.h"
#include "formats/shared/schema/framing.h"
#include "journal/shared_journal.h"
#include "live/message_batch.h"
#include "live/message_members.h"
#include "replay/archive.h"
#include "replay/pseudonyms.h"

namespace varpulis::replay {
namespace {

/// The recorded answers, to questions and with values that are masked.
class MaskedAnswers final : public catalog::RecordedAnswers {
 public:
  MaskedAnswers(std::shared_ptr<const catalog::RecordedAnswers> answers, Pseudonyms& names)
      : answers_(std::move(answers)), names_(names) {}
  [[nodiscard]] catalog::LookupAnswer find(std::size_t lookup, std::uint64_t position,
                                           const data::Value& key) const override {
    const MutexLock lock(mutex_);
    catalog::LookupAnswer answer = answers_->find(lookup, position, names_.original(key));
    answer.fields = names_.masked(data::Value::map(std::move(answer.fields))).as_map();
    if (!answer.cause.empty()) answer.cause = "there was no answer";  // the message may name the key
    return answer;
  }

 private:
  std::shared_ptr<const catalog::RecordedAnswers> answers_;
  mutable Mutex mutex_;
  Pseudonyms& names_ VARPULIS_GUARDED_BY(mutex_);
};

/// Copies what came after `from` and not after `until`. Returns the number of messages.
Result<std::uint64_t> copy(journal::ProgramJournal& from, journal::ProgramJournal& to, const IncidentOptions& options,
                           Pseudonyms* names) {
  std::uint64_t copied = 0;
  if (from.next_number() <= 1) return copied;
  VARPULIS_TRY(const auto reader, from.read_from(1));
  bool has_begun = !options.from;
  std::string left_out;  // belongs to the entry behind it
  for (;;) {
    VARPULIS_TRY(const std::optional<journal::Entry> entry, reader->next());
    if (!entry) return copied;
    std::string bytes(entry->bytes);
    std::uint8_t kind = entry->kind;
    if (live::has_messages(kind)) {
      live::MessageBatchView batch = live::MessageBatchView::of(kind, entry->bytes);
      if (options.until && batch.arrival > *options.until) return copied;
      if (names != nullptr && batch.part.starts_with(schema::part_prefix))
        return Error(
            ErrorCode::unsupported,
            fmt::format("cannot apply --mask to the binary messages of connector {}. Hint: export without --mask",
                        batch.connector));
      has_begun = has_begun || batch.arrival > *options.from;
      std::vector<std::string> payloads, masked_members;
      std::vector<catalog::SourceMessage> messages;
      for (catalog::SourceMessage message; batch.next(message);) {
        copied += has_begun ? 1 : 0;
        if (names == nullptr) continue;
        payloads.push_back(names->masked(message.payload));
        std::string text;
        live::append_members(text, message.members);
        masked_members.push_back(text.empty() ? text : names->masked(fmt::format("{{{}}}", text)));
        messages.push_back(message);
      }
      for (std::size_t i = 0; i < messages.size(); ++i) {
        messages[i].payload = payloads[i];
        if (!masked_members[i].empty())
          messages[i].members = std::string_view(masked_members[i]).substr(1, masked_members[i].size() - 2);
      }
      if (names != nullptr) {
        live::MessageBatch masked;
        masked.has_legacy_rules = batch.has_legacy_rules;
        masked.encode(batch.connector, batch.arrival,
                      {.part = std::string(batch.part), .text = std::string(batch.place)}, messages);
        kind = masked.kind;
        bytes = std::move(masked.bytes);
      }
    }
    const auto append = [&](std::uint8_t entry_kind, std::string_view text) -> Result<void> {
      VARPULIS_TRY(const auto appended, to.append(entry_kind, text));
      if (!appended)
        return Error(ErrorCode::io,
                     "not enough space in the temporary directory for a copy of the recording. Hint: free disk space, "
                     "or set TMPDIR to another directory");
      return {};
    };
    if (entry->kind == live::left_out_entry && !has_begun) {
      left_out = std::move(bytes);
      continue;
    }
    if (has_begun && !left_out.empty()) VARPULIS_CHECK(append(live::left_out_entry, left_out));
    left_out.clear();
    if (has_begun) VARPULIS_CHECK(append(kind, bytes));
  }
}

/// Runs the program over a journal, from a state, as far as `until`, and calls `use` with it.
template <typename Use>
Result<void> run_over(journal::ProgramJournal& journal, live::CheckpointStore* start,
                      const std::shared_ptr<const plan::Plan>& plan, std::optional<std::int64_t> until,
                      const ExportContext& context, const Use& use) {
  engine::SilentSink nowhere;
  live::Instance::Options options = context.instance_options(*plan);
  options.steps.checkpoint_interval = INT64_MAX / 2;
  options.intake = {.input = context.input, .is_replay = true, .until = until};
  const live::Instance::Surroundings surroundings{.results = nowhere,
                                                  .catalog = &context.catalog,
                                                  .clock = &context.clock,
                                                  .checkpoints = start,
                                                  .journal = &journal};
  VARPULIS_TRY(const std::unique_ptr<live::Instance> instance,
               live::Instance::open(plan, surroundings, std::move(options)));
  VARPULIS_CHECK(instance->resume());  // a journal never pauses
  for (auto step = live::Deployment::Step::went_on; step == live::Deployment::Step::went_on;) {
    if (context.interrupted)
      return Error(ErrorCode::unavailable,
                   "interrupted: nothing was written. Hint: repeat the command to export the recording");
    VARPULIS_TRY(step, instance->step());
  }
  instance->deployment().drain();
  return use(*instance);
}

}  // namespace

Result<std::uint64_t> export_incident(Recording& recording, const IncidentOptions& options,
                                      const ExportContext& context) {
  const bool masks = !options.masked.empty();
  std::vector<std::string> damaged;
  VARPULIS_TRY(const std::optional<live::Checkpoint> saved, recording.start().latest(damaged));
  if (masks && (recording.first_position() > 0 || (saved && live::known_places(saved->inputs).has_lines))) {
    return Error(ErrorCode::unsupported,
                 "cannot apply --mask: the recording starts from saved state, which contains unmasked values from "
                 "earlier events. Hint: record a "
                 "pipeline that starts with empty state");
  }
  VARPULIS_TRY(const os::TemporaryFolder folder, os::TemporaryFolder::make(context.scratch));
  Pseudonyms names(options.masked);
  const bool has_answers = recording.answers() != nullptr;
  const std::shared_ptr<const catalog::RecordedAnswers> answers =
      masks && has_answers ? std::make_shared<MaskedAnswers>(recording.answers(), names)
                           : std::shared_ptr<const catalog::RecordedAnswers>(recording.answers());
  const std::shared_ptr<const plan::Plan> plan = context.compile(recording.program_with(answers));
  if (!plan)
    return Error(ErrorCode::invalid_data,
                 "the recorded program does not compile with this release. Hint: use the release that made the "
                 "recording");

  std::uint64_t copied = 0;
  {
    VARPULIS_TRY(const auto incident, Recording::begin(folder.path() + "/incident", recording.files(), context.catalog,
                                                       context.settings, context.tell));
    // What came before has to be masked too, for the state that it leaves.
    std::unique_ptr<journal::Disk> disk = journal::system_disk();
    std::unique_ptr<journal::Journal> masked_files;
    std::unique_ptr<journal::ProgramJournal> masked;
    if (masks && options.from) {
      VARPULIS_TRY(masked_files, journal::Journal::open(*disk, folder.path() + "/masked", {}));
      masked = journal::SharedJournal(*masked_files).take(1);
      IncidentOptions all = options;
      all.from.reset();
      VARPULIS_CHECK(copy(recording.events(), *masked, all, &names));
    }
    journal::ProgramJournal& events = masked ? *masked : recording.events();
    VARPULIS_TRY(copied, copy(events, incident->events(), options, masked || !masks ? nullptr : &names));
    if (copied == 0)
      return Error(ErrorCode::not_found,
                   "the recording has no messages in the selected time range. Hint: widen or omit --from and "
                   "--until");
    const auto keep_start = [&](live::Instance& instance) { return incident->keep_start(instance); };
    if (options.from) {
      VARPULIS_CHECK(run_over(events, &recording.start(), plan, options.from, context, keep_start));
    } else if (saved) {
      VARPULIS_CHECK(live::CheckpointFolder(folder.path() + "/incident", "start").save(*saved));
    }
    if (has_answers && !plan->lookups.empty()) {
      // A run over what is left asks for the answers that are needed.
      incident->listen(*plan);
      live::CheckpointFolder start(folder.path() + "/incident", "start");
      VARPULIS_CHECK(run_over(incident->events(), &start, plan, std::nullopt, context,
                              [](const live::Instance&) { return Result<void>(); }));
    }
    VARPULIS_CHECK(incident->events().sync());
  }
  if (const std::vector<std::string> unmet = names.unmet(); !unmet.empty()) {
    return Error(
        ErrorCode::not_found,
        fmt::format("no event has a field {}, so nothing was exported. Hint: check the field names passed to --mask",
                    fmt::join(unmet, ", ")));
  }
  VARPULIS_CHECK(pack(folder.path() + "/incident", "incident", options.path));
  return copied;
}

}  // namespace varpulis::replay
