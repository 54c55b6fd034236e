#include "lsp/tokens.h"

#include <algorithm>

namespace varpulis::lsp {
namespace {

using Kind = vpl::TokenKind;

bool opens(Kind kind) { return kind == Kind::left_paren || kind == Kind::left_bracket || kind == Kind::left_brace; }
bool closes(Kind kind) { return kind == Kind::right_paren || kind == Kind::right_bracket || kind == Kind::right_brace; }

bool begins_statement(std::string_view word) {
  return word == "stream" || word == "table" || word == "event" || word == "connector" || word == "context" ||
         word == "pattern" || word == "fn" || word == "let" || word == "var" || word == "const";
}

OpenCall call_before(std::string_view text, const std::vector<vpl::Token>& tokens, std::size_t bracket) {
  OpenCall call;
  if (tokens[bracket].kind != Kind::left_paren || bracket == 0 || tokens[bracket - 1].kind != Kind::name) return call;
  call.name = text_of(text, tokens[bracket - 1]);
  call.is_operator = bracket >= 2 && tokens[bracket - 2].kind == Kind::dot;
  if (bracket >= 4 && tokens[bracket - 2].kind == Kind::equals && text_of(text, tokens[bracket - 4]) == "connector") call.declared = "connector";
  return call;
}

}  // namespace

std::vector<vpl::Token> tokens_of(std::string_view text) {
  Diagnostics diagnostics;
  const vpl::OffsetMap map;
  vpl::SyntaxErrors errors(diagnostics, map, 0);
  return vpl::lex(text, errors).tokens;
}

std::vector<OpenCall> open_calls(std::string_view text, const std::vector<vpl::Token>& tokens, std::uint32_t offset) {
  struct Open {
    std::size_t bracket;
    std::size_t argument = 0, argument_begins;
  };
  std::vector<Open> open;
  for (std::size_t i = 0; i < tokens.size() && tokens[i].kind != Kind::end && tokens[i].end <= offset; ++i) {
    const Kind kind = tokens[i].kind;
    // Unclosed brackets do not reach into the next statement.
    if (kind == Kind::name && tokens[i].first_on_line && begins_statement(text_of(text, tokens[i])) && (tokens[i].begin == 0 || text[tokens[i].begin - 1] == '\n')) open.clear();
    if (opens(kind)) open.push_back({.bracket = i, .argument_begins = i + 1});
    if (closes(kind) && !open.empty()) open.pop_back();
    if (kind == Kind::comma && !open.empty()) {
      ++open.back().argument;
      open.back().argument_begins = i + 1;
    }
  }
  std::vector<OpenCall> calls;
  for (auto each = open.rbegin(); each != open.rend(); ++each) {
    OpenCall call = call_before(text, tokens, each->bracket);
    call.argument = each->argument;
    const std::size_t begins = each->argument_begins;
    if (begins + 1 < tokens.size() && tokens[begins].kind == Kind::name && tokens[begins + 1].kind == Kind::colon && tokens[begins + 1].end <= offset) call.argument_name = text_of(text, tokens[begins]);
    const std::size_t first = each->bracket + 1;
    if (first < tokens.size() && tokens[first].kind == Kind::name) call.first = text_of(text, tokens[first]);
    calls.push_back(call);
  }
  return calls;
}

}  // namespace varpulis::lsp
