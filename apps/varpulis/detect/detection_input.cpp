#include "apps/varpulis/detect/detection_input.h"

#include "apps/options/input_options.h"
#include "input/merge.h"
#include "input/ordering.h"
#include "input/sigma_input.h"
#include "live/sql_tables.h"
#include "os/file_system.h"

namespace varpulis::app {
namespace {

/// The path itself, unless it is a pipe: then that of a copy.
Result<std::string> rereadable_path(const std::string& path, std::size_t number, DetectionInput& input,
                                    const Session& session) {
  const auto [status, missing] = os::status(path);
  if (path != "-" && (missing || status.is_regular || status.is_directory)) return path;
  std::unique_ptr<codec::ByteSource> source = codec::standard_input();
  if (path != "-") { VARPULIS_TRY(source, codec::open_file(path)); }
  if (!input.copies) { VARPULIS_TRY(input.copies, os::TemporaryFolder::make(session.temporary_directory())); }
  std::string copy = fmt::format("{}/input{}", input.copies->path(), number);
  auto [file, error] = os::create_private_file(copy);
  std::string block(codec::Input::chunk_bytes_default, '\0');
  for (std::uint64_t size = 0; !error;) {
    VARPULIS_TRY(const std::size_t count, source->read(block.data(), block.size()));
    if (count == 0) return copy;
    error = file.write_at(std::exchange(size, size + count), std::string_view(block).substr(0, count));
  }
  return os::file_error("write", copy, error);
}

}  // namespace

bool is_sigma_program(const detect::RuleFile& file) { return file.plan->reads_sigma_events; }

Result<DetectionInput> open_detection_input(const detect::RuleFiles& rules, const std::vector<std::string>& paths,
                                            const Invocation& invocation, codec::BadRecords* bad_records,
                                            const std::shared_ptr<const codec::ParallelReading>& parallel,
                                            Session& session) {
  std::map<bool, codec::ReaderOptions> views;  // by whether they are for Sigma rules
  const codec::ReaderOptions given = reader_options(invocation, "", detection_format_option);
  const bool has_sigma = std::ranges::any_of(rules.files, &is_sigma_program);
  for (const detect::RuleFile& file : rules.files) {
    for (std::size_t i = 0; !file.plan->sql.tables.empty() && i < rules.files.size(); ++i)
      VARPULIS_CHECK(live::check_shared_tables(*file.plan, *rules.files[i].plan));
    // All rules receive the events of both views, so beside Sigma rules that type has only one meaning.
    const bool reads_type = std::ranges::count(file.plan->projection.types(), codec::sigma_event_type) > 0;
    const bool is_sigma = is_sigma_program(file) || (has_sigma && reads_type);
    use_declarations(views.try_emplace(is_sigma, given).first->second, *file.plan);
  }
  DetectionInput result;
  result.is_decoded_twice = views.size() > 1;
  if (result.is_decoded_twice) views[true].decode.is_event_type_explicit = false;
  std::vector<codec::ReaderOptions> inputs;
  for (std::string path : paths) {
    if (result.is_decoded_twice) { VARPULIS_TRY(path, rereadable_path(path, inputs.size() / 2 + 1, result, session)); }
    for (const auto& [is_sigma, view] : views) {
      inputs.push_back(view);
      inputs.back().path = path;
      inputs.back().bad_records = bad_records;
      inputs.back().parallel = parallel;
    }
  }
  codec::OrderingOptions ordering{.temporary_directory = session.temporary_directory()};
  ordering.note = [&session](std::string_view note) { session.error.write(fmt::format("note: {}\n", note)); };
  // Event logs wrap around, and their exports often begin with the newest event.
  const bool sorts = inputs.size() == 1 || invocation.gave("tie-order") || views.contains(true) ||
                     std::ranges::any_of(inputs, &codec::ReaderOptions::needs_time_order);
  VARPULIS_TRY(result.reader, sorts ? codec::open_ordered_reader(inputs, ordering) : codec::open_merged_reader(inputs));
  return result;
}

}  // namespace varpulis::app
