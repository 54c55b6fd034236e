// The entry point: writes the descriptors of a schema as the JSON that src/protobuf/types.h describes.
#include <bit>
#include <unordered_map>

#include <google/protobuf/stubs/logging.h>

#include "base/base64.h"
#include "base/json_text.h"
#include "clients/protobuf/proto_files.h"

namespace varpulis::clients::protobuf {
namespace {

using Field = pb::FieldDescriptor;

std::string json_string(const std::string& text) {
  std::string json;
  append_json_text(json, text, {.replaces_malformed = true});
  return json;
}

template <typename Item>
std::string json_array(int count, const Item& item) {
  std::string json = "[";
  for (int i = 0; i < count; ++i) json.append(i > 0 ? "," : "").append(item(i));
  return json + "]";
}

/// A string, or the bits of a number. Those of a float are of a double.
std::string default_of(const Field& field) {
  switch (field.cpp_type()) {
    case Field::CPPTYPE_INT32: return std::to_string(field.default_value_int32());
    case Field::CPPTYPE_INT64: return std::to_string(field.default_value_int64());
    case Field::CPPTYPE_UINT32: return std::to_string(field.default_value_uint32());
    case Field::CPPTYPE_UINT64: return std::to_string(static_cast<std::int64_t>(field.default_value_uint64()));
    case Field::CPPTYPE_DOUBLE: return std::to_string(std::bit_cast<std::int64_t>(field.default_value_double()));
    case Field::CPPTYPE_FLOAT:
      return std::to_string(std::bit_cast<std::int64_t>(static_cast<double>(field.default_value_float())));
    case Field::CPPTYPE_BOOL: return field.default_value_bool() ? "1" : "0";
    case Field::CPPTYPE_ENUM: return json_string(field.default_value_enum()->name());
    default: break;
  }
  const std::string& text = field.default_value_string();
  return json_string(field.type() == Field::TYPE_BYTES ? to_base64(text) : text);
}

/// Numbers descriptors in the order of their first use.
template <typename Descriptor>
struct Numbering {
  std::string index_of(const Descriptor* descriptor) {
    const auto [entry, is_new] = indexes.try_emplace(descriptor, all.size());
    if (is_new) all.push_back(descriptor);
    return std::to_string(entry->second);
  }
  std::vector<const Descriptor*> all;
  std::unordered_map<const Descriptor*, std::size_t> indexes;
};

class DefinitionWriter {
 public:
  std::string write(const pb::Descriptor& main) {
    std::string path;
    for (const pb::Descriptor* type = &main; type != nullptr; type = type->containing_type())
      path.insert(0, std::to_string(type->index()) + (path.empty() ? "" : ","));
    std::string json = R"({"path":[)" + path + R"(],"top":)";
    json += json_array(main.file()->message_type_count(),
                       [&](int i) { return messages_.index_of(main.file()->message_type(i)); });
    json += R"(,"messages":[)";
    for (std::size_t i = 0; i < messages_.all.size(); ++i)
      json.append(i > 0 ? "," : "").append(message_json(*messages_.all[i]));
    json += R"(],"enums":[)";
    for (const pb::EnumDescriptor* const type : enums_.all) {
      json.append(json.ends_with('[') ? "" : ",").append(R"({"values":)");
      json += json_array(type->value_count(), [type](int i) { return named_json(*type->value(i)) + "}"; }) + "}";
    }
    return json + "]}";
  }

 private:
  static std::string named_json(const auto& part) {
    return R"({"name":)" + json_string(part.name()) + R"(,"number":)" + std::to_string(part.number());
  }

  std::string field_json(const Field& field) {
    std::string json = named_json(field) + R"(,"type":)" + std::to_string(field.type());
    if (field.is_repeated()) json += R"(,"repeated":true)";
    if (field.is_map()) json += R"(,"map":true)";
    if (field.is_packed()) json += R"(,"packed":true)";
    if (field.is_required()) json += R"(,"required":true)";
    if (field.message_type() != nullptr) json += R"(,"message":)" + messages_.index_of(field.message_type());
    if (field.enum_type() != nullptr) json += R"(,"enum":)" + enums_.index_of(field.enum_type());
    const bool has_default =
        !field.has_presence() || field.has_default_value() || field.containing_type()->options().map_entry();
    if (const pb::OneofDescriptor* const oneof = field.real_containing_oneof())
      json += R"(,"oneof":)" + std::to_string(oneof->index());
    else if (has_default && !field.is_repeated() && field.message_type() == nullptr)
      json += R"(,"default":)" + default_of(field);
    return json + "}";
  }

  std::string message_json(const pb::Descriptor& type) {
    std::string json = R"({"name":)" + json_string(type.full_name()) + R"(,"nested":)";
    json += json_array(type.nested_type_count(), [&](int i) { return messages_.index_of(type.nested_type(i)); });
    json += R"(,"fields":)" + json_array(type.field_count(), [&](int i) { return field_json(*type.field(i)); });
    return json + "}";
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
