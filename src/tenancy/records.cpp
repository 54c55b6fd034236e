#include "tenancy/records.h"

namespace varpulis::tenancy {
namespace {

constexpr std::array<std::pair<std::string_view, Right>, 4> right_words{
    {{"read", Right::read}, {"inject", Right::inject}, {"deploy", Right::deploy}, {"admin", Right::administer}}};
constexpr std::array<std::string_view, 4> state_words{"active", "trial", "suspended", "revoked"};
constexpr std::array<std::string_view, 3> role_words{"viewer", "operator", "admin"};
constexpr std::array<std::pair<std::string_view, User::Role>, 9> role_spellings{{{"viewer", User::Role::viewer},
                                                                                 {"read", User::Role::viewer},
                                                                                 {"readonly", User::Role::viewer},
                                                                                 {"operator", User::Role::operator_},
                                                                                 {"write", User::Role::operator_},
                                                                                 {"deploy", User::Role::operator_},
                                                                                 {"admin", User::Role::admin},
                                                                                 {"root", User::Role::admin},
                                                                                 {"superadmin", User::Role::admin}}};

std::string_view without_blanks(std::string_view text) {
  const std::size_t first = text.find_first_not_of(' ');
  return first == std::string_view::npos ? std::string_view() : text.substr(first, text.find_last_not_of(' ') - first + 1);
}

}  // namespace

Result<Rights> Rights::parse(std::string_view text) {
  if (without_blanks(text) == "*") return all();
  Rights rights;
  for (std::size_t begin = 0; begin <= text.size();) {
    const std::size_t end = std::min(text.find(',', begin), text.size());
    const std::string_view word = without_blanks(text.substr(begin, end - begin));
    const auto* const found = std::ranges::find(right_words, word, &std::pair<std::string_view, Right>::first);
    if (found == right_words.end()) {
      return Error(
          ErrorCode::invalid_argument,
          fmt::format("unknown API key scope '{}'. Hint: use read, inject, deploy, admin, or * for all", word));
    }
    rights.bits |= static_cast<std::uint8_t>(found->second);
    begin = end + 1;
  }
  return rights;
}

std::string Rights::text() const {
  if (*this == all()) return "*";
  std::string text;
  for (const auto& [word, right] : right_words) {
    if (!has(right)) continue;
    if (!text.empty()) text += ',';
    text += word;
  }
  return text;
}

std::string_view name(Tenant::State state) { return state_words[static_cast<std::size_t>(state)]; }
std::string_view name(User::Role role) { return role_words[static_cast<std::size_t>(role)]; }

std::optional<Tenant::State> state_named(std::string_view text) {
  const auto* const found = std::ranges::find(state_words, text);
  if (found == state_words.end()) return std::nullopt;
  return static_cast<Tenant::State>(found - state_words.begin());
}

std::optional<User::Role> role_named(std::string_view text) {
  const auto* const found = std::ranges::find(role_spellings, text, &std::pair<std::string_view, User::Role>::first);
  if (found == role_spellings.end()) return std::nullopt;
  return found->second;
}

std::string_view name(Move::State state) {
  static constexpr std::string_view names[] = {"leaving",  "called_off", "moved",  "confirmed",
                                               "released", "arriving",   "arrived"};
  return names[static_cast<std::size_t>(state)];
}

}  // namespace varpulis::tenancy
