#pragma once
// A program as a list of declarations that can be held against those of another one.
#include <map>
#include <set>
#include <string>
#include <vector>

#include "engine/compile.h"

namespace varpulis::compare {

/// A stretch of a declaration. Those of a stream are its source and each operator and step, with what stands before it.
struct Piece {
  SourceSpan at;
  std::string word;     // equal for pieces that take each other's place: "where", "-> Payment"
  std::string meaning;  // equal where only layout and comments differ
};

struct Declaration {
  std::string name;  // empty: it is a statement without one
  std::string kind;
  bool is_stream = false;
  SourceSpan at;
  std::vector<Piece> pieces;
  std::set<std::string, std::less<>> mentions;  // all its words
};

/// Without those on which no alert depends: contexts, configuration, imports.
[[nodiscard]] std::vector<Declaration> declarations_of(const vpl::Program& program);

/// The names of these streams, and of all that they name, and so on.
[[nodiscard]] std::set<std::string, std::less<>> names_used(const std::vector<Declaration>& all,
                                                            std::set<std::string, std::less<>> streams);

/// The text in one line, without comments and secrets.
[[nodiscard]] std::string shown_text(const engine::Compilation& program, SourceSpan at);
/// Where its first word stands.
[[nodiscard]] std::uint32_t line_of(const engine::Compilation& program, SourceSpan at);

}  // namespace varpulis::compare
