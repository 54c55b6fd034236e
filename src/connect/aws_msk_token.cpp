#include "connect/aws_msk_token.h"

#include <fmt/format.h>

#include "base/base64.h"
#include "base/split.h"

namespace varpulis::connect {

Secret msk_token(const AwsCredentials& credentials, std::string_view region, EventTime time) {
  constexpr std::string_view service = "kafka-cluster";
  const std::string host = fmt::format("kafka.{}.amazonaws.com", region), date = aws_time(time);
  // The parameters are in the order of Amazon's signer.
  AwsRequest request{
      .query = {{"Action", "kafka-cluster:Connect"},
                {"X-Amz-Algorithm", std::string(aws_algorithm)},
                {"X-Amz-Credential", fmt::format("{}/{}", credentials.access_key, aws_scope(date, region, service))},
                {"X-Amz-Date", date},
                {"X-Amz-Expires", std::to_string(msk_token_lifetime.count())},
                {"X-Amz-SignedHeaders", "host"}},
      .headers = {{"host", host}},
      .body = {}};
  if (!credentials.session_token.empty())
    request.query.emplace_back("X-Amz-Security-Token", credentials.session_token.reveal());
  std::string url = fmt::format("https://{}/?", host);
  for (const auto& [name, value] : request.query) url += fmt::format("{}={}&", name, aws_escaped(value));
  url +=
      fmt::format("X-Amz-Signature={}&User-Agent=varpulis", aws_signature(request, credentials, date, region, service));
  return Secret(to_base64(Secret(std::move(url)).reveal(), base64_url));
}

std::string_view msk_region(std::string_view brokers) {
  for (const std::string_view broker : split_at(brokers, ',')) {
    // b-1.shop.abc123.c2.kafka.eu-west-1.amazonaws.com, boot-abc123.c1.kafka-serverless.eu-west-1.amazonaws.com
    const std::vector<std::string_view> labels = split_at(broker, '.');
    for (std::size_t i = 0; i + 2 < labels.size(); ++i) {
      if (labels[i].starts_with("kafka") && labels[i + 2] == "amazonaws") return labels[i + 1];
    }
  }
  return {};
}

}  // namespace varpulis::connect
