#include "node/security/certificates.h"

#include <gtest/gtest.h>

#include "base/time.h"

namespace varpulis::node {
namespace {

TEST(CertificatesTest, a_certificate_is_valid_for_the_requested_lifetime) {
  const AuthorityKeys keys{.issuing = Secret(std::string(64, '1'))};
  // The last one does not fit into 32 bits of seconds.
  for (const std::int64_t life : {5 * ns_per_hour, 3 * ns_per_day + 7 * ns_per_hour, 50'000 * ns_per_day}) {
    const Result<Certificates> issued = issue_certificates(keys, "etcd", "127.0.0.1", life);
    ASSERT_TRUE(issued);
    for (const std::string& certificate : {issued->server, issued->client}) {
      EXPECT_LE(time_to_expiry(certificate), life);
      EXPECT_GT(time_to_expiry(certificate), life - ns_per_hour);
    }
  }
}

}  // namespace
}  // namespace varpulis::node
