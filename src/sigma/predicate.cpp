#include "sigma/predicate.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "base/code_point.h"
#include "base/ip_network.h"
#include "base/split.h"
#include "codec/utf8.h"
#include "sigma/pattern.h"

namespace varpulis::sigma {
namespace {

std::string_view literal_function(bool open_front, bool open_back) {
  if (open_front) return open_back ? "contains_any" : "ends_with_any";
  return open_back ? "starts_with_any" : "equals_any";
}

/// Whether ascii_lower() may be insufficient. The dashes of `windash` have no case.
bool needs_unicode_folding(std::string_view text) {
  if (codec::is_ascii(text)) return false;
  while (!text.empty()) {
    const CodePoint point = first_code_point(text);
    if (point.value > 0x7f && (point.value < 0x2013 || point.value > 0x2015)) return true;
    text.remove_prefix(point.bytes);
  }
  return false;
}

std::string test_text(std::string_view function, const std::string& subject, Strings values, bool folds) {
  const bool folds_values = folds && std::ranges::any_of(values, needs_unicode_folding);
  for (std::string& value : values) value = string_text(folds ? ascii_lower(value) : value);
  const std::string head = fmt::format("{}({}, {}[", function, folds ? fmt::format("casefold({})", subject) : subject,
                                       folds_values ? "casefold(" : "");
  return list_text(head, values, folds_values ? "]))" : "])");
}

std::string number_text(const std::string& subject, const std::string& time_part) {
  if (time_part.empty()) return fmt::format("try_float({})", subject);
  if (time_part != "week") return fmt::format("{}({})", time_part, subject);
  // An ISO week belongs to the year of its Thursday.
  const std::string thursday = fmt::format("date_trunc(\"week\", {}) + 3d", subject);
  return fmt::format("floor(({0} - date_trunc(\"year\", {0})) / 7d) + 1", thursday);
}

/// Collects alternative values of an item, and writes one call per function.
class Alternatives {
 public:
  Alternatives(const Item& item, const std::string& subject, const FieldAccess& access)
      : item_(item), subject_(subject), access_(access) {}

  Result<void> add(const ItemValue& value) {
    if (value.is_null) tests_.push_back(fmt::format("({} is null)", subject_));
    for (const std::string& variant : value.variants) VARPULIS_CHECK(add_variant(variant));
    return {};
  }

  /// The substring, if there is one alternative and it is a substring test.
  [[nodiscard]] const std::string* only_substring() const {
    const auto found = lists_.find("contains_any");
    return found != lists_.end() && lists_.size() == 1 && found->second.size() == 1 ? found->second.data() : nullptr;
  }

  [[nodiscard]] Expression expression() const {
    Expression any{.logic = Logic::any};
    for (const auto& [function, values] : lists_) {
      const bool is_numeric = function == "equals_any" && std::ranges::all_of(values, is_digits);
      const bool folds = item_.kind == Item::Kind::pattern && !item_.is_cased && !is_numeric;
      any.add({.text = test_text(function, subject_, values, folds)});
    }
    for (const std::string& test : tests_) any.add({.text = test});
    if (any.operands.empty()) any.add({.text = "false"});
    return any;
  }

 private:
  Result<void> add_variant(const std::string& variant) {
    switch (item_.kind) {
      case Item::Kind::pattern: return add_pattern(variant);
      case Item::Kind::regex: return add_regex(variant);
      case Item::Kind::reference: return add_reference(variant);
      case Item::Kind::exists: return add_existence(variant == "true");
      case Item::Kind::cidr:
        if (!IpNetwork::parse(variant))
          return refusal("`{}` is not a network", variant, "write it like 10.0.0.0/8 or fe80::/10");
        lists_["in_cidr"].push_back(variant);
        break;
      case Item::Kind::number: add_comparison(variant); break;
    }
    return {};
  }

  void add_comparison(const std::string& number) {
    const bool is_path = item_.field.find('.') != std::string::npos;  // which can lead through an array
    const std::string test = fmt::format(
        "coalesce({} {} {}, false)", number_text(is_path ? "x" : subject_, item_.time_part), item_.relation, number);
    tests_.push_back(is_path ? fmt::format("any(flatten([coalesce({}, null)]), x => {})", subject_, test) : test);
  }

  Result<void> add_pattern(std::string pattern) {
    if (pattern.find(placeholder_mark) != std::string::npos)
      return refusal("the placeholder in `{}` has no value", written_pattern(pattern),
                     "define it in a pipeline with `vars` and `value_placeholders`");
    if (item_.field.empty()) open_ends(pattern, true, true);
    std::string_view core = pattern;
    while (core.starts_with(any_text)) core.remove_prefix(1);
    while (core.ends_with(any_text)) core.remove_suffix(1);
    if (has_markers(core.empty() ? pattern : core)) lists_["wildcard_match"].push_back(written_pattern(pattern));
    else lists_[literal_function(pattern.starts_with(any_text), pattern.ends_with(any_text))].emplace_back(core);
    return {};
  }

  Result<void> add_regex(const std::string& text) {
    VARPULIS_CHECK(checked_regex(text));
    lists_["regex_match_any"].push_back(text);
    return {};
  }

  Result<void> add_reference(const std::string& field) {
    VARPULIS_TRY(const std::string other, access_.text(field));
    const std::string_view function = literal_function(item_.open_front, item_.open_back);
    tests_.push_back(item_.is_cased ? fmt::format("{}({}, {})", function, subject_, other)
                                    : fmt::format("{}(casefold({}), casefold({}))", function, subject_, other));
    return {};
  }

  Result<void> add_existence(bool exists) {
    VARPULIS_TRY(const std::string value, access_.text(item_.field));
    // Null equals itself, but a missing field does not.
    tests_.push_back(fmt::format("coalesce({0} {1} {0}, {2})", value, exists ? "==" : "!=", !exists));
    return {};
  }

  const Item& item_;
  const std::string& subject_;
  const FieldAccess& access_;                  // the caller's
  std::map<std::string_view, Strings> lists_;  // by function
  Strings tests_;
};

Result<Expression> item_predicate(const Item& item, const FieldAccess& access) {
  VARPULIS_TRY(const std::string subject, subject_text(item, access));
  if (!item.needs_all) {
    Alternatives alternatives(item, subject, access);
    for (const ItemValue& value : item.values) VARPULIS_CHECK(alternatives.add(value));
    return alternatives.expression();
  }
  Expression all{.logic = Logic::all};
  Strings substrings;
  for (const ItemValue& value : item.values) {
    Alternatives alternatives(item, subject, access);
    VARPULIS_CHECK(alternatives.add(value));
    if (const std::string* substring = alternatives.only_substring()) substrings.push_back(*substring);
    else all.add(alternatives.expression());
  }
  if (!substrings.empty()) all.add({.text = test_text("contains_all", subject, std::move(substrings), !item.is_cased)});
  return all;
}

Result<Expression> on_one_line(const Expression& expression) {
  VARPULIS_TRY(const std::string text, expression_text(expression));
  Expression joined;
  for (const std::string_view line : split_at(text, '\n'))
    joined.text.append(joined.text.empty() ? "" : " ").append(line.substr(line.find_first_not_of(' ')));
  return joined;
}

Result<Expression> either_field_predicate(const Item& item, const FieldAccess& access) {
  VARPULIS_TRY(Expression first, item_predicate(item, access));
  if (item.also_in.empty()) return first;
  Item other = item;
  other.field = item.also_in[0];
  FieldAccess other_access{.event_type = access.event_type};
  other_access.fallbacks[other.field].assign(item.also_in.begin() + 1, item.also_in.end());
  VARPULIS_TRY(Expression second, item_predicate(other, other_access));
  Expression any{.logic = Logic::any};
  any.add(std::move(first));
  any.add(std::move(second));
  return any;
}

Result<Expression> leaf_predicate(const Item& item, const FieldAccess& access) {
  VARPULIS_TRY(Expression test, either_field_predicate(item, access));
  for (const Item::Unknown& unknown : item.unknown) {
    Expression guarded{.logic = unknown.value ? Logic::any : Logic::all};
    guarded.add(std::move(test));
    guarded.add({.text = fmt::format("{}({})", unknown.value ? "" : "not ", unknown.condition)});
    test = std::move(guarded);
  }
  return test;
}

}  // namespace

Result<std::string> subject_text(const Item& item, const FieldAccess& access) {
  if (item.prefers_event_data) return fmt::format("coalesce(EventData_{0}, {0})", item.field);
  if (!item.field.empty()) return access.text(item.field);
  const bool is_search = item.kind == Item::Kind::pattern || item.kind == Item::Kind::regex;
  if (!is_search || item.open_front != item.open_back || std::ranges::any_of(item.values, &ItemValue::is_null))
    return refusal("a keyword is neither a substring nor a regular expression", "", "name the field to test");
  return std::string("event_text()");
}

Result<Expression> predicate(const Detection& detection, const FieldAccess& access) {
  if (detection.logic == Logic::leaf) return leaf_predicate(detection.item, access);
  Expression expression{.logic = detection.logic};
  // Regular expressions cost the most, so they come last.
  for (const bool is_regex : {false, true}) {
    for (const Detection& operand : detection.operands) {
      if ((operand.item.kind == Item::Kind::regex) != is_regex) continue;
      VARPULIS_TRY(Expression translated, predicate(operand, access));
      expression.add(std::move(translated));
    }
  }
  if (detection.is_boilerplate) return on_one_line(expression);
  return expression;
}

Result<std::string> predicate_text(const Detection& detection, const FieldAccess& access) {
  VARPULIS_TRY(const Expression expression, predicate(detection, access));
  return expression_text(expression);
}

}  // namespace varpulis::sigma
