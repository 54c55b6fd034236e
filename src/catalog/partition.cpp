// Gives each operator of a stream the key of its `.partition_by` or pattern (catalog/carried_key.h).
#include <algorithm>
#include <functional>

#include "catalog/carried_key.h"
#include "catalog/rewrite.h"

namespace varpulis::catalog {
namespace {

/// The key at one place of a stream.
struct KeyAtOperator {
  PartitionKey written;
  InheritedKey::Origin origin;
  ExpressionPtr current;     // changes only with `origin`: a window is fused with an aggregate that has the same object
  bool is_computed = false;  // an earlier operator has used it

  KeyAtOperator(const PartitionKey& key, bool computed) : written(key), current(key.key), is_computed(computed) {
    if (const InheritedKey* const inherited = InheritedKey::of(*key.key)) {
      written.key = inherited->written();
      origin = inherited->origin();
    }
  }
  void move_to(InheritedKey::Origin to) {
    if (to.is_hidden == origin.is_hidden && to.is_lost == origin.is_lost) return;
    origin = to;
    current = to.is_hidden || to.is_of_pattern ? std::make_shared<InheritedKey>(written.key, to) : written.key;
  }
  void hide(bool is_lost) {
    move_to({.is_of_pattern = origin.is_of_pattern, .is_hidden = true, .is_lost = origin.is_lost || is_lost});
  }
  /// Later operators evaluate the written key.
  void drop() { move_to({.is_of_pattern = origin.is_of_pattern}); }
  [[nodiscard]] PartitionKey with(ExpressionPtr key) const {
    return {.key = std::move(key), .field = written.field, .is_counted = written.is_counted};
  }
  [[nodiscard]] PartitionKey inherited() const {
    return with(InheritedKey::of(*current) != nullptr ? current : std::make_shared<InheritedKey>(current, origin));
  }
};

const HasBranches* as_fork(const BoundOperator& op) { return dynamic_cast<const HasBranches*>(op.spec.get()); }

bool sets_key(const BoundOperator& op) {
  const HasBranches* const fork = as_fork(op);
  if (fork == nullptr) return op.spec->partition_key() != nullptr;
  return std::ranges::any_of(fork->branches(),
                             [](const auto& branch) { return std::ranges::any_of(branch, sets_key); });
}

/// The written key is only the default of their own key argument.
bool reads_written_key(const BoundOperator& op) { return op.name == "alert" || op.name == "correlate"; }

/// Whether one of the operators reads the key if it is inherited. `at_end`: whether an operator after them does.
bool is_key_read(std::span<const BoundOperator> operators, const KeyAtOperator& key, bool at_end) {
  const PartitionKey probe =
      key.with(std::make_shared<InheritedKey>(key.written.key, InheritedKey::Origin{.is_of_pattern = true}));
  const auto in_branch = [&](const auto& branch) { return is_key_read(branch, key, false); };
  for (const BoundOperator& each : operators) {
    if (each.spec->partition_key() != nullptr) return false;
    if (const HasBranches* const fork = as_fork(each)) {
      if (std::ranges::any_of(fork->branches(), in_branch)) return true;
    } else if (!reads_written_key(each) && each.spec->partitioned(probe)) {
      return true;
    }
  }
  return at_end;
}

/// Whether the written key has the same value for the results of the operator as for its input.
bool preserves_key(const OperatorSpec& spec, const FieldUse& key) {
  const std::vector<std::string> added = spec.fields_added();
  if (key.everything) return spec.passes_event() && added.empty();
  return std::ranges::all_of(key.fields, [&](const std::string& field) {
    const std::optional<CarriedField> carried = spec.carried(field);
    return carried && carried->name == field && std::ranges::count(added, field) == 0;
  });
}

BoundOperator key_holder(const KeyAtOperator& key, SourceSpan at) {
  return {.name = "partition_by", .spec = hold_key(key.current), .at = at};
}

/// Makes the key available after `op`, which is about to be appended to `before`.
void carry_key(BoundOperator& op, KeyAtOperator& key, std::vector<BoundOperator>& before,
               const std::function<bool()>& is_read_later) {
  FieldUse fields;
  key.written.key->collect_fields(fields);
  const bool is_preserved = preserves_key(*op.spec, fields);
  if ((is_preserved && !key.origin.is_hidden) || !is_read_later()) return;
  // An aggregate has the fields of a composite key only if they are read by name.
  const OperatorSpecPtr narrowed = is_preserved ? nullptr : op.spec->with_projection(fields);
  const bool is_lost = !is_preserved && !(narrowed && preserves_key(*narrowed, fields));
  if (op.spec->passes_event()) {
    if (!key.origin.is_hidden) before.push_back(key_holder(key, op.at));
    return key.hide(is_lost);
  }
  const auto* const carrier = dynamic_cast<const CarriesKey*>(op.spec.get());
  OperatorSpecPtr carrying = carrier == nullptr ? nullptr : carrier->carrying(key.current);
  if (!carrying) return key.drop();
  op.spec = std::move(carrying);
  key.hide(is_lost);
}

void apply_key(BoundOperator& op, KeyAtOperator& key) {
  OperatorSpecPtr changed;
  if (reads_written_key(op)) {
    if (!key.origin.is_of_pattern) changed = op.spec->partitioned(key.written);
  } else {
    // A throttle with `per:` has to know whether it is the first operator to use the key.
    changed = op.spec->partitioned(key.is_computed && op.name == "throttle" ? key.inherited() : key.with(key.current));
  }
  key.is_computed = key.is_computed || (changed && op.name != "alert");
  key.written.is_counted = key.written.is_counted || op.name == "window";
  if (changed) op.spec = std::move(changed);
}

std::vector<BoundOperator> apply_keys(std::vector<BoundOperator> operators, std::optional<KeyAtOperator>& key,
                                      bool is_read_at_end);

void apply_key_to_fork(BoundOperator& op, KeyAtOperator& key, bool is_read_later) {
  const bool has_own_keys = sets_key(op);
  HasBranches::Branches branches = as_fork(op)->branches();
  std::vector<std::optional<KeyAtOperator>> ends(branches.size(), key);
  for (std::size_t b = 0; b < branches.size(); ++b)
    branches[b] = apply_keys(std::move(branches[b]), ends[b], is_read_later && !has_own_keys);
  if (has_own_keys) key.drop();
  for (std::size_t b = 0; b < branches.size() && !has_own_keys; ++b) {
    key.is_computed = key.is_computed || ends[b]->is_computed;
    if (ends[b]->origin.is_hidden) key.hide(ends[b]->origin.is_lost);
  }
  // Later operators read the key of all rows from one place.
  for (std::size_t b = 0; b < branches.size() && is_read_later && key.origin.is_hidden; ++b) {
    if (!ends[b]->origin.is_hidden) branches[b].push_back(key_holder(*ends[b], op.at));
  }
  op.spec = as_fork(op)->with_branches(std::move(branches));
}

std::vector<BoundOperator> apply_keys(std::vector<BoundOperator> operators, std::optional<KeyAtOperator>& key,
                                      bool is_read_at_end) {
  std::vector<BoundOperator> rest;
  for (std::size_t i = 0; i < operators.size(); ++i) {
    BoundOperator& each = operators[i];
    const auto is_read_later = [&] { return is_key_read(std::span(operators).subspan(i + 1), *key, is_read_at_end); };
    if (const PartitionKey* const own = each.spec->partition_key()) {
      const bool is_pattern = each.name != "partition_by";
      key.emplace(*own, is_pattern);
      if (!is_pattern) continue;
    } else if (key && as_fork(each) != nullptr) {
      apply_key_to_fork(each, *key, is_read_later());
    } else if (key) {
      apply_key(each, *key);
      if (key->is_computed) carry_key(each, *key, rest, is_read_later);
    }
    rest.push_back(std::move(each));
  }
  return rest;
}

}  // namespace

std::vector<BoundOperator> partition(std::vector<BoundOperator> operators, const PartitionKey* outer) {
  std::optional<KeyAtOperator> key;
  if (outer != nullptr) key.emplace(*outer, false);
  return apply_keys(std::move(operators), key, false);
}

}  // namespace varpulis::catalog
