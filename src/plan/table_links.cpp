#include "plan/table_links.h"

#include <algorithm>
#include <map>
#include <ranges>
#include <set>

#include "catalog/evaluate.h"
#include "catalog/table.h"
#include "data/text.h"
#include "data/xxh3.h"

namespace varpulis::plan {
namespace {

constexpr std::string_view declared_table_suffix = "#rows";  // of the tables of CREATE TABLE; see sql/read_table.cpp

using InputFilters = std::vector<sema::BoundInput>;

/// Passes the rows that some input of their type lets pass.
class DeferredFilters final : public catalog::Operator {
 public:
  explicit DeferredFilters(const InputFilters& inputs) : inputs_(inputs) {}

  void process(const data::Rows& rows, catalog::OperatorContext& context, catalog::Emitter& out) override {
    data::Bitmap keep(rows.size(), false);
    for (const sema::BoundInput& input : inputs_) {
      data::Bitmap of_type(rows.size(), inputs_.size() == 1);
      for (std::size_t i = 0; inputs_.size() > 1 && i < rows.size(); ++i) {
        if (rows.type_of(i) == input.type) of_type.set(i);
      }
      if (!input.filter) keep |= of_type;
      if (!input.filter || !of_type.any()) continue;
      const data::Bitmap passes =
          catalog::evaluate_condition(*input.filter, rows.where(of_type), context.evaluation, context.effects);
      std::size_t next = 0;
      of_type.for_each([&](std::size_t i) {
        if (passes[next++]) keep.set(i);
      });
    }
    if (keep.any()) out.emit(rows.where(keep));
  }

 private:
  InputFilters inputs_;
};

class DeferredFiltersSpec final : public catalog::OperatorSpec {
 public:
  explicit DeferredFiltersSpec(InputFilters inputs) : inputs_(std::move(inputs)) {}

  [[nodiscard]] std::unique_ptr<catalog::Operator> make() const override {
    return std::make_unique<DeferredFilters>(inputs_);
  }
  [[nodiscard]] std::string describe() const override {
    std::vector<std::string> texts;
    for (const sema::BoundInput& input : inputs_) {
      if (input.filter) texts.push_back((inputs_.size() > 1 ? input.type + ": " : "") + input.filter->text());
    }
    return fmt::format("where({})", fmt::join(texts, ", "));
  }
  void collect_fields(catalog::FieldUse& use) const override {
    for (const sema::BoundInput& input : inputs_) {
      if (input.filter) input.filter->collect_fields(use);
    }
  }
  [[nodiscard]] catalog::ExpressionPtr condition() const override {
    return inputs_.size() == 1 ? inputs_.front().filter : nullptr;
  }
  [[nodiscard]] catalog::StateScope state_scope() const override { return catalog::StateScope::nothing(); }

 private:
  InputFilters inputs_;
};

bool emits_at_deadlines(const catalog::BoundOperator& op) {
  return op.name != "key" && op.spec->holds_rows() && op.spec->needs_time();
}

/// Whether a deadline of `producer` can be due before a row of `reader` without having fired.
bool may_be_overdue(const Stage& producer, const Stage& reader) {
  if (std::ranges::none_of(producer.operators, emits_at_deadlines)) return false;
  // Otherwise, each event of the reader has advanced the time of the producer first.
  return !std::ranges::includes(producer.input_types, reader.input_types) ||
         (producer.settings.event_time && producer.input_types.size() > 1) ||
         std::ranges::any_of(reader.input_types, [](const std::string& type) { return type.starts_with("Timer_"); });
}

std::vector<std::uint32_t> filling_stages(const Stage& table) {
  std::vector<std::uint32_t> ranks = table.needed;
  ranks.push_back(table.rank);
  return ranks;
}

/// A row under `.watermark` is held as long as the changes that precede it can be.
void adopt_bounds(const Stage& filler, Stage& reader) {
  if (!filler.settings.event_time || !reader.settings.event_time) return;
  const std::uint64_t bound = std::ranges::max(filler.inputs | std::views::transform(&Input::out_of_order));
  for (Input& input : reader.inputs) input.out_of_order = std::max(input.out_of_order, bound);
}

/// Whether the stage looks a table up for rows of a deadline that later changes can overtake.
bool looks_up_late(const Plan& plan, const Stage& stage) {
  if (stage.settings.event_time) return false;
  bool follows_deadlines = false;
  for (const catalog::BoundOperator& op : stage.operators) {
    for (const catalog::TableRead& read : op.table_reads) {
      const Stage& table = plan.stages[*plan.tables[read.table].stage];
      const auto is_late = [&](std::uint32_t rank) { return may_be_overdue(plan.stages[rank], table); };
      if ((follows_deadlines && is_late(stage.rank)) || std::ranges::any_of(stage.upstream, is_late)) return true;
    }
    follows_deadlines = follows_deadlines || emits_at_deadlines(op);
  }
  return false;
}

bool has_delayed_changes(const Plan& plan, const Stage& table) {
  const auto holds_rows = [](const catalog::BoundOperator& op) { return op.name != "key" && op.spec->holds_rows(); };
  return std::ranges::any_of(
      table.upstream, [&](std::uint32_t rank) { return std::ranges::any_of(plan.stages[rank].operators, holds_rows); });
}

void link_stage(const Plan& plan, Stage& stage) {
  std::set<std::uint32_t> tables, awaited, followed, needed(stage.upstream.begin(), stage.upstream.end());
  for (const catalog::BoundOperator& op : stage.operators) {
    for (const catalog::TableRead& read : op.table_reads) tables.insert(*plan.tables[read.table].stage);
  }
  for (const std::uint32_t rank : stage.upstream)
    needed.insert(plan.stages[rank].needed.begin(), plan.stages[rank].needed.end());
  for (const std::uint32_t table : tables) {
    const std::vector<std::uint32_t> filling = filling_stages(plan.stages[table]);
    needed.insert(filling.begin(), filling.end());
    for (const std::uint32_t rank : filling) adopt_bounds(plan.stages[rank], stage);
    const bool follows = is_temporal_join(stage, plan.stages[table]) && has_delayed_changes(plan, plan.stages[table]);
    if (follows) {
      followed.insert(plan.stages[table].upstream.begin(), plan.stages[table].upstream.end());
      followed.insert(table);
    }
    const auto is_overdue = [&](std::uint32_t rank) { return may_be_overdue(plan.stages[rank], stage); };
    if (follows || std::ranges::any_of(filling, is_overdue)) awaited.insert(filling.begin(), filling.end());
  }
  stage.looks_up_late = looks_up_late(plan, stage);
  stage.tables.assign(tables.begin(), tables.end());
  stage.awaited.assign(awaited.begin(), awaited.end());
  stage.followed.assign(followed.begin(), followed.end());
  stage.needed.assign(needed.begin(), needed.end());
}

/// In ns: how far behind its stream's time a row can be.
std::uint64_t tolerated_disorder(const Stage& stage) {
  if (!stage.settings.event_time) return 0;
  std::uint64_t bound = 0;
  for (const Input& input : stage.inputs) bound = std::max(bound, input.out_of_order);
  return bound + std::min(stage.settings.event_time->allowed_lateness, UINT64_MAX - bound);
}

void set_use(const Plan& plan, Stage& table) {
  catalog::OperatorSpecPtr& spec = table.operators.back().spec;
  catalog::TableUse use = static_cast<const catalog::TableSpec&>(*spec).use();
  for (const Stage& reader : plan.stages) {
    use.has_aggregates = use.has_aggregates || aggregates_table(reader, table);
    if (!std::ranges::binary_search(reader.tables, table.rank)) continue;
    use.has_lookups = true;
    if (reader.looks_up_past()) use.disorder = std::max(use.disorder.value_or(0), tolerated_disorder(reader));
  }
  spec = static_cast<const catalog::TableSpec&>(*spec).with_use(std::move(use));
}

}  // namespace

std::vector<std::size_t> tables_read_by(const sema::BoundStream& stream) {
  std::vector<std::size_t> tables;
  for (const catalog::BoundOperator& op : stream.operators) {
    for (const catalog::TableRead& read : op.table_reads) tables.push_back(read.table);
  }
  return tables;
}

bool is_temporal_join(const Stage& reader, const Stage& table) {
  return reader.settings.event_time && table.name.ends_with(declared_table_suffix);
}

void defer_filters_with_lookups(sema::BoundStream& stream) {
  std::vector<catalog::TableRead> reads;
  for (const sema::BoundInput& input : stream.inputs) {
    if (input.filter) std::ranges::move(input.filter->dependence().tables, std::back_inserter(reads));
  }
  if (reads.empty()) return;
  catalog::BoundOperator filter{.name = "where",
                                .spec = std::make_shared<DeferredFiltersSpec>(stream.inputs),
                                .at = stream.inputs.front().at,
                                .table_reads = std::move(reads)};
  for (sema::BoundInput& input : stream.inputs) {
    input.filter = nullptr;
    if (stream.inputs.size() == 1) filter.conjuncts = input.conjuncts;
    input.conjuncts.clear();
  }
  stream.operators.insert(stream.operators.begin(), std::move(filter));
}

void link_tables(Plan& plan) {
  for (Stage& stage : plan.stages) link_stage(plan, stage);
  for (Stage& stage : plan.stages) {
    if (stage.is_table) set_use(plan, stage);
  }
}

void identify_changelogs(Plan& plan) {
  std::map<std::string, std::string> by_topic;  // because one topic has one set of offsets
  const auto topic_of = [](const sema::BoundSource& source) {
    const auto topic = std::ranges::find(source.parameters, "topic", &std::pair<std::string, data::Value>::first);
    return source.connector + '\n' + (topic == source.parameters.end() ? "" : data::display(topic->second));
  };
  for (const sema::BoundSource& source : plan.sources) {
    std::set<std::string> tables;
    for (const Stage& stage : plan.stages) {
      if (source.is_changelog && stage.is_table && std::ranges::binary_search(stage.raw_types, source.event))
        tables.insert(stage.name + ' ' + stage.operators.back().spec->describe());
    }
    by_topic[topic_of(source)] += fmt::format("{}", fmt::join(tables, "\n"));
  }
  for (sema::BoundSource& source : plan.sources) {
    const std::string& tables = by_topic[topic_of(source)];
    if (source.is_changelog) source.tables = static_cast<std::int64_t>(XXH3_64bits(tables.data(), tables.size()) >> 1U);
  }
}

bool is_read_whole(const Plan& plan, const sema::BoundSource& source) {
  const auto is_lookup = [](const Stage& stage) { return stage.is_table && stage.upstream.empty(); };
  const bool is_divided =
      std::ranges::count(source.parameters, "partitioned_by", &std::pair<std::string, data::Value>::first) > 0;
  return source.is_changelog && !is_divided && std::ranges::all_of(plan.stages, [&](const Stage& stage) {
           return is_lookup(stage) || !std::ranges::binary_search(stage.raw_types, source.event);
         });
}

bool awaits_table(const Plan& plan, const Stage& stage, const catalog::BoundOperator& op) {
  return std::ranges::any_of(op.table_reads, [&](const catalog::TableRead& read) {
    return std::ranges::binary_search(stage.awaited, *plan.tables[read.table].stage);
  });
}

bool aggregates_table(const Stage& stage, const Stage& table) {
  return table.is_table && stage.inputs.size() == 1 && stage.inputs.front().type == catalog::changes_type(table.name);
}

}  // namespace varpulis::plan
