#include "apps/varpulis/remote/file_uploads.h"

#include <algorithm>
#include <filesystem>

#include "base/digits.h"
#include "data/members.h"
#include "os/text_file.h"
#include "vpl/attached_files.h"

namespace varpulis::app {
namespace {

/// None: a server would not accept the path, or the file is not on this host.
std::optional<std::filesystem::path> local_copy_of(const std::filesystem::path& path, const std::string& program_path) {
  if (path.has_root_path() || std::ranges::count(path, std::filesystem::path("..")) > 0) return std::nullopt;
  for (const std::filesystem::path& place : {path, std::filesystem::path(program_path).parent_path() / path}) {
    if (std::error_code error; std::filesystem::is_regular_file(place, error)) return place;
  }
  return std::nullopt;
}

}  // namespace

Result<std::vector<std::string>> attach_files(std::string& text, const plan::Plan& plan,
                                              const std::string& program_path, ServerFiles server_files,
                                              Session& session) {
  std::vector<std::string> seen, attached;
  std::size_t room = vpl::AttachedFiles::bytes_max;
  for (const sema::NamedFile& file : plan.files) {
    if (std::ranges::count(seen, file.path) > 0) continue;
    seen.push_back(file.path);
    const std::optional<std::filesystem::path> local = local_copy_of(file.path, program_path);
    if (!local) continue;
    std::error_code error;
    if (const std::uintmax_t size = std::filesystem::file_size(*local, error); !error && size > room) {
      const std::string fault = fmt::format(
          "{} is not uploaded, because its {} bytes exceed the limit of {} MiB for all files of a pipeline. Hint: "
          "compress "
          "it with gzip, or copy it into the tenant's directory on the server",
          file.path, grouped(size), vpl::AttachedFiles::bytes_max >> 20U);
      if (server_files == ServerFiles::replaced) return Error(ErrorCode::limit_exceeded, fault);
      session.error.write(fmt::format("warning: {}\n", fault));
      continue;
    }
    VARPULIS_TRY(const std::string content, os::read_file(local->string()));
    vpl::AttachedFiles::append(text, file.path, content, server_files == ServerFiles::kept);
    room -= std::min(room, content.size());
    attached.push_back(file.path);
  }
  return attached;
}

void report_unused_uploads(api_client::Client& server, const api_client::Pipeline& pipeline,
                           const std::vector<std::string>& uploads, Session& session) {
  if (uploads.empty()) return;
  const api_client::ApiResult<data::Map> listing = server.ask("GET", pipeline.path("/files"));
  // An earlier release lacks the route, and ignores uploads.
  if (!listing && listing.rejection().status != 404) return;
  const std::vector<data::Map> stored = listing ? objects_member(*listing, "files") : std::vector<data::Map>();
  for (const std::string& path : uploads) {
    if (std::ranges::any_of(stored, [&](const data::Map& each) { return text_member(each, "path") == path; })) continue;
    session.error.write(fmt::format("warning: the pipeline reads the server's own {}, not the local file. Hint: {}\n",
                                    path,
                                    listing ? "to upload the local file, use `varpulis deploy --replace-files`"
                                            : "upgrade the server, so that it accepts uploads"));
  }
}

}  // namespace varpulis::app
