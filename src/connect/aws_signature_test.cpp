#include "connect/aws_signature.h"

#include <gtest/gtest.h>

namespace varpulis::connect {
namespace {

std::string signature(const AwsRequest& request, const AwsCredentials& credentials, std::string_view service) {
  const std::string authorization = aws_authorization(request, credentials, "us-east-1", service);
  return authorization.substr(authorization.rfind('=') + 1);
}

/// From Amazon's test suite for signature version 4.
TEST(aws_authorization, signs_as_the_test_suite_has_it) {
  const AwsCredentials example{.access_key = "AKIDEXAMPLE",
                               .secret_key = Secret("wJalrXUtnFEMI/K7MDENG+bPxRfiCYEXAMPLEKEY"),
                               .session_token = {}};
  AwsRequest request{.query = {}, .headers = {{"x-amz-date", "20150830T123600Z"}, {"host", "example.amazonaws.com"}}, .body = {}};
  EXPECT_EQ(aws_authorization(request, example, "us-east-1", "service"),
            "AWS4-HMAC-SHA256 Credential=AKIDEXAMPLE/20150830/us-east-1/service/aws4_request, SignedHeaders=host;x-amz-date, "
            "Signature=5fa00fa31553b73ebf1942676e86291e8372ff2a2260956d9b8aae1d763fbf31");
  request.query = {{"Param2", "value2"}, {"Param1", "value1"}};
  EXPECT_EQ(signature(request, example, "service"), "b97d918cfa904a5beff61c982a1b6f458b799221646efd99d3219ec94cdf2500");
}

/// The examples of the S3 manual, "Signature Calculations for the Authorization Header".
TEST(aws_authorization, signs_as_the_manual_of_s3_has_it) {
  const AwsCredentials example{.access_key = "AKIAIOSFODNN7EXAMPLE",
                               .secret_key = Secret("wJalrXUtnFEMI/K7MDENG/bPxRfiCYEXAMPLEKEY"),
                               .session_token = {}};
  const auto request = [](std::string method, std::string path, std::string body, std::vector<std::pair<std::string, std::string>> more) {
    AwsRequest result{.method = std::move(method), .path = std::move(path), .query = {}, .headers = std::move(more), .body = std::move(body)};
    result.headers.emplace_back("host", "examplebucket.s3.amazonaws.com");
    result.headers.emplace_back("x-amz-date", "20130524T000000Z");
    result.headers.emplace_back("x-amz-content-sha256", sha256(result.body));
    return result;
  };
  EXPECT_EQ(signature(request("GET", "/test.txt", "", {{"range", "bytes=0-9"}}), example, "s3"), "f0e8bdb87c964420e857bd35b5d6ed310bd44f0170aba48dd91039c6036bdb41");
  EXPECT_EQ(signature(request("PUT", "/test$file.text", "Welcome to Amazon S3.", {{"date", "Fri, 24 May 2013 00:00:00 GMT"}, {"x-amz-storage-class", "REDUCED_REDUNDANCY"}}), example, "s3"),
            "98ad721746da40c64f1a55b78f14c238d841ea1380cd77a1b5971af0ece108bd");
  AwsRequest list = request("GET", "/", "", {});
  list.query = {{"prefix", "J"}, {"max-keys", "2"}};
  EXPECT_EQ(signature(list, example, "s3"), "34b48302e7b5fa45bde8084f4b7868a86f0a534bc59db6670ed5711ef69dc6f7");
  EXPECT_EQ(list.target(), "/?max-keys=2&prefix=J");
}

TEST(aws_time, has_no_marks) { EXPECT_EQ(aws_time(*parse_time("2013-05-24T09:08:07Z")), "20130524T090807Z"); }

}  // namespace
}  // namespace varpulis::connect
