#pragma once
// Tests together with the texts of the rules that they run.
#include <functional>
#include <map>
#include <string>
#include <variant>
#include <vector>

#include "scenario/runner.h"
#include "scenario/vpl_test_file.h"

namespace varpulis::coverage {

struct Test {
  std::variant<scenario::ScenarioFile, scenario::VplTestFile> file;
  scenario::RunOptions options;
  /// Set by the Suite: which of its texts each file of the compiled program is.
  std::vector<std::uint32_t> texts = {};
  bool is_stand_in = false;  // for a program without tests: it is only compiled

  [[nodiscard]] const std::string& path() const;
  /// Runs it with other options than its own.
  [[nodiscard]] scenario::Outcome run(const scenario::RunOptions& with) const;
};

/// Lines and columns count from 1, columns in characters; the end is behind the last one.
struct Place {
  std::string path;
  vpl::Position begin, end;
};

class Suite {
 public:
  /// `locate` gives one name to all paths of a file. `only`: the file of rules that is asked about; empty: all.
  Suite(std::function<std::string(const std::string& path)> locate, const std::string& only)
      : locate_(std::move(locate)), only_(only.empty() ? only : locate_(only)) {}

  /// Left out are tests that give their program no events to work on or do not compile, and expectations that
  /// quote the program: any change of it would fail there.
  void add(Test test);
  /// After all tests: a program that belongs to them, whether they run it or not. `options` read files in its folder.
  void add_program(const std::string& path, scenario::RunOptions options);

  [[nodiscard]] const std::vector<Test>& tests() const { return tests_; }
  /// Programs without a test that are no texts here, because they do not compile by themselves.
  [[nodiscard]] const std::vector<std::string>& refused() const { return refused_; }

  /// A text is a file of rules, or the program inside tests; equal programs inside several tests are one.
  /// SourceSpan::file counts these texts wherever nothing else is said.
  [[nodiscard]] const vpl::SourceMap& texts() const { return texts_; }
  [[nodiscard]] bool is_asked_about(std::uint32_t text) const { return only_.empty() || texts_.name(text) == only_; }
  /// Coverage and mutation testing exclude SQL.
  [[nodiscard]] bool is_sql(std::uint32_t text) const { return about_[text].is_sql; }
  [[nodiscard]] bool has_tests(std::uint32_t text) const { return about_[text].has_tests; }
  /// The name, among the texts, of a file that a test names.
  [[nodiscard]] std::string beside(const Test& test, const std::string& name) const;
  [[nodiscard]] Place place(SourceSpan at) const;
  /// The text there in one line, fit for a terminal.
  [[nodiscard]] std::string quote(SourceSpan at) const;

 private:
  struct About {
    std::uint32_t lines_before = 0;  // in its file
    bool has_tests = false;
    bool is_sql = false;
  };
  [[nodiscard]] bool find_texts(Test& test);
  [[nodiscard]] std::uint32_t main_text(const Test& test, std::string_view text);
  [[nodiscard]] std::uint32_t add_text(const std::string& key, std::string path, std::uint32_t lines_before,
                                       std::string_view text);

  std::function<std::string(const std::string& path)> locate_;
  std::string only_;
  std::vector<Test> tests_;
  std::vector<std::string> refused_;
  vpl::SourceMap texts_;
  std::vector<About> about_;
  std::map<std::string, std::uint32_t> known_;  // by path, or by a line feed and the text inside tests
};

/// With one blank for each stretch of white space that holds the end of a line, fit for a terminal.
[[nodiscard]] std::string in_one_line(std::string_view text);

}  // namespace varpulis::coverage
