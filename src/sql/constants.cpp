#include "sql/constants.h"

#include <algorithm>
#include <array>
#include <map>

#include "base/edit_distance.h"
#include "base/time.h"
#include "sql/codes.h"
#include "sql/parser.h"

namespace varpulis::sql {
namespace {

class ConstantExpansion {
 public:
  ConstantExpansion(TokenCursor& in, std::string_view text) : in_(in), text_(text) {}

  ExpandedTokens run() {
    while (!in_.at(Token::Kind::end)) {
      if (at_statement_start() && at_declaration()) declare();
      else if (in_.at(Token::Kind::constant)) expand(in_.take());
      else result_.tokens.push_back(in_.take());
    }
    result_.tokens.push_back(in_.peek());
    check_bare_names();
    return std::move(result_);
  }

 private:
  static bool is_symbol(const Token& token, std::initializer_list<std::string_view> symbols) {
    return token.kind == Token::Kind::symbol && is_among(token.text, symbols);
  }
  [[nodiscard]] bool at_statement_start() const {
    return result_.tokens.empty() || is_symbol(result_.tokens.back(), {";"});
  }
  [[nodiscard]] bool at_constant_name(std::size_t ahead) const {
    return in_.at(Token::Kind::word, ahead) || in_.at(Token::Kind::constant, ahead);
  }
  /// Flink's settings have a quoted or dotted key.
  [[nodiscard]] bool at_declaration() const {
    const std::size_t name = in_.at("SET VARIABLE") && at_constant_name(2) ? 2 : 1;
    return at_constant_name(name) && (in_.at("DECLARE") || (in_.at("SET") && in_.at("=", name + 1)));
  }

  void declare() {
    const bool has_type = in_.take().text == "DECLARE";
    if (!has_type && at_constant_name(1)) in_.accept("VARIABLE");
    const Token& name = in_.take();
    const std::uint32_t prefix = name.kind == Token::Kind::constant ? 1 : 0;
    Constant constant{
        .name = {.text = std::string(text_.substr(name.at.begin + prefix, name.at.size() - prefix)), .at = name.at},
        .value = {}};
    check_name(constant.name);
    const std::string type = has_type && in_.at(Token::Kind::word) && !in_.at("DEFAULT") ? in_.take().text : "";
    if (!in_.accept("=") && !in_.accept("DEFAULT")) in_.fail_expected("DEFAULT and a value", "write SET name = 90;");
    std::vector<Token> tokens;
    for (std::size_t i = 0; !in_.at(";", i) && !in_.at(Token::Kind::end, i); ++i) tokens.push_back(in_.peek(i));
    constant.value = literal();
    if (!in_.accept(";") && !in_.at(Token::Kind::end))
      in_.fail_expected("`;`", "the value of a constant is one literal; calculate with it in the query");
    if (in_.has_failed()) return;
    if (!type.empty()) apply_type(type, constant.value, tokens);
    numbers_[name.text] = result_.constants.size();
    result_.constants.push_back(std::move(constant));
    values_.push_back(std::move(tokens));
  }

  void check_name(const Identifier& name) {
    if (numbers_.contains(name.canonical())) {
      in_.fail(code::invalid, name.at, fmt::format("constant `{}` is declared twice", name.text),
               "a constant has one value in its file; rename or remove one of the declarations");
    } else if (name.canonical() == "ROWTIME") {
      in_.fail(code::invalid, name.at, "a constant cannot be named `rowtime`",
               "`$rowtime` is the event time; use another name");
    }
  }

  Expression literal() {
    using Kind = Expression::Kind;
    if (in_.at("INTERVAL")) return parse_interval(in_);
    if (in_.at_any({"DATE", "TIMESTAMP"}) && in_.at(Token::Kind::string, 1)) in_.take();
    const SourceSpan first = in_.peek().at;
    const bool has_sign = in_.at_any({"+", "-"}) && in_.at(Token::Kind::number, 1);
    std::string text = has_sign && in_.take().text == "-" ? "-" : "";
    Kind kind = Kind::boolean;
    if (in_.at(Token::Kind::number)) kind = Kind::number;
    else if (in_.at(Token::Kind::string)) kind = Kind::string;
    else if (!in_.at_any({"TRUE", "FALSE"}))
      in_.fail_expected("a literal", "write a value such as 90, 'high', TRUE or INTERVAL '5' MINUTE");
    text += in_.take().text;
    return {.kind = kind, .at = in_.since(first), .text = std::move(text)};
  }

  /// The type of DECLARE converts an integer to a float, and a string to a time.
  void apply_type(const std::string& type, Expression& value, std::vector<Token>& tokens) {
    using Kind = Expression::Kind;
    const bool is_integer = value.kind == Kind::number && value.text.find_first_of(".eE") == std::string::npos;
    const bool has_type = (is_integer && is_among(type, {"INT64", "INT", "INTEGER", "BIGINT"})) ||
                          (value.kind == Kind::string && is_among(type, {"STRING", "VARCHAR"})) ||
                          (value.kind == Kind::boolean && is_among(type, {"BOOL", "BOOLEAN"})) ||
                          (value.kind == Kind::interval && type == "INTERVAL");
    if (value.kind == Kind::number && is_among(type, {"FLOAT64", "FLOAT", "DOUBLE", "NUMERIC", "DECIMAL"})) {
      if (is_integer) value.text += ".0";
      if (is_integer) tokens.back().text += ".0";
    } else if (value.kind == Kind::string && is_among(type, {"DATE", "TIMESTAMP", "DATETIME"})) {
      tokens = {{.kind = Token::Kind::word, .text = type == "DATE" ? "DATE" : "TIMESTAMP"}, tokens.back()};
    } else if (!has_type) {
      in_.fail(code::invalid, value.at, fmt::format("this value does not have the type {}", type),
               "correct the value, or omit the type");
    }
  }

  void expand(const Token& reference) {
    const auto found = numbers_.find(reference.text);
    if (found == numbers_.end()) return reject_unknown(reference);
    result_.constants[found->second].references.push_back(reference.at);
    for (const Token& token : values_[found->second]) {
      bytes_ += token.text.size();
      result_.tokens.push_back({.kind = token.kind, .at = reference.at, .text = token.text});
    }
    if (bytes_ > text_bytes_max) {
      in_.fail(code::too_large, reference.at, fmt::format("constants expand to more than {} bytes", text_bytes_max),
               "shorten the value, or use it less often");
    }
  }

  void reject_unknown(const Token& reference) {
    std::vector<std::string> names;
    names.reserve(numbers_.size());
    for (const auto& [name, number] : numbers_) names.push_back(name);
    const std::string_view written = text_.substr(reference.at.begin, reference.at.size());
    const std::optional<std::string> meant = nearest_name(reference.text, names);
    in_.fail(code::unknown_name, reference.at, fmt::format("unknown constant `{}`", written),
             meant ? fmt::format("did you mean `{}{}`?", written.front(), result_.constants[numbers_[*meant]].name.text)
                   : fmt::format("declare it earlier in this file: SET {} = 90;", written.substr(1)));
  }

  /// BigQuery refers to a variable by its bare name, which would silently be a missing column here.
  void check_bare_names() {
    const std::vector<Token>& tokens = result_.tokens;
    for (std::size_t i = 1; !numbers_.empty() && i + 1 < tokens.size(); ++i) {
      const auto found = tokens[i].kind == Token::Kind::word ? numbers_.find(tokens[i].text) : numbers_.end();
      if (found == numbers_.end() || !result_.constants[found->second].references.empty()) continue;
      const auto is_operator = [](const Token& token) {
        return is_symbol(token, {"=", "<>", "<", "<=", ">", ">=", "+", "*", "/", "%", "-", "||", ","}) ||
               (token.kind == Token::Kind::word && is_among(token.text, {"BETWEEN", "AND", "LIKE"}));
      };
      if (is_symbol(tokens[i - 1], {".", "$"}) || is_symbol(tokens[i + 1], {".", "("})) continue;
      if (!is_operator(tokens[i - 1]) && !is_operator(tokens[i + 1])) continue;
      const std::string& name = result_.constants[found->second].name.text;
      in_.fail(code::invalid, tokens[i].at,
               fmt::format("`{}` is a column here, and the constant of that name is never used", name),
               fmt::format("write `${}` for the constant, or remove its declaration", name));
    }
  }

  TokenCursor& in_;
  std::string_view text_;
  ExpandedTokens result_;
  std::vector<std::vector<Token>> values_;      // by constant
  std::map<std::string, std::size_t> numbers_;  // by name in upper case
  std::size_t bytes_ = 0;
};

}  // namespace

ExpandedTokens read_constants(TokenCursor& in, std::string_view text) { return ConstantExpansion(in, text).run(); }

std::string string_literal(std::string_view value) {
  return canonical_text({.kind = Expression::Kind::string, .text = std::string(value)});
}

std::string interval_literal(std::uint64_t ns) {
  constexpr std::array<std::pair<std::uint64_t, std::string_view>, 5> units{{{ns_per_day, "DAY"},
                                                                             {ns_per_hour, "HOUR"},
                                                                             {ns_per_minute, "MINUTE"},
                                                                             {ns_per_s, "SECOND"},
                                                                             {ns_per_ms, "MILLISECOND"}}};
  if (ns == 0) return "INTERVAL '0' SECOND";
  for (const auto& [size, unit] : units) {
    if (ns % size == 0) return fmt::format("INTERVAL '{}' {}", ns / size, unit);
  }
  return fmt::format("INTERVAL '{}' NANOSECOND", ns);
}

}  // namespace varpulis::sql
