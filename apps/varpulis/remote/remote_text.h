#pragma once
// Programs as servers take them: one text, with all that they import.
#include <string>
#include <vector>

#include "api_client/pipelines.h"
#include "apps/varpulis/input/program_file.h"
#include "apps/varpulis/remote/file_uploads.h"
#include "apps/varpulis/remote/state_report.h"
#include "base/diagnostic.h"
#include "data/value.h"

namespace varpulis::app {

class RemoteText {
 public:
  /// Reads the program and what it imports. Mistakes are left to the server, which may know another release of the language; only imports that cannot be
  /// followed are an error here, and are printed.
  [[nodiscard]] static Result<RemoteText> read(const std::string& path, Session& session);
  [[nodiscard]] static Result<RemoteText> of(const ProgramText& program, Session& session,
                                             ServerFiles server_files = ServerFiles::kept);

  [[nodiscard]] const std::string& text() const { return text_; }
  /// The files of tables and lookups that are attached to text().
  [[nodiscard]] const std::vector<std::string>& uploads() const { return uploads_; }
  [[nodiscard]] const std::string& path() const { return path_; }
  /// Null unless the program passes `check` on this host.
  [[nodiscard]] const std::shared_ptr<const plan::Plan>& plan() const { return compilation_.plan; }
  /// Whether there is anything in it that runs; files that only others import have constants and functions alone.
  [[nodiscard]] bool has_streams() const;

  /// What a server found wrong, `{code, severity, message, line, column, ...}` each, as `check` shows it: with the lines of the files.
  [[nodiscard]] std::string findings(const std::vector<data::Map>& diagnostics, bool is_colored) const;
  /// What may be wrong, as far as it can be told here.
  [[nodiscard]] std::string warnings(bool is_colored) const;

 private:
  /// From this line on the text is that of a file.
  struct Part {
    std::uint32_t file = 0, first_line = 1;
    bool is_embedded = false;  // SQL, whose lines have a prefix
  };
  RemoteText(std::string path, engine::Compilation compilation);
  [[nodiscard]] std::string without_imports(std::uint32_t file) const;
  [[nodiscard]] SourceSpan span_of(const data::Map& place) const;
  [[nodiscard]] std::uint32_t offset_of(const Part& part, std::int64_t line, std::int64_t column) const;

  std::string path_, text_;
  engine::Compilation compilation_;
  std::vector<Part> parts_;
  std::vector<std::string> uploads_;
};

struct Deployed {
  api_client::Pipeline program;
  std::optional<StateReport> state = {};  // none: the pipeline is new
};
/// Deploys a program, or a new version of `former`, and prints its diagnostics as `check` does.
[[nodiscard]] api_client::ApiResult<Deployed> deploy_text(api_client::Client& server, const std::string& name,
                                                          const RemoteText& text, const api_client::Pipeline* former,
                                                          Session& session, const JsonObject& settings = {});
/// The effect of deploying `text` as a new version of `former`. Only an invalid program is an error, and only if the
/// preview `is_required`; any other failure is reported as an uncertainty.
[[nodiscard]] Result<StateReport> preview_text(api_client::Client& server, const RemoteText& text,
                                               const api_client::Pipeline& former, bool is_required, Session& session);

}  // namespace varpulis::app
