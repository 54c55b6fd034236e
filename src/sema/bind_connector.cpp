#include "sema/bind_connector.h"

#include "base/hinted_message.h"
#include "catalog/secret.h"
#include "catalog/table_formats.h"
#include "data/text.h"
#include "sema/given_settings.h"
#include "sema/lower_expression.h"

namespace varpulis::sema {
namespace {

using catalog::ConnectorDescriptor;
using catalog::ConnectorParameter;
using catalog::ParameterKind;

enum class Place { declaration, from, to };

bool allowed(const ConnectorParameter& parameter, Place place) {
  switch (place) {
    case Place::declaration: return parameter.in_declaration;
    case Place::from: return parameter.in_from;
    case Place::to: return parameter.in_to;
  }
  return false;
}

std::string_view describe(Place place) {
  switch (place) {
    case Place::declaration: return "the connector declaration";
    case Place::from: return "`.from`";
    case Place::to: return "`.to`";
  }
  return "";
}

bool fits(ParameterKind kind, const data::Value& value) {
  switch (kind) {
    case ParameterKind::integer: return value.kind() == data::Kind::integer;
    case ParameterKind::number: return value.is_number();
    case ParameterKind::boolean: return value.kind() == data::Kind::boolean;
    case ParameterKind::duration: return value.kind() == data::Kind::duration;
    case ParameterKind::text: return value.kind() == data::Kind::text;
    case ParameterKind::names: return value.kind() == data::Kind::text || value.kind() == data::Kind::array;
    default: return true;
  }
}

/// Its library has options of its own, which only that knows.
bool passes_on_others(const ConnectorDescriptor& descriptor) {
  return std::ranges::find(descriptor.parameters, "*", &ConnectorParameter::name) != descriptor.parameters.end();
}

std::string unnamed_parameter_help(const ConnectorDescriptor& descriptor, Place place) {
  std::vector<std::string_view> names;
  for (const ConnectorParameter& each : descriptor.parameters) {
    if (allowed(each, place) && each.name != "*") names.push_back(each.name);
  }
  if (names.empty()) return fmt::format("remove the parameter; none are allowed in {}", describe(place));
  return fmt::format("put the parameter name before the value, as in `{}: ...`; valid parameters in {}: {}",
                     names.front(), describe(place), fmt::join(names, ", "));
}

void check_parameter(Analysis& analysis, const ConnectorDescriptor& descriptor, const vpl::Argument& argument,
                     Place place) {
  if (!argument.name) {
    analysis.error(code::operator_argument, argument.at, "missing name for this connector parameter").help =
        unnamed_parameter_help(descriptor, place);
    return;
  }
  const auto parameter = std::ranges::find(descriptor.parameters, argument.name->text, &ConnectorParameter::name);
  if (parameter == descriptor.parameters.end() && place == Place::declaration && passes_on_others(descriptor)) return;
  if (parameter == descriptor.parameters.end() || !allowed(*parameter, place)) {
    std::vector<std::string> names;
    for (const ConnectorParameter& each : descriptor.parameters) {
      if (allowed(each, place)) names.emplace_back(each.name);
    }
    Diagnostic& found = analysis.warning(
        code::connector_parameter_name, argument.name->at,
        parameter == descriptor.parameters.end()
            ? fmt::format("connector type {} has no parameter `{}`", descriptor.name, argument.name->text)
            : fmt::format("parameter `{}` of connector type {} is not allowed in {}", argument.name->text,
                          descriptor.name, describe(place)));
    suggest(found, argument.name->at, argument.name->text, names,
            names.empty() ? fmt::format("remove the parameter; none are allowed in {}", describe(place))
                          : fmt::format("valid parameters in {}: {}", describe(place), fmt::join(names, ", ")));
    return;
  }
  if (!argument.value || is_computed(argument)) return;
  const std::optional<data::Value> value = constant_of(*argument.value);
  if (!value) {
    analysis
        .error(code::not_constant, argument.value->at,
               fmt::format("value of parameter `{}` is not a literal", argument.name->text))
        .help = "use a literal value; only the topic of `.to` can depend on the event";
  } else if (!fits(parameter->kind, *value)) {
    Diagnostic& found =
        analysis.warning(code::connector_parameter_type, argument.value->at,
                         fmt::format("parameter `{}` of {} should be {}, found {}", parameter->name, descriptor.name,
                                     described(parameter->kind), sema::describe(kind_of(*value))));
    found.help = parameter->summary;
  }
}

void check_can_open(Analysis& analysis, const ConnectorSymbol& connector, SourceSpan at) {
  if (analysis.options.purpose == Purpose::simulate) return;  // opens none
  if (connector.descriptor == nullptr) {
    if (analysis.options.purpose == Purpose::run) {
      analysis
          .error(code::not_run_yet, at,
                 fmt::format("connector type {} is not supported by this version of the engine",
                             connector.node->type.text))
          .help = "check the spelling of the connector type";
    }
  } else if (!connector.descriptor->unavailable.empty()) {
    analysis
        .not_yet(
            code::not_run_yet, at,
            fmt::format("connector type {} is not supported by this version of the engine", connector.descriptor->name))
        .help = connector.descriptor->unavailable;
  }
}

/// The host and port in an address. The rest of a webhook's is often a secret.
std::string host_of(std::string_view url) {
  url.remove_prefix(url.find("://") + 3);
  url = url.substr(0, url.find_first_of("/?#"));
  return std::string(url.substr(url.rfind('@') == std::string_view::npos ? 0 : url.rfind('@') + 1));
}

std::string type_of(const ConnectorSymbol& connector) {
  return connector.descriptor != nullptr ? std::string(connector.descriptor->name) : connector.node->type.text;
}

/// Those of a declared connector.
GivenSettings settings_of(Analysis& analysis, const ConnectorSymbol& connector, SourceSpan at, std::span<const vpl::Argument* const> given, bool is_opened) {
  GivenSettings settings(analysis, connector.descriptor, at, is_opened);
  for (const vpl::Argument& argument : connector.node->parameters) settings.add(argument);
  settings.add_profile();
  for (const vpl::Argument* argument : given) settings.add(*argument);
  settings.resolve();
  return settings;
}

/// Required parameters must be in the declaration, in its profile or in the call.
void check_required(Analysis& analysis, const ConnectorSymbol& connector, SourceSpan at,
                    std::span<const vpl::Argument* const> given, const GivenSettings& settings) {
  if (connector.descriptor == nullptr || settings.lacks_profile()) return;
  for (const ConnectorParameter& parameter : connector.descriptor->parameters) {
    if (!parameter.required || settings.has(parameter.name)) continue;
    const auto names_it = [&](const vpl::Argument& argument) {
      return argument.name && argument.name->text == parameter.name;
    };
    if (std::ranges::any_of(connector.node->parameters, names_it)) continue;
    if (std::ranges::any_of(given, [&](const vpl::Argument* argument) { return names_it(*argument); })) continue;
    Diagnostic& found =
        analysis.error(code::missing_connector_parameter, at,
                       fmt::format("connector `{}` of type {} is missing the required parameter `{}`",
                                   connector.node->name.text, connector.descriptor->name, parameter.name));
    found.labels.push_back({.at = connector.node->name.at, .message = "declared here"});
    found.help = fmt::format("add `{}: ...` to the declaration", parameter.name);
  }
}

/// For types that allow it, where neither declaration, profile nor call names a topic.
void name_topic_after_stream(Analysis& analysis, const ConnectorSymbol& connector, std::string_view stream, SourceSpan at, GivenSettings& settings) {
  const catalog::SinkSupport* const sinks = connector.descriptor == nullptr ? nullptr : connector.descriptor->sinks;
  if (sinks == nullptr || sinks->check_stream_as_topic == nullptr || settings.has("topic") || settings.lacks_profile()) return;
  const auto is_topic = [](const vpl::Argument& each) { return each.name && each.name->text == "topic"; };
  if (std::ranges::any_of(connector.node->parameters, is_topic)) return;  // it is no constant, which is reported
  const std::string& name = connector.node->name.text;
  if (const Result<void> legal = sinks->check_stream_as_topic(stream); !legal) {
    analysis
        .error(code::missing_connector_parameter, at,
               fmt::format("connector `{}` has no `topic`, and the stream name `{}` is not a valid "
                           "topic name",
                           name, stream))
        .help = fmt::format("add `topic: \"...\"` here or to the declaration; {}", legal.error().message());
    return;
  }
  settings.set("topic", data::Value::text(std::string(stream)), at);
  Diagnostic& note = analysis.warning(code::topic_of_stream, at,
                                      fmt::format("connector `{}` has no `topic`: rows are sent to topic \"{}\", named "
                                                  "after the stream",
                                                  name, stream));
  note.severity = Severity::note;
  note.help =
      "add `topic: \"...\"` here or to the declaration to use another topic, or to keep this one if the stream is "
      "renamed";
}

/// Values that the type cannot do anything with.
void check_settings(Analysis& analysis, const ConnectorSymbol& connector, const BoundSink& sink) {
  if (connector.descriptor == nullptr || connector.descriptor->sinks == nullptr || connector.descriptor->sinks->check == nullptr) return;
  const auto is_open = [](const auto& parameter) { return parameter.second.kind() == data::Kind::text && parameter.second.as_text().find("${") != std::string_view::npos; };
  if (std::ranges::any_of(sink.parameters, is_open)) return;  // known when the program runs
  const auto lacks = [&](const ConnectorParameter& parameter) { return parameter.required && std::ranges::find(sink.parameters, parameter.name, &std::pair<std::string, data::Value>::first) == sink.parameters.end(); };
  if (std::ranges::any_of(connector.descriptor->parameters, lacks)) return;  // told already
  const Result<void> fit = connector.descriptor->sinks->check({.connector = sink.connector,
                                                               .type = sink.type,
                                                               .parameters = sink.parameters,
                                                               .formats = &analysis.catalog.formats()});
  if (fit) return;
  Diagnostic& found = analysis.error(code::connector_unfit_for_rows, sink.at,
                                     fmt::format("connector `{}` has an invalid sink configuration", sink.connector));
  found.labels.push_back({.at = connector.node->name.at, .message = "declared here"});
  found.help = fit.error().message();
}

/// The same of a source, as far as words can tell.
void check_words(Analysis& analysis, const ConnectorSymbol& connector, const BoundSource& source) {
  if (connector.descriptor == nullptr || connector.descriptor->gives_rows) return;
  for (const auto& [name, value] : source.parameters) {
    std::vector<std::string_view> words;
    if (name == "format") words = analysis.catalog.formats().names(codec::FormatUse::source);
    for (const codec::FormatDescriptor* format : analysis.catalog.formats().all()) {
      if (name == "format" && catalog::reads_as_table(source.type, format) &&
          !format->supports(codec::FormatUse::source))
        words.push_back(format->name);
    }
    if (name == "decimal") words = {"point", "comma"};
    if (name == "type_field") words = {"auto", "none"};
    const std::string word = data::display(value);
    const bool is_open = word.find("${") != std::string::npos;  // known when the program runs
    if (words.empty() || is_open || std::ranges::count(words, word) > 0) continue;
    analysis
        .error(
            code::operator_argument, source.at,
            fmt::format("parameter `{}` of connector `{}` cannot be \"{}\" in `.from`", name, source.connector, word))
        .help = fmt::format("valid values: {}", fmt::join(words, " "));
  }
}

/// An error, because ignoring the value would leave the source unmonitored.
void check_expected_interval(Analysis& analysis, const BoundSource& source) {
  for (const auto& [name, value] : source.parameters) {
    if (name != "expect_every") continue;
    if (value.kind() == data::Kind::duration && value.as_duration() >= static_cast<std::uint64_t>(ns_per_s)) continue;
    analysis
        .error(code::operator_argument, source.at,
               fmt::format("parameter `expect_every` of connector `{}` must be a duration of at least 1s, found {}",
                           source.connector,
                           value.kind() == data::Kind::duration ? data::display(value)
                                                                : std::string(sema::describe(kind_of(value)))))
        .help = "write the duration without quotes, such as `expect_every: 5m`";
  }
}

/// The parameters for order and time apply to a connector as a whole.
void check_merge_parameters(Analysis& analysis, const BoundSource& source) {
  for (const auto& [name, value] : source.parameters) {
    const bool is_duration = name == "max_wait" || name == "max_delay" || name == "max_ahead";
    if (!is_duration && name != "order" && name != "trust_clocks") continue;
    const std::string text = data::display(value);
    if (text.find("${") != std::string::npos) continue;  // known when the program runs
    if (name == "order" ? text != "time" && text != "arrival"
                        : value.kind() != (is_duration ? data::Kind::duration : data::Kind::boolean)) {
      analysis
          .error(code::operator_argument, source.at,
                 fmt::format("parameter `{}` of connector `{}` cannot be \"{}\"", name, source.connector, text))
          .help = is_duration       ? fmt::format("write a duration without quotes, such as `{}: 10m`", name)
                  : name == "order" ? "valid values: time arrival"
                                    : "write `true` or `false` without quotes";
    }
    for (const BoundSource& other : analysis.bound.sources) {
      const auto same = std::ranges::find(other.parameters, name, &std::pair<std::string, data::Value>::first);
      if (other.connector != source.connector || same == other.parameters.end() || data::display(same->second) == text)
        continue;
      analysis
          .error(code::operator_argument, source.at,
                 fmt::format("connector `{}` has two values for `{}`: {} and {}", source.connector, name,
                             data::display(same->second), text))
          .help = "set it once in the declaration, or declare another connector";
      break;
    }
  }
}

/// Messages are counted by connector and event type, so one such topic would hide the silence of the other.
void check_shared_interval(Analysis& analysis, const BoundSource& source) {
  const auto setting = [](const BoundSource& of, std::string_view name) {
    const auto found = std::ranges::find(of.parameters, name, &std::pair<std::string, data::Value>::first);
    return found == of.parameters.end() ? std::string() : data::display(found->second);
  };
  for (const BoundSource& other : analysis.bound.sources) {
    if (other.connector != source.connector || other.event != source.event) continue;
    if (setting(other, "topic") == setting(source, "topic")) continue;
    if (setting(other, "expect_every").empty() && setting(source, "expect_every").empty()) continue;
    analysis
        .warning(code::connector_parameter_name, source.at,
                 fmt::format("`expect_every` applies to all topics of connector `{}` with `{}` events together",
                             source.connector, source.event))
        .help = "to monitor each topic separately, declare a connector for each";
    return;
  }
}

void check_direction(Analysis& analysis, const ConnectorSymbol& connector, SourceSpan at, bool possible,
                     std::string_view use) {
  if (connector.descriptor == nullptr || possible) return;
  Diagnostic& found =
      analysis.error(code::connector_direction, at,
                     fmt::format("a connector of type {} cannot be used in {}", connector.descriptor->name, use));
  found.labels.push_back({.at = connector.node->type.at, .message = "type declared here"});
  found.help = connector.descriptor->summary;
}

Diagnostic& cannot_enrich(Analysis& analysis, const ConnectorDescriptor& descriptor, SourceSpan at) {
  std::vector<std::string_view> types;
  for (const ConnectorDescriptor* each : analysis.catalog.connectors()) {
    if (each->lookups != nullptr) types.push_back(each->name);
  }
  Diagnostic& found =
      analysis.error(code::connector_cannot_enrich, at,
                     fmt::format("connector type {} does not support `.enrich` lookups", descriptor.name));
  found.help = fmt::format("use a connector type that supports lookups: {}", fmt::join(types, ", "));
  return found;
}

/// Whether lookups are made, by a run or a simulation.
bool is_asked(const Analysis& analysis) { return analysis.options.purpose != Purpose::check && analysis.options.outside.answers == nullptr; }

/// Checks what the type wants for lookups; before a run, also that this installation has it.
std::shared_ptr<const catalog::BoundLookup> lookup_of(Analysis& analysis, const ConnectorDescriptor& descriptor, catalog::ConnectorSettings settings, bool is_complete,
                                                      SourceSpan at, std::optional<SourceSpan> declared_at) {
  const catalog::LookupSupport& support = *descriptor.lookups;
  settings.formats = &analysis.catalog.formats();
  if (const Result<void> fit = is_complete ? support.check(settings) : Result<void>(); !fit.ok()) {
    Diagnostic& found =
        analysis.error(code::connector_unfit_for_lookups, at,
                       fmt::format("connector `{}` has an invalid lookup configuration", settings.connector));
    if (declared_at) found.labels.push_back({.at = *declared_at, .message = "declared here"});
    found.help = fit.error().message();
  } else if (is_asked(analysis)) {
    if (const Result<void> loaded = support.load(); !loaded.ok()) {
      const std::string message = with_default_hint(loaded.error().message(), support.package),
                        fault = without_hint(message);
      analysis
          .error(code::part_not_installed, at,
                 fmt::format("cannot load lookup support for connector type {}: {}", descriptor.name, fault))
          .help = message.substr(fault.size() + hint_marker.size());
    }
  }
  auto lookup = std::make_shared<catalog::BoundLookup>();
  lookup->support = &support;
  lookup->settings = std::move(settings);
  lookup->permissions = analysis.options.outside.permissions;
  lookup->number = analysis.bound.lookups.size();
  lookup->recorded = analysis.options.outside.answers;
  analysis.bound.lookups.push_back(lookup);
  return lookup;
}

struct InlineSettings {
  catalog::ConnectorSettings settings;
  bool is_complete = false;
};

/// Of a connector that is written where it is used: `file("customers.csv")`. None: an error was reported.
std::optional<InlineSettings> inline_settings(Analysis& analysis, const ConnectorDescriptor& descriptor,
                                              const std::vector<vpl::Argument>& arguments, SourceSpan at,
                                              bool is_opened) {
  const std::size_t errors = analysis.errors;
  GivenSettings given(analysis, &descriptor, at, is_opened);
  const std::string_view first = descriptor.parameters.front().name;
  for (const vpl::Argument& argument : arguments) {
    if (argument.name || !argument.value || &argument != arguments.data()) {
      check_parameter(analysis, descriptor, argument, Place::declaration);
      given.add(argument);
    } else if (std::optional<data::Value> value = constant_of(*argument.value);
               value && value->kind() == data::Kind::text) {
      given.set(std::string(first), std::move(*value), argument.value->at);
    } else {
      analysis
          .error(code::not_constant, argument.value->at,
                 fmt::format("invalid value: parameter `{}` must be a constant string", first))
          .help = descriptor.parameters.front().summary;
    }
  }
  given.add_profile();
  std::shared_ptr<const std::string> content = given.resolve_lookup();
  if (analysis.errors > errors) return std::nullopt;
  for (const ConnectorParameter& parameter : descriptor.parameters) {
    if (!parameter.required || given.has(parameter.name) || given.lacks_profile()) continue;
    analysis
        .error(
            code::missing_connector_parameter, at,
            fmt::format("connector of type {} is missing the required parameter `{}`", descriptor.name, parameter.name))
        .help = fmt::format("add `{}: ...`", parameter.name);
  }
  if (analysis.errors > errors) return std::nullopt;
  const bool is_complete = given.is_complete();
  catalog::ConnectorSettings settings{.connector = std::string(descriptor.name),
                                      .type = std::string(descriptor.name),
                                      .parameters = given.take(),
                                      .content = std::move(content)};
  // Messages call it by what it is made of, unless that may be secret.
  if (descriptor.lookups->package.empty()) {
    if (const data::Value* const path = settings.find(first); path != nullptr && path->kind() == data::Kind::text)
      settings.connector = path->as_text();
  }
  return InlineSettings{.settings = std::move(settings), .is_complete = is_complete};
}

}  // namespace

void check_connectors(Analysis& analysis) {
  for (const auto& [name, connector] : analysis.declarations.connectors) {
    if (connector.descriptor == nullptr) {
      std::vector<std::string> types;
      for (const ConnectorDescriptor* each : analysis.catalog.connectors()) types.emplace_back(each->name);
      Diagnostic& found = analysis.warning(code::unknown_connector_type, connector.node->type.at,
                                           fmt::format("unknown connector type `{}`", connector.node->type.text));
      suggest(found, connector.node->type.at, connector.node->type.text, types,
              fmt::format("known types: {}", fmt::join(types, ", ")));
      continue;
    }
    for (const vpl::Argument& argument : connector.node->parameters)
      check_parameter(analysis, *connector.descriptor, argument, Place::declaration);
  }
}

const ConnectorSymbol* find_connector(Analysis& analysis, const std::string& name, SourceSpan at) {
  const auto found = analysis.declarations.connectors.find(name);
  if (found != analysis.declarations.connectors.end()) return &found->second;
  Diagnostic& unknown =
      analysis.error(code::undefined_connector, at, fmt::format("connector `{}` is not declared", name));
  if (analysis.declarations.events.contains(name) || analysis.declarations.streams.contains(name)) {
    unknown.message = fmt::format("`{}` is an event type or stream, not a connector", name);
    return nullptr;
  }
  suggest(unknown, at, name, names_of(analysis.declarations.connectors),
          fmt::format("declare it: connector {} = mqtt(url: \"...\")", name));
  return nullptr;
}

std::shared_ptr<const catalog::BoundLookup> bind_lookup(Analysis& analysis, const ConnectorSymbol& connector, SourceSpan at) {
  if (connector.descriptor == nullptr) {
    if (analysis.options.purpose != Purpose::check) {
      analysis.error(code::connector_cannot_enrich, at,
                     fmt::format("connector type {} does not support `.enrich` lookups", connector.node->type.text));
    }
    return nullptr;
  }
  if (connector.descriptor->lookups == nullptr) {
    cannot_enrich(analysis, *connector.descriptor, at)
        .labels.push_back({.at = connector.node->type.at, .message = "type declared here"});
    return nullptr;
  }
  const std::size_t errors = analysis.errors;
  GivenSettings settings(analysis, connector.descriptor, at, is_asked(analysis));
  for (const vpl::Argument& argument : connector.node->parameters) settings.add(argument);
  settings.add_profile();
  std::shared_ptr<const std::string> content = settings.resolve_lookup();
  if (analysis.errors == errors) check_required(analysis, connector, at, {}, settings);
  if (analysis.errors > errors) return nullptr;
  const bool is_complete = settings.is_complete();
  return lookup_of(analysis, *connector.descriptor,
                   {.connector = connector.node->name.text,
                    .type = std::string(connector.descriptor->name),
                    .parameters = settings.take(),
                    .content = std::move(content)},
                   is_complete, at, connector.node->name.at);
}

std::shared_ptr<const catalog::BoundLookup> bind_lookup(Analysis& analysis, const vpl::CallExpression& made, SourceSpan at) {
  const std::string* const type = bare_name(*made.callee);
  const ConnectorDescriptor* const descriptor = type == nullptr ? nullptr : analysis.catalog.connector(*type);
  if (descriptor == nullptr) {
    analysis.error(code::operator_argument, made.callee->at, "expected a connector as the first argument of `.enrich`")
        .help = "specify a declared connector, or define one inline: file(\"customers.csv\")";
    return nullptr;
  }
  if (descriptor->lookups == nullptr) {
    cannot_enrich(analysis, *descriptor, made.callee->at);
    return nullptr;
  }
  std::optional<InlineSettings> given = inline_settings(analysis, *descriptor, made.arguments, at, is_asked(analysis));
  if (!given) return nullptr;
  return lookup_of(analysis, *descriptor, std::move(given->settings), given->is_complete, at, std::nullopt);
}

std::optional<catalog::ConnectorSettings> bind_table_file(Analysis& analysis, const vpl::FileSource& source,
                                                          SourceSpan at) {
  const ConnectorDescriptor* const descriptor = analysis.catalog.connector("file");
  if (descriptor == nullptr) {
    analysis.not_yet(code::not_run_yet, at, "this build of the engine cannot read tables from files").help =
        "fill the table from events instead";
    return std::nullopt;
  }
  for (const vpl::Argument& argument : source.arguments) {
    if (!argument.name || argument.name->text == "path" || argument.name->text == "sheet") continue;
    analysis
        .error(code::unknown_parameter, argument.name->at,
               fmt::format("the file of a table has no parameter `{}`", argument.name->text))
        .help = "valid parameters: path, sheet; name the key column with `.key(column)`";
    return std::nullopt;
  }
  std::optional<InlineSettings> given =
      inline_settings(analysis, *descriptor, source.arguments, at, analysis.options.purpose != Purpose::check);
  if (!given) return std::nullopt;
  if (given->settings.find("path") == nullptr) {
    analysis.error(code::missing_connector_parameter, at, "missing argument: `file` requires a path").help =
        "write `file(\"hosts.csv\")`";
    return std::nullopt;
  }
  given->settings.formats = &analysis.catalog.formats();
  return std::move(given->settings);
}

void bind_from(Analysis& analysis, std::string_view event, const vpl::Call& from) {
  const vpl::Expression* first =
      from.arguments.empty() || from.arguments[0].name ? nullptr : from.arguments[0].value.get();
  const std::string* name = first == nullptr ? nullptr : bare_name(*first);
  if (name == nullptr) {
    analysis.error(code::operator_argument, from.at, "expected a connector name as the first argument of `.from`")
        .help = "write `T.from(Connector, topic: \"...\")`";
    return;
  }
  const ConnectorSymbol* connector = find_connector(analysis, *name, first->at);
  if (connector == nullptr) return;
  std::vector<const vpl::Argument*> given;
  for (std::size_t i = 1; i < from.arguments.size(); ++i) given.push_back(&from.arguments[i]);
  check_direction(analysis, *connector, first->at, connector->descriptor == nullptr || connector->descriptor->is_source,
                  "`.from`");
  if (connector->descriptor != nullptr) {
    for (const vpl::Argument* argument : given)
      check_parameter(analysis, *connector->descriptor, *argument, Place::from);
  }
  const std::size_t errors = analysis.errors;
  GivenSettings settings = settings_of(analysis, *connector, from.at, given, analysis.options.purpose == Purpose::run);
  if (analysis.errors == errors) check_required(analysis, *connector, first->at, given, settings);
  check_can_open(analysis, *connector, first->at);
  analysis.bound.sources.push_back({.event = std::string(event), .connector = *name, .type = type_of(*connector), .parameters = settings.take(), .at = from.at});
  check_words(analysis, *connector, analysis.bound.sources.back());
  check_expected_interval(analysis, analysis.bound.sources.back());
  check_merge_parameters(analysis, analysis.bound.sources.back());
  check_shared_interval(analysis, analysis.bound.sources.back());
}

bool is_computed(const vpl::Argument& argument) {
  if (!argument.name || argument.name->text != "topic" || !argument.value) return false;
  const auto& node = argument.value->node;
  if (std::holds_alternative<vpl::Member>(node) || std::holds_alternative<vpl::CallExpression>(node) ||
      std::holds_alternative<vpl::FormattedText>(node)) {
    return true;
  }
  if (bare_name(*argument.value) != nullptr) return true;
  const auto* sum = std::get_if<vpl::Binary>(&node);
  return sum != nullptr && sum->op == vpl::BinaryOperator::add;
}

std::size_t bind_sink(Analysis& analysis, const ConnectorSymbol& connector, std::string_view stream, SourceSpan at,
                      std::span<const vpl::Argument* const> arguments, bool for_alerts) {
  check_direction(analysis, connector, at, connector.descriptor == nullptr || connector.descriptor->is_sink, "`.to`");
  if (connector.descriptor != nullptr) {
    for (const vpl::Argument* argument : arguments)
      check_parameter(analysis, *connector.descriptor, *argument, Place::to);
  }
  std::vector<const vpl::Argument*> constants(arguments.begin(), arguments.end());
  std::erase_if(constants, [](const vpl::Argument* argument) { return is_computed(*argument); });
  const std::size_t errors = analysis.errors;
  GivenSettings settings = settings_of(analysis, connector, at, constants, analysis.options.purpose == Purpose::run);
  if (analysis.errors == errors && constants.size() == arguments.size()) name_topic_after_stream(analysis, connector, stream, at, settings);
  if (analysis.errors == errors) check_required(analysis, connector, at, arguments, settings);
  check_can_open(analysis, connector, at);
  const bool has_one_topic = for_alerts || (connector.descriptor != nullptr && connector.descriptor->sinks != nullptr && connector.descriptor->sinks->has_one_topic);
  for (const vpl::Argument* argument : arguments) {
    if (!is_computed(*argument) || !has_one_topic || analysis.options.purpose == Purpose::simulate) continue;
    analysis
        .error(code::not_constant, argument->value->at,
               for_alerts ? "the alert topic cannot depend on the event"
                          : fmt::format("connector type {} does not support a topic that depends on the event",
                                        type_of(connector)))
        .help = "specify the topic as a string literal";
  }
  BoundSink sink{.connector = connector.node->name.text, .type = type_of(connector), .parameters = settings.take(), .at = at, .for_alerts = for_alerts};
  if (analysis.errors == errors) check_settings(analysis, connector, sink);
  analysis.bound.sinks.push_back(std::move(sink));
  return analysis.bound.sinks.size() - 1;
}

void bind_webhook(Analysis& analysis, catalog::BoundArgument& webhook) {
  GivenSettings settings(analysis, analysis.catalog.connector("http"), webhook.at, analysis.options.purpose == Purpose::run);
  settings.set("url", webhook.constant, webhook.at);
  settings.resolve();
  BoundSink sink{.connector = {}, .type = "http", .parameters = settings.take(), .at = webhook.at, .for_alerts = true};
  const std::string_view url = sink.parameters.front().second.as_text();
  if (url.starts_with("http://") || url.starts_with("https://")) sink.connector = host_of(url);
  else if (url.starts_with("${")) sink.connector = "webhook";  // it is looked up when the program runs
  else return;
  webhook.bare_name = sink.connector;
  webhook.sink = analysis.bound.sinks.size();
  analysis.bound.sinks.push_back(std::move(sink));
}

}  // namespace varpulis::sema
