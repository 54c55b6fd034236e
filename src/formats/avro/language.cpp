#include "formats/avro/language.h"

#include "formats/avro/decoder.h"
#include "formats/avro/derivation.h"
#include "formats/avro/encoder.h"
#include "formats/avro/resolution.h"
#include "formats/shared/schema/document.h"

namespace varpulis::avro {
namespace {

constexpr std::string_view not_json = "it is not valid JSON, or is nested more than 255 levels deep";

Result<Type*> parse_definition(Types& types, std::string_view definition) {
  const data::Value all = schema::parse_document(definition);
  if (all.kind() != data::Kind::array || all.as_array().empty()) return invalid_schema(not_json);
  Type* last = nullptr;
  for (const data::Value& each : all.as_array()) { VARPULIS_TRY(last, types.parse(each)); }
  return last;
}

class AvroSchema final : public schema::Schema {
 public:
  static Result<schema::SchemaPtr> open(std::string_view writer, std::string_view reader) {
    auto made = std::make_shared<AvroSchema>();
    VARPULIS_TRY(made->root_, parse_definition(made->types_, writer));
    const bool is_bytes = made->root_->kind == Kind::bytes;
    if (!reader.empty()) {
      Types types;
      VARPULIS_TRY(const Type* const wanted, parse_definition(types, reader));
      VARPULIS_CHECK(resolve(made->types_, *made->root_, *wanted));
    }
    if (is_bytes) made->framed_root_ = made->as_record(made->without_length(*made->root_));
    if (made->root_->kind == Kind::choice) {
      for (Type*& branch : made->root_->children) branch = made->as_record(branch);
    } else {
      made->root_ = made->as_record(made->root_);
    }
    return schema::SchemaPtr(std::move(made));
  }

  const schema::RecordType* select(schema::Cursor& from, bool is_framed) const override {
    if (is_framed && framed_root_ != nullptr) return framed_root_;
    return root_->kind == Kind::choice ? take_branch(*root_, from) : root_;
  }
  Result<void> encode(const data::Value& row, bool is_framed, std::string& out) const override {
    return Encoder(out).write(is_framed && framed_root_ != nullptr ? *framed_root_ : *root_, row, {});
  }
  [[nodiscard]] bool has_field(std::string_view name) const override {
    const auto has = [name](const Type* record) { return std::ranges::count(record->labels, name) > 0; };
    return root_->kind == Kind::choice ? std::ranges::all_of(root_->children, has) : has(root_);
  }
  [[nodiscard]] std::optional<schema::RowType> derived_type() const override { return row_type_of(*root_); }

 private:
  /// A record with one field has the same encoding as that field.
  Type* as_record(Type* type) {
    if (type->kind == Kind::record) return type;
    Type* const record = types_.add(Kind::record, "the schema");
    record->add_field("value", type, {});
    return record;
  }

  Type* without_length(const Type& bytes) {
    Type* const copy = types_.add(Kind::bytes, {});
    *copy = bytes;
    copy->is_unsized = true;
    return copy;
  }

  Types types_;
  Type* root_ = nullptr;         // a record, or a union of records
  Type* framed_root_ = nullptr;  // only for the schema "bytes", which has no length after a registry header
};

Result<schema::Definition> define_avro(const schema::SchemaSource& source) {
  schema::Definition definition{.text = {}, .files = source.files};
  for (const schema::SchemaFile& file : source.files) {
    if (schema::parse_document(file.text).is_missing()) return invalid_schema(not_json);
    definition.text.append(definition.text.empty() ? "[" : ",").append(file.text);
  }
  definition.text += ']';
  VARPULIS_CHECK(AvroSchema::open(definition.text, {}));
  return definition;
}

}  // namespace

const schema::Language& language() {
  static constexpr schema::Language avro = {
      .title = "Avro",
      .registry_type = "AVRO",
      .define = &define_avro,
      .open = &AvroSchema::open,
      .derive = [](const schema::RowType& type) -> Result<std::string> { return derive_schema(type); }};
  return avro;
}

}  // namespace varpulis::avro
