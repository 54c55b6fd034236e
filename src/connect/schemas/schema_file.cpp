#include "connect/schemas/schema_file.h"

#include "connect/loaded_lookup.h"
#include "os/file.h"
#include "os/path.h"

namespace varpulis::connect {
namespace {

Result<std::string> read_schema_text(const std::string& path, bool follows_links, std::uint64_t& bytes_left) {
  const auto failure = [&path](std::string_view cause) {
    return Error(ErrorCode::invalid_data, fmt::format("cannot read {}: {}", path, cause));
  };
  const auto file = os::File::open(path, {.follows_links = follows_links, .blocks = false});
  if (file.error) return failure(file.error.message());
  const os::FileStatus status = file.value.status().value;
  if (!status.is_regular) return failure("it is not a regular file");
  if (status.size > bytes_left) return failure("the schema and its imports exceed 4 MB; remove unused definitions");
  bytes_left -= status.size;
  auto text = file.value.read_to_end();
  if (text.error) return failure(text.error.message());
  return std::string(codec::without_byte_order_mark(text.value));
}

Result<schema::Definition> define_from_path(const std::string& path, std::string message,
                                            const schema::Language& language, bool follows_links) {
  const std::size_t name_begin = os::name_offset(path);
  std::uint64_t bytes_left = schema::schema_bytes_max;
  VARPULIS_TRY(std::string text, read_schema_text(path, follows_links, bytes_left));
  const auto read_import = [&](const std::string& name) -> Result<std::string> {
    const bool has_odd_character = name.find_first_of(std::string_view("\\:\0", 3)) != std::string::npos;
    if (!os::stays_inside(name) || name.find("..") != std::string::npos || has_odd_character)
      return Error(ErrorCode::invalid_data, "imports must be inside the directory of the schema");
    return read_schema_text(path.substr(0, name_begin) + name, follows_links, bytes_left);
  };
  return language.define({.files = {{.name = path.substr(name_begin), .text = std::move(text)}},
                          .message = std::move(message),
                          .read_import = read_import});
}

}  // namespace

Result<schema::Definition> read_schema_file(const catalog::ConnectorSettings& settings,
                                            const schema::Language& language, bool follows_links) {
  const std::string path(text_of(settings, "schema"));
  auto definition = define_from_path(path, std::string(text_of(settings, "message")), language, follows_links);
  if (definition || definition.error().code() != ErrorCode::invalid_data) return definition;
  return Error(ErrorCode::invalid_argument,
               fmt::format("connector {}: {}. Hint: correct the file {}, or the connector's `schema` or `message`",
                           settings.connector, definition.error().message(), path));
}

}  // namespace varpulis::connect
