#include "apps/varpulis/manual/connector_reference.h"

#include <algorithm>

#include "apps/varpulis/manual/operator_reference.h"
#include "apps/varpulis/text/promises.h"
#include "os/text_file.h"

namespace varpulis::app {
namespace {

using namespace catalog;

/// A way to use a type, by the parameters that make a difference, and what it promises.
struct Way {
  std::string with;
  std::string_view promise;
};

/// Something that the parameter can be. No value: durations change no promise.
std::optional<data::Value> some_value(ParameterKind kind) {
  switch (kind) {
    case ParameterKind::integer: return data::Value::integer(0);
    case ParameterKind::boolean: return data::Value::boolean(true);
    case ParameterKind::text: return data::Value::text("x");
    default: return std::nullopt;
  }
}

std::string shown(const ConnectorParameter& parameter) {
  if (parameter.kind == ParameterKind::text) return std::string(parameter.name);
  return fmt::format("{}: {}", parameter.name, parameter.kind == ParameterKind::integer ? "0" : "true");
}

/// Tries which parameters, alone or with another one, change what `promise_of` says. So a page knows what the type
/// does, not what its description says.
std::vector<Way> ways(const ConnectorDescriptor& type, const std::function<std::string_view(const ConnectorSettings&)>& promise_of) {
  const auto with = [&](std::initializer_list<const ConnectorParameter*> given) {
    ConnectorSettings settings{.connector = "C", .type = std::string(type.name), .parameters = {}};
    for (const ConnectorParameter* each : given) settings.parameters.emplace_back(each->name, *some_value(each->kind));
    return promise_of(settings);
  };
  const std::string_view without = with({});
  std::vector<Way> found{{.with = {}, .promise = without}};
  for (const ConnectorParameter& first : type.parameters) {
    if (!some_value(first.kind) || with({&first}) == without) continue;
    found.push_back({.with = shown(first), .promise = with({&first})});
    for (const ConnectorParameter& second : type.parameters) {
      if (&first == &second || !some_value(second.kind)) continue;
      const std::string_view both = with({&first, &second});
      if (both != with({&first}) && both != with({&second})) found.push_back({.with = fmt::format("{}, {}", shown(first), shown(second)), .promise = both});
    }
    if (first.kind != ParameterKind::integer) continue;
    // Levels, as those of `qos`, go on behind the usual one.
    const std::string_view higher = promise_of({.connector = "C",
                                                .type = std::string(type.name),
                                                .parameters = {{std::string(first.name), data::Value::integer(2)}}});
    if (higher != without) found.push_back({.with = fmt::format("{}: 2", first.name), .promise = higher});
  }
  return found;
}

void append_ways(std::string& out, std::string_view operation, const std::vector<Way>& ways) {
  constexpr std::size_t width = 40;
  for (const Way& way : ways) {
    const std::string use = way.with.empty() ? std::string(operation) : fmt::format("{} with {}", operation, way.with);
    out += fmt::format("  {:<{}}  {}\n", use, width, way.promise);
  }
}

/// What comes out of the type and goes into it, with how often.
void append_promises(std::string& out, const ConnectorDescriptor& type) {
  if (type.sources == nullptr && type.sinks == nullptr) return;
  out += "\n## Delivery guarantees\n\n```text\n";
  if (type.sources != nullptr) {
    out += fmt::format("{} ──▶ pipeline\n", type.name);
    append_ways(out, ".from", ways(type, [&](const ConnectorSettings& settings) {
                  return promise_text(type.sources->recurrence == nullptr ? Recurrence::never : type.sources->recurrence(settings));
                }));
  }
  if (type.sinks != nullptr) {
    out += fmt::format("{}pipeline ──▶ {}\n", type.sources != nullptr ? "\n" : "", type.name);
    append_ways(out, ".to", ways(type, [&](const ConnectorSettings& settings) {
                  return promise_text(type.sinks->delivery == nullptr ? Delivery::confirmed : type.sinks->delivery(settings));
                }));
  }
  out +=
      "```\n\n"
      "With `--state-dir`, these guarantees hold across a crash of the pipeline or the external system. The end-to-end "
      "guarantee depends on "
      "both the source and the sink:\n"
      "`varpulis explain rules.vpl` shows it for a program. See [Delivery "
      "guarantees](../../guide/delivery-guarantees.md) for the other "
      "conditions.\n";
}

void append_parameters(std::string& out, const ConnectorDescriptor& type) {
  if (type.parameters.empty()) return;
  out += "\n## Parameters\n\n| parameter | type | allowed in | description |\n|---|---|---|---|\n";
  for (const ConnectorParameter& each : type.parameters)
    out += fmt::format("| `{}` | {} | {} | {}{} |\n", each.name, words(each.kind), places(each), each.required ? "Required. " : "", each.summary);
}

/// The text of the next block in that language, which is taken away with what is before it.
Result<std::string> take_block(std::string_view& text, std::string_view language) {
  const std::string begin = fmt::format("```{}\n", language);
  const std::size_t at = text.find(begin);
  const std::size_t end = at == std::string_view::npos ? at : text.find("```\n", at + begin.size());
  if (end == std::string_view::npos)
    return Error(ErrorCode::invalid_data, fmt::format("is missing a ```{} code block", language));
  const std::string block(text.substr(at + begin.size(), end - at - begin.size()));
  text.remove_prefix(end + 4);
  return block;
}

}  // namespace

std::string_view words(ParameterKind kind) {
  switch (kind) {
    case ParameterKind::integer: return "int";
    case ParameterKind::boolean: return "bool";
    case ParameterKind::duration: return "duration";
    case ParameterKind::names: return "list";
    case ParameterKind::constant: return "map";
    default: return "string";
  }
}

std::string places(const ConnectorParameter& parameter) {
  std::vector<std::string_view> places;
  if (parameter.in_declaration) places.emplace_back("connector");
  if (parameter.in_from) places.emplace_back(".from");
  if (parameter.in_to) places.emplace_back(".to");
  return fmt::format("{}", fmt::join(places, ", "));
}

Result<std::string> connector_reference(const ConnectorDescriptor& type, const Catalog& catalog) {
  std::string out = fmt::format("# {}\n\n{}\n", type.name, type.summary);
  if (!type.unavailable.empty()) {
    out += fmt::format(
        "\n"
        "Programs that use this connector can be checked and simulated, but not run: {}. As an alternative, [use a "
        "pipe](../../guide/running.md#live-input).\n",
        type.unavailable);
    append_parameters(out, type);
    return out;
  }
  const std::string path = fmt::format("src/connect/pages/{}.md", type.name);
  VARPULIS_TRY(const std::string written, os::read_file(path));
  std::string_view rest = written;
  const auto block = [&](std::string_view language) {
    Result<std::string> found = take_block(rest, language);
    return found ? std::move(found) : Result<std::string>(Error(ErrorCode::invalid_data, fmt::format("{} {}", path, found.error().message())));
  };
  VARPULIS_TRY(const std::string program, block("vpl"));
  VARPULIS_TRY(const std::string events, block("text"));
  VARPULIS_TRY(const std::string run, example_text(program, events, catalog));
  out += fmt::format("\n```vpl\n{}```\n\nSample events, with the resulting output marked by `→`:\n\n```text\n{}```\n",
                     program, run);
  const std::size_t messages = std::min(rest.find("\n| message |"), rest.size());
  out += rest.substr(0, messages);
  append_promises(out, type);
  if (type.lookups != nullptr)
    out += "\nThis connector also supports `.enrich`: see [lookups](../../guide/enrich.md).\n";
  append_parameters(out, type);
  out +=
      "\n## Troubleshooting\n\n`varpulis connector test rules.vpl` tests the connection without sending or consuming "
      "any data.\n" +
      std::string(rest.substr(messages));
  return out;
}

}  // namespace varpulis::app
