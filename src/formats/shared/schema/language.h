#pragma once
// The interface of a format whose messages need a schema.
#include <functional>
#include <memory>
#include <optional>

#include "formats/shared/schema/cell.h"
#include "formats/shared/schema/row_type.h"

namespace varpulis::schema {

/// Of one schema with everything that it references.
inline constexpr std::size_t schema_bytes_max = 4U << 20U, schema_files_max = 100;

/// One record or message type.
class RecordType {
 public:
  virtual ~RecordType() = default;
  [[nodiscard]] virtual std::span<const std::string> names() const = 0;
  /// Fills one cell for each name. Whether the cursor fails does not depend on which cells are wanted.
  virtual void decode(Cursor& from, std::span<Cell> cells) const = 0;
};

/// Immutable, so any thread may use it.
class Schema {
 public:
  virtual ~Schema() = default;
  /// Consumes the bytes that select the type. `is_framed`: a registry header preceded them. Null: the cursor failed.
  [[nodiscard]] virtual const RecordType* select(Cursor& from, bool is_framed) const = 0;
  /// Appends a row, which is a map. Errors: it does not fit; `out` is then unspecified.
  [[nodiscard]] virtual Result<void> encode(const data::Value& row, bool is_framed, std::string& out) const = 0;
  [[nodiscard]] virtual bool has_field(std::string_view name) const = 0;
  /// None: Language::derive() did not write this schema.
  [[nodiscard]] virtual std::optional<RowType> derived_type() const = 0;
};
using SchemaPtr = std::shared_ptr<const Schema>;

struct SchemaFile {
  std::string name, text;
  std::vector<std::string> imports = {};
};

struct SchemaSource {
  std::vector<SchemaFile> files;  // each after those that it references; the last is the schema itself
  std::string message = {};       // the Protobuf message; empty: the first
  std::function<Result<std::string>(const std::string& name)> read_import = nullptr;  // for files not listed
};

struct Definition {
  std::string text;               // self-contained; a stored format, because journals and checkpoints hold it
  std::vector<SchemaFile> files;  // as a registry takes them, in the order of SchemaSource::files
};

struct Language {
  std::string_view title;          // for messages
  std::string_view registry_type;  // `schemaType` in the registry's API
  /// ErrorCode::invalid_data: the schema is invalid. Other errors: this installation cannot parse schemas.
  Result<Definition> (*define)(const SchemaSource& source);
  /// Takes Definition::text of the writer's schema and, unless it is empty, of the reader's.
  Result<SchemaPtr> (*open)(std::string_view writer, std::string_view reader);
  Result<std::string> (*derive)(const RowType& type);
};

[[nodiscard]] Error misfit(std::string_view field, const data::Value& value, std::string_view expected);
[[nodiscard]] Error unknown_field(std::string_view type, std::string_view field);

}  // namespace varpulis::schema
