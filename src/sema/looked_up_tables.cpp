#include "sema/looked_up_tables.h"

#include "sema/stream_graph.h"
#include "vpl/tree_node.h"

namespace varpulis::sema {
namespace {

struct TableMentions {
  std::set<std::string> tables, functions;
};

const vpl::TreeField* tree_field(const vpl::TreeNode& node, std::string_view name) {
  const auto found = std::ranges::find(node.fields, name, &vpl::TreeField::name);
  return found == node.fields.end() ? nullptr : &*found;
}

/// Empty unless the field is a bare name.
std::string bare_name_in(const vpl::TreeNode& node, std::string_view field) {
  const vpl::TreeField* const child = tree_field(node, field);
  if (child == nullptr || child->nodes.empty() || child->nodes.front().kind != "name") return {};
  return std::get<std::string>(tree_field(child->nodes.front(), "name")->scalar);
}

void add_mentions(const vpl::TreeNode& node, const Declarations& declarations, TableMentions& to) {
  std::string name;
  if (node.kind == "index") name = bare_name_in(node, "object");
  if (node.kind == "binary" && std::get<std::string>(tree_field(node, "op")->scalar).ends_with("in"))
    name = bare_name_in(node, "right");
  if (declarations.tables.contains(name)) to.tables.insert(name);
  if (node.kind == "call") to.functions.insert(bare_name_in(node, "callee"));
  for (const vpl::TreeField& field : node.fields) {
    for (const vpl::TreeNode& child : field.nodes) add_mentions(child, declarations, to);
  }
}

}  // namespace

Table<std::set<std::string>> looked_up_tables(const vpl::Program& program, const Declarations& declarations) {
  Table<TableMentions> streams, functions, patterns;
  for (const vpl::Statement& statement : program.statements) {
    const auto add = [&](Table<TableMentions>& to, const auto* declaration) {
      if (declaration != nullptr) add_mentions(vpl::tree_node(statement), declarations, to[declaration->name.text]);
    };
    add(streams, std::get_if<vpl::StreamDeclaration>(&statement.node));
    add(functions, std::get_if<vpl::FunctionDeclaration>(&statement.node));
    add(patterns, std::get_if<vpl::PatternDeclaration>(&statement.node));
  }
  Table<std::set<std::string>> result;
  for (const vpl::StreamDeclaration* stream : declarations.streams_in_order) {
    std::vector<const TableMentions*> open{&streams[stream->name.text]};
    if (const vpl::PatternDeclaration* pattern = pattern_of(declarations, *stream))
      open.push_back(&patterns[pattern->name.text]);
    std::set<std::string> called;
    for (std::size_t i = 0; i < open.size(); ++i) {
      result[stream->name.text].insert(open[i]->tables.begin(), open[i]->tables.end());
      for (const std::string& name : open[i]->functions) {
        const auto function = functions.find(name);
        if (function != functions.end() && called.insert(name).second) open.push_back(&function->second);
      }
    }
  }
  return result;
}

}  // namespace varpulis::sema
