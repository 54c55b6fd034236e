#include <nlohmann/json.hpp>

#include "data/json_tree.h"
#include "lsp/test_findings.h"

namespace varpulis::lsp {
namespace {

/// Reports count lines and characters from 1.
Position position_in(const Document& document, std::uint32_t line, std::uint32_t column) {
  const std::string& text = document.text();
  std::uint32_t offset = document.offset({.line = line - 1, .character = 0});
  for (; column > 1 && offset < text.size(); --column) {
    ++offset;
    while (offset < text.size() && (static_cast<unsigned char>(text[offset]) & 0xc0U) == 0x80U) ++offset;
  }
  return document.position(offset);
}

Range range_in(const Document& document, const Json& found) {
  return {.start = position_in(document, found.at("line"), found.at("column")),
          .end = position_in(document, found.at("end_line"), found.at("end_column"))};
}

TestFindings of_coverage(const Document& document, const Json& coverage) {
  TestFindings findings{.summary = fmt::format("The tests cover {} of {} steps, conditions, branches and timeouts.",
                                               coverage.at("reached").get<int>(), coverage.at("total").get<int>())};
  for (const Json& gap : coverage.at("gaps"))
    findings.all.push_back({.range = range_in(document, gap), .code = "coverage", .message = gap.at("message")});
  return findings;
}

TestFindings of_mutations(const Document& document, const Json& mutations) {
  TestFindings findings{.summary = fmt::format("The tests kill {} of {} mutations.", mutations.at("noticed").get<int>(),
                                               mutations.at("total").get<int>())};
  for (const Json& each : mutations.at("unnoticed")) {
    findings.all.push_back(
        {.range = range_in(document, each),
         .code = "mutation",
         .message = fmt::format("all tests still pass: {}\n\nHint: {}", each.at("message").get<std::string>(),
                                each.at("help").get<std::string>())});
  }
  return findings;
}

}  // namespace

Result<TestFindings> ask_tests(const ProgramView& program, const Host& host, const std::string& folder,
                               const std::string& option) {
  const Result<std::string> saved = host.read_file(program.path);
  if (!saved || *saved != program.document.text())
    return Error(ErrorCode::invalid_argument,
                 "the file has unsaved changes, and tests read files from disk. Hint: save the file first");
  if (program.compilation.plan == nullptr)
    return Error(ErrorCode::invalid_data,
                 "cannot run tests because the program has errors. Hint: fix the errors first");
  const std::string printed = host.run({"test", option, "--format", "json", "--only", program.path, folder});
  const Json report = data::json_tree(printed.substr(std::min(printed.find("{\"passed\""), printed.size())));
  if (!report.is_object()) return Error(ErrorCode::invalid_data, printed);
  if (report.at("passed") == 0 && report.at("failed") == 0) {
    return Error(
        ErrorCode::not_found,
        fmt::format("no test under {} runs this file. Hint: add a scenario with `--- program file={}` next to the file",
                    folder, program.path.substr(program.path.rfind('/') + 1)));
  }
  if (const Json& failures = report.at("failures"); !failures.empty())
    return Error(ErrorCode::invalid_data,
                 "coverage and mutation analysis require passing tests; fix this failure first: " +
                     failures.front().at("message").get<std::string>());
  if (report.contains("coverage")) return of_coverage(program.document, report["coverage"]);
  return of_mutations(program.document, report.at("mutations"));
}

void add_diagnostics(const TestFindings& findings, Json& diagnostics) {
  constexpr int information = 3;
  for (const TestFindings::One& each : findings.all) {
    diagnostics.push_back({{"range", json_of(each.range)},
                           {"severity", information},
                           {"code", each.code},
                           {"source", "varpulis test"},
                           {"message", each.message}});
  }
}

}  // namespace varpulis::lsp
