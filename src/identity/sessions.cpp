#include "identity/sessions.h"

#include "identity/untrusted_json.h"

namespace varpulis::identity {
namespace {

constexpr std::string_view first_line = "varpulis sessions 1\n";

std::int64_t seconds(std::chrono::sys_seconds date) { return date.time_since_epoch().count(); }

std::string in_words(std::chrono::seconds time) {
  const std::int64_t minutes = time.count() / 60;
  if (minutes == 0) return fmt::format("{} s", time.count());
  return minutes % 60 == 0 ? fmt::format("{} h", minutes / 60) : fmt::format("{} min", minutes);
}

Result<Session> read_session(std::string_view line) {
  VARPULIS_TRY(const UntrustedJson object, UntrustedJson::parse(line));
  Session session;
  VARPULIS_TRY(session.id, object.text("id"));
  VARPULIS_TRY(session.user_id, object.text("user_id"));
  VARPULIS_TRY(session.auth_method, object.text("auth_method"));
  VARPULIS_TRY(session.begun, object.date("begun"));
  VARPULIS_TRY(session.used, object.date("used"));
  return session;
}

}  // namespace

Result<void> Sessions::check(const Session& session, std::chrono::sys_seconds now) const {
  const auto over = [](std::string why) { return Error(ErrorCode::permission_denied, std::move(why)); };
  if (now - session.begun >= limits_.absolute)
    return over(fmt::format("the session expired {} after login. Hint: log in again", in_words(limits_.absolute)));
  if (now - session.used >= limits_.idle)
    return over(fmt::format("the session expired after {} of inactivity. Hint: log in again", in_words(limits_.idle)));
  return {};
}

Result<Sessions::Begun> Sessions::begin(std::string_view user_id, std::string_view auth_method, std::chrono::sys_seconds now, const RandomBytes& random) {
  if (const auto own = of_users_.find(user_id); own != of_users_.end()) forget_expired(std::vector<std::string>(own->second), now);
  if (all_.size() >= limits_.all_max) {
    std::vector<std::string> ids;
    for (const auto& [id, session] : all_) ids.push_back(id);
    forget_expired(ids, now);
  }
  Begun begun{.session = {.id = unguessable_name(random), .user_id = std::string(user_id), .auth_method = std::string(auth_method), .begun = now, .used = now}, .ended = {}};
  const std::vector<Session> others = of_user(user_id, now);
  const std::size_t too_many = others.size() + 1 - std::min(others.size() + 1, std::max<std::size_t>(limits_.per_user_max, 1));
  if (all_.size() - too_many >= limits_.all_max) {
    return Error(ErrorCode::limit_exceeded,
                 fmt::format("the server has reached its limit of {} open sessions. Hint: retry later", all_.size()));
  }
  begun.ended.assign(others.begin(), others.begin() + static_cast<std::ptrdiff_t>(too_many));
  for (const Session& session : begun.ended) end(session.id);
  of_users_[begun.session.user_id].push_back(begun.session.id);
  all_.emplace(begun.session.id, begun.session);
  return begun;
}

Result<Session> Sessions::use(std::string_view id, std::chrono::sys_seconds now) {
  const auto found = all_.find(id);
  if (found == all_.end()) return Error(ErrorCode::permission_denied, "this session has ended. Hint: log in again");
  if (Result<void> checked = check(found->second, now); !checked) {
    erase(found);
    return std::move(checked).error();
  }
  found->second.used = std::max(found->second.used, now);
  return found->second;
}

std::vector<Session> Sessions::of_user(std::string_view user_id, std::chrono::sys_seconds now) const {
  std::vector<Session> found;
  const auto ids = of_users_.find(user_id);
  if (ids == of_users_.end()) return found;
  for (const std::string& id : ids->second) {
    if (const Session& session = all_.find(id)->second; check(session, now)) found.push_back(session);
  }
  return found;
}

bool Sessions::end(std::string_view id) {
  const auto found = all_.find(id);
  if (found == all_.end()) return false;
  erase(found);
  return true;
}

std::size_t Sessions::end_all(std::string_view user_id, std::string_view kept) {
  const auto found = of_users_.find(user_id);
  if (found == of_users_.end()) return 0;
  const std::vector<std::string> ids = found->second;
  return static_cast<std::size_t>(std::count_if(ids.begin(), ids.end(), [&](const std::string& id) { return id != kept && end(id); }));
}

void Sessions::erase(ById::iterator session) {
  const auto user = of_users_.find(session->second.user_id);
  std::erase(user->second, session->first);
  if (user->second.empty()) of_users_.erase(user);
  all_.erase(session);
}

void Sessions::forget_expired(const std::vector<std::string>& ids, std::chrono::sys_seconds now) {
  for (const std::string& id : ids) {
    if (const auto found = all_.find(id); !check(found->second, now)) erase(found);
  }
}

std::string Sessions::text(std::chrono::sys_seconds now) const {
  std::string text(first_line);
  for (const auto& [user, ids] : of_users_) {
    for (const Session& session : of_user(user, now)) {
      text += json_text({{"id", session.id}, {"user_id", session.user_id}, {"auth_method", session.auth_method}, {"begun", seconds(session.begun)}, {"used", seconds(session.used)}});
      text += '\n';
    }
  }
  return text;
}

Result<Sessions> Sessions::read(std::string_view text, std::chrono::sys_seconds now, const SessionLimits& limits) {
  if (!text.starts_with(first_line))
    return Error(ErrorCode::version_mismatch,
                 "the saved sessions have an unsupported format; all users must log "
                 "in again");
  text.remove_prefix(first_line.size());
  Sessions sessions(limits);
  for (std::size_t number = 2; !text.empty(); ++number) {
    const std::size_t end = text.find('\n');
    const std::string_view line = text.substr(0, end);
    text.remove_prefix(end == std::string_view::npos ? text.size() : end + 1);
    Result<Session> session = read_session(line);
    if (!session)
      return Error(ErrorCode::invalid_data,
                   fmt::format("line {} of the saved sessions is corrupt: {}", number, session.error().message()));
    // A clock that was wrong does not prolong them.
    session->begun = std::min(session->begun, now);
    session->used = std::min(session->used, now);
    if (!sessions.check(*session, now)) continue;
    if (sessions.all_.size() >= limits.all_max)
      return Error(ErrorCode::limit_exceeded,
                   fmt::format("the number of saved sessions exceeds the limit of {}", limits.all_max));
    const auto [place, is_new] = sessions.all_.emplace(session->id, *session);
    if (!is_new)
      return Error(ErrorCode::invalid_data,
                   fmt::format("line {} of the saved sessions has a duplicate session id", number));
    sessions.of_users_[session->user_id].push_back(session->id);
  }
  return sessions;
}

}  // namespace varpulis::identity
