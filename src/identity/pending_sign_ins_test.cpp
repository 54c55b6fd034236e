#include "identity/pending_sign_ins.h"

namespace varpulis::identity {
namespace {

constexpr std::chrono::sys_seconds now{std::chrono::seconds(1'800'000'000)};

std::string counted(std::size_t count) {
  static std::uint64_t next = 0;
  std::string bytes = std::to_string(++next);
  bytes.resize(count);
  return bytes;
}

TEST(PendingSignIns, WorkOnce) {
  PendingSignIns pending;
  const PendingSignIn begun = pending.begin(now, counted);
  const PendingSignIn taken = pending.take(begun.state, begun.cookie, now).value();
  EXPECT_EQ(taken.nonce, begun.nonce);
  EXPECT_EQ(taken.verifier, begun.verifier);
  EXPECT_FALSE(pending.take(begun.state, begun.cookie, now));
}

TEST(PendingSignIns, AreOfOneBrowser) {
  PendingSignIns pending;
  const PendingSignIn one = pending.begin(now, counted), other = pending.begin(now, counted);
  EXPECT_EQ(pending.take(one.state, other.cookie, now).error().message(),
            "this login attempt was started in another browser, or cookies are disabled. Hint: enable cookies and log "
            "in again in this browser");
  EXPECT_FALSE(pending.take(one.state, one.cookie, now));  // an attempt counts once
  EXPECT_TRUE(pending.take(other.state, other.cookie, now));
}

TEST(PendingSignIns, ExpireAfterTenMinutes) {
  PendingSignIns pending;
  const PendingSignIn one = pending.begin(now, counted), other = pending.begin(now, counted);
  EXPECT_TRUE(pending.take(one.state, one.cookie, now + std::chrono::seconds(599)));
  EXPECT_EQ(pending.take(other.state, other.cookie, now + std::chrono::seconds(600)).error().message(),
            "this login attempt expired after ten minutes. Hint: log in again");
}

TEST(PendingSignIns, AreBounded) {
  PendingSignIns pending;
  const PendingSignIn first = pending.begin(now, counted), second = pending.begin(now, counted);
  for (std::size_t i = 1; i < PendingSignIns::pending_max; ++i) static_cast<void>(pending.begin(now, counted));
  EXPECT_EQ(pending.size(), PendingSignIns::pending_max);
  EXPECT_FALSE(pending.take(first.state, first.cookie, now));
  EXPECT_TRUE(pending.take(second.state, second.cookie, now));
  static_cast<void>(pending.begin(now + std::chrono::minutes(10), counted));
  EXPECT_EQ(pending.size(), 1U);
}

}  // namespace
}  // namespace varpulis::identity
