#include "live/stop_notes.h"

#include <algorithm>
#include <charconv>
#include <filesystem>
#include <sstream>

#include "codec/bad_record.h"
#include "live/message_batch.h"
#include "live/message_lines.h"
#include "os/text_file.h"

namespace varpulis::live {
namespace {

constexpr std::string_view note_name = "/ended-at", given_up_name = "/given-up";

char* put(char* to, std::uint64_t number) {
  to = std::to_chars(to, to + 20, number).ptr;
  *to++ = ' ';
  return to;
}

}  // namespace

std::optional<StopNote> read_stop_note(const std::string& folder) {
  const Result<std::string> text = os::read_file(folder + std::string(note_name));
  if (!text) return std::nullopt;
  std::istringstream from(*text);
  StopNote note;
  if (!(from >> note.first >> note.last >> note.left >> note.is_alone >> note.signal >> note.program))
    return std::nullopt;
  return note;
}

Result<void> write_stop_note(const std::string& folder, const StopNote& note) {
  return os::write_file(
      folder + std::string(note_name),
      fmt::format("{} {} {} {:d} {} {}", note.first, note.last, note.left, note.is_alone, note.signal, note.program));
}

void remove_stop_note(const std::string& folder) {
  std::error_code none;
  std::filesystem::remove(folder + std::string(note_name), none);
}

CrashNote::CrashNote(const std::string& folder, std::string program, const Taking& taking, Idle idle)
    : path_(std::filesystem::absolute(folder).string() + std::string(note_name)), program_(std::move(program)), taking_(&taking), idle_(idle) {}

void CrashNote::write(int signal) const {
  constexpr std::size_t program_length_max = 60;
  const bool is_idle = taking_->first == 0;
  if (is_idle && idle_ == Idle::nothing) return;
  char text[200];
  char* end = put(put(put(text, taking_->first), taking_->last), taking_->left);
  end = put(put(end, (is_idle ? idle_ == Idle::once_more : taking_->is_alone.load()) ? 1 : 0), static_cast<std::uint64_t>(signal));
  for (std::size_t i = 0; i < std::min(program_.size(), program_length_max); ++i) *end++ = program_[i];
  // Without the note the program ends just the same.
  std::ignore = os::File::open(path_, {os::Access::write, os::Create::or_truncate}).value.write({text, end});
}

std::string record_excerpt(const journal::Entry& entry, std::uint64_t left) {
  if (!has_messages(entry.kind)) return {};
  std::string lines;
  MessageBatchView batch = MessageBatchView::of(entry.kind, entry.bytes);
  for (catalog::SourceMessage message; batch.next(message);) append_message(lines, message.payload, {});
  std::uint64_t records = static_cast<std::uint64_t>(std::ranges::count(lines, '\n'));
  std::string_view rest = lines;
  for (; left > 0 && records > left; --records) rest.remove_prefix(rest.find('\n') + 1);
  return codec::excerpt(rest.substr(0, rest.find('\n')));
}

Result<GivenUp> read_given_up(const std::string& folder) {
  GivenUp given_up;
  const std::string path = folder + std::string(given_up_name);
  std::error_code error;
  if (!std::filesystem::exists(path, error)) return given_up;
  VARPULIS_TRY(const std::string text, os::read_file(path));
  std::istringstream from(text);
  std::string what;
  while (from >> what) {
    JournalRecord record;
    if (what == "repairs" && from >> given_up.repairs) continue;
    if (what == "record" && from >> record.entry >> record.left) given_up.records.push_back(record);
    else
      return Error(ErrorCode::invalid_data,
                   fmt::format("cannot read {}: unknown entry `{}`. Hint: if a newer release wrote the file, use that "
                               "release; otherwise correct or remove that line",
                               path, what));
  }
  return given_up;
}

Result<void> write_given_up(const std::string& folder, const GivenUp& given_up) {
  std::string text = fmt::format("repairs {}\n", given_up.repairs);
  for (const JournalRecord& record : given_up.records)
    text += fmt::format("record {} {}\n", record.entry, record.left);
  return os::write_file(folder + std::string(given_up_name), text);
}

void Past::set(Intake::Options& options) const {
  options.left_out = given_up.records;
  options.repairs = given_up.repairs;
  if (!note || note->signal == 0 || ends_again) return;
  options.alone_from = note->first;
  options.alone_to = note->last;
}

Result<Past> look_back(const std::string& folder, std::string_view program, journal::ProgramJournal& journal) {
  Past past;
  VARPULIS_TRY(past.given_up, read_given_up(folder));
  past.note = read_stop_note(folder);
  if (!past.note) return past;
  past.ends_again = past.note->signal != 0 && past.note->is_alone && past.note->program == program;
  if (!past.ends_again) {
    remove_stop_note(folder);
  } else if (past.note->first > 0) {
    const auto reader = journal.read_from(past.note->first);
    if (!reader) return past;
    if (const auto entry = (*reader)->next(); entry && *entry) past.record = record_excerpt(**entry, past.note->left);
  }
  return past;
}

}  // namespace varpulis::live
