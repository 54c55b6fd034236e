#pragma once
// The program of a trial, and how it is run over the events that came with it.
#include <string>
#include <vector>

#include "base/json_writer.h"
#include "engine/compile.h"
#include "engine/silent_sink.h"
#include "formats/json/json_writer.h"
#include "input/reader.h"
#include "server/body.h"

namespace varpulis::app {

/// What is referred to outlives it.
struct Trial {
  static constexpr std::string_view program_name = "program.vpl";

  const catalog::Catalog& catalog;
  const server::Body& head;  // what the server says
  const server::Body& body;  // what the client says
  const std::string& source;
  const std::string& files;       // the folder of the tenant; empty: there is none
  std::string_view uploads = {};  // a text to which the files of the request are attached

  /// The files of the request, then those uploaded with the pipeline that it is about, then those of the tenant.
  [[nodiscard]] sema::Outside outside() const;
  [[nodiscard]] engine::Compilation compile(const std::string& text, sema::Purpose purpose,
                                            bool input_ends = true) const;
  /// `source`, for check_triable(): of a program with remote lookups it is not told what those lack in this process.
  [[nodiscard]] engine::Compilation compile_to_run() const;
  /// Empty: the client has not said it.
  [[nodiscard]] std::string given(std::string_view name) const;
  /// The events of the client. `bad_records` outlives the reader.
  [[nodiscard]] codec::ReaderOptions input(codec::BadRecords& bad_records) const;
  /// The same, read by the declarations of a program.
  [[nodiscard]] codec::ReaderOptions input(const plan::Plan& plan, codec::BadRecords& bad_records) const;
};

struct TrialAnswer {
  std::string head = "{}";  // one line
  std::string rest = {};
};
/// For a program without a plan.
[[nodiscard]] TrialAnswer mistakes_of(const engine::Compilation& compilation);
/// Errors: it cannot run without the world around it.
[[nodiscard]] Result<void> check_triable(const plan::Plan& plan);
/// For what would read a file that a client names.
[[nodiscard]] Result<std::string> refuse_file(const std::string& path);

/// The first ones, and how many there are.
struct TrialBadRecords final : codec::BadRecords {
  static constexpr std::size_t listed_max = 100;
  void add(const codec::BadRecord& record) override;
  [[nodiscard]] JsonList json() const;
  /// Reports `skipped` records, and the first one. Requires one.
  [[nodiscard]] std::string note(std::uint64_t skipped) const;

  std::vector<std::pair<std::uint64_t, std::string>> listed;  // line and cause
  std::uint64_t count = 0;
};

/// What leaves a program, as long as there is room for it.
class TrialResults final : public engine::SilentSink {
 public:
  static constexpr std::size_t bytes_max = std::size_t{4} << 20U;  // of results, and of alerts

  explicit TrialResults(std::uint64_t listed_max) : listed_max_(listed_max) {}

  void output(const data::Rows& rows, std::size_t begin, std::size_t count) override;
  void alert_origin(const catalog::AlertOrigin& origin) override { next_alert_ = origin; }
  void alert(std::string_view stream, std::string_view message, std::string_view webhook) override;
  void warning(std::string_view stream, std::string_view message) override;

  std::string lines;  // as server::append_output_events() takes them
  JsonList alerts;
  std::vector<std::string> warnings;
  std::uint64_t result_count = 0, alert_count = 0;
  bool is_cut = false;

 private:
  const std::uint64_t listed_max_;
  std::size_t alert_bytes_ = 0;
  catalog::AlertOrigin next_alert_;
  std::unique_ptr<codec::OutputWriter> writer_ = codec::make_nested_json_writer();
};

/// Feeds all events and ends the input. Gives the types that occurred.
[[nodiscard]] Result<std::vector<std::string>> run_through(engine::Engine& engine, const plan::Plan& plan,
                                                           codec::EventReader& reader);

}  // namespace varpulis::app
