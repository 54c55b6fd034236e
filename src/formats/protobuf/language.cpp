#include "formats/protobuf/language.h"

#include "base/hinted_message.h"
#include "client/loadable_part.h"
#include "client/protobuf_abi.h"
#include "formats/protobuf/derivation.h"
#include "formats/protobuf/encoder.h"

namespace varpulis::protobuf {
namespace {

class ProtobufSchema final : public schema::Schema {
 public:
  static Result<schema::SchemaPtr> open(std::string_view writer, std::string_view reader) {
    auto made = std::make_shared<ProtobufSchema>();
    VARPULIS_CHECK(made->types_.load(writer));
    if (!reader.empty()) VARPULIS_CHECK(made->reader_.load(reader));
    return schema::SchemaPtr(std::move(made));
  }

  const schema::RecordType* select(schema::Cursor& from, bool is_framed) const override {
    const Message* const message = is_framed ? take_indexes(from) : types_.selected;
    const bool is_replaced =
        message != nullptr && reader_.selected != nullptr && reader_.selected->name == message->name;
    return is_replaced ? reader_.selected : message;
  }
  Result<void> encode(const data::Value& row, bool is_framed, std::string& out) const override {
    if (is_framed && types_.selected == types_.top.front()) {
      out += '\0';
    } else if (is_framed) {
      schema::append_zigzag(out, std::ssize(types_.path));
      for (const std::int64_t index : types_.path) schema::append_zigzag(out, index);
    }
    return encode_message(*types_.selected, row.as_map(), out);
  }
  [[nodiscard]] bool has_field(std::string_view name) const override {
    return std::ranges::count(types_.selected->labels, name) > 0;
  }
  [[nodiscard]] std::optional<schema::RowType> derived_type() const override { return row_type_of(*types_.selected); }

 private:
  /// The path of the message in its file. An empty path means the first message.
  const Message* take_indexes(schema::Cursor& from) const {
    const Message* message = types_.top.front();
    const std::vector<const Message*>* level = &types_.top;
    auto count = static_cast<std::uint64_t>(schema::from_zigzag(from.varint()));
    for (; count > 0 && from.error == nullptr; --count, level = &message->nested) {
      const auto index = static_cast<std::uint64_t>(schema::from_zigzag(from.varint()));
      if (index < level->size()) message = (*level)[index];
      else from.fail("the header selects a message that the schema does not define");
    }
    return from.error == nullptr ? message : nullptr;
  }

  Types types_, reader_;
};

std::string string_of(varpulis_text text) { return {text.data, text.size}; }
varpulis_text abi_text(const std::string& text) { return {text.data(), text.size()}; }

/// The state of one call of the plugin.
struct PluginCall {
  static bool read_import(void* to, varpulis_text name, varpulis_text* text) {
    PluginCall& call = *static_cast<PluginCall*>(to);
    const auto listed = std::ranges::find(call.source.files, string_of(name), &schema::SchemaFile::name);
    if (listed != call.source.files.end()) call.imported = listed->text;
    else if (call.source.read_import) call.imported = call.source.read_import(string_of(name));
    else return false;
    if (call.imported) *text = abi_text(*call.imported);
    return call.imported.ok();
  }
  static void take_file(void* to, varpulis_text name, varpulis_text text, const varpulis_text* imports,
                        std::size_t count) {
    schema::SchemaFile file{.name = string_of(name), .text = string_of(text)};
    for (const varpulis_text each : std::span(imports, count)) file.imports.push_back(string_of(each));
    static_cast<PluginCall*>(to)->result.files.push_back(std::move(file));
  }
  static void take_result(void* to, const char* text, std::size_t size) {
    static_cast<PluginCall*>(to)->result.text.assign(text, size);
  }

  const schema::SchemaSource& source;
  Result<std::string> imported = std::string();
  schema::Definition result = {};
};

Result<schema::Definition> define_protobuf(const schema::SchemaSource& source) {
  const Result<void*> entry = client::load_part("protobuf", client::protobuf_symbol);
  if (!entry)
    return Error(ErrorCode::unsupported, with_default_hint("cannot parse Protobuf schemas: " + entry.error().message(),
                                                           "install the plugins of this release and libprotobuf"));
  PluginCall call{.source = source};
  const varpulis_protobuf_host host{&call, &PluginCall::read_import, &PluginCall::take_file, &PluginCall::take_result};
  const schema::SchemaFile& main = source.files.back();
  const auto parse = reinterpret_cast<decltype(&varpulis_protobuf_1)>(*entry);
  if (!parse(abi_text(main.name), abi_text(main.text), abi_text(source.message), &host)) {
    if (!call.imported && call.result.text.starts_with("cannot import"))
      call.result.text += fmt::format(" ({})", call.imported.error().message());
    return Error(ErrorCode::invalid_data, fmt::format("invalid Protobuf schema: {}", call.result.text));
  }
  VARPULIS_CHECK(ProtobufSchema::open(call.result.text, {}));
  return std::move(call.result);
}

}  // namespace

const schema::Language& language() {
  static constexpr schema::Language protobuf = {.title = "Protobuf",
                                                .registry_type = "PROTOBUF",
                                                .define = &define_protobuf,
                                                .open = &ProtobufSchema::open,
                                                .derive = &derive_schema};
  return protobuf;
}

}  // namespace varpulis::protobuf
