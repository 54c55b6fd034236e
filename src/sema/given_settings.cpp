#include "sema/given_settings.h"

#include <charconv>

#include "base/edit_distance.h"
#include "base/hinted_message.h"
#include "catalog/secret.h"
#include "data/text.h"
#include "vpl/literals.h"

namespace varpulis::sema {
namespace {

using catalog::ConnectorParameter;
using catalog::ParameterKind;

/// The hint of `cause`, or `fallback` if it has none.
std::string hint_or(const Error& cause, std::string_view fallback) {
  const std::string message = with_default_hint(cause.message(), fallback);
  return message.substr(message.find(hint_marker) + hint_marker.size());
}

constexpr std::string_view profile_parameter = "profile";  // of every type that has secrets

/// What a profile says, which has texts only; none: it is no such value.
std::optional<data::Value> read(ParameterKind kind, const std::string& text) {
  const auto number = [&]<typename T>(T value) {
    const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), value);
    return error == std::errc() && end == text.data() + text.size() ? std::optional(value) : std::nullopt;
  };
  switch (kind) {
    case ParameterKind::integer:
      if (const auto value = number(std::int64_t())) return data::Value::integer(*value);
      return std::nullopt;
    case ParameterKind::number:
      if (const auto value = number(double())) return data::Value::real(*value);
      return std::nullopt;
    case ParameterKind::duration:
      if (const auto value = vpl::duration_value(text)) return data::Value::duration(*value);
      return std::nullopt;
    case ParameterKind::boolean:
      if (text != "true" && text != "false") return std::nullopt;
      return data::Value::boolean(text == "true");
    default: return data::Value::text(text);
  }
}

}  // namespace

std::optional<data::Value> constant_of(const vpl::Expression& expression) {
  using data::Value;
  if (const auto* text = std::get_if<vpl::TextLiteral>(&expression.node)) return Value::text(text->value);
  if (const auto* name = std::get_if<vpl::NameExpression>(&expression.node)) return Value::text(name->name);
  if (const auto* integer = std::get_if<vpl::IntegerLiteral>(&expression.node)) return Value::integer(integer->value);
  if (const auto* real = std::get_if<vpl::FloatLiteral>(&expression.node)) return Value::real(real->value);
  if (const auto* boolean = std::get_if<vpl::BoolLiteral>(&expression.node)) return Value::boolean(boolean->value);
  if (const auto* duration = std::get_if<vpl::DurationLiteral>(&expression.node)) return Value::duration(duration->ns);
  if (std::holds_alternative<vpl::NullLiteral>(expression.node)) return Value::null();
  if (const auto* list = std::get_if<vpl::ArrayLiteral>(&expression.node)) {
    data::Array elements;
    for (const vpl::Expression& element : list->elements) {
      std::optional<Value> value = constant_of(element);
      if (!value) return std::nullopt;
      elements.push_back(std::move(*value));
    }
    return Value::array(std::move(elements));
  }
  if (const auto* map = std::get_if<vpl::MapLiteral>(&expression.node)) {
    data::Map entries;
    for (const vpl::MapEntry& entry : map->entries) {
      std::optional<Value> value = constant_of(entry.value);
      if (!value) return std::nullopt;
      entries.set(entry.key.text, std::move(*value));
    }
    return Value::map(std::move(entries));
  }
  if (const auto* minus = std::get_if<vpl::Unary>(&expression.node);
      minus != nullptr && minus->op == vpl::UnaryOperator::negate) {
    const std::optional<Value> operand = constant_of(*minus->operand);
    if (operand && operand->kind() == data::Kind::integer) return Value::integer(-operand->as_integer());
    if (operand && operand->kind() == data::Kind::real) return Value::real(-operand->as_real());
  }
  if (const auto* sum = std::get_if<vpl::Binary>(&expression.node);
      sum != nullptr && sum->op == vpl::BinaryOperator::add) {
    const std::optional<Value> left = constant_of(*sum->left);
    const std::optional<Value> right = constant_of(*sum->right);
    if (left && right && left->kind() == data::Kind::text && right->kind() == data::Kind::text) {
      return Value::text(std::string(left->as_text()) + std::string(right->as_text()));
    }
  }
  return std::nullopt;
}

std::string_view described(ParameterKind kind) {
  switch (kind) {
    case ParameterKind::integer: return "an int";
    case ParameterKind::number: return "a number";
    case ParameterKind::boolean: return "`true` or `false`";
    case ParameterKind::duration: return "a duration";
    case ParameterKind::text: return "a string";
    case ParameterKind::names: return "a string or an array of strings";
    default: return "a value";
  }
}

void GivenSettings::add(const vpl::Argument& argument) {
  if (!argument.name || !argument.value) return;
  std::optional<data::Value> value = constant_of(*argument.value);
  if (value) set(argument.name->text, std::move(*value), argument.value->at);
}

void GivenSettings::set(const std::string& name, data::Value value, SourceSpan at) {
  places_[name] = at;
  const auto known = std::ranges::find(parameters_, name, &Parameters::value_type::first);
  if (known == parameters_.end()) parameters_.emplace_back(name, std::move(value));
  else known->second = std::move(value);
}

void GivenSettings::add_profile() {
  const auto given = std::ranges::find(parameters_, profile_parameter, &Parameters::value_type::first);
  if (given == parameters_.end()) return;
  const std::string name = data::display(given->second);
  const SourceSpan at = places_[given->first];
  parameters_.erase(given);
  lacks_profile_ = !is_opened_ || !outside_.profile;
  if (lacks_profile_) return;
  const Result<CredentialProfile> profile = outside_.profile(name);
  if (!profile) {
    analysis_
        .error(code::credential_profile, at,
               fmt::format("cannot load credentials profile `{}`: {}", name, without_hint(profile.error().message())))
        .help = hint_or(profile.error(),
                        profile.error().code() == ErrorCode::permission_denied
                            ? "remove `profile` and set the credentials as parameters of the connector, or ask the "
                              "administrator for access"
                            : "define the profile in a valid credentials file, and pass that file with `--credentials` "
                              "or VARPULIS_CREDENTIALS");
    return;
  }
  if (type_ == nullptr) return;
  if (!profile->connector_type.empty() && analysis_.catalog.connector(profile->connector_type) != type_) {
    analysis_
        .error(code::profile_type, at,
               fmt::format("profile `{}` is for connector type {}, but this connector has type {}", name,
                           profile->connector_type, type_->name))
        .help = "use another profile, or correct its `connector_type`";
    return;
  }
  for (const auto& [property, text] : profile->properties) add_property(name, property, text, at);
}

std::shared_ptr<const std::string> GivenSettings::resolve_lookup() {
  auto path = std::ranges::find(parameters_, "path", &Parameters::value_type::first);
  if (path == parameters_.end()) path = std::ranges::find(parameters_, "url", &Parameters::value_type::first);
  if (type_ != nullptr && type_->name == "file" && path != parameters_.end() &&
      path->second.kind() == data::Kind::text) {
    const std::string_view written = path->second.as_text();
    analysis_.bound.files.push_back({.path = std::string(written), .at = at_});
    if (auto content = outside_.attached_file ? outside_.attached_file(written) : nullptr) return content;
  }
  resolve();
  return nullptr;
}

void GivenSettings::resolve() {
  for (auto& [name, value] : parameters_) {
    if (value.kind() != data::Kind::text) continue;
    if (value.as_text().find("${") != std::string_view::npos) value = data::Value::text(resolved(name, std::string(value.as_text())));
    if (!outside_.keep_secret || !is_opened_) continue;
    const std::string_view text = value.as_text();
    for (const catalog::SecretPart& part : catalog::secret_parts(type_, name, text)) outside_.keep_secret(text.substr(part.begin, part.end - part.begin));
  }
  if (outside_.file && type_ != nullptr) place_files();
}

bool GivenSettings::has(std::string_view name) const { return std::ranges::find(parameters_, name, &Parameters::value_type::first) != parameters_.end(); }

/// Of a program that may not use every file.
void GivenSettings::place_files() {
  // The connector could read an unchecked parameter when it is opened.
  std::erase_if(parameters_, [&](const auto& given) { return std::ranges::find(type_->parameters, given.first, &ConnectorParameter::name) == type_->parameters.end(); });
  bool has_file = false, takes_file = false;
  for (const ConnectorParameter& parameter : type_->parameters) {
    if (parameter.with_files == nullptr) continue;
    takes_file = true;
    const auto given = std::ranges::find(parameters_, parameter.name, &Parameters::value_type::first);
    if (given == parameters_.end()) continue;
    has_file = true;
    const Result<std::string> placed = given->second.kind() == data::Kind::text
                                           ? parameter.with_files(given->second.as_text(), outside_.file)
                                           : Error(ErrorCode::invalid_argument, "specify the path as a string");
    if (placed) given->second = data::Value::text(*placed);
    else refuse_file(parameter.name, places_[given->first], placed.error());
  }
  // What the type would write to of itself is in the folder in which the process was started.
  if (type_->local && takes_file && !has_file) refuse_file(type_->parameters.front().name, at_, Error(ErrorCode::invalid_argument, fmt::format("add `{}: \"...\"`", type_->parameters.front().name)));
}

void GivenSettings::refuse_file(std::string_view parameter, SourceSpan at, const Error& why) {
  analysis_.error(code::file_not_allowed, at, fmt::format("`{}` of a connector of type {} does not name a file that this program may use", parameter, type_->name)).help = why.message();
}

void GivenSettings::add_property(const std::string& profile, const std::string& name, const std::string& text, SourceSpan at) {
  const auto known = std::ranges::find(type_->parameters, name, &ConnectorParameter::name);
  if (known == type_->parameters.end()) {
    std::vector<std::string> names;
    for (const ConnectorParameter& each : type_->parameters) names.emplace_back(each.name);
    const auto near = nearest_name(name, names);
    analysis_
        .warning(code::profile_property, at,
                 fmt::format("profile `{}` sets `{}`, which is not a parameter of connector type {}", profile, name,
                             type_->name))
        .help =
        near ? fmt::format("did you mean `{}`?", *near) : fmt::format("valid parameters: {}", fmt::join(names, ", "));
  }
  std::optional<data::Value> value = known == type_->parameters.end() ? data::Value::text(text) : read(known->kind, text);
  if (!value) {
    analysis_
        .error(
            code::profile_value, at,
            fmt::format("invalid value for `{}` in profile `{}`: expected {}", name, profile, described(known->kind)))
        .help = known->summary;
    return;
  }
  set(name, std::move(*value), at);
}

std::string GivenSettings::resolved(const std::string& name, std::string text) {
  for (std::size_t begin = text.find("${"); begin != std::string::npos; begin = text.find("${", begin)) {
    const std::size_t end = text.find('}', begin);
    const std::string reference = text.substr(begin + 2, end == std::string::npos ? 0 : end - begin - 2);
    if (!reference.starts_with("env:") && !reference.starts_with("file:")) {
      begin += 2;
      continue;
    }
    if (!is_opened_ || !outside_.credential) {
      has_references_ = true;
      return text;
    }
    const Result<std::string> credential = outside_.credential(reference);
    if (!credential) {
      const auto place = places_.find(name);
      analysis_
          .error(code::credential, place == places_.end() ? at_ : place->second,
                 fmt::format("parameter `{}` refers to `${{{}}}`, which cannot be resolved: {}", name, reference,
                             without_hint(credential.error().message())))
          .help = hint_or(credential.error(), reference.starts_with("env:")
                                                  ? "set the environment variable before starting varpulis"
                                                  : "store the secret in that file and make it readable only "
                                                    "by the user that runs varpulis");
      return text;
    }
    text.replace(begin, end + 1 - begin, *credential);
    begin += credential->size();
  }
  return text;
}

}  // namespace varpulis::sema
