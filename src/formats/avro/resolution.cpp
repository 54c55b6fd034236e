#include "formats/avro/resolution.h"

#include <unordered_set>

#include "formats/avro/decoder.h"
#include "formats/avro/encoder.h"
#include "formats/shared/schema/document.h"

namespace varpulis::avro {
namespace {

bool is_promotable(const Type& writer, const Type& reader) {
  if (writer.kind == Kind::bytes) return writer.logical == Logical::none && reader.kind == Kind::string;
  if (writer.kind == Kind::string) return reader.kind == Kind::bytes && reader.logical == Logical::none;
  return (writer.kind == Kind::int32 || writer.kind == Kind::int64) && writer.logical == Logical::none &&
         (reader.kind == Kind::float32 || reader.kind == Kind::float64);
}

std::string_view short_name(std::string_view name) { return name.substr(name.rfind('.') + 1); }
std::string_view short_name(const Type& type) { return short_name(type.name); }

bool is_renamed_to(const Type& writer, const Type& reader) {
  const auto names_writer = [&](std::string_view alias) { return short_name(alias) == short_name(writer); };
  return writer.kind == reader.kind && std::ranges::any_of(reader.aliases, names_writer);
}

/// The branch of the reader that corresponds to a type of the writer, or null.
const Type* matching_branch(const Type& writer, const Type& reader) {
  const Type* converted = nullptr;
  for (const Type* const branch : reader.children) {
    if (short_name(*branch) == short_name(writer) || (writer.kind == Kind::int32 && branch->kind == Kind::int64))
      return branch;
    if (is_promotable(writer, *branch) || is_renamed_to(writer, *branch)) converted = branch;
  }
  return converted;
}

class Resolver {
 public:
  explicit Resolver(Types& types) : types_(types) {}

  /// Iterative, because named types can form chains of any length.
  Result<void> run(Type& writer, const Type& reader) {
    for (open_.emplace_back(&writer, &reader); !open_.empty(); open_.pop_front()) {
      const auto [from, to] = open_.front();
      if (from->kind == Kind::choice) {
        for (Type* const branch : from->children) {
          if (branch->kind != Kind::record || to->kind != Kind::record || short_name(*branch) == short_name(*to) ||
              is_renamed_to(*branch, *to))
            open_.emplace_back(branch, to);
        }
        continue;
      }
      const Type* const match = to->kind == Kind::choice ? matching_branch(*from, *to) : to;
      if (match != nullptr && done_.insert(from).second) VARPULIS_CHECK(apply(*from, *match));
    }
    return {};
  }

 private:
  Result<void> apply(Type& writer, const Type& reader) {
    if (is_promotable(writer, reader)) {
      if (writer.kind == Kind::string) writer.kind = Kind::bytes;
      else writer.logical = Logical::promoted;
    }
    if (writer.kind != reader.kind) return {};
    if (writer.kind == Kind::array || writer.kind == Kind::map)
      open_.emplace_back(writer.children.front(), reader.children.front());
    if (writer.kind == Kind::enumeration && reader.value.kind() == data::Kind::text) {
      const std::unordered_set<std::string_view> known(reader.labels.begin(), reader.labels.end());
      for (std::string& symbol : writer.labels) {
        if (!known.contains(symbol)) symbol = reader.value.as_text();
      }
    }
    for (std::size_t i = 0; i < reader.declarations.size(); ++i) VARPULIS_CHECK(apply_field(writer, reader, i));
    return {};
  }

  Result<void> apply_field(Type& writer, const Type& reader, std::size_t index) {
    const std::string& name = reader.labels[index];
    auto found = std::ranges::find(writer.labels, name);
    for (const data::Value& alias : schema::items_at(reader.declarations[index], "aliases")) {
      if (found == writer.labels.end() && alias.kind() == data::Kind::text)
        found = std::ranges::find(writer.labels, alias.as_text());
    }
    if (found == writer.labels.end()) return add_default(writer, reader, index);
    *found = name;
    open_.emplace_back(writer.children[static_cast<std::size_t>(found - writer.labels.begin())],
                       reader.children[index]);
    return {};
  }

  /// Encoding and decoding the default applies its logical type.
  Result<void> add_default(Type& writer, const Type& reader, std::size_t index) {
    const std::string& name = reader.labels[index];
    const data::Value& value = schema::member_of(reader.declarations[index], "default");
    if (value.is_missing())
      return Error(ErrorCode::invalid_data,
                   fmt::format("the writer's schema lacks the field `{}`, which has no default in `schema`", name));
    const std::size_t begin = defaults_.size();
    VARPULIS_CHECK(encoder_.write(*reader.children[index], value, {.field = name, .is_default = true}));
    schema::Cursor from(std::string_view(defaults_).substr(begin));
    schema::Cell cell;
    decode_value(*reader.children[index], from, cell, 1);
    if (from.error != nullptr) return invalid_schema(fmt::format("the default of `{}`: {}", name, from.error));
    Type* const constant = types_.add(Kind::constant, "default");
    constant->value = cell.to_value();
    constant->cost = from.cost + defaults_.size() - begin;
    writer.add_field(name, constant, {});
    return {};
  }

  Types& types_;
  std::deque<std::pair<Type*, const Type*>> open_;
  std::unordered_set<const Type*> done_;
  std::string defaults_;
  Encoder encoder_{defaults_};
};

}  // namespace

Result<void> resolve(Types& types, Type& writer, const Type& reader) { return Resolver(types).run(writer, reader); }

}  // namespace varpulis::avro
