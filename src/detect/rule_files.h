#pragma once
// Many programs that look for something in the same events.
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "detect/sigma_rules.h"
#include "engine/compile.h"

namespace varpulis::detect {

inline constexpr std::string_view rule_extension = ".vpl";

/// A program of one file. Its names are its own: streams of two files may be called alike.
struct RuleFile {
  std::string path;
  std::shared_ptr<const plan::Plan> plan;
  std::vector<std::string> rules;  // its streams whose rows leave it, in declaration order
  std::map<std::string, std::string, std::less<>> sigma_paths = {};  // by rule; all Sigma rules share one program

  /// The file that defines a rule.
  [[nodiscard]] std::string_view path_of(std::string_view rule) const;
};

struct RuleFiles {
  std::vector<RuleFile> files;    // sorted by path within each path given; each file once
  std::size_t invalid = 0;        // left out
  std::size_t without_rules = 0;  // left out: what others import, mostly
  SigmaRules sigma;               // if it has rules, their program is the last of `files`
  [[nodiscard]] std::size_t rules() const;
};

/// The rule files that a path stands for, sorted: all that end with .vpl at and below a folder, or the file itself.
[[nodiscard]] Result<std::vector<std::string>> rule_files_at(const std::string& path);
/// The same for the files of a folder that `accepts` selects.
[[nodiscard]] Result<std::vector<std::string>> rule_files_at(const std::string& path,
                                                             bool (*accepts)(std::string_view));

struct LoadSettings {
  bool skips_invalid = false;
  bool records_matches = false;  // needed for Detection::Options::shows_origins
  sema::Outside outside = {};
  /// Receives each file's diagnostics, valid or not. May be null.
  std::function<void(const std::string& path, const engine::Compilation&)> compiled = nullptr;
  SigmaSettings sigma = {};
  /// Receives the Sigma rules before they are compiled. Untranslated ones are not an error. May be null.
  std::function<void(const SigmaRules&)> translated = nullptr;
  std::shared_ptr<os::ThreadPool> pool = nullptr;  // translates Sigma files if there are many; may be null
};
/// Compiles the rule files of all paths. Errors: a path is missing, there are no rules, or, unless `skips_invalid`, a
/// file is invalid. `catalog` outlives the result.
[[nodiscard]] Result<RuleFiles> load_rule_files(const std::vector<std::string>& paths, const catalog::Catalog& catalog,
                                                const LoadSettings& settings);

/// Fields that two files declare with different types, one line each: the columns of CSV files follow the first one.
[[nodiscard]] std::vector<std::string> contrary_declarations(const std::vector<RuleFile>& files);

}  // namespace varpulis::detect
