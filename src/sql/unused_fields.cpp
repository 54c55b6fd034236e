#include "sql/unused_fields.h"

#include <algorithm>
#include <map>
#include <ranges>
#include <set>

#include "sql/expression_syntax.h"
#include "vpl/tree_node.h"

namespace varpulis::sql {
namespace {

/// What the later steps need of some rows.
struct FieldDemand {
  std::set<std::string> names;  // in upper case; may include words that name no field
  bool is_everything = false;
  bool is_stored = false;  // Other plans stay as they are, so that their checkpoints keep loading.
};

void add_words(const vpl::TreeNode& node, std::set<std::string>& words) {
  for (const vpl::TreeField& field : node.fields) {
    if (const auto* const word = std::get_if<std::string>(&field.scalar)) words.insert(ascii_upper(*word));
    for (const vpl::TreeNode& child : field.nodes) add_words(child, words);
  }
}

std::set<std::string> words_of(const vpl::Call& call) {
  std::set<std::string> words;
  for (const vpl::Argument& argument : call.arguments) {
    if (argument.value) add_words(vpl::tree_node(*argument.value), words);
  }
  return words;
}

bool reads_only_named_fields(const vpl::Call& call) {
  return !call.arguments.empty() &&
         is_among(call.name.text,
                  {"aggregate",   "delete_when",  "distinct",  "emit",        "key",        "limit",
                   "on",          "partition_by", "select",    "sql.attach",  "sql.extend", "sql.group",
                   "sql.number",  "sql.over",     "sql.rank",  "sql.reorder", "sql.sort",   "sql.unnest",
                   "sql.windows", "top",          "watermark", "where",       "window"});
}

void keep_demanded(std::vector<vpl::Argument>& fields, const FieldDemand& demand) {
  const auto is_unused = [&](const vpl::Argument& field) {
    if (field.name) return !demand.names.contains(ascii_upper(field.name->text));
    const auto* const copied = std::get_if<vpl::NameExpression>(&field.value->node);
    return copied != nullptr && !demand.names.contains(ascii_upper(copied->name));
  };
  if (std::ranges::all_of(fields, is_unused)) fields.erase(fields.begin() + 1, fields.end());
  else std::erase_if(fields, is_unused);
}

/// Returns the demand on the source. `mentioned` receives the words that may name a table.
FieldDemand prune_stream(vpl::StreamDeclaration& stream, FieldDemand demand, std::set<std::string>& mentioned) {
  for (vpl::Link& link : std::views::reverse(stream.links)) {
    auto* const call = std::get_if<vpl::Call>(&link);
    if (call == nullptr || !reads_only_named_fields(*call)) {
      demand.is_everything = true;
      if (call != nullptr) mentioned.merge(words_of(*call));
      continue;
    }
    const std::string& op = call->name.text;
    if (op == "select" && demand.is_stored && !demand.is_everything) keep_demanded(call->arguments, demand);
    if (op == "select" || op == "emit") demand = {.names = {}, .is_everything = false, .is_stored = demand.is_stored};
    demand.is_stored = demand.is_stored || is_among(op, {"key", "on", "sql.rank"});
    std::set<std::string> words = words_of(*call);
    if (op != "on") mentioned.insert(words.begin(), words.end());
    demand.names.merge(words);
  }
  return demand;
}

std::vector<std::string> inputs_of(const vpl::Source& source) {
  std::vector<std::string> names;
  if (const auto* const single = std::get_if<vpl::EventSource>(&source.node)) names.push_back(single->step.type.text);
  if (const auto* const several = std::get_if<vpl::CompositeSource>(&source.node)) {
    for (const vpl::SourceItem& item : several->items) names.push_back(item.type.text);
  }
  return names;
}

}  // namespace

void remove_unused_fields(std::span<vpl::StreamDeclaration> streams) {
  std::map<std::string, FieldDemand> demands;  // by stream
  std::set<std::string> mentioned;
  // A lookup reads whole rows. So does a stream that precedes its input, because its demand would be known too late.
  std::set<std::string> earlier;
  for (vpl::StreamDeclaration& stream : streams) {
    prune_stream(stream, {.names = {}, .is_everything = true}, mentioned);
    for (const std::string& input : inputs_of(stream.source)) {
      if (!earlier.contains(input)) mentioned.insert(ascii_upper(input));
    }
    earlier.insert(stream.name.text);
  }
  for (vpl::StreamDeclaration& stream : std::views::reverse(streams)) {
    const std::string& name = stream.name.text;
    const bool is_internal = name.find('#') != std::string::npos && demands.contains(name);
    FieldDemand demand = is_internal ? demands[name] : FieldDemand();
    demand.is_everything = demand.is_everything || !is_internal || mentioned.contains(ascii_upper(name));
    demand = prune_stream(stream, std::move(demand), mentioned);
    for (const std::string& input : inputs_of(stream.source)) {
      FieldDemand& total = demands[input];
      total.names.insert(demand.names.begin(), demand.names.end());
      total.is_everything = total.is_everything || demand.is_everything;
      total.is_stored = total.is_stored || demand.is_stored;
    }
  }
}

}  // namespace varpulis::sql
