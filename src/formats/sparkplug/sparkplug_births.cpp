#include "formats/sparkplug/sparkplug_births.h"

#include <fmt/format.h>

namespace varpulis::protobuf::sparkplug {
namespace {

/// The key of a node is a prefix of those of its devices.
std::string birth_key(const Topic& topic) { return fmt::format("{}/{}/{}", topic.group, topic.node, topic.device); }

/// Empty if the payload is corrupt, which the decoder reports.
std::string declarations_in(std::string_view payload) {
  schema::Cursor status(payload);
  std::string all;
  for (const std::string_view bytes : Fields(payload, status).repeated(payload_metric)) {
    const Fields metric(bytes, status);
    std::string kept;
    for (const MetricField number : {metric_name, metric_alias, metric_datatype}) {
      if (const WireField* const field = metric.find(number)) append_field(kept, *field);
    }
    append_field(all, {.number = payload_metric, .wire = Wire::sized, .bytes = kept});
  }
  return status.error == nullptr ? all : std::string();
}

}  // namespace

void Births::load(const Saved& saved) {
  const auto [entry, is_new] = births_.try_emplace(saved.key);
  Birth& birth = entry->second;
  bytes_ = bytes_ - birth.bytes.size() + saved.bytes.size() + (is_new ? saved.key.size() + sizeof birth : 0);
  birth = {.bytes = saved.bytes, .names = {}, .types = {}};
  schema::Cursor status(birth.bytes);
  for (const std::string_view bytes : Fields(birth.bytes, status).repeated(payload_metric)) {
    const Fields metric(bytes, status);
    if (const WireField* const alias = metric.find(metric_alias)) birth.names[alias->bits] = metric.bytes(metric_name);
    birth.types[metric.bytes(metric_name)] = metric.bits(metric_datatype);
  }
}

bool Births::learn(const Topic& topic, std::string_view payload, std::vector<Saved>& changes) {
  Saved saved{.key = birth_key(topic), .bytes = declarations_in(payload)};
  // The birth of a node starts a session, in which its devices declare their aliases again.
  const auto is_replaced = [&](const std::string& key) {
    return topic.device.empty() ? key.starts_with(saved.key) : key == saved.key;
  };
  for (auto old = births_.lower_bound(saved.key); old != births_.end() && is_replaced(old->first); ++old) {
    if (old->second.bytes.empty()) continue;
    changes.push_back({.key = old->first, .bytes = {}});
    load(changes.back());
  }
  if (bytes_ + saved.key.size() + saved.bytes.size() > bytes_max) return false;
  load(saved);
  changes.push_back(std::move(saved));
  return true;
}

std::optional<std::string> Births::complete(const Topic& topic, std::string_view payload) const {
  const auto found = births_.find(birth_key(topic));
  if (found == births_.end()) return std::nullopt;
  const Birth& birth = found->second;
  schema::Cursor from(payload);
  std::string completed, bytes;
  for (WireField field; take_field(from, field); append_field(completed, field)) {
    if (field.number != payload_metric || field.wire != Wire::sized) continue;
    const Fields metric(field.bytes, from);
    bytes = field.bytes;
    std::string_view name = metric.bytes(metric_name);
    const auto aliased = birth.names.find(metric.bits(metric_alias));
    if (name.empty() && metric.find(metric_alias) != nullptr && aliased != birth.names.end()) {
      name = aliased->second;
      from.charge(name.size());
      append_field(bytes, {.number = metric_name, .wire = Wire::sized, .bytes = name});
    }
    if (const auto type = birth.types.find(name); type != birth.types.end() && metric.bits(metric_datatype) == 0)
      append_field(bytes, {.number = metric_datatype, .bits = type->second});
    field.bytes = bytes;
  }
  return from.error == nullptr ? std::optional(std::move(completed)) : std::nullopt;
}

}  // namespace varpulis::protobuf::sparkplug
