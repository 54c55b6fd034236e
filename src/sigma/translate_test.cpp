// The generated text and the refusals. The integration tests run the programs.
#include "sigma/translate.h"

#include <fmt/format.h>
#include <gtest/gtest.h>

namespace varpulis::sigma {
namespace {

/// The programs and reasons, with white space reduced to what one line would have.
std::string outcome(const std::string& rules, const std::string& pipeline = "name: empty") {
  const SourceFile files[] = {{.name = "rules.yml", .text = rules}};
  const auto translation =
      translate(files, {.pipelines = {{.name = "p.yml", .text = pipeline}}, .uses_mappings = false});
  if (!translation) return translation.error().message();
  std::string text, line;
  for (const Rule& rule : translation->rules) text += rule.vpl;
  for (const Rejection& rejection : translation->rejections) text += rejection.reason;
  for (const char c : text) {
    if ((c == ')' || c == ']') && line.ends_with(' ')) line.pop_back();
    if (c != ' ' && c != '\n') line += c;
    else if (!line.ends_with(' ') && !line.ends_with('(') && !line.ends_with('[')) line += ' ';
  }
  return line;
}

std::string rule_with(std::string_view search, std::string_view condition = "s", std::string_view more = "") {
  return fmt::format("title: T\nname: t\n{}\ndetection:\n  s: {{{}}}\n  condition: {}\n", more, search, condition);
}

std::string correlated(std::string_view section) {
  return fmt::format("{}---\ntitle: C\nname: c\ncorrelation: {{{}}}\n", rule_with("a: 1"), section);
}

void expect_part(const std::string& text, std::string_view part) {
  EXPECT_NE(text.find(part), std::string::npos) << part << "\nis not in\n" << text.substr(0, 2000);
}

using Cases = std::initializer_list<std::pair<const char*, const char*>>;

TEST(SigmaParallelTranslation, keeps_the_order_and_the_names) {
  const std::vector<SourceFile> files(
      300, {.name = "r.yml", .text = "{title: A, logsource: {product: linux}, detection: {s: {x: 1}, condition: s}}"});
  Options options;
  options.parallel_for = [](std::size_t count, const std::function<void(std::size_t)>& work) {
    while (count > 0) work(--count);
  };
  const auto translation = translate(files, options);
  ASSERT_TRUE(translation);
  ASSERT_EQ(translation->rules.size(), files.size());
  for (std::size_t i = 1; i < files.size(); ++i)
    EXPECT_EQ(translation->rules[i].stream, fmt::format("SigmaA_v{}", i + 1));
}

TEST(Sigma, mappings_do_not_displace_rules) {
  const std::string rule = rule_with("a: 1", "s", "logsource: {product: linux}");
  for (const std::size_t count : {1U, 8000U}) {
    const auto translation = translate(std::vector<SourceFile>(count, {.name = "r.yml", .text = rule}));
    ASSERT_TRUE(translation);
    EXPECT_EQ(translation->rules.size(), count);
    EXPECT_EQ(translation->omits_mappings, count > 1);
  }
}

TEST(Sigma, translates_values_and_modifiers) {
  for (const auto& [search, expected] : Cases{
           {R"(a|endswith: '\Cmd.exe')", R"(ends_with_any(casefold(a), [r"\cmd.exe"]))"},
           {R"(a|contains: 'x\')", R"(contains_any(casefold(a), [r"x\"]))"},
           {R"(a: 'x\*')", R"(equals_any(casefold(a), ["x*"]))"},
           {R"(a: 'x\\*y?')", R"(wildcard_match(casefold(a), [r"x\\*y?"]))"},
           {"a|contains|all|cased: [X, Y]", R"(contains_all(a, ["X", "Y"]))"},
           {"a: É", R"(casefold(["É"]))"},
           {"a: [0x10, 007, 1.50]", R"(["0x10", "16", "007", "1.50", "1.5"])"},
           {"a|windash: -a-b", R"(["-a-b", "/a-b", "–a-b", "—a-b", "―a-b"])"},
           {"a|base64offset|cased: /bin/sh", R"(["L2Jpbi9za", "9iaW4vc2", "vYmluL3No"])"},
           {"a|utf16|base64|cased: cmd", "//5jAG0AZAA="},
           {"a|utf16be|base64|cased: 😀", "2D3eAA=="},
           {"a|re|i|s: x.", R"(regex_match_any(a, ["(?is)x."]))"},
           {"a|neq: [1, 2]", R"(not equals_any(a, ["1", "2"]))"},
           {"a.in: null", R"(event_field("a.in") is null)"},
           {"id: 1", "field_id: coalesce(id, null)"},
           {"<<: {a: 1, b: &x 2}, a: *x", R"(equals_any(a, ["2"]) and equals_any(b, ["2"]))"},
       })
    expect_part(outcome(rule_with(search)), expected);
}

TEST(Sigma, refuses_values_that_it_cannot_translate) {
  for (const auto& [search, expected] : Cases{
           {"a|near: x", "`near` of `a|near` is unknown"},
           {"a|cidr|contains: x", "`contains` of"},
           {"a|re: '(?!x)'", "regular expression is not supported"},
           {"a|cidr: 10.0.0.0/33", "is not a network"},
           {"a|gt: x", "`x` is not a number"},
           {"a|wide: x", "produces bytes"},
           {"a|base64: x*", "cannot be encoded"},
           {"a|expand: '%admins%'", "`%admins%` has no value"},
           {"a|contains: null", "has no value"},
           {"a: {b: 1}", "nested value"},
           {"a: 1, a: 2", "line 5: duplicate key `a`"},
           {R"(a: "\0")", "contains NUL"},
           {"a: &x [*x]", "unknown alias"},
           {"a: !x y", "the tag `!x`"},
           {"'|startswith': x", "a keyword is neither"},
           {"", "`s` is empty"},
       })
    expect_part(outcome(rule_with(search)), expected);
}

TEST(Sigma, refuses_invalid_conditions) {
  for (const auto& [condition, expected] : Cases{
           {"s and", "incomplete"},
           {"(s", "incomplete"},
           {"s s", "unexpected `s`"},
           {"x", "undefined identifier `x`"},
           {"1 of x*", "matches no identifier"},
           {"2 of them", "not a Sigma quantifier"},
           {"s | count() > 1", "obsolete aggregation"},
       })
    expect_part(outcome(rule_with("a: 1", condition)), expected);
}

TEST(Sigma, bounds_expansion_and_nesting) {
  std::string wide = "a0: &a0 x\n", deep = wide, chain = "s";
  for (int i = 0; i < 40; ++i) {
    wide += fmt::format("a{0}: &a{0} [*a{1}, *a{1}, *a{1}]\n", i + 1, i);
    deep += fmt::format("a{0}: &a{0} [*a{1}]\n", i + 1, i);
  }
  for (int i = 0; i < 1000; ++i) chain += " or s";
  expect_part(outcome(wide), "expands to more than 8 MiB");
  expect_part(outcome(deep), "more than 32 levels");
  expect_part(outcome(std::string(100'000, '[')), "more than 32 levels");
  expect_part(outcome(std::string(file_bytes_max + 1, ' ')), "larger than 4 MiB");
  expect_part(outcome(rule_with("a: 1", std::string(100'000, '('))), "more than 20 levels");
  expect_part(outcome(rule_with("a: 1", chain)), "800 operands");
  expect_part(outcome(rule_with("a|windash: -a -b -c -d -e -f -g -h -i -j -k -l")), "expands to more");
}

TEST(Sigma, alerts_carry_the_metadata_and_streams_are_unique) {
  const std::string rule = rule_with("a: 1", "s", "id: x\nauthor: Ann\nlevel: informational\ntags: [attack.t1059.001]");
  const std::string text = outcome(rule + "---\n" + rule);
  expect_part(
      text, R"(severity: "info", mitre: "T1059.001", id: "x", title: "T", author: "Ann", tags: ["attack.t1059.001"])");
  expect_part(text, "stream SigmaT_v2 = SigmaEvent");
}

TEST(Sigma, correlated_rules_alert_only_on_request) {
  const std::string section = "type: event_count, rules: t, timespan: 1m, condition: {gte: 2}";
  EXPECT_EQ(outcome(correlated(section)).find("stream SigmaT "), std::string::npos);
  expect_part(outcome(correlated(section + ", generate: true")), "stream SigmaT ");
}

TEST(Sigma, refuses_invalid_correlations) {
  for (const auto& [section, expected] : Cases{
           {"type: temporal, rules: [t, c], timespan: 1m", "form a cycle"},
           {"type: temporal, rules: [x], timespan: 1m", "no rule has the id or name `x`"},
           {"type: temporal, rules: [t], timespan: 1M", "`1M` is not a timespan"},
           {"type: temporal, rules: [t], timespan: 1m, groupby: a", "the key `groupby`"},
           {"type: temporal, rules: [t], timespan: 1m, group-by: a, aliases: {a: {x: b}}", "has no field for `T`"},
           {"type: event_count, rules: [t], timespan: 1m", "has no bound"},
           {"type: value_count, rules: [t], timespan: 1m, condition: {gt: 1}", "needs one field"},
           {"type: temporal_ordered, rules: [t, t], timespan: 1m, condition: {gte: 1}", "does not support"},
       })
    expect_part(outcome(correlated(section)), expected);
}

TEST(Sigma, reports_unused_filters_and_unknown_windows_sources) {
  expect_part(outcome("title: F\nfilter: {rules: x, s: {a: 1}, condition: not s}"), "applies to no detection rule");
  expect_part(outcome(rule_with("a: 1", "s", "logsource: {product: windows, service: x}")),
              "`windows/x` has no built-in");
}

TEST(Sigma, pipelines_change_or_replace_the_built_in_mapping) {
  const std::string rule = rule_with("a: 1", "s", "logsource: {product: windows, category: dns_query}");
  for (const auto& [step, expected] : Cases{
           {"type: field_name_mapping, mapping: {EventID: code}", R"(.where(equals_any(code, ["22"]))"},
           {"type: add_condition, conditions: {b: 2}", R"(is null)) and equals_any(b, ["2"]))"},
           {"type: add_condition, conditions: {b: 2}, rule_conditions: [{type: logsource, category: dns_query}]",
            R"(.where(equals_any(b, ["2"]) and equals_any(a,)"},
           {"type: change_logsource, product: windows, service: system",
            R"(.where(equals_any(casefold(Channel), ["system"]))"},
           {"type: set_field, fields: [b]", "tags: [], b: coalesce(b, null), a:"},
           {"type: remove_field, field: Computer", "tags: [], EventID:"},
           {"type: drop_detection_item", "drops every test"},
           {"type: rule_failure, message: never", "refuses the rule: never"},
           {"type: detection_item_failure, message: never", "refuses the rule: never"},
           {"type: command_placeholders", "pipeline p.yml: the transformation type `command_placeholders`"},
           {"type: field_name_prefix", "add `prefix`"},
           {"type: drop_detection_item, rule_condition: []", "the key `rule_condition`"},
       })
    expect_part(outcome(rule, fmt::format("transformations: [{{{}}}]", step)), expected);
}

}  // namespace
}  // namespace varpulis::sigma
