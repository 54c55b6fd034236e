#include "letters/replay.h"
#include "data/json_tree.h"

#include <algorithm>

namespace varpulis::letters {
namespace {

constexpr std::size_t letters_at_once = 500, failures_max = 100;

}  // namespace

Result<Replayed> replay(const Letters& letters, const Filter& filter, const std::function<std::vector<Fate>(const std::vector<Letter>& some)>& give,
                        const std::function<bool()>& may_go_on) {
  Replayed done;
  // What is kept from now on waits for the next time: else one that is refused again and again would have no end.
  VARPULIS_TRY(const Letters::Page all, letters.read(filter, 0, 0));
  done.left = all.total;
  while (done.left > 0 && may_go_on()) {
    VARPULIS_TRY(const Letters::Page page, letters.read(filter, done.failed, std::min<std::uint64_t>(letters_at_once, done.left)));
    if (page.letters.empty()) {
      done.left = 0;  // another process has taken them out
      break;
    }
    const std::vector<Fate> fates = give(page.letters);
    std::vector<std::string> accepted;
    for (std::size_t i = 0; i < fates.size(); ++i) {
      if (fates[i].is_accepted) accepted.push_back(page.letters[i].id);
      else if (done.failures.size() < failures_max) done.failures.push_back({.id = page.letters[i].id, .cause = fates[i].cause});
    }
    VARPULIS_CHECK(letters.remove(accepted));
    done.accepted += accepted.size();
    done.failed += fates.size() - accepted.size();
    done.left -= std::min<std::uint64_t>(done.left, fates.size());
  }
  return done;
}

Result<Letter> mended(Letter letter, std::string_view record) {
  const bool is_object = data::is_valid_json(record) && record[record.find_first_not_of(" \t\r\n")] == '{';
  if (letter.is_refused() && !is_object)
    return Error(ErrorCode::invalid_data,
                 fmt::format("the row for connector {} is not a JSON object. Hint: edit the record and resubmit it",
                             letter.connector));
  letter.record = record;
  letter.is_damaged = false;
  // JSON has the ends of lines between its values alone.
  const auto ends_line = [](char c) { return c == '\n' || c == '\r'; };
  if (is_object) std::ranges::replace_if(letter.record, ends_line, ' ');
  return letter;
}

}  // namespace varpulis::letters
