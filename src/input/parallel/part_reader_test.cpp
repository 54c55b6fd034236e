// Reading in tiny blocks on any number of threads, against the readers that take one record after the other.
#include <gtest/gtest.h>

#include "codec/testing/chance.h"
#include "formats/testing/read_all.h"
#include "input/merge.h"
#include "input/ordering.h"
#include "input/parallel/block_decoder.h"
#include "input/parallel_reading.h"
#include "input/record_source.h"
#include "os/temporary_folder.h"
#include "os/text_file.h"

namespace varpulis::codec {
namespace {

using testing::Chance;
using TextLines = std::vector<std::string>;

struct SampleFormat {
  const char* name;
  const char* header;
  std::string (*record)(Chance& chance, EventTime time);
  TextLines oddities;
};

std::string sample_json(Chance& chance, EventTime time) {
  return fmt::format(R"({{"type": "T{}", "timestamp": "{}", {}}})", chance.below(3), format_time(time),
                     chance.of({R"("n": 1, "s": "a text that is not inline")", R"("s": "a", "n": 2.5)",
                                R"("n": null, "m": {"k": [1]})", R"("n": 7, "s": "b")"}));
}

std::string sample_csv(Chance& chance, EventTime time) {
  return fmt::format("{},{},{},", format_time(time).substr(0, 19), chance.below(1000),
                     chance.of({"plain", "a text that is not inline", R"("a, ""b""")", "\"two\nlines\"", "\"\n\"",
                                "\"looks like records:\n2026-01-01T00:00:00,1,x,\n2026-01-01T00:00:01,2,y,\n\""}));
}

std::string sample_syslog(Chance& chance, EventTime time) {
  return fmt::format("Oct 25 {} host app[{}]: without a year", format_time(time).substr(11, 8), chance.below(99));
}

std::string sample_w3c(Chance& chance, EventTime time) {
  return fmt::format("2026-10-25 {} /a/page/{} 200", format_time(time).substr(11, 8), chance.below(99));
}

std::string sample_windows(Chance& chance, EventTime time) {
  if (chance.one_in(3))
    return fmt::format("<Event>\n<System><EventID>1</EventID>\n<TimeCreated SystemTime='{}'/></System></Event>",
                       format_time(time));
  return fmt::format(R"({{"EventID": 1, "TimeCreated": "{}", "Image": "{}.exe"}})", format_time(time),
                     chance.below(99));
}

std::string sample_cri(Chance& chance, EventTime time) {
  return fmt::format("{} stdout F message {}", format_time(time), chance.below(99));
}

const std::vector<SampleFormat>& sample_formats() {
  static const std::vector<SampleFormat> all = {
      {"jsonl",
       "",
       &sample_json,
       {R"({"type": )", "# a comment\n", "BATCH 5000", "@7s T0 { n: 1 }", "{\"type\": \"T0\", \"s\": \"caf\xe9\"}",
        R"({"type": "T0", "s": "café"})", R"({"type": "T0", "timestamp": "soon"})", R"({"type": "T0", "n": NaN})",
        R"({"type": "T0", "timestamp": "3/2/2026 10:00"})", std::string(3000, '\n'), std::string(5000, '{')}},
      {"csv",
       "timestamp,n,s,late\n",
       &sample_csv,
       {"too,few", "timestamp,n,s,late", "2026-10-25T02:30:00,1,\"never closed,", "2026-10-25T02:30:00,x,a,", ",1,a,",
        "2026-10-25T02:30:00,1,a,5", "2026-10-25T02:30:00,1,caf\xe9,", "2026-10-25T02:30:00,1,café,", "Total,1,a,"}},
      {"syslog", "", &sample_syslog, {"no syslog", "Feb  1 00:00:00 host app: a", "Jun  1 00:00:00 host app: b"}},
      {"w3c",
       "#Fields: date time cs-uri-stem sc-status\n",
       &sample_w3c,
       {"short", "#Fields: date time other sc-bytes", "#Fields: date time cs-uri-stem sc-status"}},
      {"windows", "", &sample_windows, {"stray text", R"({"EventID": )", "<Event><System>", "{\"Image\": \"\xe9\"}"}},
      {"cri", "", &sample_cri, {"not of a container"}}};
  return all;
}

/// The times pass through the hour that Berlin repeats.
std::string sample_text(const SampleFormat& format, Chance& chance, bool is_clean) {
  const std::int64_t start = parse_time("2026-10-25T01:15:00Z").value_or(EventTime()).ns;
  const std::size_t jitter = chance.one_in(2) ? 1 : 20, first_kind = chance.below(99), kinds = 1 + chance.below(3);
  const std::size_t first_odd = chance.one_in(2) ? 100 : 1100;
  std::string text = format.header;
  for (std::size_t i = 0; i < 2000; ++i) {
    const bool is_odd = !is_clean && i > first_odd && chance.one_in(80);
    const std::size_t kind = chance.one_in(3) ? 0 : (first_kind + chance.below(kinds)) % format.oddities.size();
    const auto seconds = static_cast<std::int64_t>(i / 2 * 4 + chance.below(jitter));
    text += (is_odd ? format.oddities[kind] : format.record(chance, {start + seconds * ns_per_s})) + "\n";
  }
  if (chance.one_in(2)) text.pop_back();
  return text;
}

std::shared_ptr<const ParallelReading> tiny_blocks(std::size_t threads, std::size_t block_bytes) {
  return std::make_shared<ParallelReading>(ParallelReading{.pool = std::make_shared<os::ThreadPool>(threads),
                                                           .epoch_events_min = 8,
                                                           .block_bytes = block_bytes,
                                                           .input_bytes_min = 0});
}

struct BlockTrial {
  std::vector<ReaderOptions> inputs;
  bool sorts = false;
  std::size_t block_bytes = 1000, positions_max = 1000, events_max = SIZE_MAX;
  std::vector<InputPlace> resumed = {};
};

struct BlockTranscript {
  TextLines events, bad_records, summary;
  TextLines epochs;  // where they end, their columns, and the state of the reader there
  std::vector<InputPlace> places;

  void add(const data::Epoch& epoch, const EventReader& reader) {
    const std::size_t first = events.size();
    testing::append_events(epoch, events);
    for (std::size_t i = 0; i < epoch.positions; ++i) events[first + i] += fmt::format(" at {}", epoch.clock[i]);
    for (const data::Rows& rows : epoch.types) {
      epochs.push_back(fmt::format("{}", fmt::join(rows.batch->schema->names(), ",")));
      EXPECT_EQ(rows.keys->first_position, first);
      for (std::size_t i = 0; i < rows.size(); ++i) {
        ASSERT_TRUE(&epoch.types[epoch.type_of_position[rows.position(i)]] == &rows);
        ASSERT_TRUE(!epoch.in_order || rows.time(i).ns == epoch.clock[rows.position(i)]);
      }
    }
    epochs.push_back(fmt::format("{} {} {}", reader.counts().events, reader.counts().bad_records, epoch.in_order));
  }
};

/// `threads` is 0 for the readers without a pool.
BlockTranscript transcript_of(BlockTrial trial, std::size_t threads) {
  testing::BadRecordLog bad;
  const auto parallel = threads == 0 ? nullptr : tiny_blocks(threads, trial.block_bytes);
  for (ReaderOptions& input : trial.inputs) {
    input.bad_records = &bad;
    input.parallel = parallel;
  }
  const auto reader =
      (trial.sorts ? open_ordered_reader(trial.inputs, {.memory_bytes_max = 60'000}) : open_merged_reader(trial.inputs))
          .value();
  Resumption resumption;
  Result<bool> more = trial.resumed.empty() ? true : reader->resume(trial.resumed, resumption);
  const data::Projection projection = data::Projection::all();
  data::EpochBuilder builder(projection);
  BlockTranscript seen;
  while (more && *more && seen.events.size() < trial.events_max) {
    more = reader->read(builder, std::min(trial.positions_max, trial.events_max - seen.events.size()));
    EXPECT_LE(builder.positions(), trial.positions_max);
    seen.add(builder.finish(), *reader);
  }
  const ReadCounts counts = reader->counts();
  seen.summary = {
      more ? "" : more.error().message(),
      fmt::format("{}", fmt::join(std::bit_cast<std::array<std::uint64_t, sizeof counts / 8>>(counts), " "))};
  for (const Finding& finding : reader->findings()) seen.summary.push_back(finding.text);
  seen.places = reader->places();
  for (const InputPlace& place : seen.places)
    seen.summary.push_back(fmt::format("{} {} {} {}", place.events, place.bytes, place.front.size(), place.verdict));
  seen.bad_records = bad.lines;
  return seen;
}

std::string first_difference_of(const TextLines& found, const TextLines& expected) {
  const auto [own, other] = std::ranges::mismatch(found, expected);
  if (own == found.end() && other == expected.end()) return "";
  return fmt::format("line {}: {} instead of {}", own - found.begin(), own == found.end() ? "the end" : *own,
                     other == expected.end() ? "the end" : *other);
}

void expect_same_with_any_threads(const BlockTrial& trial) {
  BlockTranscript plain = transcript_of(trial, 0), single = transcript_of(trial, 1);
  for (const std::size_t threads : {2U, 3U, 16U}) {
    const BlockTranscript found = transcript_of(trial, threads);
    for (const auto part :
         {&BlockTranscript::events, &BlockTranscript::bad_records, &BlockTranscript::summary, &BlockTranscript::epochs})
      EXPECT_EQ(first_difference_of(found.*part, single.*part), "") << threads << " threads";
  }
  // A merge without a pool reports while it scans ahead, and so in another order.
  for (TextLines* const lines : {&plain.bad_records, &single.bad_records, &plain.summary, &single.summary}) {
    if (trial.inputs.size() > 1) std::ranges::sort(*lines);
  }
  for (const auto part : {&BlockTranscript::events, &BlockTranscript::bad_records, &BlockTranscript::summary})
    EXPECT_EQ(first_difference_of(single.*part, plain.*part), "");
}

ReaderOptions sample_input(const SampleFormat& format, Chance& chance, bool is_clean) {
  ReaderOptions input = testing::text_options(sample_text(format, chance, is_clean));
  input.format = testing::file_format(format.name);
  input.decode.event_type = "T0";
  input.decode.limits.line_bytes_max = 4000;
  input.chunk_bytes = 4096;
  input.now = parse_time("2026-12-01T00:00:00Z");
  return input;
}

TEST(PartReader, gives_the_same_with_any_number_of_threads) {
  const os::TemporaryFolder folder = os::TemporaryFolder::make(::testing::TempDir()).value();
  for (std::size_t seed = 0; seed < 40 && !HasFailure(); ++seed) {
    SCOPED_TRACE(seed);
    Chance chance(seed);
    BlockTrial trial{.sorts = chance.one_in(3),
                     .block_bytes = chance.one_in(6) ? 50 + chance.below(100) : 400 + chance.below(4000),
                     .positions_max = chance.one_in(3) ? 1 + chance.below(20) : 8192};
    for (std::size_t i = 0, files = chance.one_in(4) ? 3 : 1; i < files; ++i) {
      ReaderOptions& input =
          trial.inputs.emplace_back(sample_input(sample_formats()[(seed + i) % 8 % 6], chance, false));
      input.strict = files == 1 && chance.one_in(8);
      if (chance.one_in(4)) input.times = {{.zone = "Europe/Berlin"}};
      if (chance.one_in(2)) continue;  // text is read in sequence, as by a decompressor
      input.path = fmt::format("{}/{}", folder.path(), i);
      ASSERT_TRUE(os::write_file(input.path, std::exchange(input.text, std::nullopt).value_or("")).ok());
    }
    expect_same_with_any_threads(trial);

    // A run that stops anywhere, and one that resumes it.
    BlockTrial stopped = trial;
    stopped.events_max = 1 + chance.below(1800);
    const BlockTranscript first = transcript_of(stopped, 3), plain = transcript_of(stopped, 0);
    for (std::size_t i = 0; i < first.places.size(); ++i) EXPECT_EQ(first.places[i].events, plain.places[i].events);
    EXPECT_TRUE(trial.inputs.size() > 1 || first.bad_records == plain.bad_records);
    trial.resumed = first.places;
    if (chance.one_in(2) && (!trial.sorts || trial.inputs.size() == 1)) expect_same_with_any_threads(trial);
  }
}

TEST(PartReader, a_sorting_run_resumes_from_the_middle_of_a_block) {
  for (std::size_t seed = 0; seed < 6; ++seed) {
    Chance chance(seed);
    BlockTrial stopped{.sorts = seed % 2 == 1, .events_max = 1500 + seed};
    for (std::size_t i = 0; i < (stopped.sorts ? 3 : 1); ++i)
      stopped.inputs.push_back(sample_input(sample_formats()[0], chance, true));
    const auto rest = [&](std::size_t threads) {
      const std::vector<InputPlace> places = transcript_of(stopped, threads).places;
      return transcript_of({.inputs = stopped.inputs, .sorts = true, .resumed = places}, threads).events;
    };
    EXPECT_EQ(first_difference_of(rest(3), rest(0)), "") << seed;
  }
}

/// Gives a text, and then fails.
class BreakingSource final : public ByteSource {
 public:
  explicit BreakingSource(std::string text) : text_(memory_source(std::move(text))) {}
  Result<std::size_t> read(char* to, std::size_t size) override {
    VARPULIS_TRY(const std::size_t count, text_->read(to, size));
    if (count == 0) return Error(ErrorCode::io, "broken");
    return count;
  }
  bool ready(int /*wait_ms*/) override { return true; }

 private:
  std::unique_ptr<ByteSource> text_;
};

TEST(PartReader, uses_the_work_of_forks_up_to_a_read_error) {
  for (const SampleFormat& format : std::span(sample_formats()).first(5)) {
    Chance chance(1);
    ReaderOptions input = sample_input(format, chance, true);
    const std::string records = input.text.value_or("").substr(std::strlen(format.header)) + "\n";
    input.parallel = tiny_blocks(3, 4000);
    auto source =
        RecordSource::open(input, std::make_unique<BreakingSource>(fmt::format("{0}{1}{1}{1}", format.header, records)))
            .value();
    const RecordSource& watched = *source;
    const auto reader = make_arrival_reader(std::move(source));
    std::string error;
    EXPECT_EQ(testing::read_events(*reader, 3000, &error).size(), 6000U) << format.name;
    EXPECT_EQ(error, "broken");
    ASSERT_NE(watched.blocks(), nullptr);
    EXPECT_GT(watched.blocks()->forked_blocks() * 4000, 3 * records.size() / 2) << format.name;
  }
}

TEST(PartReader, a_small_input_starts_no_thread) {
  Chance chance(1);
  ReaderOptions input = sample_input(sample_formats()[0], chance, true);
  input.parallel = std::make_shared<ParallelReading>(ParallelReading{.pool = std::make_shared<os::ThreadPool>(4)});
  EXPECT_EQ(testing::read_events(*open_ordered_reader(input).value(), 100).size(), 2000U);
  EXPECT_FALSE(input.parallel->pool->has_started());
}

}  // namespace
}  // namespace varpulis::codec
