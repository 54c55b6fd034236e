#include "clients/protobuf/proto_files.h"

#include <algorithm>

#include <google/protobuf/compiler/parser.h>
#include <google/protobuf/io/tokenizer.h>
#include <google/protobuf/io/zero_copy_stream_impl_lite.h>

#include "base/base64.h"
#include "clients/protobuf/implied_files.h"

namespace varpulis::clients::protobuf {
namespace {

constexpr int files_max = 100, braces_max = 32;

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

bool declares_edition(const std::string& text) {
  pb::io::ArrayInputStream input(text.data(), static_cast<int>(text.size()));
  FirstError ignored;  // the parser reports it
  pb::io::Tokenizer tokens(&input, &ignored);
  return tokens.Next() && tokens.current().text == "edition";
}

bool affects_encoding(const pb::UninterpretedOption& option) {
  if (option.name_size() != 1 || option.name(0).is_extension()) return false;
  const std::string& name = option.name(0).name_part();
  return name == "packed" || name == "map_entry" || name == "allow_alias" || name == "message_set_wire_format";
}

/// The library rejects options that are newer than itself, so only those that matter here are kept.
void discard_other_options(pb::Message& part) {
  const pb::Reflection& reflection = *part.GetReflection();
  std::vector<const pb::FieldDescriptor*> fields;
  reflection.ListFields(part, &fields);
  for (const pb::FieldDescriptor* const field : fields) {
    if (field->message_type() == nullptr) continue;
    if (!field->is_repeated()) {
      discard_other_options(*reflection.MutableMessage(&part, field));
      continue;
    }
    for (int i = reflection.FieldSize(part, field) - 1; i >= 0; --i) {
      pb::Message& item = *reflection.MutableRepeatedMessage(&part, field, i);
      if (field->message_type() != pb::UninterpretedOption::descriptor()) {
        discard_other_options(item);
        continue;
      }
      pb::UninterpretedOption option;
      option.CopyFrom(item);
      if (affects_encoding(option)) continue;
      reflection.SwapElements(&part, field, i, reflection.FieldSize(part, field) - 1);
      reflection.RemoveLast(&part, field);
    }
  }
}

/// The indexes in a registry header count only the messages that the registered text declares. An entry type that the
/// text spells out keeps its place, because its option is not interpreted yet.
void move_map_entries_last(pb::RepeatedPtrField<pb::DescriptorProto>& messages) {
  int declared = 0;
  for (int i = 0; i < messages.size(); ++i) {
    move_map_entries_last(*messages[i].mutable_nested_type());
    if (!messages[i].options().map_entry()) messages.SwapElements(declared++, i);
  }
}

varpulis_text abi_text(const std::string& text) { return {text.data(), text.size()}; }

}  // namespace

bool ProtoFiles::parse(const std::string& name, const std::string& text, pb::FileDescriptorProto& proto) {
  FirstError errors;
  if (const std::optional<std::string> bytes = from_base64(text)) {
    if (!proto.ParseFromString(*bytes) || has_source_options(proto))
      errors.keep("the text is neither source nor a compiled descriptor");
    sources_[name].clear();
  } else if (declares_edition(text)) {
    proto.set_syntax("editions");  // as in a compiled descriptor; build() rejects both
  } else if (is_too_deep(text)) {
    errors.keep("declarations are nested more than 32 levels deep");
  } else {
    pb::io::ArrayInputStream input(text.data(), static_cast<int>(text.size()));
    pb::io::Tokenizer tokens(&input, &errors);
    pb::compiler::Parser parser;
    parser.RecordErrorsTo(&errors);
    if (!parser.Parse(&tokens, &proto)) errors.keep("syntax error");
    discard_other_options(proto);
    move_map_entries_last(*proto.mutable_message_type());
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
  if (proto.syntax() == "editions") {
    error_ = name + " uses Protobuf editions, but only proto2 and proto3 are supported";
    return false;
  }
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
  } else {
    // A sink registers these files as text.
    for (pb::FileDescriptorProto& file : *set.mutable_file()) move_map_entries_last(*file.mutable_message_type());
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
