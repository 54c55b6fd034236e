// .partition_by(e): operators behind it keep the rows of each value of e apart. The rewrites of the plan take it out of the pipeline.
#include "catalog/operator.h"
#include "ops/pass_through.h"

namespace varpulis::ops {
namespace {

using namespace catalog;

class PartitionBySpec final : public OperatorSpec {
 public:
  explicit PartitionBySpec(PartitionKey key) : key_(std::move(key)) {}
  [[nodiscard]] std::unique_ptr<Operator> make() const override { return pass_through({})->make(); }
  [[nodiscard]] std::string describe() const override { return fmt::format("partition_by({})", key_.key->text()); }
  void collect_fields(FieldUse& use) const override { key_.key->collect_fields(use); }
  [[nodiscard]] const PartitionKey* partition_key() const override { return &key_; }

 private:
  PartitionKey key_;
};

OperatorSpecPtr bind(const BoundCall& call, Diagnostics&) {
  const BoundArgument* key = call.find("key");
  return std::make_shared<PartitionBySpec>(PartitionKey{.key = key->expression, .field = key->bare_name});
}

}  // namespace

OperatorDescriptor partition_by_operator() {
  return {
      .name = "partition_by",
      .topic = OperatorTopic::windows,
      .parameters = {{.name = "key",
                      .kind = ParameterKind::expression,
                      .repeated = true,
                      .summary =
                          "The partition key. With several keys, events share a partition if all keys are equal."}},
      .summary = "Maintains separate windows, aggregates and pattern matches for each key.",
      .details =
          "`.partition_by(a, b)` equals `.partition_by([a, b])`. Keys are compared with `==`. Events with a missing "
          "key form the group "
          "`default`, and null is a separate group. Partitioning does not affect `limit`, `first` and `distinct`, "
          "which accept `per:` "
          "instead. The first operator that uses the key computes it. Later windows, `.throttle` and `prev` of the "
          "stream use that value, also after a pattern, an aggregate or `.select`.",
      .example =
          "stream Totals = Order .partition_by(shop) .window(2) .aggregate(total: sum(amount))"
          " .emit(shop: shop, total: total)",
      .example_input = R"(
          @0s Order {shop: "north", amount: 20}
          @1m Order {shop: "south", amount: 50}
          @2m Order {shop: "north", amount: 30}
          @3m Order {shop: "south", amount: 5}
      )",
      .traits = {.setting = true},
      .bind = &bind,
  };
}

}  // namespace varpulis::ops
