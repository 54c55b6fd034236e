#include "server/uploaded_files.h"

#include "base/base64.h"
#include "base/digits.h"
#include "vpl/attached_files.h"

namespace varpulis::server {
namespace {

bool names_file(std::string_view source, const std::string& path) {
  const vpl::AttachedFiles attached(source);
  const auto is_quoted = [&](char quote) { return attached.program().find(quote + path + quote) != std::string::npos; };
  return !path.empty() && (attached.files.contains(path) || is_quoted('"') || is_quoted('\''));
}

}  // namespace

Result<std::string> with_requested_files(std::string source, const Body& body) {
  VARPULIS_TRY(const std::vector<Body> files, body.objects_if_given("files"));
  for (const Body& file : files) {
    VARPULIS_TRY(const std::string path, file.text("path"));
    VARPULIS_TRY(std::optional<std::string> content, file.text_if_given("content"));
    VARPULIS_TRY(const std::optional<std::string> encoded, file.text_if_given("base64"));
    if (content.has_value() == encoded.has_value())
      return Error(
          ErrorCode::invalid_argument,
          fmt::format("file `{}` needs exactly one of `content` and `base64`. Hint: use `content` for UTF-8 text",
                      path));
    if (encoded) content = from_base64(*encoded, {.strictness = Base64Form::Strictness::whole_groups});
    if (!content)
      return Error(ErrorCode::invalid_argument,
                   fmt::format("`base64` of file `{}` is not valid base64. Hint: encode it without line breaks", path));
    if (!names_file(source, path))
      return Error(
          ErrorCode::invalid_argument,
          fmt::format("the program does not name the file `{}`. Hint: write the path as it is in `file(...)`", path));
    vpl::AttachedFiles::append(source, path, *content);
  }
  return source;
}

Result<std::string> with_stored_files(std::string_view source, std::string_view before, const TenantFiles& files,
                                      std::string_view tenant) {
  vpl::AttachedFiles attached(source);
  attached.inherit(vpl::AttachedFiles(before));
  std::erase_if(attached.files,
                [&](const auto& each) { return each.second.is_fallback && files.has(tenant, each.first); });
  for (auto& [path, file] : attached.files) file.is_fallback = false;
  if (attached.bytes() <= vpl::AttachedFiles::bytes_max) return attached.text();
  return Error(ErrorCode::invalid_argument,
               fmt::format("the files of the pipeline have {} bytes, which exceeds the limit of {} MiB. Hint: compress "
                           "them with gzip, or copy them into the tenant's directory on the server",
                           grouped(attached.bytes()), vpl::AttachedFiles::bytes_max >> 20U));
}

}  // namespace varpulis::server
