#include "formats/delta/snapshot.h"

#include "codec/json_value.h"
#include "codec/number.h"
#include "data/typed_text.h"
#include "formats/delta/log_text.h"
#include "formats/parquet/reader.h"
#include "formats/shared/table/table_cursor.h"
#include "formats/shared/types/logical_values.h"

namespace varpulis::formats::delta {
namespace {

bool is_logged_time(std::string_view type) { return type == "date" || type.starts_with("timestamp"); }

/// Missing: the text is no value of the type.
data::Value logged_partition_value(std::string_view type, std::string_view text) {
  if (text.empty()) return data::Value::null();
  if (type == "string" || type == "binary") return data::Value::text(text);
  if (type == "boolean")
    return text == "true" || text == "false" ? data::Value::boolean(text == "true") : data::Value();
  if (is_logged_time(type)) {
    const std::optional<EventTime> time = parse_time(text);
    if (!time) return data::Value::text(text);  // the year 9999 is a common placeholder
    return type == "date" ? data::typed_text(text, data::Value::timestamp(*time)) : data::Value::timestamp(*time);
  }
  if (type.starts_with("decimal")) {
    if (data::Value whole = codec::large_whole_decimal(text); !whole.is_missing()) return whole;
  }
  const std::optional<codec::Number> number = codec::loose_number(text);
  if (!number) return {};
  const bool is_whole = type != "float" && type != "double" && (!type.starts_with("decimal") || type.ends_with(",0)"));
  data::Value value =
      number->is_integer ? data::Value::integer(number->as_integer()) : data::Value::real(number->as_real());
  if (!is_whole) return data::Value::real(value.as_double());
  if (number->is_integer) return value;
  const bool has_digits = text.find_first_not_of("-0123456789") == std::string_view::npos;
  return has_digits ? data::typed_text(text, std::move(value)) : data::Value();
}

bool is_other_action(std::string_view kind) {
  return kind == "txn" || kind == "remove" || kind == "domainMetadata" || kind == "commitInfo" || kind == "cdc";
}

Error absolute_data_path(std::string_view path) {
  return unsupported_feature(fmt::format("absolute paths, as in a shallow clone (`{}`)", codec::excerpt(path)));
}

}  // namespace

Error unsupported_feature(std::string_view feature) {
  return {ErrorCode::unsupported,
          fmt::format("unsupported feature: {}. Hint: export the table to plain Parquet files", feature)};
}

Result<void> LogReplay::apply(std::string_view kind, const data::Value& action) {
  if (action.is_absent()) return {};
  if (kind == "protocol") protocol_ = action;
  if (kind == "metaData") metadata_ = action;
  if (kind != "add" && kind != "remove") return {};
  const std::string_view uri = text_member(action, "path");
  if (uri.empty()) return corrupt_log(fmt::format("an action `{}` has no path", kind));
  const std::string_view first = uri.substr(0, uri.find('/'));
  const bool is_absolute = first.empty() || first.ends_with(':');
  if (kind == "remove") {
    may_rewrite_ = true;
    // An unknown absolute path may name a file that was added by its relative path.
    if (files_.erase(percent_decoded(uri)) == 0 && is_absolute) return absolute_data_path(uri);
    return {};
  }
  added_.emplace_back(
      percent_decoded(uri),
      AddedFile{.partition_texts = member_of(action, "partitionValues"),
                .has_deletion_vector = !text_member(member_of(action, "deletionVector"), "storageType").empty(),
                .is_absolute = is_absolute});
  return {};
}

void LogReplay::end_log_file() {
  for (auto& [path, file] : added_) {
    AddedFile& known = files_[path];
    file.may_be_rewrite = may_rewrite_ || known.may_be_rewrite;
    known = std::move(file);
  }
  added_.clear();
  may_rewrite_ = false;
}

Result<void> LogReplay::add_commit_line(std::string_view line) {
  VARPULIS_TRY(const data::Value actions, actions_of_line(line));
  for (const auto& [kind, action] : actions.as_map().entries()) VARPULIS_CHECK(apply(kind, action));
  return {};
}

Result<void> LogReplay::add_checkpoint(codec::RandomAccessPtr part) {
  constexpr std::size_t actions_at_once = 1024, action_text_bytes_max = 1U << 30U;
  VARPULIS_TRY(auto file, parquet::open_table(std::move(part)));
  VARPULIS_TRY(const codec::TableInput input, codec::TableInput::of(std::move(file), {}));
  std::vector<std::size_t> columns;
  for (std::size_t column = 0; column < input.schema.size(); ++column) {
    const std::string_view kind = input.schema.name(column);
    if (kind == "add" || kind == "metaData" || kind == "protocol") columns.push_back(column);
  }
  // A missing column is null, so a part may consist of actions that do not concern readers.
  if (columns.empty())
    return std::ranges::any_of(input.schema.names(), is_other_action) ? Result<void>()
                                                                      : corrupt_log("the checkpoint has no actions");
  codec::DecodeOptions options;
  options.limits.text_bytes_max = action_text_bytes_max;
  codec::TableCursor cursor(input, options, columns, 0);
  codec::ReadCounts ignored;  // only statistics exceed the other limits of events
  for (;;) {
    VARPULIS_TRY(const codec::TableBlock block, cursor.next(actions_at_once, ignored, {}));
    if (block.rows == 0) break;
    for (const std::size_t column : columns) {
      for (std::size_t row = 0; row < block.rows; ++row)
        VARPULIS_CHECK(apply(input.schema.name(column), block.columns[column]->value(row)));
    }
  }
  may_rewrite_ = true;
  end_log_file();
  return {};
}

Result<void> LogReplay::check_features() const {
  // The first three matter only where they are in use.
  static constexpr std::string_view accepted[] = {"columnMapping", "deletionVectors", "variantType", "timestampNtz",
                                                  "vacuumProtocolCheck"};
  const data::Value& version = member_of(protocol_, "minReaderVersion");
  if (version.kind() != data::Kind::integer) return corrupt_log("it has no reader version");
  if (version.as_integer() < 1 || version.as_integer() > 3)
    return unsupported_feature(fmt::format("reader version {}", version.as_integer()));
  for (const data::Value& feature : array_member(protocol_, "readerFeatures")) {
    if (feature.kind() != data::Kind::text) return corrupt_log("a reader feature is not a string");
    if (feature.as_text() == "v2Checkpoint") return unsupported_feature("V2 checkpoints");
    if (std::ranges::count(accepted, feature.as_text()) == 0)
      return unsupported_feature(fmt::format("`{}`", codec::excerpt(feature.as_text())));
  }
  const std::string_view mode = text_member(member_of(metadata_, "configuration"), "delta.columnMapping.mode");
  if (!mode.empty() && mode != "none")
    return unsupported_feature(fmt::format("column mapping by `{}`", codec::excerpt(mode)));
  // This matches `type`, `elementType` and `valueType` at any depth.
  if (text_member(metadata_, "schemaString").find(R"(ype":"variant")") != std::string_view::npos)
    return unsupported_feature("variant columns");
  return {};
}

Result<Snapshot> LogReplay::snapshot() const {
  VARPULIS_CHECK(check_features());
  // Only the top level matters here. The data files have their own limit on nesting.
  const data::Value schema = codec::json_object_outline(text_member(metadata_, "schemaString"));
  if (schema.is_missing()) return corrupt_log("its schema is missing or invalid");
  Snapshot table;
  table.id = text_member(metadata_, "id");
  std::map<std::string_view, std::string_view> types;
  for (const data::Value& field : array_member(schema, "fields")) {
    table.columns.emplace_back(text_member(field, "name"));
    types[text_member(field, "name")] = text_member(field, "type");
  }
  for (const auto& [path, added] : files_) {
    if (added.is_absolute) return absolute_data_path(path);
    if (added.has_deletion_vector)
      return unsupported_feature(fmt::format("deletion vectors (`{}` has one)", codec::excerpt(path)));
    LiveFile& file = table.files[path];
    file.may_be_rewrite = added.may_be_rewrite;
    for (const data::Value& key : array_member(metadata_, "partitionColumns")) {
      const auto type = key.kind() == data::Kind::text ? types.find(key.as_text()) : types.end();
      if (type == types.end()) return corrupt_log("a partition column is not in the schema");
      const std::string_view text = text_member(added.partition_texts, type->first);
      data::Value value = logged_partition_value(type->second, text);
      if (value.is_missing())
        return corrupt_log(fmt::format("the partition value `{}` is not of type {}", codec::excerpt(text),
                                       codec::excerpt(type->second)));
      if (is_logged_time(type->second) && value.kind() == data::Kind::text && !data::is_typed_text(value))
        file.unparsed_times.emplace_back(type->first);
      if (type->second == "timestamp_ntz" && value.kind() == data::Kind::timestamp)
        file.local_times.emplace_back(type->first);
      file.partitions.set(type->first, std::move(value));
    }
  }
  return table;
}

}  // namespace varpulis::formats::delta
