#include "identity/password.h"

namespace varpulis::identity {
namespace {

constexpr ScryptCost cheap{.rounds_log2 = 4, .block_size = 8, .passes = 1};

std::string counted(std::size_t count) {
  static char next = 0;
  return std::string(count, ++next);
}

// The third example of RFC 7914, section 12, cut to 32 bytes.
constexpr std::string_view example = "$scrypt$ln=14,r=8,p=1$U29kaXVtQ2hsb3JpZGU$cCO9yzr9c0hGHAbNgf046/2o+7qQT44+qbVD9lRdofI";

TEST(Password, KnowsTheExampleOfTheStandard) {
  EXPECT_TRUE(is_password("pleaseletmein", example).value());
  EXPECT_FALSE(is_password("pleaseletmeim", example).value());
  EXPECT_FALSE(is_password("", example).value());
}

TEST(Password, IsStoredWithASaltOfItsOwn) {
  const std::string one = stored_password("correct horse", counted, cheap).value();
  const std::string other = stored_password("correct horse", counted, cheap).value();
  EXPECT_TRUE(one.starts_with("$scrypt$ln=4,r=8,p=1$")) << one;
  EXPECT_NE(one, other);
  EXPECT_TRUE(is_password("correct horse", one).value());
  EXPECT_TRUE(is_password("correct horse", other).value());
  EXPECT_FALSE(is_password("correct horse ", other).value());
}

TEST(Password, HasALengthThatIsCountedInCharacters) {
  EXPECT_EQ(stored_password("1234567", counted, cheap).error().message(),
            "the password is too short: use at least 8 characters");
  EXPECT_FALSE(stored_password("äöüß", counted, cheap));
  EXPECT_TRUE(stored_password("äöüßäöüß", counted, cheap));
  EXPECT_EQ(stored_password(std::string(1025, 'x'), counted, cheap).error().message(),
            "the password is too long: use at most 1024 bytes");
  const std::string longest = stored_password(std::string(1024, 'x'), counted, cheap).value();
  EXPECT_TRUE(is_password(std::string(1024, 'x'), longest).value());
  EXPECT_FALSE(is_password(std::string(1025, 'x'), longest).value());
}

TEST(Password, OfNobodyIsNeverRight) {
  EXPECT_FALSE(is_password("correct horse", "").value());
}

TEST(Password, SaysWhenItWasStoredMoreCheaplyThanToday) {
  EXPECT_TRUE(is_weakly_stored(example));
  EXPECT_TRUE(is_weakly_stored(stored_password("correct horse", counted, cheap).value()));
  EXPECT_FALSE(is_weakly_stored(stored_password("correct horse", counted).value()));
  EXPECT_FALSE(is_weakly_stored("$scrypt$ln=17,r=8,p=1$U29kaXVtQ2hsb3JpZGU$cCO9yzr9c0hGHAbNgf046/2o+7qQT44+qbVD9lRdofI"));
}

TEST(Password, RefusesStoredTextsThatItCannotTrust) {
  for (const std::string_view stored : {"correct horse", "$argon2id$v=19$m=1,t=1,p=1$c2FsdHNhbHQ$AAAA", "$scrypt$ln=14,r=8$U29k$cCO9yzr9c0hGHAbNgf046/2o+7qQT44+qbVD9lRdofI",
                                        "$scrypt$ln=14,r=8,p=1,x=2$U29k$cCO9yzr9c0hGHAbNgf046/2o+7qQT44+qbVD9lRdofI", "$scrypt$ln=14,r=8,p=1$U29k$", "$scrypt$ln=14,r=8,p=1$U29k"}) {
    EXPECT_EQ(is_password("correct horse", stored).error().code(), ErrorCode::invalid_data) << stored;
    EXPECT_TRUE(is_weakly_stored(stored));
  }
  for (const std::string_view cost : {"ln=22,r=8,p=1", "ln=63,r=8,p=1", "ln=0,r=8,p=1", "ln=14,r=4294967295,p=1", "ln=14,r=8,p=1000"}) {
    const std::string stored = fmt::format("$scrypt${}$U29k$cCO9yzr9c0hGHAbNgf046/2o+7qQT44+qbVD9lRdofI", cost);
    EXPECT_EQ(is_password("correct horse", stored).error().code(), ErrorCode::limit_exceeded) << stored;
  }
}

}  // namespace
}  // namespace varpulis::identity
