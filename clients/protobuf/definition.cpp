// The entry point: writes the descriptors of a schema as the JSON that src/formats/protobuf/types.h describes.
#include <bit>
#include <unordered_map>

#include <google/protobuf/stubs/logging.h>
#include <nlohmann/json.hpp>

#include "base/base64.h"
#include "clients/protobuf/proto_files.h"

namespace varpulis::clients::protobuf {
namespace {

using Field = pb::FieldDescriptor;
using Json = nlohmann::json;

template <typename Item>
Json json_array(int count, const Item& item) {
  Json json = Json::array();
  for (int i = 0; i < count; ++i) json.push_back(item(i));
  return json;
}

/// A string, or the bits of a number. Those of a float are of a double.
Json default_of(const Field& field) {
  switch (field.cpp_type()) {
    case Field::CPPTYPE_INT32: return field.default_value_int32();
    case Field::CPPTYPE_INT64: return field.default_value_int64();
    case Field::CPPTYPE_UINT32: return field.default_value_uint32();
    case Field::CPPTYPE_UINT64: return static_cast<std::int64_t>(field.default_value_uint64());
    case Field::CPPTYPE_DOUBLE: return std::bit_cast<std::int64_t>(field.default_value_double());
    case Field::CPPTYPE_FLOAT: return std::bit_cast<std::int64_t>(static_cast<double>(field.default_value_float()));
    case Field::CPPTYPE_BOOL: return field.default_value_bool() ? 1 : 0;
    case Field::CPPTYPE_ENUM: return field.default_value_enum()->name();
    default: break;
  }
  const std::string& text = field.default_value_string();
  return field.type() == Field::TYPE_BYTES ? to_base64(text) : text;
}

/// Numbers descriptors in the order of their first use.
template <typename Descriptor>
struct Numbering {
  std::size_t index_of(const Descriptor* descriptor) {
    const auto [entry, is_new] = indexes.try_emplace(descriptor, all.size());
    if (is_new) all.push_back(descriptor);
    return entry->second;
  }
  std::vector<const Descriptor*> all;
  std::unordered_map<const Descriptor*, std::size_t> indexes;
};

class DefinitionWriter {
 public:
  std::string write(const pb::Descriptor& main) {
    std::vector<int> path;
    for (const pb::Descriptor* type = &main; type != nullptr; type = type->containing_type())
      path.insert(path.begin(), type->index());
    Json json;
    json["path"] = path;
    json["top"] = json_array(main.file()->message_type_count(),
                             [&](int i) { return messages_.index_of(main.file()->message_type(i)); });
    // Writing a message numbers those that it uses.
    for (Json& written = json["messages"]; written.size() < messages_.all.size();)
      written.push_back(message_json(*messages_.all[written.size()]));
    for (const pb::EnumDescriptor* const type : enums_.all)
      json["enums"].emplace_back()["values"] =
          json_array(type->value_count(), [type](int i) { return named_json(*type->value(i)); });
    return json.dump(-1, ' ', false, Json::error_handler_t::replace);
  }

 private:
  static Json named_json(const auto& part) { return {{"name", part.name()}, {"number", part.number()}}; }

  Json field_json(const Field& field) {
    Json json = named_json(field);
    json["type"] = static_cast<int>(field.type());
    if (field.is_repeated()) json["repeated"] = true;
    if (field.is_map()) json["map"] = true;
    if (field.is_packed()) json["packed"] = true;
    if (field.is_required()) json["required"] = true;
    if (field.message_type() != nullptr) json["message"] = messages_.index_of(field.message_type());
    if (field.enum_type() != nullptr) json["enum"] = enums_.index_of(field.enum_type());
    const bool has_default =
        !field.has_presence() || field.has_default_value() || field.containing_type()->options().map_entry();
    if (const pb::OneofDescriptor* const oneof = field.real_containing_oneof()) json["oneof"] = oneof->index();
    else if (has_default && !field.is_repeated() && field.message_type() == nullptr)
      json["default"] = default_of(field);
    return json;
  }

  Json message_json(const pb::Descriptor& type) {
    Json json;
    json["name"] = type.full_name();
    json["nested"] =
        json_array(type.nested_type_count(), [&](int i) { return messages_.index_of(type.nested_type(i)); });
    json["fields"] = json_array(type.field_count(), [&](int i) { return field_json(*type.field(i)); });
    return json;
  }

  Numbering<pb::Descriptor> messages_;
  Numbering<pb::EnumDescriptor> enums_;
};

}  // namespace
}  // namespace varpulis::clients::protobuf

bool varpulis_protobuf_1(varpulis_text name, varpulis_text text, varpulis_text message,
                         const varpulis_protobuf_host* host) {
  namespace plugin = varpulis::clients::protobuf;
  const auto finish = [host](bool is_valid, const std::string& result) {
    host->take_result(host->to, result.data(), result.size());
    return is_valid;
  };
  try {
    const google::protobuf::LogSilencer silencer;
    plugin::ProtoFiles files(*host);
    const auto* const main = files.load({name.data, name.size}, {text.data, text.size}, {message.data, message.size});
    if (main == nullptr) return finish(false, files.error());
    files.report(*main->file());
    return finish(true, plugin::DefinitionWriter().write(*main));
  } catch (const std::exception& failure) { return finish(false, failure.what()); }
}
