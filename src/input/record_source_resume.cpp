// How a RecordSource stores its position, and continues from that of an earlier run.
#include "formats/shared/table/table_decoder.h"
#include "input/logged_table.h"
#include "input/opened_input.h"
#include "input/record_source.h"

namespace varpulis::codec {

Result<std::optional<std::size_t>> RecordSource::find_place(Input& text, const std::vector<InputPlace>& places) const {
  for (std::size_t i = 0; i < places.size(); ++i) {
    const std::string& front = places[i].front;
    while (!front.empty()) {
      const std::size_t common = std::min(front.size(), text.front().size());
      if (front.compare(0, common, text.front(), 0, common) != 0) break;
      if (common == front.size() || (text.at_end() && common > 0)) return std::optional(i);
      if (text.at_end()) break;
      if (!text.ready(options_.idle_wait_ms)) return std::optional<std::size_t>();
      VARPULIS_CHECK(text.fill());
    }
  }
  return std::optional(places.size());
}

Result<std::optional<std::size_t>> RecordSource::find_legacy_place(const std::vector<InputPlace>& places) {
  ReaderOptions legacy = options_;
  legacy.format = converted_from_;
  legacy.table.conversion = Conversion::legacy;
  VARPULIS_TRY(OpenedInput opened, open_input_bytes(legacy, nullptr, nullptr));
  Input text(std::move(opened.text.source), options_.chunk_bytes);
  VARPULIS_TRY(const std::optional<std::size_t> found, find_place(text, places));
  if (!found || *found == places.size() || input_verdict(places[*found].verdict).is_typed)
    return std::optional<std::size_t>();
  input_ = std::move(text);
  options_.csv.is_sheet = false;
  return found;
}

Result<std::optional<std::size_t>> RecordSource::recognise(const std::vector<InputPlace>& places) {
  VARPULIS_TRY(const std::optional<std::size_t> found, find_place(input_, places));
  if (!found) return found;
  const bool is_known = *found < places.size();
  if (converted_from_ != nullptr && !places.empty() && (!is_known || !input_verdict(places[*found].verdict).is_typed)) {
    VARPULIS_TRY(const std::optional<std::size_t> legacy, find_legacy_place(places));
    if (legacy) return legacy;
  }
  is_new_ = !is_known;
  return found;
}

InputPlace RecordSource::place() const {
  InputVerdict verdict = verdict_;
  verdict.times = faults_.times.save();
  verdict.of_decoder = decoder_->verdict();
  if (logged() != nullptr && logged()->table->is_delta) {
    verdict.table_id = logged()->table->snapshot.id;
    verdict.path_in_table = logged()->path;
  }
  return {.front = input_.front(),
          .events = passed_over_ + faults_.counts.events,
          .bytes = table_decoder_ != nullptr ? table_decoder_->rows_read() : consumed(),
          .verdict = to_text(verdict)};
}

Result<void> RecordSource::follow(std::string_view verdict) {
  using Rules = InputVerdict::Rules;
  verdict_ = input_verdict(verdict);
  has_followed_ = true;
  DecodeOptions& decode = options_.decode;
  decode.counts_like_0_1 = verdict_.rules == Rules::of_0_1;
  decode.has_legacy_rules = verdict_.rules < Rules::joins_lines;
  if (document_bytes_ > 0) VARPULIS_CHECK(choose_list());
  if (decode.is_multiline != verdict_.is_multiline) {
    decode.is_multiline = verdict_.is_multiline;
    faults_.tell(
        "multiline-resumed",
        fmt::format(
            "{}: the checkpoint was written {} --multiline, and this input continues to be read that way. Use a new "
            "checkpoint directory to change it",
            faults_.source(), verdict_.is_multiline ? "with" : "without"));
  }
  faults_.times.reads_zone_names &= verdict_.rules >= Rules::finds_times;
  faults_.times.load(verdict_.times);
  use_guess();
  // Options of this run win over what an earlier one has found.
  if (verdict_.found && (!decode.finds_time || !decode.time_field.empty())) verdict_.found.emplace();
  if (verdict_.found) verdict_.found->tell_decoders(decode);
  return renew_decoder();
}

bool RecordSource::turns_round(StepCounts steps) const {
  if (options_.equal_times != EqualTimes::automatic) return options_.equal_times == EqualTimes::reverse;
  if (has_followed_) return verdict_.is_turned;
  // An `.evt` file is a script, whose lines of one time stand as they are meant; events without a time say nothing of the order.
  return steps.runs_backwards() && options_.format != &evt_format() && faults_.untimed == 0;
}

Result<bool> RecordSource::resume(std::vector<InputPlace>& places, Resumption& resumption) {
  if (!to_pass_over_) {
    VARPULIS_TRY(const std::optional<std::size_t> found, recognise(places));
    if (!found) return false;
    const bool is_known = *found < places.size();
    to_pass_over_ = is_known ? places[*found].events : 0;
    if (is_known) VARPULIS_CHECK(follow(places[*found].verdict));
    if (is_known && is_multiline() && *to_pass_over_ > 0) known_bytes_ = places[*found].bytes;
    if (is_known) places.erase(places.begin() + static_cast<std::ptrdiff_t>(*found));
    else resumption.other_inputs.push_back(name());
  }
  VARPULIS_TRY(const bool knows_times, look_for_times(options_.idle_wait_ms));
  if (!knows_times) return false;
  faults_.set_silent(true);  // the earlier run has told
  VARPULIS_TRY(const bool is_done, skip_known());
  if (!is_done) return false;
  faults_.set_silent(false);
  // A merge resumes all of its files before it reads any.
  if (table_decoder_ != nullptr && passed_over_ > 0) table_decoder_->release_buffers();
  resumption.passed_over += passed_over_;
  return true;
}

Result<bool> RecordSource::skip_known() {
  // Where a multiline record ended depended on pauses of the input, so only the bytes tell what was read.
  const bool is_by_bytes = known_bytes_ > 0;
  std::vector<Record> records;
  while (is_by_bytes ? input_.consumed() < known_bytes_ : passed_over_ < *to_pass_over_) {
    static constexpr std::uint64_t records_per_scan = 1024;
    records.clear();
    const std::uint64_t left = is_by_bytes ? records_per_scan : *to_pass_over_ - passed_over_;
    const std::size_t used = decoder_->scan(
        chunk(), records, static_cast<std::size_t>(std::min(left, records_per_scan)), table_decoder_ != nullptr);
    input_.consume(used);
    if (faults_.stop()) return *faults_.stop();
    passed_over_ += records.size();
    if (!records.empty() || (is_by_bytes && used > 0)) continue;
    if (input_.at_end()) {
      if (passed_over_ == 0) return true;  // nothing but a header
      return input_is_shorter(name(), *to_pass_over_, passed_over_);
    }
    if (pauses()) continue;
    if (!input_.ready(options_.idle_wait_ms)) return false;
    VARPULIS_CHECK(fill());
  }
  passed_over_ = *to_pass_over_;
  return true;
}

Error input_is_shorter(const std::string& name, std::uint64_t taken, std::uint64_t events) {
  return Error(
      ErrorCode::invalid_data,
      fmt::format("{}: the checkpoint covers {} events, but this input has only {}. Hint: restore the original "
                  "input, or use a new checkpoint directory",
                  name, taken, events));
}

}  // namespace varpulis::codec
