#pragma once
#include "formats/parquet/metadata.h"
#include "formats/shared/table/arrow_field.h"

namespace varpulis::formats::parquet {

/// The repetition and definition levels of Dremel (Melnik et al., VLDB 2010, section 4).
struct Levels {
  std::uint8_t definition = 0;  // from which the node is not null
  std::uint8_t repetition = 0;  // up to which an entry begins a new slot of the node
  std::uint8_t existence = 0;   // the definition level from which it has a slot: no list above it is empty
};

/// A node of the Arrow type that a part of the schema maps to.
struct SchemaNode {
  enum class Kind : std::uint8_t { leaf, structure, list, map };
  Kind kind = Kind::leaf;
  SchemaElement element;
  Levels levels;
  std::size_t first_leaf = 0;
  std::vector<SchemaNode> children = {};
};

/// The top-level columns, by the backward-compatibility rules of LogicalTypes.md. Checks that each row group has
/// a chunk for each leaf.
[[nodiscard]] Result<std::vector<SchemaNode>> schema_columns(const FileMetadata& file);
[[nodiscard]] codec::ArrowField arrow_field(const SchemaNode& node);

}  // namespace varpulis::formats::parquet
