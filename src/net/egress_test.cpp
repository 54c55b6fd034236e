#include "net/egress.h"

#include <gtest/gtest.h>

namespace varpulis::net {
namespace {

Egress allowing(const std::vector<std::string>& networks) { return Egress::allowing(networks).value(); }

TEST(Egress, knows_what_is_not_public) {
  const Egress egress;
  struct Case {
    std::string_view what;
    std::vector<std::string_view> addresses;
  };
  const std::vector<Case> cases = {
      {"",
       {"1.1.1.1", "9.255.255.255", "11.0.0.0", "100.63.0.1", "100.128.0.1", "172.15.0.1", "172.32.0.1", "192.167.0.1",
        "223.255.255.255", "::ffff:1.1.1.1", "2606:4700:4700::1111", "2a00:1450::1", "64:ff9b::1.1.1.1",
        "2002:101:101::1"}},
      {"a private address",
       {"10.0.0.0", "10.255.255.255", "172.16.0.1", "172.31.255.255", "192.168.1.1", "100.64.0.1", "fc00::1", "fdff::1",
        "fec0::1", "64:ff9b:1::a00:1", "::ffff:10.1.2.3", "::ffff:a01:203", "64:ff9b::10.1.2.3", "::ffff:0:10.1.2.3",
        "2002:a01:203::1"}},
      {"a loopback address", {"127.0.0.1", "127.255.0.1", "::1", "::ffff:127.0.0.1", "64:ff9b::7f00:1"}},
      {"a link-local address", {"169.254.0.1", "fe80::1", "febf::1", "fe80::1%eth0"}},
      {"a cloud metadata address",
       {"169.254.169.254", "::ffff:169.254.169.254", "64:ff9b::a9fe:a9fe", "fd00:ec2::254", "100.100.100.200",
        "192.0.0.192", "168.63.129.16"}},
      {"a multicast address", {"224.0.0.1", "239.255.255.255", "ff02::1"}},
      {"an unspecified address", {"0.0.0.0", "0.1.2.3", "::", "::ffff:0.0.0.0"}},
      {"a reserved address",
       {"240.0.0.1", "255.255.255.255", "192.0.0.1", "192.0.2.1", "198.18.0.1", "198.51.100.1", "203.0.113.1",
        "2001::1", "2001:db8::1", "3fff::1", "100::1", "::10.1.2.3", "4000::1"}},
      {"not a valid IP address",
       {"", "localhost", "10.0.0", "010.0.0.1", "0x7f000001", "2130706433", "1.2.3.4.5", ":::"}}};
  for (const Case& each : cases) {
    for (const std::string_view address : each.addresses) EXPECT_EQ(egress.refuses(address), each.what) << address;
  }
}

TEST(Egress, can_be_allowed_network_by_network) {
  const Egress egress = allowing({"10.1.0.0/16", "127.0.0.1", "::1/128", "fd12::/15"});
  for (const std::string_view address : {"10.1.255.1", "::ffff:10.1.0.1", "127.0.0.1", "::1", "fd12::1", "fd13::1"}) EXPECT_EQ(egress.refuses(address), "") << address;
  for (const std::string_view address : {"10.2.0.1", "127.0.0.2", "64:ff9b::10.1.0.1", "fd14::1", "::"}) EXPECT_NE(egress.refuses(address), "") << address;
  EXPECT_EQ(allowing({"0.0.0.0/0"}).refuses("10.0.0.1"), "");
  EXPECT_NE(allowing({"0.0.0.0/0"}).refuses("::1"), "");
  for (const std::string_view wrong : {"localhost", "10.0.0.0/33", "::/129", "10.0.0.0/", "10.0.0.0/8x", "10.0.0.0/-1", "/8", ""}) {
    EXPECT_FALSE(Egress::allowing({std::string(wrong)}).ok()) << wrong;
  }
}

TEST(Egress, says_how_to_allow_it) {
  EXPECT_EQ(Egress().refusal("db.test", "::ffff:10.0.0.1"),
            "db.test resolves to 10.0.0.1, which is a private address, and this server does not allow pipelines to "
            "connect to it. Hint: an administrator can allow it with --allow-network 10.0.0.1/32");
  EXPECT_TRUE(Egress().refusal("::1", "::1").starts_with("::1 is a loopback address, and"));
}

}  // namespace
}  // namespace varpulis::net
