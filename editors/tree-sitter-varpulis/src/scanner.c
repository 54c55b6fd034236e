// What a word, a bracket, a dot or an arrow of VPL means depends on the tokens behind it. This looks there, by the rules of src/vpl/parser, and hands over
// one token for each meaning; it also says where indented blocks begin and end.
//
// Tokens without width (the end of a statement, indentation) stand where the token before them ends, so that comments are outside of what they follow.
// To know whether a word goes on with a statement takes a look behind it, and then it is too late to return the word: GO_ON is returned instead, which the
// grammar takes anywhere, and the word the next time.
#include "tree_sitter/alloc.h"
#include "tree_sitter/parser.h"

#include <string.h>

#include "operators.h"

// The words of `words` in grammar.js, in the same order.
#define WORDS(X)                                                                                                                                             \
  X(stream) X(table) X(event) X(type) X(fn) X(let) X(var) X(const) X(connector) X(context) X(pattern) X(config) X(import) X(for) X(if) X(elif) X(else) X(while)        \
  X(return) X(break) X(continue) X(emit) X(extends) X(from) X(as) X(where) X(on) X(asc) X(desc) X(within) X(partition) X(by) X(all) X(not) X(and) X(or)       \
  X(xor) X(in) X(is) X(then) X(true) X(false) X(null) X(SEQ) X(AND) X(OR) X(NOT) X(merge) X(join) X(left_join) X(right_join) X(full_join) X(asof_join)        \
  X(sequence) X(timer) X(file) X(Stream)

// `externals` of grammar.js, in the same order.
enum Symbol {
  INDENT, DEDENT, LOOP_INDENT, LOOP_DEDENT, END_OF_STATEMENT, GO_ON,
  NAME, LABEL, PLACEHOLDER,
  CALL_BRACKET, INDEX_BRACKET, LAMBDA_BRACKET, LAMBDA_BRACE,
  MEMBER_DOT, OPERATOR_DOT, STEP_DOT, SEQUENCE_DOT, FROM_DOT, LINK_ARROW,
  RETURN_NOTHING, NOT_IN, STEP_NOT, GROUP_NOT, STEP_WITHIN, JOIN_STREAM, EMIT_AS, IMPORT_FN,
#define X(word) W_##word,
  WORDS(X)
#undef X
  ERROR_SENTINEL,
  // Words that are only looked for behind others.
  W_BY, W_PARTITION, W_WITHIN, W_increasing, W_decreasing, W_OTHER
};

static const struct { const char *text; enum Symbol word; } words[] = {
#define X(word) {#word, W_##word},
    WORDS(X)
#undef X
    {"BY", W_BY}, {"PARTITION", W_PARTITION}, {"WITHIN", W_WITHIN}, {"increasing", W_increasing}, {"decreasing", W_decreasing}};

enum Kind {
  END, WORD, LITERAL, TEXT, COMMA, COLON, ASSIGN, DOT, EQUALS, ARROW, FAT_ARROW, LESS, MINUS, TILDE, SIGN,
  LEFT_PAREN, LEFT_BRACKET, LEFT_BRACE, RIGHT_PAREN, RIGHT_BRACKET, RIGHT_BRACE
};

typedef struct {
  enum Kind kind;
  enum Symbol word;    // of a WORD; W_OTHER for those in backticks and all that are never keywords
  bool first_on_line;
  bool is_operator;    // the name of a stream operator
} Token;

enum { ahead_max = 8, levels_max = 100, text_max = 32, looked_at_max = 100000 };

typedef struct {
  TSLexer *lexer;
  Token ahead[ahead_max];  // the tokens behind the current one, as far as they have been read
  unsigned count;
  bool in_loop;
} Reader;

// An indented block: the column of its lines, and that of the line that opened it. Of a loop only the second counts.
typedef struct { uint16_t column, owner; } Level;
typedef struct {
  uint32_t count, loops;  // the outermost levels are loops
  uint32_t goes_on;       // GO_ON was returned
  Level levels[levels_max];
} Scanner;

// ---- characters

typedef struct { int32_t first, last; } Range;
// As in src/base/name.cpp: neither letters nor marks nor digits.
static const Range signs[] = {
    {0xab, 0xb4}, {0xb6, 0xb9}, {0xbb, 0xbf}, {0xd7, 0xd7}, {0xf7, 0xf7}, {0x2000, 0x2070}, {0x2072, 0x207e}, {0x2080, 0x208f}, {0x20a0, 0x20cf},
    {0x2100, 0x2129}, {0x212e, 0x212e}, {0x2132, 0x2bff}, {0x2e00, 0x2e2e}, {0x2e30, 0x3004}, {0x3008, 0x3020}, {0x3030, 0x3030}, {0x3036, 0x3037},
    {0x303d, 0x3040}, {0x309b, 0x309c}, {0x30a0, 0x30a0}, {0x30fb, 0x30fb}, {0x3190, 0x319f}, {0x31c0, 0x31ef}, {0x3200, 0x33ff}, {0x4dc0, 0x4dff},
    {0xd800, 0xf8ff}, {0xfd3e, 0xfd4f}, {0xfe10, 0xfe1f}, {0xfe30, 0xfe6f}, {0xfeff, 0xff0f}, {0xff1a, 0xff20}, {0xff3b, 0xff40}, {0xff5b, 0xff65},
    {0xffe0, 0xffff}, {0x1d000, 0x1d3ff}, {0x1f000, 0x1fbef}, {0xe0000, 0x10ffff}};

static bool is_digit(int32_t c) { return c >= '0' && c <= '9'; }

static bool is_letter(int32_t c) {
  if (c < 0x80) return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || c == '_';
  if (c < 0xaa) return false;
  for (size_t i = 0; i < sizeof signs / sizeof signs[0] && signs[i].first <= c; ++i) {
    if (c <= signs[i].last) return false;
  }
  return true;
}

static bool is_space(int32_t c) { return c == ' ' || c == '\t' || c == '\r' || c == '\n' || c == 0xa0 || c == 0xfeff; }

static int32_t now(const TSLexer *lexer) { return lexer->lookahead; }
static void advance(TSLexer *lexer) { lexer->advance(lexer, false); }

static bool take(TSLexer *lexer, int32_t c) {
  if (now(lexer) != c) return false;
  advance(lexer);
  return true;
}

// ---- tokens behind the current one

// The rest of a comment, behind its `#`, `//` or `/*`.
static void skip_comment(TSLexer *lexer, bool is_block, bool *new_line) {
  while (!lexer->eof(lexer)) {
    const int32_t c = now(lexer);
    if (!is_block && c == '\n') return;
    advance(lexer);
    if (c == '\n') *new_line = true;
    if (is_block && c == '*' && take(lexer, '/')) return;
  }
}

static void skip_text(TSLexer *lexer) {
  while (!lexer->eof(lexer) && now(lexer) != '"') {
    if (take(lexer, '\\') && lexer->eof(lexer)) return;
    advance(lexer);
  }
  advance(lexer);
}

// `{name}` behind its first brace, in a loop. False: it is something else.
static bool skip_placeholder(TSLexer *lexer) {
  if (!is_letter(now(lexer))) return false;
  while (is_letter(now(lexer)) || is_digit(now(lexer))) advance(lexer);
  return take(lexer, '}');
}

// A name; the current character is its first. In a loop `{name}` can be a part of it; what is behind the last part is then the end of the token.
static enum Symbol read_name(TSLexer *lexer, bool in_loop, bool mark, char *text) {
  if (take(lexer, '`')) {
    while (!lexer->eof(lexer) && now(lexer) != '\n') {
      if (take(lexer, '`')) {
        if (now(lexer) != '`') break;
      }
      advance(lexer);
    }
    if (mark) lexer->mark_end(lexer);
    text[0] = 0;
    return W_OTHER;
  }
  unsigned length = 0;
  while (is_letter(now(lexer)) || is_digit(now(lexer))) {
    if (length < text_max) text[length] = now(lexer) < 0x80 ? (char)now(lexer) : '?';
    ++length;
    advance(lexer);
  }
  text[length < text_max ? length : 0] = 0;
  if (mark) lexer->mark_end(lexer);
  if (in_loop && now(lexer) == '{') {
    bool is_name = false;
    while (take(lexer, '{') && skip_placeholder(lexer)) {
      is_name = true;
      while (is_letter(now(lexer)) || is_digit(now(lexer))) advance(lexer);
      if (mark) lexer->mark_end(lexer);
    }
    if (is_name) return W_OTHER;
  }
  for (size_t i = 0; i < sizeof words / sizeof words[0]; ++i) {
    if (strcmp(text, words[i].text) == 0) return words[i].word;
  }
  return W_OTHER;
}

static bool names_operator(const char *text) {
  for (size_t i = 0; i < sizeof operators / sizeof operators[0]; ++i) {
    if (strcmp(text, operators[i]) == 0) return true;
  }
  return false;
}

static Token read_token(Reader *reader) {
  TSLexer *lexer = reader->lexer;
  Token token = {.kind = SIGN, .word = W_OTHER};
  for (;;) {
    if (lexer->eof(lexer)) {
      token.kind = END;
      return token;
    }
    const int32_t c = now(lexer);
    if (is_space(c)) {
      if (c == '\n') token.first_on_line = true;
      advance(lexer);
    } else if (c == '#') {
      skip_comment(lexer, false, &token.first_on_line);
    } else if (c == '/') {
      advance(lexer);
      if (now(lexer) != '/' && now(lexer) != '*') return token;
      const bool is_block = now(lexer) == '*';
      advance(lexer);
      skip_comment(lexer, is_block, &token.first_on_line);
    } else {
      break;
    }
  }
  const int32_t c = now(lexer);
  if (is_letter(c) || c == '`') {
    char text[text_max];
    token.word = read_name(lexer, reader->in_loop, false, text);
    token.kind = WORD;
    token.is_operator = names_operator(text);
    if (strcmp(text, "f") == 0 && take(lexer, '"')) {
      skip_text(lexer);
      token.kind = TEXT;
    } else if (strcmp(text, "r") == 0 && take(lexer, '"')) {
      while (!lexer->eof(lexer) && now(lexer) != '\n' && !take(lexer, '"')) advance(lexer);
      token.kind = TEXT;
    }
    return token;
  }
  advance(lexer);
  if (is_digit(c) || c == '@') {
    while (is_letter(now(lexer)) || is_digit(now(lexer)) || (c == '@' && (now(lexer) == '-' || now(lexer) == ':'))) advance(lexer);
    token.kind = LITERAL;
    return token;
  }
  switch (c) {
    case '"': skip_text(lexer); token.kind = TEXT; break;
    case ',': token.kind = COMMA; break;
    case ':': token.kind = take(lexer, '=') ? ASSIGN : COLON; break;
    case '.': token.kind = take(lexer, '.') ? SIGN : DOT; break;
    case '=': token.kind = take(lexer, '>') ? FAT_ARROW : take(lexer, '=') ? SIGN : EQUALS; break;
    case '-': token.kind = take(lexer, '>') ? ARROW : MINUS; break;
    case '<': token.kind = take(lexer, '=') || take(lexer, '<') ? SIGN : LESS; break;
    case '~': token.kind = TILDE; break;
    case '(': token.kind = LEFT_PAREN; break;
    case '[': token.kind = LEFT_BRACKET; break;
    case '{':
      token.kind = LEFT_BRACE;
      if (reader->in_loop && skip_placeholder(lexer)) token.kind = LITERAL;
      break;
    case ')': token.kind = RIGHT_PAREN; break;
    case ']': token.kind = RIGHT_BRACKET; break;
    case '}': token.kind = RIGHT_BRACE; break;
    default: break;
  }
  return token;
}

// The token at `place` behind the current one; the next is 1.
static Token behind(Reader *reader, unsigned place) {
  while (reader->count < place) reader->ahead[reader->count++] = read_token(reader);
  return reader->ahead[place - 1];
}

static bool kind_is(Reader *reader, unsigned place, enum Kind kind) { return behind(reader, place).kind == kind; }
static bool word_is(Reader *reader, unsigned place, enum Symbol word) { return behind(reader, place).kind == WORD && behind(reader, place).word == word; }

static bool is_infix_word(Token token) {
  return token.kind == WORD && (token.word == W_and || token.word == W_or || token.word == W_in || token.word == W_is || token.word == W_then || token.word == W_else);
}

static bool opens(Token token) { return token.kind >= LEFT_PAREN && token.kind <= LEFT_BRACE; }
static bool closes(Token token) { return token.kind >= RIGHT_PAREN; }

static bool ends_statement(Token next) { return next.first_on_line || next.kind == END || next.kind == RIGHT_BRACE; }

static bool starts_operand(Reader *reader, unsigned place) {
  const Token token = behind(reader, place);
  if (token.kind == WORD) {
    return !is_infix_word(token) || kind_is(reader, place + 1, DOT) || kind_is(reader, place + 1, LEFT_PAREN) || kind_is(reader, place + 1, FAT_ARROW);
  }
  return token.kind == LITERAL || token.kind == TEXT || token.kind == MINUS || token.kind == TILDE || opens(token);
}

static bool infix_operand(Reader *reader, unsigned place) {
  return starts_operand(reader, place) || (kind_is(reader, place, WORD) && !behind(reader, place).first_on_line);
}

// Whether a word begins a declaration, judged by the tokens from `next` on: also where something else is expected, since no word is reserved.
static bool declares(Reader *reader, enum Symbol word, unsigned next) {
  if (word == W_import) return kind_is(reader, next, TEXT) || (word_is(reader, next, W_fn) && kind_is(reader, next + 1, WORD));
  const Token name = behind(reader, next);
  if (name.kind != WORD || name.first_on_line || is_infix_word(name) || name.word == W_not) return false;
  const enum Kind mark = behind(reader, next + 1).kind;
  switch (word) {
    case W_stream: case W_let: case W_var: case W_const: case W_type: return mark == EQUALS || mark == COLON;
    case W_event: return mark == COLON || mark == LEFT_BRACE || word_is(reader, next + 1, W_extends);
    case W_fn: case W_context: return mark == LEFT_PAREN;
    case W_config: return mark == LEFT_BRACE;
    case W_connector: case W_pattern: case W_table: return mark == EQUALS;
    default: return false;
  }
}

// Behind `all` and `NOT`, which are else types themselves.
static bool type_follows(Reader *reader) {
  const Token next = behind(reader, 1);
  if (next.kind != WORD || (next.first_on_line && (kind_is(reader, 2, ASSIGN) || declares(reader, next.word, 2)))) return false;
  const bool more = word_is(reader, 2, W_as) || word_is(reader, 2, W_where);
  if (next.word == W_as && kind_is(reader, 2, WORD) && !more) return false;
  return !(next.word == W_where && starts_operand(reader, 2) && !more);
}

// Behind `within` of a NOT in a named pattern: whether more of the pattern follows its value, so that it is not that of the whole.
static bool pattern_goes_on(Reader *reader) {
  int depth = 0;
  bool operand = false;  // the token before ends one
  for (unsigned i = 1; i < looked_at_max; ++i) {
    const Token token = i <= ahead_max ? behind(reader, i) : read_token(reader);
    if (token.kind == END) return false;
    if (depth == 0) {
      if (closes(token) || token.kind == COMMA || token.kind == ARROW) return true;
      if (operand && token.kind == WORD && !is_infix_word(token) && token.word != W_not) {
        return token.word == W_AND || token.word == W_OR || token.word == W_where || token.word == W_as;
      }
    }
    depth += opens(token) ? 1 : closes(token) ? -1 : 0;
    operand = closes(token) || token.kind == LITERAL || token.kind == TEXT || (token.kind == WORD && !is_infix_word(token) && token.word != W_not);
  }
  return false;
}

// `(...) as name` behind `.where`: the condition is that of a step. Called with `.where` and the bracket read.
static bool alias_follows_brackets(Reader *reader) {
  int depth = 1;
  for (unsigned i = reader->count; depth > 0 && i < looked_at_max; ++i) {
    const Token token = read_token(reader);
    if (token.kind == END) return false;
    depth += opens(token) ? 1 : closes(token) ? -1 : 0;
  }
  const Token as = read_token(reader);
  return as.kind == WORD && as.word == W_as && read_token(reader).kind == WORD;
}

// ---- the current token

static bool found(TSLexer *lexer, enum Symbol symbol) {
  lexer->result_symbol = (TSSymbol)symbol;
  return true;
}

// Whether `word` is a keyword here, given that the grammar has a place for it.
static bool is_keyword(Reader *reader, enum Symbol word) {
  const Token next = behind(reader, 1);
  const bool ends_here = ends_statement(next);
  switch (word) {
    case W_stream: case W_event: case W_type: case W_fn: case W_let: case W_var: case W_const: case W_connector: case W_context: case W_pattern: case W_extends:
      return next.kind == WORD;
    case W_table: return next.kind == WORD && kind_is(reader, 2, EQUALS);
    case W_config: return next.kind == WORD || next.kind == COLON;
    case W_import: return next.kind == TEXT || (word_is(reader, 1, W_fn) && kind_is(reader, 2, WORD));
    case W_for: return next.kind == WORD && word_is(reader, 2, W_in);
    case W_if: return starts_operand(reader, 1);
    case W_elif: case W_while: return starts_operand(reader, 1) && !ends_here;
    case W_else: return next.kind != ASSIGN;
    case W_return: return !ends_here && starts_operand(reader, 1);
    case W_break: case W_continue: return ends_here;
    case W_emit: return next.kind == WORD && kind_is(reader, 2, LEFT_PAREN);
    case W_as: return next.kind != ASSIGN;
    case W_where: case W_on: case W_not: case W_within: return starts_operand(reader, 1);
    case W_partition: return word_is(reader, 1, W_by) || word_is(reader, 1, W_BY);
    case W_all: return type_follows(reader);
    case W_and: case W_or: case W_xor: case W_in: case W_is: return infix_operand(reader, 1);
    case W_true: case W_false: case W_null: return next.kind != FAT_ARROW;
    case W_SEQ: case W_merge: case W_join: case W_left_join: case W_right_join: case W_full_join: case W_asof_join:
    case W_sequence: case W_timer: case W_file: return next.kind == LEFT_PAREN;
    case W_Stream: return next.kind == LESS;
    default: return true;
  }
}

static bool is_declaration(enum Symbol word) { return word <= W_import && word >= W_stream; }

// Words with a meaning that has a token of its own.
static bool scan_special_word(Reader *reader, const bool *valid, enum Symbol word) {
  TSLexer *lexer = reader->lexer;
  switch (word) {
    case W_return:
      return valid[RETURN_NOTHING] && ends_statement(behind(reader, 1)) && found(lexer, RETURN_NOTHING);
    case W_not:
    case W_NOT:
      if (word == W_not && valid[NOT_IN] && word_is(reader, 1, W_in) && infix_operand(reader, 2)) return found(lexer, NOT_IN);
      if (valid[GROUP_NOT] && (kind_is(reader, 1, LEFT_PAREN) || (word_is(reader, 1, W_SEQ) && kind_is(reader, 2, LEFT_PAREN)))) return found(lexer, GROUP_NOT);
      return valid[STEP_NOT] && type_follows(reader) && found(lexer, STEP_NOT);
    case W_within:
      return valid[STEP_WITHIN] && starts_operand(reader, 1) && (!valid[W_within] || pattern_goes_on(reader)) && found(lexer, STEP_WITHIN);
    case W_stream: return valid[JOIN_STREAM] && kind_is(reader, 1, WORD) && kind_is(reader, 2, EQUALS) && found(lexer, JOIN_STREAM);
    case W_emit: return valid[EMIT_AS] && word_is(reader, 1, W_as) && kind_is(reader, 2, WORD) && found(lexer, EMIT_AS);
    case W_fn: return valid[IMPORT_FN] && found(lexer, IMPORT_FN);
    default: return false;
  }
}

// The meaning of a word that has been read; false: it has none here.
static bool find_meaning(Reader *reader, const bool *valid, enum Symbol word, bool first_on_line) {
  TSLexer *lexer = reader->lexer;
  if (valid[LABEL] && kind_is(reader, 1, COLON)) {
    const bool is_config = word == W_config && first_on_line && !valid[NAME] && behind(reader, 2).first_on_line && kind_is(reader, 3, COLON);
    if (!is_config) return found(lexer, LABEL);
  }
  if (scan_special_word(reader, valid, word)) return true;
  // These are written in both ways.
  word = word == W_PARTITION ? W_partition : word == W_WITHIN ? W_within : word == W_BY ? W_by : word;
  if (word < ERROR_SENTINEL && valid[word] && is_keyword(reader, word)) return found(lexer, word);
  return valid[NAME] && found(lexer, NAME);
}

static bool scan_word(Scanner *scanner, Reader *reader, const bool *valid, bool first_on_line, uint32_t column) {
  TSLexer *lexer = reader->lexer;
  const bool may_end = valid[END_OF_STATEMENT] && !valid[ERROR_SENTINEL] && !scanner->goes_on;
  char text[text_max];
  const enum Symbol word = read_name(lexer, reader->in_loop, !may_end, text);
  const bool is_prefix = strcmp(text, "f") == 0 || strcmp(text, "r") == 0;
  if (is_prefix && now(lexer) == '"') return may_end && found(lexer, END_OF_STATEMENT);
  if (may_end) {
    scanner->goes_on = find_meaning(reader, valid, word, first_on_line);
    return found(lexer, scanner->goes_on ? GO_ON : END_OF_STATEMENT);
  }
  scanner->goes_on = false;
  // A declaration at the beginning of a line is one, whatever was wrong or forgotten before it.
  if (!first_on_line || column > 0 || !is_declaration(word) || !declares(reader, word, 1)) {
    return valid[ERROR_SENTINEL] ? found(lexer, NAME) : find_meaning(reader, valid, word, first_on_line);
  }
  while (scanner->count > scanner->loops && scanner->levels[scanner->count - 1].column > column) --scanner->count;
  return found(lexer, word);
}

static bool scan_dot(Reader *reader, const bool *valid) {
  TSLexer *lexer = reader->lexer;
  advance(lexer);
  if (now(lexer) == '.') return false;
  lexer->mark_end(lexer);
  const Token name = behind(reader, 1);
  const bool is_call = name.kind == WORD && kind_is(reader, 2, LEFT_PAREN);
  const bool is_emit_as = name.kind == WORD && name.word == W_emit && word_is(reader, 2, W_as);
  if (valid[ERROR_SENTINEL]) return found(lexer, (is_call && name.is_operator) || is_emit_as ? OPERATOR_DOT : MEMBER_DOT);
  if (valid[FROM_DOT] && is_call && name.word == W_from) return found(lexer, FROM_DOT);
  if (valid[SEQUENCE_DOT] && !valid[OPERATOR_DOT] && is_call && name.word == W_within) return found(lexer, SEQUENCE_DOT);
  if (valid[MEMBER_DOT]) return found(lexer, valid[OPERATOR_DOT] && ((is_call && name.is_operator) || is_emit_as) ? OPERATOR_DOT : MEMBER_DOT);
  if (valid[STEP_DOT] && is_call && (name.word == W_increasing || name.word == W_decreasing || (name.word == W_where && alias_follows_brackets(reader)))) return found(lexer, STEP_DOT);
  return valid[OPERATOR_DOT] && found(lexer, OPERATOR_DOT);
}

static bool scan_bracket(Reader *reader, const bool *valid) {
  TSLexer *lexer = reader->lexer;
  const int32_t bracket = now(lexer);
  advance(lexer);
  lexer->mark_end(lexer);
  if (valid[ERROR_SENTINEL]) return false;
  if (bracket == '[') return valid[INDEX_BRACKET] && found(lexer, INDEX_BRACKET);
  if (bracket == '(') {
    if (valid[CALL_BRACKET]) return found(lexer, CALL_BRACKET);
    if (!valid[LAMBDA_BRACKET]) return false;
    Token token = read_token(reader);
    while (token.kind == WORD) {
      token = read_token(reader);
      if (token.kind == COMMA) token = read_token(reader);
    }
    return token.kind == RIGHT_PAREN && read_token(reader).kind == FAT_ARROW && found(lexer, LAMBDA_BRACKET);
  }
  if (valid[PLACEHOLDER] && reader->in_loop && skip_placeholder(lexer)) {
    while (is_letter(now(lexer)) || is_digit(now(lexer)) || now(lexer) == '{' || now(lexer) == '}') advance(lexer);
    lexer->mark_end(lexer);
    return found(lexer, PLACEHOLDER);
  }
  if (!valid[LAMBDA_BRACE] || kind_is(reader, 1, RIGHT_BRACE)) return false;
  return !((kind_is(reader, 1, WORD) || kind_is(reader, 1, TEXT)) && kind_is(reader, 2, COLON)) && found(lexer, LAMBDA_BRACE);
}

// ---- blocks

// Whether a statement that could end does so before the next token, which begins with `c` and is no word.
static bool ends_before(const Scanner *scanner, int32_t c, bool first_on_line) {
  // In a block a new line begins the next statement, unless it begins with an operator.
  const bool is_new = first_on_line && scanner->count > scanner->loops;
  return is_digit(c) || c == '"' || c == '@' || c == '~' || c == '}' || (is_new && (c == '(' || c == '[' || c == '{'));
}

static bool scan_indentation(Scanner *scanner, TSLexer *lexer, const bool *valid, bool first_on_line, uint32_t column) {
  const uint32_t outer = scanner->count > 0 ? scanner->levels[scanner->count - 1].column : 0;
  if ((valid[INDENT] || valid[LOOP_INDENT]) && !valid[ERROR_SENTINEL]) {
    if (!first_on_line || column <= outer || scanner->count == levels_max || lexer->eof(lexer)) return false;
    if (valid[LOOP_INDENT]) ++scanner->loops;
    scanner->levels[scanner->count++] = (Level){.column = (uint16_t)column, .owner = (uint16_t)outer};
    return found(lexer, valid[LOOP_INDENT] ? LOOP_INDENT : INDENT);
  }
  // A type goes on with `?`, a list of fields with `,`.
  if (scanner->count == 0 || now(lexer) == '?' || now(lexer) == ',') return false;
  const bool ends = lexer->eof(lexer) || first_on_line;
  if (scanner->count > scanner->loops) {
    if (!valid[DEDENT] || !ends || (!lexer->eof(lexer) && column >= outer)) return false;
    --scanner->count;
    return found(lexer, DEDENT);
  }
  if (!valid[LOOP_DEDENT] || !ends || (!lexer->eof(lexer) && column > scanner->levels[scanner->count - 1].owner)) return false;
  --scanner->count;
  --scanner->loops;
  return found(lexer, LOOP_DEDENT);
}

bool tree_sitter_varpulis_external_scanner_scan(void *payload, TSLexer *lexer, const bool *valid) {
  Scanner *scanner = payload;
  const bool may_end = valid[END_OF_STATEMENT] && !valid[ERROR_SENTINEL] && !scanner->goes_on;
  const bool has_no_width = may_end || valid[INDENT] || valid[LOOP_INDENT] || valid[DEDENT] || valid[LOOP_DEDENT];
  lexer->mark_end(lexer);
  bool first_on_line = lexer->get_column(lexer) == 0, commented = false;
  for (;;) {
    const int32_t c = now(lexer);
    if (!lexer->eof(lexer) && is_space(c)) {
      if (c == '\n') first_on_line = true;
      lexer->advance(lexer, !commented);
    } else if (c == '#' || c == '/') {
      advance(lexer);
      if (c == '/' && now(lexer) != '/' && now(lexer) != '*') return false;  // a division
      if (!has_no_width) return false;
      const bool is_block = c == '/' && now(lexer) == '*';
      if (is_block) advance(lexer);
      skip_comment(lexer, is_block, &first_on_line);
      commented = true;
    } else {
      break;
    }
  }
  const uint32_t column = lexer->get_column(lexer);
  const int32_t c = now(lexer);
  if (may_end && (lexer->eof(lexer) || ends_before(scanner, c, first_on_line))) return found(lexer, END_OF_STATEMENT);
  if (scan_indentation(scanner, lexer, valid, first_on_line, column)) return true;
  if (lexer->eof(lexer)) return false;
  Reader reader = {.lexer = lexer, .in_loop = scanner->loops > 0};
  const bool is_word = is_letter(c) || c == '`';
  // Behind comments only what has no width can be returned.
  if (commented && !(is_word && may_end)) return false;
  if (is_word) return scan_word(scanner, &reader, valid, first_on_line, column);
  if (c == '.') return scan_dot(&reader, valid);
  if (c == '(' || c == '[' || c == '{') return scan_bracket(&reader, valid);
  if (c == '-' && valid[LINK_ARROW]) {
    advance(lexer);
    if (!take(lexer, '>')) return false;
    lexer->mark_end(lexer);
    return found(lexer, LINK_ARROW);
  }
  if (c == '!' && (valid[STEP_NOT] || valid[GROUP_NOT]) && !valid[ERROR_SENTINEL]) {
    advance(lexer);
    lexer->mark_end(lexer);
    return scan_special_word(&reader, valid, W_NOT);
  }
  return false;
}

// ---- state: the levels

void *tree_sitter_varpulis_external_scanner_create(void) { return ts_calloc(1, sizeof(Scanner)); }
void tree_sitter_varpulis_external_scanner_destroy(void *payload) { ts_free(payload); }

unsigned tree_sitter_varpulis_external_scanner_serialize(void *payload, char *buffer) {
  const Scanner *scanner = payload;
  const unsigned bytes = (unsigned)(3 * sizeof(uint32_t) + scanner->count * sizeof(Level));
  memcpy(buffer, scanner, bytes);
  return bytes;
}

void tree_sitter_varpulis_external_scanner_deserialize(void *payload, const char *buffer, unsigned length) {
  Scanner *scanner = payload;
  scanner->count = scanner->loops = scanner->goes_on = 0;
  if (length > 0) memcpy(scanner, buffer, length);
}
