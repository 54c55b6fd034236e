#pragma once
// Topics, payloads and metric values of Sparkplug B (Eclipse Sparkplug 3.0).
#include <optional>
#include <vector>

#include "base/result.h"
#include "data/value.h"
#include "formats/protobuf/wire.h"

namespace varpulis::protobuf::sparkplug {

/// Field numbers.
enum PayloadField : std::uint8_t {
  payload_timestamp = 1,
  payload_metric = 2,
  payload_seq = 3,
  payload_uuid = 4,
  payload_body = 5,
};
/// Holds the `bdSeq` of a session that a birth has replaced. Protobuf reserves this number, so no producer uses it.
inline constexpr std::uint64_t payload_replaced_session = 19'000;
inline constexpr std::uint64_t template_member = 2;
enum MetricField : std::uint8_t {
  metric_name = 1,
  metric_alias = 2,
  metric_timestamp = 3,
  metric_datatype = 4,
  metric_is_historical = 5,
  metric_is_null = 7,
  metric_properties = 9,
  metric_first_value = 10,
  metric_template = 18,
};

/// `spBv1.0/group/kind/node[/device]`, or `spBv1.0/STATE/host`, whose host is in `node`.
struct Topic {
  [[nodiscard]] static std::optional<Topic> parse(std::string_view topic);
  std::string_view group, kind, node, device;
};

/// The fields of one message. A corrupt message fails `status`.
class Fields {
 public:
  Fields(std::string_view bytes, schema::Cursor& status);
  /// The last with this number, or null.
  [[nodiscard]] const WireField* find(std::uint64_t number) const;
  [[nodiscard]] std::uint64_t bits(std::uint64_t number) const;
  [[nodiscard]] std::string_view bytes(std::uint64_t number) const;
  [[nodiscard]] std::vector<std::string_view> repeated(std::uint64_t number) const;
  [[nodiscard]] const std::vector<WireField>& all() const { return all_; }

 private:
  std::vector<WireField> all_;
};

/// The payload inside a compressed one, which `buffer` then owns, or else the payload itself.
[[nodiscard]] Result<std::string_view> uncompressed(std::string_view payload, std::string& buffer);

/// Whether the metric or a member is an integer without a type that is negative if its type is signed.
[[nodiscard]] bool has_unknown_sign(const Fields& metric, std::size_t depth = 0);
/// A data set is an array of maps, and a template a map of its metrics.
[[nodiscard]] data::Value metric_value(const Fields& metric, schema::Cursor& status, std::size_t depth = 0);
[[nodiscard]] data::Value property_map(std::string_view bytes, schema::Cursor& status, std::size_t depth = 0);

}  // namespace varpulis::protobuf::sparkplug
