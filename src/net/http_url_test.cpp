#include <gtest/gtest.h>

#include "net/http_client.h"

namespace varpulis::net {
namespace {

TEST(HttpUrlError, omits_credentials) {
  for (const std::string_view url : {"ftp://me:hunter2@host", "me:hunter2@host", "http://hunter2@host:0",
                                     "http://me:hunter2/x@host", "http://me:hunter2@", "htps://host/hooks/hunter2",
                                     "http://host:0?token=hunter2", "host?token=hunter2&next=http://other"}) {
    const Result<HttpUrl> parsed = HttpUrl::parse(url);
    ASSERT_FALSE(parsed.ok()) << url;
    EXPECT_EQ(parsed.error().message().find("hunter2"), std::string::npos) << url;
  }
}

TEST(HttpUrlError, shows_the_scheme_host_and_port) {
  EXPECT_EQ(HttpUrl::parse("ftp://host").error().message(),
            "invalid URL `ftp://host`: the scheme must be http:// or https://");
  EXPECT_EQ(HttpUrl::parse("http://host:1x/path").error().message(),
            "invalid URL `http://host:1x/...`: invalid port, expected an integer from 1 to 65535");
}

}  // namespace
}  // namespace varpulis::net
