#include "identity/sessions.h"

#include "identity/token.h"

namespace varpulis::identity {
namespace {

using std::chrono::hours;
using std::chrono::minutes;
using std::chrono::seconds;

constexpr std::chrono::sys_seconds now{seconds(1'800'000'000)};

std::string counted(std::size_t count) {
  static std::uint64_t next = 0;
  std::string bytes = std::to_string(++next);
  bytes.resize(count);
  return bytes;
}
std::string begun(Sessions& sessions, std::string_view user, std::chrono::sys_seconds at = now) { return sessions.begin(user, "local", at, counted)->session.id; }
std::string refusal(Sessions& sessions, std::string_view id, std::chrono::sys_seconds at) {
  const Result<Session> session = sessions.use(id, at);
  return session ? "" : session.error().message();
}

TEST(Sessions, EndWhenTheyAreNotUsed) {
  Sessions sessions;
  const std::string id = begun(sessions, "ada");
  EXPECT_EQ(refusal(sessions, id, now + minutes(29)), "");
  EXPECT_EQ(refusal(sessions, id, now + minutes(58)), "");
  EXPECT_EQ(refusal(sessions, id, now + minutes(88)),
            "the session expired after 30 min of inactivity. Hint: log in again");
  EXPECT_EQ(refusal(sessions, id, now + minutes(88)), "this session has ended. Hint: log in again");
}

TEST(Sessions, EndAfterADayHoweverMuchTheyAreUsed) {
  Sessions sessions;
  const std::string id = begun(sessions, "ada");
  for (seconds passed{0}; passed < hours(24); passed += minutes(20)) ASSERT_EQ(refusal(sessions, id, now + passed), "");
  EXPECT_EQ(refusal(sessions, id, now + hours(24)), "the session expired 24 h after login. Hint: log in again");
}

TEST(Sessions, TheOldestMakesRoomAndIsTold) {
  Sessions sessions;
  const std::string first = begun(sessions, "ada");
  const std::string second = begun(sessions, "ada", now + seconds(1));
  for (int i = 0; i < 3; ++i) begun(sessions, "ada", now + seconds(2));
  const std::string other = begun(sessions, "bob");
  ASSERT_EQ(refusal(sessions, first, now + seconds(3)), "");  // being used makes it no younger
  const Sessions::Begun sixth = sessions.begin("ada", "local", now + seconds(4), counted).value();
  ASSERT_EQ(sixth.ended.size(), 1U);
  EXPECT_EQ(sixth.ended.front().id, first);
  EXPECT_EQ(refusal(sessions, first, now + seconds(5)), "this session has ended. Hint: log in again");
  EXPECT_EQ(refusal(sessions, second, now + seconds(5)), "");
  EXPECT_EQ(refusal(sessions, other, now + seconds(5)), "");
  EXPECT_EQ(sessions.of_user("ada", now + seconds(5)).size(), 5U);
  EXPECT_TRUE(sessions.begin("ada", "local", now + hours(1), counted)->ended.empty());  // the others had expired
}

TEST(Sessions, EndAtOnceForThoseWhoSignOutOrAreDisabled) {
  Sessions sessions;
  const std::string one = begun(sessions, "ada"), two = begun(sessions, "ada"), three = begun(sessions, "ada"), other = begun(sessions, "bob");
  EXPECT_TRUE(sessions.end(one));
  EXPECT_FALSE(sessions.end(one));
  EXPECT_NE(refusal(sessions, one, now), "");
  EXPECT_EQ(sessions.end_all("ada", two), 1U);  // a new password, given in this session
  EXPECT_EQ(refusal(sessions, two, now), "");
  EXPECT_NE(refusal(sessions, three, now), "");
  EXPECT_EQ(sessions.end_all("ada"), 1U);
  EXPECT_EQ(sessions.end_all("ada"), 0U);
  EXPECT_EQ(refusal(sessions, other, now), "");
}

TEST(Sessions, AreBoundedInAll) {
  Sessions sessions({.per_user_max = 2, .all_max = 3});
  begun(sessions, "ada");
  begun(sessions, "ada");
  begun(sessions, "bob", now + minutes(10));
  EXPECT_EQ(sessions.begin("eve", "local", now, counted).error().message(),
            "the server has reached its limit of 3 open sessions. Hint: retry later");
  EXPECT_EQ(sessions.begin("ada", "local", now, counted)->ended.size(), 1U);  // her own makes room
  EXPECT_TRUE(sessions.begin("eve", "local", now + minutes(30), counted));     // those that have expired do too
}

TEST(Sessions, OutliveTheProgram) {
  Sessions before;
  const std::string one = begun(before, "ada \"x\""), late = begun(before, "bob", now - minutes(29)), gone = begun(before, "bob", now - minutes(31));
  const std::string text = before.text(now);
  Sessions after = Sessions::read(text, now + minutes(1)).value();
  EXPECT_NE(refusal(after, late, now + minutes(1)), "");
  EXPECT_NE(refusal(after, gone, now + minutes(1)), "");
  EXPECT_EQ(text.find(gone), std::string::npos);
  EXPECT_EQ(Sessions::read(before.text(now), now).value().text(now), text);
  EXPECT_EQ(refusal(after, one, now + minutes(29)), "");
  EXPECT_EQ(refusal(after, one, now + minutes(59)),
            "the session expired after 30 min of inactivity. Hint: log in again");
}

TEST(Sessions, SaysWhichSavedLineIsWrong) {
  Sessions sessions;
  begun(sessions, "ada");
  const std::string text = sessions.text(now);
  EXPECT_EQ(Sessions::read("", now).error().code(), ErrorCode::version_mismatch);
  EXPECT_EQ(Sessions::read(text + "{", now).error().message(),
            "line 3 of the saved sessions is corrupt: not valid JSON");
  EXPECT_EQ(Sessions::read(text + text.substr(text.find('\n') + 1), now).error().message(),
            "line 3 of the saved sessions has a duplicate session id");
  EXPECT_EQ(Sessions::read(text, now, {.all_max = 0}).error().message(),
            "the number of saved sessions exceeds the limit of 0");
}

TEST(Sessions, DecideHowLongATokenCounts) {
  const TokenSigner signer = TokenSigner::with(std::string(32, 's')).value();
  Sessions sessions;
  const Session session = sessions.begin("u1", "local", now, counted)->session;
  const std::string token = signer.sign({.subject = "ada", .name = {}, .email = {}, .user_id = "u1", .org_id = {}, .role = "viewer", .session_id = session.id,
                                         .auth_method = session.auth_method, .issued = now, .expires = session.begun + hours(24)});
  EXPECT_EQ(sessions.use(signer.check(token, now)->session_id, now)->user_id, "u1");
  sessions.end_all("u1");
  EXPECT_FALSE(sessions.use(signer.check(token, now)->session_id, now));
}

}  // namespace
}  // namespace varpulis::identity
