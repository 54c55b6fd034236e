#include "clients/protobuf/proto_files.h"

#include <google/protobuf/compiler/parser.h>
#include <google/protobuf/io/tokenizer.h>
#include <google/protobuf/io/zero_copy_stream_impl_lite.h>

#include "base/base64.h"

namespace varpulis::clients::protobuf {
namespace {

constexpr int files_max = 100, braces_max = 32;

/// Serializers do not register these, because Confluent's registry has them built in.
constexpr std::pair<std::string_view, const char*> implied_files[] = {
    {"confluent/meta.proto", R"(package confluent; import "google/protobuf/descriptor.proto";
       message Meta { string doc = 1; map<string, string> params = 2; repeated string tags = 3; }
       extend google.protobuf.FileOptions { Meta file_meta = 1088; }
       extend google.protobuf.MessageOptions { Meta message_meta = 1088; }
       extend google.protobuf.FieldOptions { Meta field_meta = 1088; }
       extend google.protobuf.EnumOptions { Meta enum_meta = 1088; }
       extend google.protobuf.EnumValueOptions { Meta enum_value_meta = 1088; })"},
    {"confluent/type/decimal.proto",
     "package confluent.type; message Decimal { bytes value = 1; uint32 precision = 2; int32 scale = 3; }"},
    {"google/type/date.proto", "package google.type; message Date { int32 year = 1; int32 month = 2; int32 day = 3; }"},
    {"google/type/timeofday.proto",
     "package google.type; message TimeOfDay { int32 hours = 1; int32 minutes = 2; int32 seconds = 3; int32 nanos = 4; "
     "}"},
    {"google/type/money.proto",
     "package google.type; message Money { string currency_code = 1; int64 units = 2; int32 nanos = 3; }"},
    {"google/type/latlng.proto", "package google.type; message LatLng { double latitude = 1; double longitude = 2; }"}};

struct FirstError final : pb::io::ErrorCollector, pb::DescriptorPool::ErrorCollector {
  void AddError(int line, int /*column*/, const std::string& message) override {
    keep("line " + std::to_string(line + 1) + ": " + message);
  }
  void AddError(const std::string& /*file*/, const std::string& element, const pb::Message* /*descriptor*/,
                ErrorLocation /*location*/, const std::string& message) override {
    keep(element + ": " + message);
  }
  void keep(const std::string& message) {
    if (text.empty()) text = message.substr(0, message.find_last_not_of('.') + 1);
  }
  std::string text;
};

/// The library's parsers of messages and of options recurse without a limit.
bool is_too_deep(const std::string& text) {
  pb::io::ArrayInputStream input(text.data(), static_cast<int>(text.size()));
  FirstError ignored;  // the parser reports it
  pb::io::Tokenizer tokens(&input, &ignored);
  int braces = 0, angles = 0;
  while (braces + angles <= braces_max && tokens.Next()) {
    const std::string& token = tokens.current().text;
    if (token == "{") ++braces;
    else if (token == "<") ++angles;
    else if (token == "}" && braces > 0) --braces;
    else if (token == ">" && angles > 0) --angles;
  }
  return braces + angles > braces_max;
}

/// Whether a serialized descriptor has options in source form, which is_too_deep() has not seen.
bool has_source_options(const pb::FileDescriptorProto& proto) {
  return proto.DebugString().find(" aggregate_value: ") != std::string::npos;
}

varpulis_text abi_text(const std::string& text) { return {text.data(), text.size()}; }

}  // namespace

bool ProtoFiles::parse(const std::string& name, const std::string& text, pb::FileDescriptorProto& proto) {
  FirstError errors;
  if (const std::optional<std::string> bytes = from_base64(text)) {
    if (!proto.ParseFromString(*bytes) || has_source_options(proto))
      errors.keep("the text is neither source nor a compiled descriptor");
    sources_[name].clear();
  } else if (is_too_deep(text)) {
    errors.keep("declarations are nested more than 32 levels deep");
  } else {
    pb::io::ArrayInputStream input(text.data(), static_cast<int>(text.size()));
    pb::io::Tokenizer tokens(&input, &errors);
    pb::compiler::Parser parser;
    parser.RecordErrorsTo(&errors);
    if (!parser.Parse(&tokens, &proto)) errors.keep("syntax error");
    sources_[name] = text;
  }
  proto.set_name(name);
  if (!errors.text.empty()) error_ = name + ", " + errors.text;
  return errors.text.empty();
}

bool ProtoFiles::find_import(const std::string& name, pb::FileDescriptorProto& proto) {
  if (name.starts_with("google/protobuf/")) {
    if (const pb::FileDescriptor* const known = pb::DescriptorPool::generated_pool()->FindFileByName(name)) {
      known->CopyTo(&proto);
      return true;
    }
  }
  if (const auto given = given_.find(name); given != given_.end()) {
    proto = given->second;
    sources_.try_emplace(name);
    return true;
  }
  varpulis_text text{};
  if (host_.read_import(host_.to, abi_text(name), &text)) return parse(name, {text.data, text.size}, proto);
  for (const auto& [implied, source] : implied_files) {
    if (implied != name || !parse(name, std::string("syntax = \"proto3\"; ") + source, proto)) continue;
    sources_.erase(name);
    return true;
  }
  error_ = "cannot import " + name;
  return false;
}

bool ProtoFiles::build(const std::string& name) {
  if (pool_.FindFileByName(name) != nullptr) return true;
  if (++started_ > files_max) {
    error_ = "the imports form a cycle, or exceed 100 files, at " + name;
    return false;
  }
  pb::FileDescriptorProto proto;
  if (!find_import(name, proto)) return false;
  for (const std::string& dependency : proto.dependency()) {
    if (!build(dependency)) return false;
  }
  FirstError errors;
  built_.push_back(pool_.BuildFileCollectingErrors(proto, &errors));
  if (built_.back() == nullptr) error_ = name + ", " + errors.text;
  return built_.back() != nullptr;
}

const pb::Descriptor* ProtoFiles::load(const std::string& name, const std::string& text, const std::string& message) {
  pb::FileDescriptorSet set;
  if (name.ends_with(".proto") || !set.ParseFromString(text) || set.file().empty() ||
      std::any_of(set.file().begin(), set.file().end(), &has_source_options)) {
    set.Clear();
    if (!parse(name, text, *set.add_file())) return nullptr;
  }
  for (const pb::FileDescriptorProto& file : set.file()) given_[file.name()] = file;
  for (const pb::FileDescriptorProto& file : set.file()) {
    if (!build(file.name())) return nullptr;
  }
  const pb::Descriptor* found = pool_.FindMessageTypeByName(message);
  if (message.empty() && built_.back()->message_type_count() > 0) found = built_.back()->message_type(0);
  for (auto file = built_.rbegin(); found == nullptr && file != built_.rend(); ++file)
    found = pool_.FindMessageTypeByName((*file)->package() + "." + message);
  if (found == nullptr) error_ = name + " defines no message" + (message.empty() ? "" : " `" + message + "`");
  return found;
}

void ProtoFiles::report(const pb::FileDescriptor& file) {
  const auto source = sources_.extract(file.name());
  if (source.empty()) return;
  std::vector<varpulis_text> imports;
  for (int i = 0; i < file.dependency_count(); ++i) {
    report(*file.dependency(i));
    imports.push_back(abi_text(file.dependency(i)->name()));
  }
  const std::string text = source.mapped().empty() ? file.DebugString() : source.mapped();
  host_.take_file(host_.to, abi_text(file.name()), abi_text(text), imports.data(), imports.size());
}

}  // namespace varpulis::clients::protobuf
