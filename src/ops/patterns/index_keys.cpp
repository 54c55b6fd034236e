#include "ops/patterns/index_keys.h"

#include "data/compare.h"

namespace varpulis::ops {
namespace {

using pattern::IndexKey;

/// Adds one value to a key. A missing value decides, because the key then equals nothing.
void add_to_key(IndexKey& key, const data::Value& value) {
  if (value.is_missing()) key.kind = IndexKey::Kind::missing;
  else if (value.as_amount() != nullptr && key.kind == IndexKey::Kind::hashed) key.kind = IndexKey::Kind::irregular;
  key.hash = data::mix_hash(key.hash) ^ data::hash(value);
}

}  // namespace

IndexKeys::IndexKeys(const MatchPlan& plan) : plan_(plan), probes_(plan.probes.size()) {
  for (std::size_t item = 0; item < probes_.size(); ++item) {
    for (const catalog::KeyAlternative& pairs : plan.probes[item]) {
      std::vector<Pair>& probe = probes_[item].emplace_back(pairs.size());
      for (std::size_t p = 0; p < pairs.size(); ++p) {
        if (pairs[p].candidate) probe[p].candidate = pairs[p].candidate->row_evaluation();
        if (pairs[p].earlier) probe[p].earlier = std::make_unique<DetachedEvaluation>(*pairs[p].earlier);
      }
    }
  }
  if (plan.links.empty()) return;
  links_.resize(plan.description->steps.size());
  captured_.resize(plan.description->slots.size());
  for (const StepLink& link : plan.links) {
    links_[link.step].plan = &link;
    if (!link.expression) continue;
    std::vector<std::string> names;
    for (const StepLink::Read& read : link.reads) {
      if (read.slot == pattern::none) names.push_back(read.name);
    }
    links_[link.step].evaluation =
        std::make_unique<DetachedEvaluation>(*link.expression, std::move(names), plan.type(link.step));
  }
}

void IndexKeys::begin(const data::Rows& rows, const catalog::EvaluationContext& context) {
  context_ = context.quiet();
  for (std::vector<std::vector<Pair>>& of_item : probes_) {
    for (std::vector<Pair>& probe : of_item) {
      for (Pair& pair : probe) {
        if (pair.candidate && !rows.empty()) pair.candidate->begin(rows, context_);
        if (pair.earlier) pair.earlier->begin(context_);
      }
    }
  }
  for (Link& link : links_) {
    if (link.evaluation) link.evaluation->begin(context_);
  }
}

IndexKey IndexKeys::of_event(std::uint32_t item, std::uint32_t probe, std::uint32_t event) {
  IndexKey key{.kind = IndexKey::Kind::hashed};
  for (Pair& pair : probes_[item][probe])
    add_to_key(key, pair.candidate ? pair.candidate->evaluate(event, {}) : data::Value::boolean(true));
  return key;
}

IndexKey IndexKeys::of_run(std::uint32_t item, std::uint32_t probe, std::span<const data::Value> captured) {
  IndexKey key{.kind = IndexKey::Kind::hashed};
  const catalog::KeyAlternative& pairs = plan_.probes[item][probe];
  for (std::size_t p = 0; p < pairs.size(); ++p) {
    DetachedEvaluation* const earlier = probes_[item][probe][p].earlier.get();
    if (earlier != nullptr) add_to_key(key, earlier->evaluate(captured));
    else add_to_key(key, pairs[p].slots.empty() ? data::Value::boolean(true) : captured[pairs[p].slots.front()]);
  }
  return key;
}

IndexKey IndexKeys::of_link(std::uint32_t step, const data::KeptRows& kept, std::uint32_t row) {
  if (row == pattern::none) return {};
  const Link& link = links_[step];
  IndexKey key{.kind = IndexKey::Kind::hashed};
  if (!link.evaluation) {
    add_to_key(key, kept.value(link.plan->reads.front().field, row));
    return key;
  }
  std::size_t name = 0;
  for (const StepLink::Read& read : link.plan->reads) {
    if (read.slot == pattern::none) link.evaluation->set(name++, kept.value(read.field, row));
    else captured_[read.slot] = kept.value(read.field, row);
  }
  add_to_key(key, link.evaluation->evaluate(captured_));
  return key;
}

}  // namespace varpulis::ops
