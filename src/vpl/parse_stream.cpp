// Stream and table declarations: a source and the operators and steps that follow it.
#include "base/edit_distance.h"
#include "vpl/parser_state.h"
#include "vpl/syntax_codes.h"

namespace varpulis::vpl {

StreamDeclaration Parser::stream_declaration() {
  const bool is_table = at_word("table");
  advance();
  StreamDeclaration declaration{.name = take_name(), .is_table = is_table};
  if (accept(Kind::colon)) declaration.type = type();
  if (!panicking_ && !accept(Kind::equals)) {
    Diagnostic& missing = unexpected("`=` and the source of the stream");
    if (at_word("from")) {
      missing.help = "write `stream S = T`";
      fix(missing, token(), "=");
      advance();
      panicking_ = false;
    } else if (at(Kind::name) && !token().first_on_line) {
      fix_insert(missing, token().begin, "= ");
      panicking_ = false;
    }
  }
  if (!panicking_)
    declaration.source = is_table && at_word("file") && at(Kind::left_paren, 1) ? file_source() : source();
  links(declaration.links);
  return declaration;
}

Source Parser::file_source() {
  const std::size_t first = position_;
  FileSource file{.keyword = take_name()};
  file.arguments = arguments(false);
  return {.node = std::move(file), .at = span_from(first)};
}

void Parser::links(std::vector<Link>& into) {
  while (true) {
    if (panicking_) {
      synchronize_pipeline();
      if (panicking_) return;
    }
    if (at(Kind::dot)) {
      into.emplace_back(call());
    } else if (at(Kind::arrow)) {
      advance();
      if (at(Kind::left_paren)) into.emplace_back(pattern_primary());
      else into.emplace_back(step(StepPlace::arrow));
    } else if (at_word_between_steps()) {
      Diagnostic& found_word = error(syntax::foreign_operator, token(), fmt::format("expected `->` between steps, found {}", found()));
      const std::string_view word = at_word("or") || at_word("OR") || at(Kind::or_or) ? "OR" : "AND";
      const std::string_view meant = word == "OR" ? "either event" : "both in any order";
      const auto is_step = [](const Link& link) { return std::holds_alternative<Step>(link); };
      if (!into.empty() && is_step(into.back())) {
        const std::string& before = std::get<Step>(into.back()).type.text;
        found_word.help =
            fmt::format("to match {}, add parentheses: `-> ({} {} {})`", meant, before, word, text(token(1)));
      } else {
        found_word.help = fmt::format(
            "`A -> B` matches events in order; to match {}, declare `pattern P = A {} B within ...`, with the maximum "
            "duration of a match, and use it as the source: `stream S = P`",
            meant, word);
      }
      advance();
      into.emplace_back(step(StepPlace::arrow));  // what follows is about a pattern
    } else {
      return;
    }
  }
}

/// `A and B`: a step begins behind the word, and no declaration.
bool Parser::at_word_between_steps() const {
  const bool is_word = at_word("and") || at_word("AND") || at_word("or") || at_word("OR") || at(Kind::and_and) || at(Kind::or_or);
  return is_word && at(Kind::name, 1) && !token(1).first_on_line;
}

Source Parser::source() {
  const std::size_t first = position_;
  Source source;
  if (at(Kind::name) && at(Kind::left_paren, 1)) {
    if (at_word("merge") || at_word("join") || at_word("left_join") || at_word("right_join") || at_word("full_join") ||
        at_word("asof_join")) {
      source.node = composite_source();
    } else if (at_word("sequence")) {
      source.node = sequence_source();
    } else if (at_word("timer")) {
      TimerSource timer{.keyword = take_name()};
      timer.arguments = arguments(false);
      source.node = std::move(timer);
    } else {
      Diagnostic& unknown = unexpected(
          "an event type, a stream, or merge, join, left_join, right_join, full_join, asof_join, sequence, timer");
      const std::vector<std::string> kinds = {"merge",     "join",      "left_join", "right_join",
                                              "full_join", "asof_join", "sequence",  "timer"};
      if (at_word("file")) {
        unknown.help = "only a table reads a file: write `table T = file(\"hosts.csv\") .key(host)`, and read `T`";
      } else if (const auto near = nearest_name(text(token()), kinds)) {
        unknown.help = fmt::format("did you mean `{}`?", *near);
        fix_spelling(unknown, token(), *near, kinds);
      }
      advance();
      skip_brackets();
    }
  } else if (at(Kind::left_paren)) {
    unexpected("a source (an event type or stream)").help =
        "to match events in any order, declare `pattern P = A AND B within ...`, with the maximum duration of a match, "
        "and use it as the source: "
        "`stream S = P`";
  } else {
    EventSource event;
    event.step = step(StepPlace::source, &event.from);
    source.node = std::move(event);
  }
  source.at = span_from(first);
  return source;
}

CompositeSource Parser::composite_source() {
  CompositeSource source{.kind = take_name()};
  list(Kind::right_paren, [&] { source.items.push_back(source_item()); });
  return source;
}

SourceItem Parser::source_item() {
  const std::size_t first = position_;
  SourceItem item;
  if (at_word("stream") && at(Kind::name, 1) && at(Kind::equals, 2)) {
    advance();
    item.alias = take_name();
    advance();
  }
  item.type = expect_name("an event type or stream, or `stream Alias = Type`");
  while (!panicking_ && at(Kind::dot)) item.calls.push_back(call());
  if (!panicking_ && at_word("on") && starts_operand(1)) {
    advance();
    item.on = expression_pointer();
  } else if (!panicking_ && at_word("as") && at(Kind::name, 1)) {
    Diagnostic& diagnostic = unexpected("`,` or `)`");
    diagnostic.help = fmt::format("to rename a join source, write `stream {} = {}`", text(token(1)), item.type.text);
  }
  item.at = span_from(first);
  return item;
}

SequenceSource Parser::sequence_source() {
  SequenceSource source{.keyword = take_name()};
  list(Kind::right_paren, [&] {
    const std::size_t first = position_;
    Name alias = expect_name("a step (`alias: Type where condition`)");
    if (panicking_ || !expect(Kind::colon)) return;
    Step next = step(StepPlace::sequence);
    if (next.alias && !panicking_) {
      error(syntax::repeated_clause, tokens_[position_ - 1], "this step has two aliases").help =
          "remove the `as` clause; in `sequence(...)`, the alias precedes the colon";
    }
    next.alias = std::move(alias);
    next.at = span_from(first);
    source.steps.push_back(std::move(next));
  });
  return source;
}

}  // namespace varpulis::vpl
