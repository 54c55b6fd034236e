#include "catalog/alert_envelope.h"

#include "catalog/alert.h"
#include "state/snapshot.h"

namespace varpulis::catalog {
namespace {

constexpr char alert_envelope_mark = '\x1f';

}  // namespace

std::string AlertEnvelope::encoded() const {
  if (lifecycle == AlertLifecycle() && !receiver.starts_with(alert_envelope_mark)) return receiver;
  state::SnapshotWriter to;
  to.put(receiver);
  to.put(lifecycle.name);
  to.put(lifecycle.resolves);
  to.put(lifecycle.resolve_after);
  if (lifecycle.key) to.put(*lifecycle.key);
  return alert_envelope_mark + to.take();
}

AlertEnvelope AlertEnvelope::decode(std::string_view bytes) {
  if (bytes.starts_with(alert_envelope_mark)) {
    state::SnapshotReader from(bytes.substr(1));
    AlertEnvelope found;
    AlertLifecycle& read = found.lifecycle;
    if (from.get(found.receiver) && from.get(read.name) && from.get(read.resolves) && from.get(read.resolve_after) &&
        (from.at_end() || from.get(read.key.emplace())))
      return found;
  }
  return {.receiver = std::string(bytes)};
}

const data::SchemaPtr& grouped_alert_schema() {
  static const data::SchemaPtr schema = std::make_shared<const data::Schema>(
      std::vector<std::string>{"text", "stream", "name", "key", "resolves", std::string(severity_field)});
  return schema;
}

const data::SchemaPtr& alertmanager_alert_schema() {
  static const data::SchemaPtr schema = std::make_shared<const data::Schema>(
      std::vector<std::string>{"text", "stream", "name", "key", "resolves", "resolve_after", "labels", "annotations",
                               std::string(severity_field)});
  return schema;
}

bool is_rated_alert_schema(const data::SchemaPtr& schema) {
  return schema == sent_alert_schema() || schema == grouped_alert_schema() || schema == alertmanager_alert_schema();
}

}  // namespace varpulis::catalog
