#include "coverage/suite.h"

#include <algorithm>

#include "base/display_width.h"
#include "os/path.h"
#include "sql/translate.h"

namespace varpulis::coverage {
namespace {

/// Warnings quote the program.
std::string without_warnings(std::string_view expected) {
  std::string kept;
  while (!expected.empty()) {
    const std::string_view line = expected.substr(0, std::min(expected.find('\n'), expected.size() - 1) + 1);
    expected.remove_prefix(line.size());
    if (!line.starts_with("warning ")) kept += line;
  }
  return kept;
}

/// False: the test says nothing about what the program does with events.
bool keep_behaviour(Test& test) {
  auto* scenario = std::get_if<scenario::ScenarioFile>(&test.file);
  if (scenario == nullptr) return !std::get<scenario::VplTestFile>(test.file).error;
  std::erase_if(scenario->sections, [](const scenario::Section& each) {
    return each.kind == "plan" || each.kind == "format" || each.kind == "expect-warning";
  });
  if (scenario::Section* expected = scenario->find("expect")) expected->text = without_warnings(expected->text);
  return scenario->find("expect") != nullptr || scenario->find("counters") != nullptr;
}

Test without_input(Test test) {
  if (auto* scenario = std::get_if<scenario::ScenarioFile>(&test.file)) {
    std::erase_if(scenario->sections, [](const scenario::Section& each) { return each.kind == "input"; });
  } else {
    std::get<scenario::VplTestFile>(test.file).input.clear();
  }
  return test;
}

}  // namespace

const std::string& Test::path() const {
  return std::visit([](const auto& each) -> const std::string& { return each.path; }, file);
}

scenario::Outcome Test::run(const scenario::RunOptions& with) const {
  if (const auto* scenario = std::get_if<scenario::ScenarioFile>(&file)) return run_scenario(*scenario, with);
  return run_vpl_test(std::get<scenario::VplTestFile>(file), with);
}

void Suite::add(Test test) {
  if (!keep_behaviour(test) || !find_texts(test)) return;
  for (const std::uint32_t text : test.texts) about_[text].has_tests = about_[text].has_tests || !test.is_stand_in;
  if (std::ranges::any_of(test.texts, [this](std::uint32_t text) { return is_asked_about(text); }))
    tests_.push_back(std::move(test));
}

void Suite::add_program(const std::string& path, scenario::RunOptions options) {
  const std::string located = locate_(path);
  if (known_.contains(located) || (!only_.empty() && located != only_)) return;
  scenario::ScenarioFile file;
  file.path = path;
  file.sections = {{.kind = "program", .options = {"file=" + path.substr(path.rfind('/') + 1)}, .text = {}},
                   {.kind = "expect", .options = {}, .text = {}}};
  add({.file = std::move(file), .options = std::move(options), .is_stand_in = true});
  if (!known_.contains(located)) refused_.push_back(located);
}

bool Suite::find_texts(Test& test) {
  scenario::RunOptions options = test.options;
  options.compile = [&](std::string name, std::string text, const catalog::Catalog& catalog,
                        const engine::CompileOptions& how) {
    engine::Compilation compilation = engine::compile(std::move(name), std::move(text), catalog, how);
    if (compilation.plan == nullptr) return compilation;
    test.texts.push_back(main_text(test, compilation.sources.text(0)));
    for (std::uint32_t file = 1; file < compilation.sources.size(); ++file) {
      const std::string path = beside(test, compilation.sources.name(file));
      test.texts.push_back(add_text(path, path, 0, compilation.sources.text(file)));
    }
    return compilation;
  };
  static_cast<void>(without_input(test).run(options));
  return !test.texts.empty();
}

std::string Suite::beside(const Test& test, const std::string& name) const {
  return locate_(os::has_root(name) ? name : test.path().substr(0, test.path().rfind('/') + 1) + name);
}

std::uint32_t Suite::main_text(const Test& test, std::string_view text) {
  const std::string key = fmt::format("\n{}", text);
  const auto* scenario = std::get_if<scenario::ScenarioFile>(&test.file);
  if (scenario == nullptr)
    return add_text(key, locate_(test.path()), std::get<scenario::VplTestFile>(test.file).program_line, text);
  const scenario::Section& program = *scenario->find("program");
  const std::string name = program.option("file");
  if (name.empty()) return add_text(key, locate_(test.path()), program.line, text);
  const std::string path = beside(test, name);
  if (!name.ends_with(".scn")) return add_text(path, path, 0, text);
  const Result<std::string> lender = test.options.read_file(name);
  const Result<scenario::ScenarioFile> parsed = scenario::parse_scenario(name, lender ? *lender : std::string());
  return add_text(key, path, parsed ? parsed->find("program")->line : 0, text);
}

std::uint32_t Suite::add_text(const std::string& key, std::string path, std::uint32_t lines_before,
                              std::string_view text) {
  const auto [found, is_new] = known_.try_emplace(key, static_cast<std::uint32_t>(texts_.size()));
  if (is_new) {
    texts_.add(std::move(path), std::string(text));
    about_.push_back({.lines_before = lines_before, .is_sql = sql::is_sql(text)});
  }
  return found->second;
}

Place Suite::place(SourceSpan at) const {
  Place place{.path = texts_.name(at.file),
              .begin = texts_.position(at.file, at.begin),
              .end = texts_.position(at.file, at.end)};
  place.begin.line += about_[at.file].lines_before;
  place.end.line += about_[at.file].lines_before;
  return place;
}

std::string Suite::quote(SourceSpan at) const { return in_one_line(texts_.text(at)); }

std::string in_one_line(std::string_view text) {
  constexpr std::string_view blanks = " \t\r\n";
  std::string line;
  for (std::size_t end = text.find('\n'); end != std::string_view::npos; end = text.find('\n')) {
    line += text.substr(0, text.find_last_not_of(blanks, end) + 1);
    line += ' ';
    text.remove_prefix(std::min(text.find_first_not_of(blanks, end), text.size()));
  }
  return one_line(line.append(text));
}

}  // namespace varpulis::coverage
