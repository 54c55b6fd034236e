#include "apps/varpulis/manual/operator_reference.h"

#include <algorithm>
#include <array>
#include <cctype>

#include "apps/varpulis/manual/example_run.h"
#include "scenario/literal.h"
#include "vpl/format.h"

namespace varpulis::app {
namespace {

using namespace catalog;

struct Heading {
  OperatorTopic topic;
  std::string_view text;
};

constexpr std::array<Heading, 7> headings = {{
    {OperatorTopic::choose_events, "Choose events"},
    {OperatorTopic::change_events, "Change events"},
    {OperatorTopic::windows, "Windows and aggregates"},
    {OperatorTopic::patterns, "Patterns"},
    {OperatorTopic::several_streams, "Join, fork and read streams"},
    {OperatorTopic::results, "Give out results"},
    {OperatorTopic::running, "Late events, errors, threads"},
}};

/// What GitHub makes of a heading.
std::string anchor(std::string_view heading) {
  std::string out;
  for (const char c : heading) {
    if (std::isalnum(static_cast<unsigned char>(c)) != 0 || c == '_' || c == '-')
      out += static_cast<char>(std::tolower(c));
    if (c == ' ') out += '-';
  }
  return out;
}

std::string link(std::string_view name) { return fmt::format("[`{}`](#{})", name, anchor(name)); }

/// `@65m`: exact minutes are easier to read than seconds.
std::string moment(EventTime time) {
  constexpr std::int64_t minute = 60 * ns_per_s;
  if (time.ns > 0 && time.ns < 1000 * minute && time.ns % minute == 0) return fmt::format("@{}m", time.ns / minute);
  std::string out;
  scenario::append_offset(out, time);
  return out;
}

std::string shown(const scenario::OutputLine& line) {
  if (!line.is_event) return line.text;
  std::string out = fmt::format("{} {} ", moment(line.time), line.type);
  scenario::append_fields(out, line.fields);
  return out;
}

void append_arguments(std::string& out, const OperatorDescriptor& descriptor) {
  if (descriptor.parameters.empty()) return;
  out += "\n| argument | |\n|---|---|\n";
  for (const Parameter& each : descriptor.parameters) {
    out += fmt::format("| `{}{}`{} | {} |\n", each.name, each.named ? ":" : "", each.required ? "" : ", optional",
                       each.summary);
  }
}

Result<void> append_example(std::string& out, const OperatorDescriptor& descriptor, const Catalog& catalog) {
  Diagnostics diagnostics;
  const vpl::ParserOptions parsing{
      .file = 0, .is_operator = [&](std::string_view name) { return catalog.find_operator(name) != nullptr; }};
  const std::string text = fmt::format("{}\n", descriptor.example);
  out += fmt::format("\n```vpl\n{}```\n", vpl::format(text, parsing, diagnostics).value_or(text));
  if (descriptor.example_input.empty()) {
    out += "\nNot run for this page.\n";
    return {};
  }
  VARPULIS_TRY(const std::string run, example_text(descriptor.example, descriptor.example_input, catalog));
  out += fmt::format("```text\n{}```\n", run);
  return {};
}

Result<void> append_operator(std::string& out, const OperatorDescriptor& descriptor, const Catalog& catalog) {
  out += fmt::format("\n### {}\n\n{}{} {}\n", descriptor.name, descriptor.traits.setting ? "*Setting.* " : "",
                     descriptor.summary, descriptor.details);
  append_arguments(out, descriptor);
  return append_example(out, descriptor, catalog);
}

}  // namespace

Result<std::string> example_text(std::string_view program, std::string_view input, const Catalog& catalog) {
  VARPULIS_TRY(const std::vector<ExampleStep> steps, run_example(program, input, catalog));
  std::string out;
  for (const ExampleStep& step : steps) {
    if (!step.event.empty()) out += step.event + "\n";
    else if (!step.outputs.empty()) out += "end of the input\n";
    for (const scenario::OutputLine& line : step.outputs) out += fmt::format("    → {}\n", shown(line));
  }
  return out;
}

std::string link_to(const OperatorDescriptor& descriptor) {
  return fmt::format("[`{}`](operators.md#{})", descriptor.name, anchor(descriptor.name));
}

Result<std::string> operator_reference(const Catalog& catalog) {
  std::string out =
      "# Operators\n\nEach with an example: the program, the events that go in, and behind `→` what comes out at each "
      "of them. `@5m` before an event is its "
      "time.\nA *setting* concerns the whole stream or pattern, wherever it stands. This page is printed by `varpulis "
      "manual --format operators`, "
      "which runs the examples.\n\n| to | |\n|---|---|\n";
  for (const Heading& heading : headings) {
    std::string names;
    for (const OperatorDescriptor* each : catalog.operators()) {
      if (each->topic == heading.topic) names += (names.empty() ? "" : " · ") + link(each->name);
    }
    out += fmt::format("| [{}](#{}) | {} |\n", heading.text, anchor(heading.text), names);
  }
  for (const Heading& heading : headings) {
    out += fmt::format("\n## {}\n", heading.text);
    for (const OperatorDescriptor* each : catalog.operators()) {
      if (each->topic == heading.topic) VARPULIS_CHECK(append_operator(out, *each, catalog));
    }
  }
  return out;
}

}  // namespace varpulis::app
