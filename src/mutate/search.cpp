#include "mutate/mutation.h"

#include <algorithm>
#include <array>

#include "coverage/walk.h"
#include "mutate/mutators.h"
#include "sema/parser_options.h"

namespace varpulis::mutate {
namespace {

/// What says where and how a program runs. Tests open no connectors, and arguments here may be secrets.
constexpr auto left_alone =
    std::to_array<std::string_view>({"to", "from", "enrich", "alert", "score", "context", "concurrent"});
constexpr auto making_fields = std::to_array<std::string_view>({"emit", "select", "aggregate", "print", "log", "map"});

class Search final : public coverage::Walk {
 public:
  Search(Edits& edits, const catalog::Catalog& catalog) : Walk(catalog), edits_(edits) {}

  void visit_statement(vpl::Statement& statement) override {
    const auto* pattern = std::get_if<vpl::PatternDeclaration>(&statement.node);
    const auto* stream = std::get_if<vpl::StreamDeclaration>(&statement.node);
    if (pattern != nullptr) mutate_declaration(*pattern, edits_);
    const bool is_variable = std::holds_alternative<vpl::VariableDeclaration>(statement.node);
    const Surroundings here{.shown = stream != nullptr                   ? stream->source.at
                                     : is_variable || pattern != nullptr ? statement.at
                                                                         : SourceSpan(),
                            .is_bound = is_variable || pattern != nullptr || stream != nullptr};
    within(here, [&] { Walk::visit_statement(statement); });
  }

 private:
  void visit_stream(vpl::StreamDeclaration& stream) override {
    mutate_stream(stream, edits_);
    Walk::visit_stream(stream);
  }

  void visit_pattern(vpl::Pattern& pattern) override {
    mutate_pattern(pattern, edits_);
    Walk::visit_pattern(pattern);
  }

  void visit_step(vpl::Step& step) override {
    mutate_step(step, edits_);
    within({.shown = step.at, .is_bound = true}, [&] { Walk::visit_step(step); });
  }

  void visit_operator(vpl::Call& call) override {
    if (std::ranges::find(left_alone, call.name.text) != left_alone.end()) return;
    mutate_operator(call, edits_);
    Walk::visit_operator(call);
  }

  void visit_argument(const vpl::Call& call, vpl::Argument& argument) override {
    const bool is_field = std::ranges::find(making_fields, call.name.text) != making_fields.end();
    within({.shown = is_field ? argument.at : call.at, .is_bound = !is_field},
           [&] { Walk::visit_argument(call, argument); });
  }

  void visit_expression(vpl::Expression& expression) override {
    Surroundings here = around_;
    if (coverage::is_comparison(expression)) here = {.shown = expression.at, .is_bound = true};
    if (here.shown.empty()) here.shown = expression.at;
    mutate_expression(expression, here, edits_);
    within(here, [&] { Walk::visit_expression(expression); });
  }

  template <typename Visit>
  void within(const Surroundings& here, Visit visit) {
    const Surroundings before = std::exchange(around_, here);
    visit();
    around_ = before;
  }

  Edits& edits_;
  Surroundings around_;
};

}  // namespace

std::vector<Mutation> mutations_of(const coverage::Suite& suite) {
  if (suite.tests().empty()) return {};
  const catalog::Catalog& catalog = suite.tests().front().options.catalog;
  vpl::ParserOptions options = sema::parser_options(catalog);
  std::set<Mutation> found;  // the statements of a loop come several times
  for (options.file = 0; options.file < suite.texts().size(); ++options.file) {
    if (!suite.has_tests(options.file) || !suite.is_asked_about(options.file) || suite.is_sql(options.file)) continue;
    const std::string_view text = suite.texts().text(options.file);
    Diagnostics diagnostics;
    vpl::Program program = vpl::parse(text, options, diagnostics);
    Edits edits(text, found);
    Search search(edits, catalog);
    for (vpl::Statement& statement : program.statements) search.visit_statement(statement);
  }
  return {found.begin(), found.end()};
}

}  // namespace varpulis::mutate
