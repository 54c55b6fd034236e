#include "connect/aws_profile.h"

#include <algorithm>
#include <cctype>

#include "formats/evt/evt_text.h"

namespace varpulis::connect {

std::optional<AwsCredentials> parse_aws_profile(std::string_view text, std::string_view profile) {
  AwsCredentials found;
  bool is_in_profile = false;
  while (!text.empty()) {
    const std::size_t end = std::min(text.find_first_of("\r\n"), text.size());
    const std::string_view line = codec::trimmed(text.substr(0, end));
    text.remove_prefix(std::min(end + 1, text.size()));
    if (line.starts_with('[')) is_in_profile = codec::trimmed(line.substr(1, line.find(']') - 1)) == profile;
    const std::size_t equals = line.find('=');
    if (!is_in_profile || equals == std::string_view::npos) continue;
    std::string key(codec::trimmed(line.substr(0, equals)));
    for (char& c : key) c = static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
    std::string_view value = line.substr(equals + 1);
    value = codec::trimmed(value.substr(0, std::min(value.find(" #"), value.find(" ;"))));
    if (key == "aws_access_key_id") found.access_key = value;
    if (key == "aws_secret_access_key") found.secret_key = Secret(value);
    if (key == "aws_session_token") found.session_token = Secret(value);
  }
  if (!found.is_complete()) return std::nullopt;
  return found;
}

}  // namespace varpulis::connect
