#include "sigma/translate.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/split.h"
#include "sigma/coverage.h"
#include "sigma/mappings.h"
#include "sigma/pattern.h"
#include "sigma/program.h"
#include "sigma/vpl_text.h"
#include "vpl/parser.h"

namespace varpulis::sigma {
namespace {

constexpr std::string_view rule_stream_prefix = "Sigma";
constexpr std::size_t stream_name_bytes_max = 80;
// Leaves room for what callers add to the concatenated programs.
constexpr std::size_t translation_bytes_max = vpl::program_bytes_max - (1U << 20U);
// The limit above is checked after this many documents, in their order.
constexpr std::size_t documents_at_once_max = 128;

class StreamNames {
 public:
  explicit StreamNames(const std::string& event_type) { uses_[ascii_lower(event_type)] = 1; }

  /// The prefix keeps streams apart from event types and keywords.
  std::string take(const std::string& title) {
    std::string stem(rule_stream_prefix);
    const std::string upper = ascii_upper(title);
    for (std::size_t i = 0; i < title.size() && stem.size() < stream_name_bytes_max; ++i)
      if (is_ascii_alphanumeric(title[i])) stem += i > 0 && is_ascii_alphanumeric(title[i - 1]) ? title[i] : upper[i];
    const std::size_t use = ++uses_[ascii_lower(stem)];
    return use == 1 ? stem : fmt::format("{}_v{}", stem, use);
  }

 private:
  std::map<std::string, std::size_t> uses_;
};

void append_comment(std::string& out, std::string_view label, std::string_view text) {
  for (const std::string_view line : split_at(text, '\n'))
    if (!line.empty()) out.append("# ").append(label).append(single_line(line)).append("\n");
}

std::string heading_text(const Document& document) {
  constexpr std::pair<std::string_view, std::string_view> labels[] = {{"title", ""},
                                                                      {"description", ""},
                                                                      {"status", "Status: "},
                                                                      {"license", "License: "},
                                                                      {"references", "Reference: "},
                                                                      {"falsepositives", "False positive: "}};
  std::string text;
  for (const auto& [key, label] : labels) {
    append_comment(text, label, document.yaml[key].text);
    for (const Yaml& item : document.yaml[key].items) append_comment(text, label, item.text);
  }
  append_comment(text, "Log source: ", document.source.text());
  for (const Document* filter : document.filters) append_comment(text, "Filter: ", filter->metadata.title);
  return text;
}

/// Whether alerts or the engine give the name a meaning.
bool is_alert_member(std::string_view field) {
  constexpr std::string_view members[] = {"rule",  "id",      "title",     "severity",   "author", "tags",
                                          "mitre", "summary", "timestamp", "event_type", "stream", "file"};
  return field.starts_with('_') || std::ranges::count(members, field) > 0;
}

std::string emit_text(const Metadata& metadata, const std::vector<ShownField>& shown) {
  constexpr std::string_view attack = "attack.";
  Strings tags, techniques, members;
  for (const std::string& tag : metadata.tags) {
    tags.push_back(string_text(tag));
    if (tag.starts_with("attack.t") && is_digits(tag.substr(attack.size() + 1, 1)))
      techniques.push_back(ascii_upper(tag.substr(attack.size())));
  }
  const std::string mitre = fmt::format("{}", fmt::join(techniques, ","));
  const std::pair<std::string_view, std::string_view> texts[] = {
      {"rule", metadata.title}, {"severity", metadata.severity}, {"mitre", mitre},
      {"id", metadata.id},      {"title", metadata.title},       {"author", metadata.author}};
  for (const auto& [member, text] : texts) members.push_back(fmt::format("{}: {}", member, string_text(text)));
  members.push_back(list_text("tags: [", tags, "]"));
  std::set<std::string> used;
  for (const ShownField& field : shown) {
    std::string member = field.name;
    while (is_alert_member(member) || !used.insert(member).second) member.insert(0, "field_");
    members.push_back(fmt::format("{}: {}", name_text(member), field.expression));
  }
  return operator_text("emit", members);
}

Result<Rule> translate_document(const Document& document, ProgramText program) {
  Rule& rule = program.rule;
  if (!rule.metadata.author.empty()) program.authors.push_back(rule.metadata.author);
  auto stream = document.kind == Document::Kind::rule ? detection_stream(document, {}, program)
                                                      : correlation_stream(document, {}, program, 0);
  if (!stream) return std::move(stream).error();
  rule.inputs_needed = inputs_needed(document);
  rule.metadata.author = fmt::format("{}", fmt::join(program.authors, ", "));
  rule.vpl = fmt::format("{}\nconfig input {{ sigma_events: true{} }}\n\n{}stream {} = {}{}", heading_text(document),
                         program.options.uses_mappings ? ", sigma_layouts: true" : "", rule.vpl, rule.stream,
                         stream->definition, emit_text(rule.metadata, stream->shown));
  VARPULIS_CHECK(Budget().charge(rule.vpl.size()));
  return std::move(rule);
}

/// Includes its share of the coverage streams. `sources` are those of the rules before it.
std::size_t program_bytes(const Rule& rule, std::set<std::string>& sources) {
  std::size_t bytes = rule.vpl.size();
  for (const Requirement& each : rule.requirements) {
    bytes += rule.stream.size() + each.needed.size();
    if (each.is_grouping || sources.insert(each.log_source).second) bytes += each.condition.size();
  }
  return bytes;
}

struct TranslatedDocuments {
  std::vector<Result<Rule>> rules;  // one for each document
  bool is_too_large = false;
};

TranslatedDocuments translate_documents(const std::vector<const Document*>& documents, const Pipeline& pipeline,
                                        const Options& options) {
  const Error too_large = refusal("all rules together exceed {} MiB of VPL",
                                  std::to_string(translation_bytes_max >> 20U), "load fewer rules at once");
  StreamNames names(options.event_type);
  Strings streams;
  std::vector<Result<Rule>> rules;
  for (const Document* document : documents) {
    streams.push_back(names.take(document->metadata.title));
    rules.emplace_back(document->fault.value_or(too_large));
  }
  std::size_t total_bytes = 0;
  std::set<std::string> sources;
  for (std::size_t begin = 0; begin < rules.size() && total_bytes <= translation_bytes_max;
       begin += documents_at_once_max) {
    const std::size_t count = std::min(documents_at_once_max, rules.size() - begin);
    options.parallel_for(count, [&](std::size_t i) {
      const Document& document = *documents[begin + i];
      if (document.fault) return;
      ProgramText program{.pipeline = pipeline,
                          .options = options,
                          .rule = {.file = document.file, .metadata = document.metadata, .stream = streams[begin + i]}};
      rules[begin + i] = translate_document(document, std::move(program));
    });
    for (std::size_t i = begin; i < begin + count; ++i) {
      if (rules[i]) total_bytes += program_bytes(*rules[i], sources);
      if (total_bytes > translation_bytes_max && !documents[i]->fault) rules[i] = too_large;
    }
  }
  return {.rules = std::move(rules), .is_too_large = total_bytes > translation_bytes_max};
}

/// Mappings enlarge the rules, and must not displace any.
Result<Translation> translate_without_mappings(std::span<const SourceFile> files, Options options) {
  options.uses_mappings = false;
  VARPULIS_TRY(Translation translation, translate(files, options));
  translation.omits_mappings = true;
  return translation;
}

}  // namespace

bool is_rule_stream(std::string_view name) {
  return name.starts_with(rule_stream_prefix) && !is_digits(name.substr(name.rfind('_') + 1));
}

Result<Translation> translate(std::span<const SourceFile> files, const Options& options) {
  VARPULIS_TRY(const Pipeline pipeline, Pipeline::read(options.pipelines));
  if (!built_in_mappings()) return built_in_mappings().error();
  const std::vector<Document> documents = read_documents(files, options.parallel_for);
  std::vector<const Document*> reported;  // a valid filter is only a part of its rules
  for (const Document& document : documents)
    if (document.kind != Document::Kind::filter || document.fault) reported.push_back(&document);
  auto [rules, is_too_large] = translate_documents(reported, pipeline, options);
  if (is_too_large && options.uses_mappings) return translate_without_mappings(files, options);
  Translation translation;
  if (!options.uses_mappings) { VARPULIS_TRY(translation.mapping_probes, mapping_probes(options.event_type)); }
  std::vector<std::pair<const Document*, Rule>> translated;
  std::map<const Document*, bool> is_generated;  // for the rules that a correlation uses
  for (std::size_t i = 0; i < reported.size(); ++i) {
    const Document& document = *reported[i];
    const Metadata& metadata = document.metadata;
    Result<Rule>& rule = rules[i];
    if (!rule) {
      translation.rejections.push_back(
          {.file = document.file, .id = metadata.id, .title = metadata.title, .reason = rule.error().message()});
      continue;
    }
    for (const Document* input : document.inputs) is_generated[input] |= document.generates;
    translated.emplace_back(&document, std::move(*rule));
  }
  for (auto& [document, rule] : translated)
    if (!is_generated.contains(document) || is_generated[document]) translation.rules.push_back(std::move(rule));
  return translation;
}

}  // namespace varpulis::sigma
