#include "apps/varpulis/server/trials/trial_program.h"

#include "base/base64.h"
#include "data/epoch_builder.h"
#include "engine/attached_outside.h"
#include "engine/epoch_size.h"
#include "live/input_declarations.h"
#include "server/trials.h"
#include "vpl/render_json.h"
#include "vpl/render_text.h"

namespace varpulis::app {
namespace {

bool has_remote_lookups(const plan::Plan& plan) {
  return std::ranges::any_of(plan.lookups, [](const auto& each) { return each->settings.type != "file"; });
}

}  // namespace

sema::Outside Trial::outside() const {
  const Result<std::string> running = head.text("running");
  return engine::with_attached_files(
      engine::with_attached_files(server::outside_of_trial(files), running ? *running : std::string()), uploads);
}

engine::Compilation Trial::compile(const std::string& text, sema::Purpose purpose, bool input_ends) const {
  return engine::compile(
      std::string(program_name), text, catalog,
      {.purpose = purpose, .input_ends = input_ends, .read_file = &refuse_file, .outside = outside()});
}

engine::Compilation Trial::compile_to_run() const {
  engine::Compilation compilation = compile(source, sema::Purpose::simulate);
  if (compilation.plan) return compilation;
  engine::Compilation checked = compile(source, sema::Purpose::check);
  if (checked.plan && has_remote_lookups(*checked.plan)) return checked;
  return compilation;
}

std::string Trial::given(std::string_view name) const {
  Result<std::string> text = body.text(name);
  return text ? std::move(*text) : std::string();
}

codec::ReaderOptions Trial::input(codec::BadRecords& bad_records) const {
  codec::ReaderOptions options{.path = "events", .text = given("events"), .bad_records = &bad_records};
  static constexpr std::string_view data_url = "data:application/octet-stream;base64,";
  // Invalid base64 stays text, and is reported as a bad record.
  if (options.text->starts_with(data_url))
    options.text = from_base64(options.text->substr(data_url.size())).value_or(*options.text);
  const std::string format = given("format");
  options.formats = &catalog.formats();
  options.format = options.formats->find(format, codec::FormatUse::file);
  options.decode.event_type = given("event_type");
  return options;
}

codec::ReaderOptions Trial::input(const plan::Plan& plan, codec::BadRecords& bad_records) const {
  codec::ReaderOptions options = input(bad_records);
  live::use_declarations(options, plan);
  return options;
}

TrialAnswer mistakes_of(const engine::Compilation& compilation) {
  std::string diagnostics = vpl::render_json(compilation.diagnostics, compilation.sources);
  std::erase(diagnostics, '\n');
  const std::string text =
      vpl::render_text(compilation.diagnostics, compilation.sources, {.layout = vpl::TextLayout::check_short});
  return {.head = JsonObject().set("mistakes", text).set_json("diagnostics", diagnostics).text()};
}

Result<void> check_triable(const plan::Plan& plan) {
  if (!has_remote_lookups(plan)) return {};
  return Error(ErrorCode::permission_denied,
               "`.enrich` requires a connector, and connectors are not available in the sandbox. Hint: look "
               "the keys up in an uploaded file, or deploy the program");
}

Result<std::string> refuse_file(const std::string& /*path*/) {
  return Error(ErrorCode::permission_denied,
               "files cannot be read in the sandbox. Hint: paste the contents of the referenced file into the "
               "submitted text");
}

void TrialBadRecords::add(const codec::BadRecord& record) {
  if (++count <= listed_max) listed.emplace_back(record.line, record.cause);
}

JsonList TrialBadRecords::json() const {
  JsonList records;
  for (const auto& [line, cause] : listed) records.add(JsonObject().set("line", line).set("cause", cause));
  return records;
}

std::string TrialBadRecords::note(std::uint64_t skipped) const {
  const auto& [line, cause] = listed.front();
  return fmt::format("malformed records skipped: {}; the first is at line {}: {}", skipped, line, cause);
}

void TrialResults::output(const data::Rows& rows, std::size_t begin, std::size_t count) {
  std::size_t listed = 0;
  for (; listed < count && result_count + listed < listed_max_ && lines.size() < bytes_max; ++listed)
    writer_->write(rows, begin + listed, 1, lines);
  if (listed < count) is_cut = true;
  result_count += count;
}

void TrialResults::alert(std::string_view stream, std::string_view message, std::string_view /*webhook*/) {
  alert_bytes_ += message.size() + next_alert_.severity.text().size();
  if (++alert_count > listed_max_ || alert_bytes_ > bytes_max) {
    is_cut = true;
    return;
  }
  alerts.add(JsonObject()
                 .set("stream", stream)
                 .set("timestamp", format_time(next_alert_.time))
                 .set("message", message)
                 .set("severity", next_alert_.severity.text()));
}

void TrialResults::warning(std::string_view stream, std::string_view message) {
  warnings.push_back(fmt::format("{}: {}", stream, message));
}

Result<std::vector<std::string>> run_through(engine::Engine& engine, const plan::Plan& plan,
                                             codec::EventReader& reader) {
  constexpr std::size_t positions_max = 1024;
  data::EpochBuilder builder(engine.projection());
  for (bool goes_on = true; goes_on;) {
    VARPULIS_TRY(goes_on, reader.read(builder, std::min(positions_max, engine::epoch_events_max(plan))));
    if (builder.positions() > 0) engine.feed(builder.finish());
  }
  engine.finish();
  return builder.types_occurred();
}

}  // namespace varpulis::app
