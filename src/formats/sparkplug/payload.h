#pragma once
// Topics, payloads and metric values of Sparkplug B (Eclipse Sparkplug 3.0).
#include <optional>
#include <vector>

#include "data/value.h"
#include "formats/protobuf/wire.h"

namespace varpulis::protobuf::sparkplug {

/// Field numbers.
enum PayloadField : std::uint8_t { payload_timestamp = 1, payload_metric = 2, payload_seq = 3 };
enum MetricField : std::uint8_t {
  metric_name = 1,
  metric_alias = 2,
  metric_timestamp = 3,
  metric_datatype = 4,
  metric_is_historical = 5,
  metric_is_null = 7,
  metric_properties = 9,
  metric_first_value = 10,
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

/// A data set is an array of maps, and a template a map of its metrics.
[[nodiscard]] data::Value metric_value(const Fields& metric, schema::Cursor& status, std::size_t depth = 0);
[[nodiscard]] data::Value property_map(std::string_view bytes, schema::Cursor& status, std::size_t depth = 0);

}  // namespace varpulis::protobuf::sparkplug
