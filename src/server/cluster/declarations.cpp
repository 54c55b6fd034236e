#include "server/cluster/declarations.h"

#include <set>

#include <nlohmann/json.hpp>

#include "base/split.h"
#include "catalog/secret.h"
#include "codec/bad_record.h"
#include "server/cluster/json_members.h"
#include "sql/translate.h"
#include "vpl/literals.h"

namespace varpulis::server {
namespace {

/// With `append_pipeline` each pipeline has a `client_id` of its own, without which a broker lets in only one of them.
constexpr std::string_view id_mode = "client_id_mode";

bool is_name_letter(char c) {
  return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '_';
}
bool is_plain_name(std::string_view name) {
  return !name.empty() && std::ranges::all_of(name, is_name_letter) && (name.front() < '0' || name.front() > '9');
}

/// The names that follow `word`, with or without blanks between.
void add_names_behind(std::string_view source, std::string_view word, std::set<std::string_view>& names) {
  for (std::size_t at = source.find(word); at != std::string_view::npos; at = source.find(word, at + 1)) {
    const std::string_view rest =
        source.substr(std::min(source.find_first_not_of(" \t\r\n", at + word.size()), source.size()));
    names.emplace(rest.begin(), std::ranges::find_if_not(rest, is_name_letter));
  }
}

std::set<std::string_view> declared_in(std::string_view source) {
  constexpr std::string_view keyword = "connector ";
  std::set<std::string_view> names;
  for (std::string_view line : split_at(source, '\n')) {
    line.remove_prefix(std::min(line.find_first_not_of(" \t"), line.size()));
    if (line.starts_with(keyword)) add_names_behind(line, keyword, names);
  }
  return names;
}

/// All values are texts in the directory; the language has numbers, durations and truth without quotes.
bool stands_bare(const catalog::ConnectorDescriptor* type, const std::string& name, std::string_view value) {
  const auto is_part = [](char c) { return is_name_letter(c) || c == '.'; };
  const bool looks_bare =
      value == "true" || value == "false" ||
      (!value.empty() && value.front() >= '0' && value.front() <= '9' && std::ranges::all_of(value, is_part));
  if (!looks_bare || type == nullptr) return false;
  const auto parameter = std::ranges::find(type->parameters, name, &catalog::ConnectorParameter::name);
  return parameter != type->parameters.end() && parameter->kind != catalog::ParameterKind::text &&
         parameter->kind != catalog::ParameterKind::names;
}

}  // namespace

std::string declaration_of(const tenancy::Connector& connector, std::string_view pipeline,
                           const catalog::Catalog& catalog) {
  const catalog::ConnectorDescriptor* const type = catalog.connector(connector.type);
  Json parameters = json_in(connector.parameters);
  if (text_member(parameters, id_mode) == "append_pipeline")
    parameters["client_id"] = fmt::format(
        "{}-{}", parameters.contains("client_id") ? text_member(parameters, "client_id") : connector.name, pipeline);
  std::vector<std::string> arguments;
  for (const auto& [name, given] : parameters.items()) {
    const std::string value = text_member(parameters, name);
    if (name != id_mode)
      arguments.push_back(fmt::format("{}: {}", name, stands_bare(type, name, value) ? value : vpl::quoted(value)));
  }
  return fmt::format("connector {} = {}({})", connector.name, connector.type, fmt::join(arguments, ", "));
}

Result<void> check_declaration(const tenancy::Connector& connector, const catalog::Catalog& catalog) {
  const auto wrong = [](std::string why) { return Error(ErrorCode::invalid_argument, std::move(why)); };
  if (!is_plain_name(connector.name))
    return wrong(
        fmt::format("invalid connector name `{}`. Hint: use letters, digits and `_`, and do not start with a digit",
                    codec::excerpt(connector.name)));
  const catalog::ConnectorDescriptor* const type = catalog.connector(connector.type);
  if (type == nullptr)
    return wrong(
        fmt::format("unknown connector type `{}`. Hint: `varpulis connector list` shows the types", connector.type));
  const Json parameters = json_in(connector.parameters);
  if (!parameters.is_object())
    return wrong(fmt::format("`params` must be an object with string values, got {}", parameters.type_name()));
  for (const auto& [name, given] : parameters.items()) {
    if (!is_plain_name(name) || !given.is_string())
      return wrong(
          fmt::format("invalid entry `{}` in `params`. Hint: names must be identifiers (letters, digits and `_`), and "
                      "values must be strings",
                      name));
    if (!catalog::secret_parts(type, name, text_member(parameters, name)).empty())
      return wrong(
          fmt::format("parameter `{}` contains a secret, which the metadata store does not accept. Hint: put the "
                      "secret in the --credentials file "
                      "on each node, and refer to it with `profile`",
                      name));
  }
  if (const std::string mode = text_member(parameters, id_mode);
      !mode.empty() && mode != "append_pipeline" && mode != "static")
    return wrong(fmt::format("`client_id_mode` must be `append_pipeline` or `static`, got `{}`", codec::excerpt(mode)));
  // A program may leave these out, for the broker on its own machine; in a cluster that would be another one at each.
  constexpr std::array<std::pair<std::string_view, std::string_view>, 4> addresses{
      {{"mqtt", "host"}, {"kafka", "brokers"}, {"nats", "servers"}, {"http", "url"}}};
  for (const auto& [kind, address] : addresses) {
    if (type->name == kind && !parameters.contains(address) && !parameters.contains("url") &&
        !parameters.contains("profile"))
      return wrong(fmt::format("the {} connector is missing the required parameter `{}`", kind, address));
  }
  return {};
}

DeclaredSource with_declarations(const std::string& source, std::string_view pipeline,
                                 const std::vector<std::shared_ptr<const tenancy::Connector>>& connectors,
                                 const catalog::Catalog& catalog) {
  if (sql::is_sql(source)) return {.text = source};
  std::set<std::string_view> used;
  for (const std::string_view word : {".from(", ".to(", ".enrich("}) add_names_behind(source, word, used);
  const std::set<std::string_view> declared = declared_in(source);
  DeclaredSource whole;
  for (const auto& connector : connectors) {
    if (!used.contains(connector->name) || declared.contains(connector->name)) continue;
    whole.text += declaration_of(*connector, pipeline, catalog) + "\n";
    ++whole.added_lines;
  }
  whole.text += source;
  return whole;
}

}  // namespace varpulis::server
