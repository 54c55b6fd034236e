#include "formats/sparkplug/sparkplug_births.h"

#include <fmt/format.h>

namespace varpulis::protobuf::sparkplug {
namespace {

/// The key of a node is a prefix of those of its devices.
std::string birth_key(const Topic& topic) { return fmt::format("{}/{}/{}", topic.group, topic.node, topic.device); }

static_assert(template_member == payload_metric, "payloads and templates are traversed alike");

/// Null unless the metric is `bdSeq`.
const WireField* session_field(const Fields& metric) {
  if (metric.bytes(metric_name) != "bdSeq") return nullptr;
  const WireField* const narrow = metric.find(metric_first_value);
  return narrow != nullptr ? narrow : metric.find(metric_first_value + 1);
}

std::optional<std::uint64_t> session_in(std::string_view payload) {
  schema::Cursor status(payload);
  for (const std::string_view bytes : Fields(payload, status).repeated(payload_metric)) {
    const Fields metric(bytes, status);
    if (const WireField* const field = session_field(metric)) return field->bits;
  }
  return std::nullopt;
}

std::string declarations_below(std::string_view parent, schema::Cursor& status, std::size_t depth) {
  std::string all;
  if (!status.enter(depth)) return all;
  for (const std::string_view bytes : Fields(parent, status).repeated(payload_metric)) {
    const Fields metric(bytes, status);
    std::string kept;
    for (const MetricField number : {metric_name, metric_alias, metric_datatype}) {
      if (const WireField* const field = metric.find(number)) append_field(kept, *field);
    }
    if (const WireField* const field = session_field(metric)) append_field(kept, *field);
    if (const WireField* const instance = metric.find(metric_template)) {
      const std::string members = declarations_below(instance->bytes, status, depth + 1);
      append_field(kept, {.number = metric_template, .wire = Wire::sized, .bytes = members});
    }
    append_field(all, {.number = payload_metric, .wire = Wire::sized, .bytes = kept});
  }
  return all;
}

/// Empty if the payload is corrupt, which the decoder reports.
std::string declarations_in(std::string_view payload) {
  std::string buffer;
  const Result<std::string_view> plain = uncompressed(payload, buffer);
  if (!plain) return {};
  schema::Cursor status(*plain);
  const std::string all = declarations_below(*plain, status, 0);
  return status.error == nullptr ? all : std::string();
}

}  // namespace

void Births::Birth::declare(const Fields& metric, std::size_t scope, schema::Cursor& status, std::size_t depth) {
  if (!status.enter(depth)) return;
  Declared& declared = types[{scope, metric.bytes(metric_name)}];
  declared.type = metric.bits(metric_datatype);
  if (declared.scope == 0) declared.scope = types.size();
  for (const std::string_view member : Fields(metric.bytes(metric_template), status).repeated(template_member))
    declare(Fields(member, status), declared.scope, status, depth + 1);
}

std::string Births::Birth::complete_all(std::string_view parent, std::size_t scope, schema::Cursor& status,
                                        std::size_t depth) const {
  schema::Cursor from(parent);
  std::string completed, metric;
  for (WireField field; status.enter(depth) && take_field(from, field); append_field(completed, field)) {
    if (field.number != payload_metric || field.wire != Wire::sized) continue;
    metric = complete_metric(Fields(field.bytes, status), scope, status, depth);
    field.bytes = metric;
  }
  if (from.error != nullptr) status.fail(from.error);
  return completed;
}

std::string Births::Birth::complete_metric(const Fields& metric, std::size_t scope, schema::Cursor& status,
                                           std::size_t depth) const {
  std::string_view name = metric.bytes(metric_name);
  const auto aliased = names.find(metric.bits(metric_alias));
  const bool is_aliased = scope == 0 && name.empty() && metric.find(metric_alias) != nullptr && aliased != names.end();
  if (is_aliased) name = aliased->second;
  const auto declared = types.find({scope, name});
  std::string completed, members;
  for (WireField field : metric.all()) {
    if (field.number == metric_template && field.wire == Wire::sized && declared != types.end()) {
      members = complete_all(field.bytes, declared->second.scope, status, depth + 1);
      field.bytes = members;
    }
    append_field(completed, field);
  }
  if (is_aliased && status.charge(name.size()))
    append_field(completed, {.number = metric_name, .wire = Wire::sized, .bytes = name});
  if (declared != types.end() && metric.bits(metric_datatype) == 0)
    append_field(completed, {.number = metric_datatype, .bits = declared->second.type});
  return completed;
}

/// A later number belongs to a session whose birth was missed, unless the node has restarted its count.
bool Births::Birth::replaces(std::uint64_t other_session) const {
  constexpr std::uint64_t cycle = 256;
  if (!session || *session == other_session) return false;
  return previous_session == other_session || (*session - other_session) % cycle < cycle / 2;
}

void Births::load(const Saved& saved) {
  const auto [entry, is_new] = births_.try_emplace(saved.key);
  Birth& birth = entry->second;
  bytes_ = bytes_ - birth.bytes.size() + saved.bytes.size() + (is_new ? saved.key.size() + sizeof birth : 0);
  birth = {.bytes = saved.bytes, .names = {}, .types = {}, .session = session_in(saved.bytes), .previous_session = {}};
  schema::Cursor status(birth.bytes);
  const Fields payload(birth.bytes, status);
  if (const WireField* const previous = payload.find(payload_replaced_session)) birth.previous_session = previous->bits;
  for (const std::string_view bytes : payload.repeated(payload_metric)) {
    const Fields metric(bytes, status);
    if (const WireField* const alias = metric.find(metric_alias)) birth.names[alias->bits] = metric.bytes(metric_name);
    birth.declare(metric, 0, status, 0);
  }
}

bool Births::learn(const Topic& topic, std::string_view payload, std::vector<Saved>& changes) {
  Saved saved{.key = birth_key(topic), .bytes = declarations_in(payload)};
  if (const auto known = births_.find(saved.key); known != births_.end()) {
    const Birth& last = known->second;
    // A rebirth continues its session.
    if (const auto previous = last.session == session_in(saved.bytes) ? last.previous_session : last.session)
      append_field(saved.bytes, {.number = payload_replaced_session, .bits = *previous});
  }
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
  std::string buffer;
  const Result<std::string_view> plain = uncompressed(payload, buffer);
  if (!plain) return std::nullopt;
  schema::Cursor status(*plain);
  std::string completed = birth.complete_all(*plain, 0, status, 0);
  if (topic.kind == "NDEATH") {
    if (const auto ended = session_in(completed); ended && birth.replaces(*ended))
      append_field(completed, {.number = payload_replaced_session, .bits = *ended});
  }
  return status.error == nullptr ? std::optional(std::move(completed)) : std::nullopt;
}

}  // namespace varpulis::protobuf::sparkplug
