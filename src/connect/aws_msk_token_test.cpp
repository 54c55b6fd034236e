#include "connect/aws_msk_token.h"

#include <gtest/gtest.h>

namespace varpulis::connect {
namespace {

/// The expected tokens are from aws-msk-iam-sasl-signer-python 1.0.2, through tests/integration/support/msk_brokers.py.
TEST(msk_token, equals_that_of_amazons_signer) {
  const EventTime time{1'772'442'000 * ns_per_s};  // 2026-03-02T09:00:00Z
  AwsCredentials keys{.access_key = "AKIDEXAMPLE",
                      .secret_key = Secret("wJalrXUtnFEMI/K7MDENG+bPxRfiCYEXAMPLEKEY"),
                      .session_token = {}};
  EXPECT_EQ(msk_token(keys, "eu-west-1", time).reveal(),
            "aHR0cHM6Ly9rYWZrYS5ldS13ZXN0LTEuYW1hem9uYXdzLmNvbS8_QWN0aW9uPWthZmthLWNsdXN0ZXIlM0FDb25uZWN0JlgtQW16"
            "LUFsZ29yaXRobT1BV1M0LUhNQUMtU0hBMjU2JlgtQW16LUNyZWRlbnRpYWw9QUtJREVYQU1QTEUlMkYyMDI2MDMwMiUyRmV1LXdl"
            "c3QtMSUyRmthZmthLWNsdXN0ZXIlMkZhd3M0X3JlcXVlc3QmWC1BbXotRGF0ZT0yMDI2MDMwMlQwOTAwMDBaJlgtQW16LUV4cGly"
            "ZXM9OTAwJlgtQW16LVNpZ25lZEhlYWRlcnM9aG9zdCZYLUFtei1TaWduYXR1cmU9NjE3NThmNGM2ZjY5MGFmMDMyY2U0ZTdiMjMy"
            "NjdjOTMzNTI2ZTBiOWEwNjIzNmIwY2YyM2RhZjk1YzI0OTZkMiZVc2VyLUFnZW50PXZhcnB1bGlz");
  keys.session_token = Secret("a/b+c==");
  EXPECT_EQ(msk_token(keys, "eu-west-1", time).reveal(),
            "aHR0cHM6Ly9rYWZrYS5ldS13ZXN0LTEuYW1hem9uYXdzLmNvbS8_QWN0aW9uPWthZmthLWNsdXN0ZXIlM0FDb25uZWN0JlgtQW16"
            "LUFsZ29yaXRobT1BV1M0LUhNQUMtU0hBMjU2JlgtQW16LUNyZWRlbnRpYWw9QUtJREVYQU1QTEUlMkYyMDI2MDMwMiUyRmV1LXdl"
            "c3QtMSUyRmthZmthLWNsdXN0ZXIlMkZhd3M0X3JlcXVlc3QmWC1BbXotRGF0ZT0yMDI2MDMwMlQwOTAwMDBaJlgtQW16LUV4cGly"
            "ZXM9OTAwJlgtQW16LVNpZ25lZEhlYWRlcnM9aG9zdCZYLUFtei1TZWN1cml0eS1Ub2tlbj1hJTJGYiUyQmMlM0QlM0QmWC1BbXot"
            "U2lnbmF0dXJlPTMwYTc0YTQzZTllYzI2ZTYzOWI5ZDVlOWNiZjg4NTE5ZjkxN2M2MDRmZGQxZGZkM2Y0YTBkMmNlMzhiM2VjNGQm"
            "VXNlci1BZ2VudD12YXJwdWxpcw");
}

TEST(msk_region, comes_from_the_names_of_brokers) {
  EXPECT_EQ(msk_region("b-1.shop.abc123.c2.kafka.eu-west-1.amazonaws.com:9098"), "eu-west-1");
  EXPECT_EQ(msk_region("proxy:9098, boot-abc123.c1.kafka-serverless.us-east-2.amazonaws.com:9098"), "us-east-2");
  EXPECT_EQ(msk_region("b-2-public.kafka.abc123.c3.kafka.cn-north-1.amazonaws.com.cn:9198"), "cn-north-1");
  EXPECT_EQ(msk_region("kafka.shop.example.com:9098,kafka"), "");
  EXPECT_EQ(msk_region("kafka-1234.elb.eu-west-1.amazonaws.com:9098"), "");
  EXPECT_EQ(msk_region(""), "");
}

}  // namespace
}  // namespace varpulis::connect
