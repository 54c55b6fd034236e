#include "detect/rule_files.h"

#include <filesystem>
#include <map>
#include <set>

#include "base/digits.h"
#include "live/program_text.h"
#include "os/path.h"

namespace varpulis::detect {
namespace {

bool makes_outputs(const vpl::Call& call, const catalog::Catalog& catalog) {
  const catalog::OperatorDescriptor* const descriptor = catalog.find_operator(call.name.text);
  if (descriptor != nullptr && (descriptor->traits.emits || descriptor->traits.outputs_final)) return true;
  return std::ranges::any_of(call.arguments, [&](const vpl::Argument& argument) {
    return std::ranges::any_of(argument.branch, [&](const vpl::Call& each) { return makes_outputs(each, catalog); });
  });
}

std::vector<std::string> rules_of(const vpl::Program& program, const catalog::Catalog& catalog) {
  std::vector<std::string> names;
  for (const vpl::Statement& statement : program.statements) {
    const auto* const stream = std::get_if<vpl::StreamDeclaration>(&statement.node);
    if (stream == nullptr) continue;
    const bool is_rule = std::ranges::any_of(stream->links, [&](const auto& link) {
      const auto* const call = std::get_if<vpl::Call>(&link);
      return call != nullptr && makes_outputs(*call, catalog);
    });
    if (is_rule) names.push_back(stream->name.text);
  }
  return names;
}

/// One engine for all rules starts much faster than thousands of engines.
Result<void> add_sigma_program(RuleFiles& rules, const catalog::Catalog& catalog, const engine::CompileOptions& options,
                               const LoadSettings& settings) {
  if (settings.translated) settings.translated(rules.sigma);
  if (rules.sigma.rules.empty()) return {};
  RuleFile file{.path = "<sigma>", .plan = nullptr, .rules = {}};
  const engine::Compilation compilation = engine::compile(file.path, rules.sigma.program(), catalog, options);
  if (settings.compiled) settings.compiled(file.path, compilation);
  if (!compilation.plan)
    return Error(ErrorCode::invalid_data,
                 "the translated Sigma rules do not compile. Hint: remove the rules that the errors above refer to");
  file.plan = compilation.plan;
  for (const sigma::Rule& rule : rules.sigma.rules) {
    file.rules.push_back(rule.stream);
    file.sigma_paths.emplace(rule.stream, rule.file);
  }
  rules.files.push_back(std::move(file));
  return {};
}

}  // namespace

std::string_view RuleFile::path_of(std::string_view rule) const {
  const auto found = sigma_paths.find(rule);
  return found == sigma_paths.end() ? path : found->second;
}

Result<std::vector<std::string>> rule_files_at(const std::string& path) {
  return rule_files_at(path, [](std::string_view file) { return file.ends_with(rule_extension); });
}

Result<std::vector<std::string>> rule_files_at(const std::string& path, bool (*accepts)(std::string_view)) {
  std::error_code error;
  if (!std::filesystem::is_directory(path, error)) {
    if (!std::filesystem::exists(path, error)) {
      return Error(
          ErrorCode::not_found,
          fmt::format("cannot load rules from {}: no such file or directory. Hint: set --rules to a {} file or a "
                      "directory of such files",
                      path, rule_extension));
    }
    return std::vector<std::string>{path};
  }
  std::vector<std::string> found;
  for (std::filesystem::recursive_directory_iterator entry(path, error), end; !error && entry != end;
       entry.increment(error)) {
    const std::string file = os::with_slashes(entry->path().string());
    if (accepts(file) && entry->is_regular_file()) found.push_back(file);
  }
  if (error)
    return Error(ErrorCode::io,
                 fmt::format("cannot read {}: {}. Hint: check the permissions of the directory and its contents", path,
                             error.message()));
  std::ranges::sort(found);
  return found;
}

std::size_t RuleFiles::rules() const {
  std::size_t count = 0;
  for (const RuleFile& file : files) count += file.rules.size();
  return count;
}

Result<RuleFiles> load_rule_files(const std::vector<std::string>& paths, const catalog::Catalog& catalog,
                                  const LoadSettings& settings) {
  const engine::CompileOptions options{.purpose = sema::Purpose::simulate,
                                       .read_file = live::read_program,
                                       .outside = settings.outside,
                                       .records_matches = settings.records_matches};
  RuleFiles result;
  std::set<std::filesystem::path> seen;
  std::size_t found = 0;
  for (const std::string& path : paths) {
    VARPULIS_TRY(const std::vector<std::string> files, rule_files_at(path));
    for (const std::string& file : files) {
      if (is_yaml_path(file)) continue;
      std::error_code unresolved;
      if (!seen.insert(std::filesystem::weakly_canonical(file, unresolved)).second) continue;
      ++found;
      VARPULIS_TRY(std::string text, live::read_program(file));
      const engine::Compilation compilation = engine::compile(file, std::move(text), catalog, options);
      if (settings.compiled) settings.compiled(file, compilation);
      if (!compilation.plan) {
        ++result.invalid;
        continue;
      }
      std::vector<std::string> rules = rules_of(compilation.program, catalog);
      if (rules.empty()) ++result.without_rules;
      else result.files.push_back({.path = file, .plan = compilation.plan, .rules = std::move(rules)});
    }
  }
  if (result.invalid > 0 && !settings.skips_invalid) {
    return Error(ErrorCode::invalid_data,
                 fmt::format("{} of {} {} invalid. Hint: fix the errors above, or use --skip-invalid to run only the "
                             "valid files",
                             result.invalid, counted(found, "rule file"), result.invalid == 1 ? "is" : "are"));
  }
  VARPULIS_TRY(result.sigma, read_sigma_rules(paths, settings.sigma, settings.pool.get()));
  VARPULIS_CHECK(add_sigma_program(result, catalog, options, settings));
  if (result.files.empty()) {
    const std::string where = fmt::format("{}", fmt::join(paths, ", "));
    if (!result.sigma.empty())
      return Error(ErrorCode::invalid_data,
                   fmt::format("no Sigma rule in {} could be translated. Hint: see the warnings above", where));
    if (found == 0)
      return Error(ErrorCode::not_found,
                   fmt::format("no rules found in {}. Hint: set --rules to a rule file or a directory that "
                               "contains {} files or Sigma rules",
                               where, rule_extension));
    return Error(
        ErrorCode::not_found,
        fmt::format("no rules found in {}: no valid file has a stream that emits alerts. Hint: end a stream with "
                    ".emit(...)",
                    where));
  }
  return result;
}

std::vector<std::string> contrary_declarations(const std::vector<RuleFile>& files) {
  struct First {
    std::string type;
    std::string_view file;
  };
  std::map<std::pair<std::string, std::string>, First> first;  // by event and field
  std::vector<std::string> lines;
  for (const RuleFile& file : files) {
    for (const sema::DeclaredEvent& event : file.plan->events) {
      for (const auto& [field, type] : event.fields) {
        const auto [known, is_new] = first.try_emplace({event.name, field}, First{.type = type, .file = file.path});
        if (is_new || known->second.type == type) continue;
        lines.push_back(
            fmt::format("{}: {}.{} is declared as {}, but as {} in {}; CSV columns use the latter type. Hint: declare "
                        "the same type "
                        "in both files",
                        file.path, event.name, field, type, known->second.type, known->second.file));
      }
    }
  }
  return lines;
}

}  // namespace varpulis::detect
