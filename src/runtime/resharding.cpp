#include "runtime/resharding.h"

#include <algorithm>

#include "base/assert.h"
#include "plan/key_routing.h"
#include "runtime/divide_rows.h"
#include "state/redistribution.h"

namespace varpulis::runtime {
namespace {

/// Of the keys of an operator, the one by which `division` routes its rows.
plan::OperatorKey routing_key(const plan::Plan& plan, const plan::Stage& stage, std::size_t op,
                              const plan::Division& division) {
  const auto is_subset = [](const auto& some, const auto& all) {
    return std::ranges::all_of(some, [&](const auto& each) { return std::ranges::find(all, each) != all.end(); });
  };
  const std::vector<plan::OperatorKey> keys = plan::usable_keys(stage.operators[op].spec->state_scope());
  const auto found = std::ranges::find_if(keys, [&](const plan::OperatorKey& key) {
    plan::KeyRouting routing;
    return !routing.add(plan, stage, op, key) && is_subset(routing.keys(), division.keys) &&
           is_subset(routing.as_missing(), division.as_missing);
  });
  VARPULIS_ASSERT(found != keys.end());
  return *found;
}

/// `stored` has one value for each of StateScope::keys or join_keys.
data::Array routed_by_key(const plan::OperatorKey& key, std::span<const data::Value> stored) {
  const data::Value& value = stored[key.index];
  if (value.kind() != data::Kind::array || (key.fields.size() <= 1 && !key.element)) return {value};
  if (!key.element) return value.as_array();
  return {*key.element < value.as_array().size() ? value.as_array()[*key.element] : data::Value()};
}

/// `row` is the type, the fields and the hidden fields of a row.
data::Array routed_by_row(const plan::OperatorKey& key, std::span<const data::Value> row) {
  const auto value_of = [&](const std::string& field) {
    for (const data::Value& fields : row.subspan(1)) {
      if (const data::Value* const value = fields.as_map().find(field)) return *value;
    }
    return data::Value();
  };
  for (const catalog::SourceField& source : key.by_source) {
    if (source.type == row.front().as_text()) return {value_of(source.field)};
  }
  data::Array parts(key.fields.size());
  std::ranges::transform(key.fields, parts.begin(), value_of);
  return parts;
}

state::KeyRouter key_router(const plan::Plan& plan, const plan::Stage& stage, std::size_t op,
                            const plan::Division& division, std::uint32_t shards) {
  if (shards == 1 || stage.operators[op].spec->state_scope().rows == catalog::StateScope::Rows::none)
    return [](std::span<const data::Value>) { return 0U; };
  // Rows that wait for the watermark belong to the keyed operator that needs their order.
  const bool reorders = stage.operators[op].spec->flags().sorts_by != catalog::SortKey::none;
  // If that only makes lookups, the rows still have the key of their type.
  if (reorders && stage.operators[op + 1].spec->state_scope().rows == catalog::StateScope::Rows::none) {
    return [&division, shards](std::span<const data::Value> row) {
      const auto key = std::ranges::find(division.keys, row.front().as_text(), &plan::ShardKey::type);
      if (key == division.keys.end()) return 0U;
      return shard_of_key(routed_by_row({.fields = key->fields, .by_source = {}}, row), division.as_missing, shards);
    };
  }
  return [key = routing_key(plan, stage, reorders ? op + 1 : op, division), reorders, &division,
          shards](std::span<const data::Value> stored) {
    return shard_of_key(reorders ? routed_by_row(key, stored) : routed_by_key(key, stored), division.as_missing,
                        shards);
  };
}

}  // namespace

Result<std::vector<std::string>> reshard(const plan::Plan& plan, const plan::Stage& stage, std::size_t op,
                                         const plan::Division& division, std::span<const ShardBlob> saved,
                                         std::uint32_t shards) {
  // Loading validates each blob and converts older formats and the state of a changed program.
  std::vector<std::unique_ptr<catalog::Operator>> loaded;
  std::vector<state::ShardSaver> savers;
  for (const ShardBlob& blob : saved) {
    catalog::Operator& old = *loaded.emplace_back(stage.operators[op].spec->make());
    state::SnapshotReader reader(blob.bytes, blob.version);
    VARPULIS_CHECK(old.load(reader));
    savers.emplace_back([&old](state::SnapshotWriter& to) { old.save(to); });
  }
  return state::redistribute(savers, key_router(plan, stage, op, division, shards), shards);
}

}  // namespace varpulis::runtime
