#include "sigma/document.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "base/edit_distance.h"
#include "sigma/pattern.h"

namespace varpulis::sigma {
namespace {

Result<void> read_metadata(const Yaml& yaml, Metadata& metadata) {
  metadata = {.id = yaml["id"].text,
              .title = yaml["title"].text,
              .status = yaml["status"].text,
              .description = yaml["description"].text};
  VARPULIS_TRY(const Strings authors, yaml["author"].strings());
  metadata.author = fmt::format("{}", fmt::join(authors, ", "));
  VARPULIS_TRY(metadata.tags, yaml["tags"].strings());
  const std::string level = yaml["level"].is_null() ? "medium" : ascii_lower(yaml["level"].text);
  if (level != "informational" && level != "low" && level != "medium" && level != "high" && level != "critical")
    return refusal("`{}` is not a level", level, "use informational, low, medium, high or critical");
  metadata.severity = level == "informational" ? "info" : level;
  if (metadata.title.empty()) metadata.title = yaml["name"].text;
  return {};
}

/// The specification allows further keys. A misspelled one would widen the log source without notice.
Result<void> check_log_source(const Yaml& source) {
  if (!source.is_map()) return source.allow_keys("product category service");
  for (const std::string_view key : {"product", "category", "service"}) {
    if (!source[key].items.empty()) return refusal("`{}` of the log source is not a string", key, "write one name");
    if (!source[key].key.empty()) continue;
    for (const Yaml& part : source.items)
      if (edit_distance(ascii_lower(part.key), key) <= 1)
        return refusal("the key `{}` of the log source is unknown", part.key, fmt::format("write `{}`", key));
  }
  return {};
}

Result<void> read_document(Document& document) {
  const Yaml& yaml = document.yaml;
  VARPULIS_CHECK(read_metadata(yaml, document.metadata));
  const auto is_section = [](const Yaml& entry) {
    return entry.key == "detection" || entry.key == "correlation" || entry.key == "filter";
  };
  if (std::ranges::count_if(yaml.items, is_section) != 1)
    return refusal("the document is not a Sigma rule", "",
                   "write exactly one of `detection`, `correlation` and `filter`");
  if (document.metadata.title.empty()) return refusal("the rule has no title", "", "add `title:`");
  const Yaml& section = *std::ranges::find_if(yaml.items, is_section);
  if (section.key != "detection") {
    document.kind = section.key == "filter" ? Document::Kind::filter : Document::Kind::correlation;
    VARPULIS_TRY(document.references, section["rules"].strings());
    if (document.references.empty())
      return refusal("the {} refers to no rule", section.key, "list ids or names in `rules`");
  }
  if (document.kind == Document::Kind::correlation) {
    VARPULIS_TRY(document.generates, (section["generate"].is_null() ? yaml : section)["generate"].flag());
    return {};
  }
  VARPULIS_CHECK(check_log_source(yaml["logsource"]));
  document.source = SourceName::of(yaml["logsource"]);
  Budget budget;
  VARPULIS_TRY(document.detection, parse_detection(section, budget));
  std::erase_if(document.yaml.items, is_section);
  return {};
}

Result<std::vector<Document>> documents_of(const SourceFile& file) {
  VARPULIS_TRY(std::vector<Yaml> trees, parse_yaml(file.text));
  if (trees.empty()) return refusal("the file is empty", "", "add a rule, or remove the file");
  std::vector<Document> documents;
  Budget budget;
  for (Yaml& tree : trees) {
    if (!tree["action"].is_null())
      return refusal("rule collections with `action: {}` are obsolete", tree["action"].text,
                     "make each document a complete rule");
    Document document{.file = file.name, .yaml = std::move(tree)};
    if (auto read = read_document(document); !read) document.fault = std::move(read).error();
    VARPULIS_CHECK(budget.charge(size_bytes(document.detection)));
    documents.push_back(std::move(document));
  }
  return documents;
}

using DocumentIndex = std::map<std::string, std::vector<Document*>>;  // by id and by name

Result<void> link_correlation(Document& correlation, DocumentIndex& index) {
  for (const std::string& reference : correlation.references) {
    std::vector<Document*> found = index[reference];
    const auto is_elsewhere = [&](const Document* other) { return other->file != correlation.file; };
    if (!std::ranges::all_of(found, is_elsewhere)) std::erase_if(found, is_elsewhere);
    if (found.empty()) return refusal("no rule has the id or name `{}`", reference, "load that rule too");
    if (found.size() > 1) return refusal("several rules have the id or name `{}`", reference, "make it unique");
    correlation.inputs.push_back(found[0]);
  }
  return {};
}

Result<void> link_filter(const Document& filter, std::vector<Document>& documents, DocumentIndex& index) {
  bool is_used = false;
  const auto attach = [&](Document& rule) {
    if (rule.kind != Document::Kind::rule || !filter.source.covers(rule.source)) return;
    if (rule.filters.empty() || rule.filters.back() != &filter) rule.filters.push_back(&filter);
    is_used = true;
  };
  if (filter.references == Strings{"any"}) std::ranges::for_each(documents, attach);
  for (const std::string& reference : filter.references)
    for (Document* rule : index[reference]) attach(*rule);
  if (is_used) return {};
  return refusal("the filter applies to no detection rule", "",
                 "compare its `rules` and `logsource` with the loaded rules");
}

}  // namespace

SourceName SourceName::of(const Yaml& map) {
  return {.product = ascii_lower(map["product"].text),
          .category = ascii_lower(map["category"].text),
          .service = ascii_lower(map["service"].text)};
}

bool SourceName::covers(const SourceName& other) const {
  return (product.empty() || product == other.product) && (category.empty() || category == other.category) &&
         (service.empty() || service == other.service);
}

std::string SourceName::text() const {
  std::string joined;
  for (const std::string* part : {&product, &category, &service})
    if (!part->empty()) joined.append(joined.empty() ? "" : "/").append(*part);
  return single_line(joined);
}

std::vector<Document> read_documents(std::span<const SourceFile> files, const ParallelFor& parallel_for) {
  std::vector<std::vector<Document>> by_file(files.size());
  parallel_for(files.size(), [&](std::size_t i) {
    auto read = documents_of(files[i]);
    if (read) {
      by_file[i] = std::move(*read);
      return;
    }
    Document& unreadable = by_file[i].emplace_back();
    unreadable.file = files[i].name;
    unreadable.fault = std::move(read).error();
  });
  std::vector<Document> documents;
  documents.reserve(files.size());
  for (std::vector<Document>& read : by_file) std::ranges::move(read, std::back_inserter(documents));
  DocumentIndex index;
  for (Document& document : documents) {
    if (document.kind == Document::Kind::filter) continue;
    const std::string& label = document.yaml["name"].text;
    if (!document.metadata.id.empty()) index[document.metadata.id].push_back(&document);
    if (!label.empty() && label != document.metadata.id) index[label].push_back(&document);
  }
  for (Document& document : documents) {
    if (document.fault || document.kind == Document::Kind::rule) continue;
    auto linked = document.kind == Document::Kind::filter ? link_filter(document, documents, index)
                                                          : link_correlation(document, index);
    if (!linked) document.fault = std::move(linked).error();
  }
  return documents;
}

}  // namespace varpulis::sigma
