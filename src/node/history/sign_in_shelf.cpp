#include "node/history/sign_in_shelf.h"

#include <algorithm>

#include <fmt/format.h>

#include "journal/small_objects.h"

namespace varpulis::node {

Result<std::string> SignInShelf::secret() { return journal::read_object(objects_, "token-secret"); }

Result<void> SignInShelf::keep_secret(std::string secret) {
  return journal::write_object(objects_, "token-secret", std::move(secret));
}

Result<std::vector<std::string>> SignInShelf::names_of_sessions() {
  VARPULIS_TRY(std::vector<std::string> names, objects_.names());
  std::erase_if(names, [](const std::string& name) { return !name.starts_with("sessions-"); });
  std::ranges::sort(names);
  return names;
}

Result<std::string> SignInShelf::sessions() {
  for (std::string tried;;) {
    VARPULIS_TRY(const std::vector<std::string> names, names_of_sessions());
    if (names.empty()) return Error(ErrorCode::not_found, "no login sessions are stored");
    Result<std::string> text = journal::read_object(objects_, names.back());
    // The last leader may just have replaced it.
    if (text || text.error().code() != ErrorCode::not_found || std::exchange(tried, names.back()) == names.back())
      return text;
  }
}

Result<void> SignInShelf::keep_sessions(std::string text) {
  const std::string own = fmt::format("sessions-{:020}-{:020}", term_, ++count_);
  VARPULIS_CHECK(journal::write_object(objects_, own, std::move(text)));
  VARPULIS_TRY(const std::vector<std::string> names, names_of_sessions());
  for (const std::string& name : names) {
    // What stays is removed the next time.
    if (name < own) static_cast<void>(objects_.remove(name));
  }
  if (!names.empty() && names.back() > own)
    return Error(ErrorCode::unavailable,
                 "another coordinator has become the leader. Hint: the coordinators recover automatically; if this "
                 "persists, check their connections with `varpulis cluster status`");
  return {};
}

}  // namespace varpulis::node
