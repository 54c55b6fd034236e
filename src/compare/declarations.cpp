#include "compare/declarations.h"

#include <algorithm>

#include "base/split.h"
#include "data/fingerprint.h"
#include "vpl/tree_node.h"

namespace varpulis::compare {
namespace {

std::string scalar_text(const vpl::TreeScalar& scalar) {
  return std::visit(
      []<typename Value>(const Value& value) {
        if constexpr (std::is_same_v<Value, std::monostate>) return std::string();
        else return fmt::format("{}", value);
      },
      scalar);
}

void append_meaning(const vpl::TreeNode& node, std::string& meaning) {
  data::append_bytes(meaning, node.kind);
  for (const vpl::TreeField& field : node.fields) {
    if (field.layout) continue;
    data::append_bytes(meaning, field.name);
    data::append_bytes(meaning, scalar_text(field.scalar));
    data::append_bytes(meaning, field.nodes.size());
    for (const vpl::TreeNode& each : field.nodes) append_meaning(each, meaning);
  }
}

void add_words(const vpl::TreeNode& node, std::set<std::string, std::less<>>& words) {
  for (const vpl::TreeField& field : node.fields) {
    if (const auto* const word = std::get_if<std::string>(&field.scalar)) words.insert(*word);
    for (const vpl::TreeNode& each : field.nodes) add_words(each, words);
  }
}

std::string word_of(const vpl::Link& link) {
  if (const auto* const call = std::get_if<vpl::Call>(&link)) return call->name.text;
  const auto* const step = std::get_if<vpl::Step>(&link);
  return step == nullptr ? "->" : "-> " + step->type.text;
}

std::vector<Piece> pieces_of(const vpl::StreamDeclaration& stream, const vpl::TreeNode& tree) {
  std::vector<Piece> pieces = {{.at = stream.source.at, .word = "=", .meaning = {}}};
  for (const vpl::Link& link : stream.links) {
    const SourceSpan own = std::visit([](const auto& each) { return each.at; }, link);
    const std::uint32_t begin = std::min(pieces.back().at.end, own.end);
    pieces.push_back({.at = {.file = own.file, .begin = begin, .end = own.end}, .word = word_of(link), .meaning = {}});
  }
  for (const vpl::TreeField& field : tree.fields) {
    for (const vpl::TreeNode& node : field.nodes) {
      const auto piece =
          std::ranges::lower_bound(pieces, node.at.end, {}, [](const Piece& each) { return each.at.end; });
      if (piece != pieces.end() && node.at.begin >= piece->at.begin) append_meaning(node, piece->meaning);
    }
  }
  return pieces;
}

std::string name_of(const vpl::Statement& statement) {
  const auto name = []<typename Node>(const Node& node) {
    if constexpr (requires { node.name.text; } && !std::is_same_v<Node, vpl::AssignStatement>) return node.name.text;
    else return std::string();
  };
  return std::visit(name, statement.node);
}

bool is_blank(char c) { return c == ' ' || c == '\t' || c == '\n' || c == '\r'; }

/// Its bytes, with blanks in place of comments.
std::string without_comments(const engine::Compilation& program, SourceSpan at) {
  const vpl::SourceMap& sources = program.sources;
  std::string text(at.size(), '\n');
  const std::uint32_t last = sources.position(at.file, at.end).line;
  for (std::uint32_t number = sources.position(at.file, at.begin).line; number <= last; ++number) {
    const std::string_view line = sources.line(at.file, number);
    const std::size_t begin = sources.line_begin(at.file, number);
    for (std::size_t i = std::max<std::size_t>(begin, at.begin); i < begin + line.size() && i < at.end; ++i)
      text[i - at.begin] = line[i - begin];
  }
  for (const vpl::Comment& comment : program.program.comments) {
    if (comment.at.file == at.file && comment.at.begin >= at.begin && comment.at.end <= at.end)
      text.replace(comment.at.begin - at.begin, comment.at.size(), comment.at.size(), '\n');
  }
  return text;
}

}  // namespace

std::vector<Declaration> declarations_of(const vpl::Program& program) {
  std::vector<Declaration> all;
  for (const vpl::Statement& statement : program.statements) {
    if (std::holds_alternative<vpl::ContextDeclaration>(statement.node) ||
        std::holds_alternative<vpl::ConfigDeclaration>(statement.node) ||
        std::holds_alternative<vpl::ImportStatement>(statement.node))
      continue;
    const vpl::TreeNode tree = vpl::tree_node(statement);
    const auto* const stream = std::get_if<vpl::StreamDeclaration>(&statement.node);
    Declaration made{
        .name = name_of(statement), .kind = std::string(tree.kind), .is_stream = stream != nullptr, .at = statement.at};
    add_words(tree, made.mentions);
    if (stream != nullptr && !stream->is_sql) {
      made.pieces = pieces_of(*stream, tree);
    } else {
      made.pieces = {{.at = statement.at, .word = {}, .meaning = {}}};
      append_meaning(tree, made.pieces.front().meaning);
    }
    // The streams of one SQL statement are one declaration, named after the last of them.
    if (stream != nullptr && stream->is_sql && !all.empty() && all.back().at == made.at) {
      made.pieces.front().meaning.insert(0, all.back().pieces.front().meaning);
      made.mentions.merge(all.back().mentions);
      all.pop_back();
    }
    all.push_back(std::move(made));
  }
  return all;
}

std::set<std::string, std::less<>> names_used(const std::vector<Declaration>& all,
                                              std::set<std::string, std::less<>> streams) {
  std::multimap<std::string_view, const Declaration*> by_name;
  for (const Declaration& each : all) by_name.emplace(each.name, &each);
  std::vector<std::string> open(streams.begin(), streams.end());
  while (!open.empty()) {
    const std::string name = std::move(open.back());
    open.pop_back();
    for (auto [each, end] = by_name.equal_range(name); each != end; ++each) {
      for (const std::string& word : each->second->mentions) {
        if (by_name.contains(word) && streams.insert(word).second) open.push_back(word);
      }
    }
  }
  return streams;
}

std::string shown_text(const engine::Compilation& program, SourceSpan at) {
  const std::string text = without_comments(program, at);
  std::string shown;
  for (std::string_view line : split_at(text, '\n')) {
    while (!line.empty() && is_blank(line.front())) line.remove_prefix(1);
    while (!line.empty() && is_blank(line.back())) line.remove_suffix(1);
    if (!line.empty()) shown.append(shown.empty() ? "" : " ").append(line);
  }
  return shown;
}

std::uint32_t line_of(const engine::Compilation& program, SourceSpan at) {
  const std::string text = without_comments(program, at);
  const auto first = static_cast<std::uint32_t>(std::ranges::find_if_not(text, &is_blank) - text.begin());
  return program.sources.position(at.file, at.begin + first).line;
}

}  // namespace varpulis::compare
