#include "connect/followed_table.h"

#include <charconv>

#include "connect/open_file.h"
#include "formats/shared/table/random_access_file.h"
#include "os/file_system.h"

namespace varpulis::connect {
namespace {

constexpr std::string_view table_place_mark = "table ";

}  // namespace

bool FollowedTable::detect() {
  if (is_detected_) return true;
  // The reader of text reports a file that cannot be read.
  const os::File file = os::File::open(path_, {.follows_links = follows_links_, .blocks = false}).value;
  std::string front(std::min<std::uint64_t>(TableSubscription::front_bytes, file.status().value.size), '\0');
  front.resize(file.read_at(0, front).value);
  is_detected_ = subscription_.is_table(front);
  return is_detected_;
}

std::string FollowedTable::place() const { return fmt::format("{}{} {}", table_place_mark, rows_, identity_); }

bool FollowedTable::go_on_from(std::string_view place) {
  is_detected_ = place.starts_with(table_place_mark);
  if (!is_detected_) return false;
  place.remove_prefix(table_place_mark.size());
  std::from_chars(place.data(), place.data() + place.size(), rows_);
  identity_ = place.substr(place.find(' ') + 1);
  return true;
}

Result<std::string> FollowedTable::open() {
  auto [file, error] = os::File::open(path_, {.follows_links = follows_links_, .blocks = false});
  if (error)
    return Error(ErrorCode::io, fmt::format("cannot read {}: {}. Hint: check that `path` is a readable file", path_,
                                            why_not_open(error, follows_links_)));
  file_ = std::move(file);
  return codec::random_access_to_file(file_)->identity();
}

Result<void> FollowedTable::skip() {
  VARPULIS_TRY(identity_, open());
  rows_ = UINT64_MAX;
  return {};
}

bool FollowedTable::has_new_version() {
  constexpr std::chrono::milliseconds settling_time{100};
  if (std::chrono::steady_clock::now() < settled_at_) return false;
  const os::FileStatus now = os::status(path_).value;
  const bool is_settled = std::exchange(polled_, now) == now;
  changes_ = is_settled ? 0 : changes_ + 1;
  if (!is_settled) settled_at_ = std::chrono::steady_clock::now() + settling_time;
  return is_settled && now.size > 0 && std::exchange(opened_, now) != now;
}

Result<bool> FollowedTable::read_rows(std::vector<std::string>& messages, std::vector<std::string>& notes) {
  if (!table_) {
    VARPULIS_TRY(const std::string identity, open());
    if (identity == identity_ && rows_ == UINT64_MAX) return false;
    VARPULIS_TRY(table_, TableMessages::open(subscription_, path_, file_));
    if (std::exchange(identity_, identity) != identity && std::exchange(rows_, 0) > 0)
      notes.push_back(fmt::format("{} was replaced; reading from the beginning", path_));
  }
  Result<bool> has_more = table_->read(rows_, messages);
  rows_ = std::max(rows_, table_->rows());
  for (std::string& note : table_->take_notes()) notes.push_back(std::move(note));
  return has_more;
}

bool FollowedTable::read(std::vector<std::string>& messages, std::vector<std::string>& notes) {
  if (!table_ && !has_new_version()) return false;
  const Result<bool> has_more = read_rows(messages, notes);
  if (has_more && *has_more) return true;
  if (!has_more) notes.push_back(fmt::format("waiting for a new version of {}: {}", path_, has_more.error().message()));
  table_.reset();
  file_ = {};
  return false;
}

}  // namespace varpulis::connect
