#include "node/history/handover.h"

#include "cluster/wire.h"
#include "journal/disk.h"

namespace varpulis::node {

auto members(cluster::Wire /*wire*/, cluster::A<Handover::Letter> auto& of) {
  return std::tie(of.asker, of.ticket, of.giver, of.step, of.file, of.piece, of.is_last);
}

namespace {

constexpr std::string_view letter_key = "copy";
constexpr std::int64_t offer_patience = 10 * ns_per_s, reply_patience = 30 * ns_per_s;
constexpr std::int64_t filling_patience = 10 * ns_per_minute;  // for the first piece, before which all files are copied
constexpr std::int64_t letter_interval = 60 * ns_per_ms;       // twice for each piece: 4 MB a second at most

Error broken_off() {
  return {ErrorCode::not_found,
          "the peer coordinator aborted the transfer. Hint: the coordinators recover automatically; if this persists, "
          "check their connections with `varpulis cluster status`"};
}

}  // namespace

Result<Handover::Letter> Handover::look() {
  VARPULIS_TRY(const cluster::KeyValues::Row row, log_.get(letter_key));
  if (row.revision == 0) return Letter();
  VARPULIS_TRY(Letter letter, cluster::wire_value<Letter>(row.value));
  letter.revision = row.revision;
  return letter;
}

Result<Handover::Letter> Handover::exchange(const Letter& letter, std::int64_t patience) {
  bool is_due = true;
  for (const std::int64_t end = scheduler_.now() + patience; scheduler_.now() < end;) {
    // What has become of it is seen in the key.
    if (is_due) static_cast<void>(log_.set(letter_key, letter.revision, cluster::wire_bytes(letter)));
    if (!pause_(letter_interval)) break;
    Result<Letter> found = look();
    is_due = found && found->revision == letter.revision;
    if (!found || is_due) continue;
    if (found->ticket != letter.ticket || (letter.step > 0 && found->giver != letter.giver)) return broken_off();
    if (found->step > letter.step) return found;
  }
  return broken_off();
}

void Handover::withdraw(const Letter& letter) {
  // Else the next one who asks takes its place, after a while.
  if (const Result<Letter> found = look(); found && found->ticket == letter.ticket && found->giver == letter.giver)
    static_cast<void>(log_.set(letter_key, found->revision, std::nullopt));
}

/// One copy at a time.
Result<Handover::Letter> Handover::await_turn() {
  std::int64_t revision = 0, since = 0;
  do {
    VARPULIS_TRY(Letter found, look());
    if (std::exchange(revision, found.revision) != found.revision) since = scheduler_.now();
    const std::int64_t patience = found.step == 2 ? filling_patience : reply_patience;
    if (found.revision == 0 || found.asker == name_ || scheduler_.now() - since > patience) return found;
  } while (pause_(ns_per_s));
  return broken_off();
}

Result<bool> Handover::take(const std::string& ticket, const std::string& folder) {
  VARPULIS_TRY(const Letter before, await_turn());
  const Letter question{.asker = name_, .ticket = ticket, .revision = before.revision};
  const Result<Letter> offer = exchange(question, offer_patience);
  const Result<void> received = offer ? receive(*offer, folder) : Result<void>();
  withdraw(offer ? *offer : question);
  VARPULIS_CHECK(received);
  return offer.ok();
}

Result<void> Handover::receive(Letter letter, const std::string& folder) {
  const std::unique_ptr<journal::Disk> disk = journal::system_disk();
  std::unique_ptr<journal::File> file;
  std::string name;
  for (std::uint64_t size = 0;;) {
    ++letter.step;
    letter.piece.clear();
    VARPULIS_TRY(letter, exchange(letter, letter.step == 2 ? filling_patience : reply_patience));
    if (file && (letter.is_last || letter.file != name)) VARPULIS_CHECK(file->sync());
    if (letter.is_last) return disk->sync_folder(folder);
    if (!file || letter.file != name) {
      name = letter.file;
      size = 0;
      if (name.find('/') != std::string::npos)
        return Error(ErrorCode::invalid_data,
                     "the copy from the peer coordinator has an invalid file name that contains `/`. Hint: report this "
                     "as a bug");
      VARPULIS_TRY(file, disk->create(fmt::format("{}/{}", folder, name)));
    }
    VARPULIS_TRY(const std::string piece, unpacked_from_etcd(letter.piece));
    VARPULIS_CHECK(journal::write_all(*file, size, piece));
    size += piece.size();
  }
}

Result<bool> Handover::give(Letter question, const std::string& folder, const std::function<Result<void>()>& fill) {
  question.giver = name_;
  question.step = 1;
  const Result<Letter> accepted = exchange(question, reply_patience);
  Result<void> sent = accepted ? fill() : Result<void>();
  if (accepted && sent) sent = send(*accepted, folder);
  withdraw(question);
  VARPULIS_CHECK(sent);
  return accepted.ok();
}

Result<void> Handover::send(Letter letter, const std::string& folder) {
  VARPULIS_TRY(const std::vector<std::string> names, journal::system_disk()->list(folder));
  for (const std::string& name : names) {
    letter.file = name;
    VARPULIS_TRY(letter, send_file(letter, fmt::format("{}/{}", folder, name)));
  }
  ++letter.step;
  letter.is_last = true;
  static_cast<void>(exchange(letter, reply_patience));  // which has no reply: the asker removes it
  return {};
}

Result<Handover::Letter> Handover::send_file(Letter letter, const std::string& path) {
  VARPULIS_TRY(const std::unique_ptr<journal::File> file, journal::open_to_read(path));
  std::string piece(SharedLog::part_bytes_max, '\0');
  for (std::uint64_t at = 0;; at += piece.size()) {
    VARPULIS_TRY(const std::size_t size, file->read(at, piece));
    ++letter.step;
    letter.piece = packed_for_etcd(std::string_view(piece).substr(0, size));
    VARPULIS_TRY(letter, exchange(letter, reply_patience));
    if (size < piece.size()) return letter;
  }
}

}  // namespace varpulis::node
