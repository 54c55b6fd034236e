#pragma once
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "engine/compile.h"
#include "lsp/document.h"
#include "lsp/names.h"
#include "lsp/sample_results.h"

namespace varpulis::lsp {

/// What the editor's side needs of the program around it.
struct Host {
  const catalog::Catalog& catalog;
  std::function<Result<std::string>(const std::string& path)> read_file;
  /// What `varpulis ARGUMENTS` prints, errors too; null: no commands are offered. Files are read as they are saved.
  std::function<std::string(const std::vector<std::string>& arguments)> run = nullptr;
  /// The file of events that belongs to a program, such as `rules.evt` beside `rules.vpl`; empty: there is none.
  std::function<std::string(const std::string& program)> events_of = nullptr;
  sema::Outside outside = {};  // what programs may refer to
  /// A document beyond them is not open, and the editor is told so.
  std::size_t documents_max = SIZE_MAX, document_bytes_max = SIZE_MAX;
};

/// What the tests of a file leave open.
struct TestFindings {
  struct One {
    Range range;
    std::string code, message;
  };
  std::string summary;
  std::vector<One> all = {};
};

/// Everything that is known of a program as it stands in the editor.
struct ProgramView {
  std::string uri, path;
  Document document;
  engine::Compilation compilation;
  sema::Notes notes;
  mutable std::optional<Names> known_names = {};

  /// Made on first use: findings do without.
  [[nodiscard]] const Names& names() const;

  /// Of a file that the program consists of; null: it has no place in it.
  [[nodiscard]] std::string uri_of(std::uint32_t file) const;
  /// The places of names in any of its files.
  [[nodiscard]] Range range(SourceSpan at) const;
};

/// `file:///a%20b` is `/a b`; other addresses stay as they are.
[[nodiscard]] std::string path_of(const std::string& uri);
[[nodiscard]] std::string uri_of_path(const std::string& path);

/// The open files. Imports are read as they stand in the editor, and from the disk where they are not open.
class Workspace {
 public:
  explicit Workspace(const Host& host) : host_(host) {}

  void open(const std::string& uri, std::string text, std::int64_t version);
  void close(const std::string& uri);
  [[nodiscard]] std::size_t size() const { return open_.size(); }
  /// Null: it is not open. `version` is what the editor calls the text after the change.
  [[nodiscard]] Document* edit(const std::string& uri, std::int64_t version);
  [[nodiscard]] std::int64_t version(const std::string& uri) const;
  [[nodiscard]] const Document* document(const std::string& uri) const;
  /// Made anew where a text has changed since; null: it is not open.
  [[nodiscard]] const ProgramView* program(const std::string& uri);
  /// What the program gave for its sample events, until a text changes.
  void keep(const std::string& uri, SampleResults results);
  [[nodiscard]] const SampleResults& results(const std::string& uri) const;
  /// Likewise what its tests leave open.
  void keep(const std::string& uri, TestFindings findings);
  /// Requires that it is open.
  [[nodiscard]] const TestFindings& test_findings(const std::string& uri) const { return open_.at(uri).of_tests; }
  /// What the analysis would say of another text in place of a file.
  [[nodiscard]] sema::Notes notes_at(const std::string& uri, const std::string& text, std::uint32_t offset) const;

  /// Files whose findings may have changed since this was last asked.
  [[nodiscard]] std::vector<std::string> take_changed();
  [[nodiscard]] const Host& host() const { return host_; }

 private:
  struct Open {
    Document document;
    std::int64_t version = 0;
    std::unique_ptr<ProgramView> view;  // null: it has to be made
    SampleResults results = {};
    TestFindings of_tests = {};
  };
  [[nodiscard]] engine::Compilation compile(const std::string& path, std::string text, sema::Notes& notes) const;
  void changed();

  const Host& host_;
  std::map<std::string, Open> open_;  // by address
  std::map<std::string, bool> changed_;
};

}  // namespace varpulis::lsp
