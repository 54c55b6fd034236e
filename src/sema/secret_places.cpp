#include "sema/secret_places.h"

#include <algorithm>
#include <map>
#include <span>

#include "catalog/secret.h"
#include "sql/embedded_sql.h"
#include "sql/option_values.h"
#include "sql/translate.h"
#include "vpl/lexer.h"

namespace varpulis::sema {
namespace {

using vpl::Token;
using Kind = vpl::TokenKind;

/// Goes by the tokens: a program with mistakes has no tree that could be relied on.
class Search {
 public:
  Search(std::string_view text, std::vector<Token> tokens, const catalog::Catalog& catalog) : text_(text), tokens_(std::move(tokens)), catalog_(catalog) {}

  std::vector<SecretPlace> run() {
    for (std::size_t i = 0; i < tokens_.size(); ++i) {
      if (is_word(i, "connector") && is_name(i + 1) && kind(i + 2) == Kind::equals) types_.emplace(word(i + 1), catalog_.connector(word(i + 3)));
    }
    for (std::size_t i = 0; i < tokens_.size(); ++i) look_at(i);
    std::ranges::sort(places_, {}, &SecretPlace::begin);
    return std::move(places_);
  }

 private:
  [[nodiscard]] Kind kind(std::size_t i) const { return i < tokens_.size() ? tokens_[i].kind : Kind::end; }
  [[nodiscard]] std::string_view word(std::size_t i) const { return i < tokens_.size() ? text_.substr(tokens_[i].begin, tokens_[i].end - tokens_[i].begin) : std::string_view(); }
  [[nodiscard]] bool is_name(std::size_t i) const { return kind(i) == Kind::name; }
  [[nodiscard]] bool is_word(std::size_t i, std::string_view wanted) const { return is_name(i) && word(i) == wanted; }
  [[nodiscard]] static bool is_opening(Kind kind) { return kind == Kind::left_paren || kind == Kind::left_bracket || kind == Kind::left_brace; }
  [[nodiscard]] static bool is_closing(Kind kind) { return kind == Kind::right_paren || kind == Kind::right_bracket || kind == Kind::right_brace; }

  /// Where parameters of connectors stand.
  void look_at(std::size_t i) {
    if (is_word(i, "connector") && is_name(i + 1) && kind(i + 2) == Kind::equals) return parameters(i + 4, catalog_.connector(word(i + 3)));
    if (is_word(i, "config") && tokens_[i].first_on_line) return parameters(is_name(i + 1) ? i + 2 : i + 1, nullptr);
    if (i == 0 || kind(i - 1) != Kind::dot || kind(i + 1) != Kind::left_paren) return;
    if (is_word(i, "alert")) parameters(i + 1, nullptr);
    if (is_word(i, "from") || is_word(i, "to")) {
      const auto known = types_.find(word(i + 2));
      parameters(i + 1, known == types_.end() ? nullptr : known->second);
    }
    if (is_word(i, "enrich") && is_name(i + 2) && kind(i + 3) == Kind::left_paren) parameters(i + 3, catalog_.connector(word(i + 2)));
  }

  /// `(name: value, ...)`, `{...}`, or the indented lines behind `config:`.
  void parameters(std::size_t open, const catalog::ConnectorDescriptor* type) {
    const bool is_block = kind(open) == Kind::colon;
    if (!is_block && !is_opening(kind(open))) return;
    for (std::size_t i = open + 1; i < tokens_.size() && !is_closing(kind(i)) && kind(i) != Kind::end;) {
      if (is_block && tokens_[i].first_on_line && (tokens_[i].begin == 0 || text_[tokens_[i].begin - 1] == '\n')) return;
      const bool lacks_colon = is_name(i) && kind(i + 1) == Kind::text;  // a mistake whose finding shows the line
      const bool is_named = lacks_colon || ((is_name(i) || kind(i) == Kind::text) && kind(i + 1) == Kind::colon);
      const std::size_t first = lacks_colon ? i + 1 : is_named ? i + 2 : i;
      std::size_t end = first;
      for (int depth = 0; end < tokens_.size() && kind(end) != Kind::end; ++end) {
        if (depth == 0 && (is_closing(kind(end)) || kind(end) == Kind::comma || (is_block && end > first && tokens_[end].first_on_line))) break;
        depth += is_opening(kind(end)) ? 1 : is_closing(kind(end)) ? -1 : 0;
      }
      std::string_view name = is_named ? word(i) : std::string_view();
      if (name.starts_with("r\"")) name.remove_prefix(1);
      if (name.starts_with('"')) name = name.substr(1, name.size() - 2);
      value(type, name, first, end);
      i = kind(end) == Kind::comma ? end + 1 : std::max(end, i + 1);
    }
  }

  void value(const catalog::ConnectorDescriptor* type, std::string_view parameter, std::size_t first, std::size_t end) {
    if (first >= end) return;
    if (kind(first) == Kind::left_brace) return parameters(first, nullptr);
    const std::span<const Token> tokens = std::span(tokens_).subspan(first, end - first);
    const bool is_text = std::ranges::all_of(tokens, [](const Token& token) { return token.kind == Kind::text || token.kind == Kind::formatted_text || token.kind == Kind::plus; });
    if (!is_text && (type == nullptr ? catalog::sounds_secret(parameter) : type->is_secret(parameter))) {
      places_.push_back({.begin = tokens.front().begin, .end = tokens.back().end, .is_expression = true});
      return;
    }
    // The strings as one, and where each of its bytes stands in the program.
    std::string whole;
    std::vector<SecretPlace> from;
    for (const Token& token : tokens) append_content(token, whole, from);
    for (const catalog::SecretPart& part : catalog::secret_parts(type, parameter, whole)) {
      for (std::size_t i = part.begin; i < part.end;) {
        SecretPlace place = from[i];
        for (++i; i < part.end && from[i].begin == place.end; ++i) place.end = from[i].end;
        places_.push_back(place);
      }
    }
  }

  /// Behind the character that begins there, which may be written as `\n`.
  [[nodiscard]] std::uint32_t behind(std::uint32_t at) const { return at + (text_[at] == '\\' && at + 1 < text_.size() ? 2 : 1); }

  void append_content(const Token& token, std::string& whole, std::vector<SecretPlace>& from) const {
    if (token.kind != Kind::text && token.kind != Kind::formatted_text) return;
    const bool is_raw = text_[token.begin] == 'r';
    std::uint32_t at = token.begin + (token.kind == Kind::text && !is_raw ? 1 : 2), end = token.end;
    if (end > at && text_[end - 1] == '"') --end;  // else the string is not closed
    for (; at < end; at = from.back().end) {
      const bool is_escaped = !is_raw && text_[at] == '\\' && at + 1 < end;
      const char next = is_escaped ? text_[at + 1] : text_[at];
      whole += is_escaped && next == 'n' ? '\n' : is_escaped && next == 't' ? '\t' : is_escaped && next == 'r' ? '\r' : next;
      from.push_back({.begin = at, .end = is_raw ? at + 1 : behind(at)});
    }
  }

  std::string_view text_;
  std::vector<Token> tokens_;
  const catalog::Catalog& catalog_;
  std::map<std::string_view, const catalog::ConnectorDescriptor*> types_;  // by the declared name
  std::vector<SecretPlace> places_;
};

/// The parts of the value of a SQL option. Only they are hidden, so that the script keeps its meaning.
std::vector<catalog::SecretPart> secret_parts_of_option(std::string_view option, std::string_view value) {
  if (option.ends_with("jaas.config")) {
    std::vector<catalog::SecretPart> parts;
    for (const sql::NamedValue& each : sql::login_values(value)) {
      const std::string_view login = value.substr(each.begin, each.end - each.begin);
      for (const catalog::SecretPart& part : catalog::secret_parts(nullptr, each.name, login))
        parts.push_back({.begin = each.begin + part.begin, .end = each.begin + part.end});
    }
    return parts;
  }
  if (option.ends_with("user-info")) return catalog::secret_parts(nullptr, "password", value);
  if (option.starts_with("key.")) option.remove_prefix(std::string_view("key.").size());  // of the message
  std::string name(option);
  std::ranges::replace(name, '.', '_');
  return catalog::secret_parts(nullptr, name, value);
}

std::vector<SecretPlace> secret_places_of_sql(std::string_view text) {
  std::vector<SecretPlace> places;
  for (const sql::NamedValue& option : sql::option_values(text)) {
    for (const auto& part : secret_parts_of_option(option.name, text.substr(option.begin, option.end - option.begin))) {
      places.push_back({.begin = static_cast<std::uint32_t>(option.begin + part.begin),
                        .end = static_cast<std::uint32_t>(option.begin + part.end)});
    }
  }
  return places;
}

}  // namespace

std::vector<SecretPlace> secret_places(std::string_view program, const catalog::Catalog& catalog) {
  if (sql::is_sql(program)) return secret_places_of_sql(program);
  Diagnostics ignored;
  const vpl::OffsetMap map;
  vpl::SyntaxErrors errors(ignored, map, 0);
  std::vector<SecretPlace> places = Search(program, vpl::lex(program, errors).tokens, catalog).run();
  if (program.find(sql::EmbeddedSql::line_prefix) == std::string_view::npos) return places;
  std::ranges::copy(secret_places_of_sql(program), std::back_inserter(places));
  std::ranges::sort(places, {}, &SecretPlace::begin);
  return places;
}

void hide_secrets(vpl::SourceMap& sources, const catalog::Catalog& catalog) {
  for (std::uint32_t file = 0; file < sources.size(); ++file) {
    const std::string_view text = sources.text(file);
    std::vector<SecretPlace> places = secret_places(text, catalog);
    if (places.empty() && sources.name(file).ends_with(".sql"))
      places = secret_places_of_sql(text);  // it may be invalid
    for (const SecretPlace& place : places) sources.hide(file, place.begin, place.end);
  }
}

std::string without_secrets(std::string_view program, const catalog::Catalog& catalog) {
  std::string text;
  std::size_t from = 0;
  for (const SecretPlace& place : secret_places(program, catalog)) {
    if (place.begin < from) continue;  // it was met twice
    text += program.substr(from, place.begin - from);
    text += place.is_expression ? "\"***\"" : "***";
    from = place.end;
  }
  return text += program.substr(from);
}

}  // namespace varpulis::sema
