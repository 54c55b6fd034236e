#include "input/read_ahead.h"

#include <gtest/gtest.h>

#include "codec/testing/offers_by_chance.h"
#include "formats/testing/read_all.h"
#include "input/record_source.h"
#include "input/thread_pair.h"

namespace varpulis::codec {
namespace {

/// Everything that a caller can see of a reader, in the order in which it sees it.
std::vector<std::string> seen(const std::string& text, bool is_strict, bool is_ahead, const std::vector<InputPlace>& from = {}) {
  testing::BadRecordLog bad;
  const OpenReader open = [&](BadRecords* to) {
    ReaderOptions options = testing::text_options(text);
    options.strict = is_strict;
    options.bad_records = to;
    return open_reader(options);
  };
  Result<std::unique_ptr<EventReader>> opened =
      is_ahead ? open_read_ahead(open, &bad, std::make_shared<ThreadPair>()) : open(&bad);
  if (!opened) return {opened.error().message()};
  EventReader& reader = **opened;
  std::vector<std::string> seen;
  if (!from.empty()) {
    Resumption resumption;
    const Result<bool> is_done = reader.resume(from, resumption);
    seen.push_back(fmt::format("resumed: {}, {} passed over", is_done && *is_done, resumption.passed_over));
  }
  const data::Projection projection = data::Projection::all();
  data::EpochBuilder builder(projection);
  for (;;) {
    const Result<bool> more = reader.read(builder, 50);
    seen.insert(seen.end(), std::make_move_iterator(bad.lines.begin()), std::make_move_iterator(bad.lines.end()));
    bad.lines.clear();
    const std::uint64_t first = builder.next_position() - builder.positions();
    const EventTime clock = builder.clock();
    if (builder.positions() > 0) {
      const data::Epoch epoch = builder.finish();
      EXPECT_EQ(epoch.first_position, first);
      testing::append_events(epoch, seen);
    }
    seen.push_back(fmt::format("clock {}, {} events, {} bad, {} bytes taken", clock.ns, reader.counts().events, reader.counts().bad_records, reader.places().at(0).bytes));
    if (more && *more) continue;
    if (!more) seen.push_back(more.error().message());
    break;
  }
  for (const Finding& finding : reader.findings()) seen.push_back(finding.text);
  for (const std::string& type : builder.types_occurred()) seen.push_back(type);
  return seen;
}

std::string events_with(int count, int bad_every) {
  std::string text;
  for (int i = 0; i < count; ++i) {
    if (bad_every > 0 && i % bad_every == bad_every - 1) text += fmt::format("{{\"type\": {}\n", i);
    else text += fmt::format("{{\"type\": \"T{}\", \"timestamp\": {}, \"name\": \"a text of event {}\"}}\n", i % 3, 1'700'000'000'000 + (i ^ 5), i);
  }
  return text;
}

TEST(ReadAhead, shows_what_the_reader_itself_shows) {
  for (const int bad_every : {0, 7, 1}) {
    for (const bool is_strict : {false, true}) {
      const std::string text = events_with(1234, bad_every);
      EXPECT_EQ(seen(text, is_strict, true), seen(text, is_strict, false)) << "one in " << bad_every << " is bad, strict: " << is_strict;
    }
  }
}

TEST(ReadAhead, hands_bad_records_over_before_there_are_many) {
  std::string text = events_with(10, 0);
  for (int i = 0; i < 300; ++i) text += "{" + std::string(10'000, 'x') + "\n";
  text += events_with(10, 0);
  EXPECT_EQ(seen(text, false, true), seen(text, false, false));
}

TEST(ReadAhead, goes_on_where_an_earlier_run_ended) {
  const std::string text = events_with(1000, 7);
  InputPlace place;
  {
    const auto reader = open_reader(testing::text_options(text));
    ASSERT_TRUE(reader.ok());
    const data::Projection projection = data::Projection::all();
    data::EpochBuilder builder(projection);
    ASSERT_TRUE((*reader)->read(builder, 300).ok());
    place = (*reader)->places().at(0);
  }
  const std::vector<std::string> expected = seen(text, false, false, {place});
  EXPECT_EQ(expected.front(), "resumed: true, 300 passed over");
  EXPECT_EQ(seen(text, false, true, {place}), expected);
}

/// Events, and what is said of them in the end; epochs may end anywhere.
std::vector<std::string> read_whole(const std::string& text, WorkOffer* offers, bool is_ahead = false) {
  testing::BadRecordLog bad;
  const OpenReader open = [&](BadRecords* to) {
    ReaderOptions options = testing::text_options(text);
    options.bad_records = to;
    options.chunk_bytes = 300'000;
    options.decodes_in_two = offers != nullptr || is_ahead;
    return open_reader(options);
  };
  const auto reader = is_ahead ? open_read_ahead(open, &bad, std::make_shared<ThreadPair>()) : open(&bad);
  if (reader && offers != nullptr) dynamic_cast<SharingReader&>(**reader).share_decoding(*offers);
  if (!reader) return {reader.error().message()};
  const data::Projection projection = data::Projection::all();
  data::EpochBuilder builder(projection);
  std::vector<std::string> seen;
  std::uint64_t position = 0, epochs = 0;
  for (bool goes_on = true; goes_on; ++epochs) {
    const Result<bool> more = (*reader)->read(builder, 3000);
    goes_on = more && *more;
    if (builder.positions() == 0) continue;
    const data::Epoch epoch = builder.finish();
    EXPECT_EQ(epoch.first_position, std::exchange(position, position + epoch.positions));
    testing::append_events(epoch, seen);
    for (const std::int64_t clock : epoch.clock) seen.push_back(std::to_string(clock));
  }
  EXPECT_GT(epochs, 2U);
  // Clocks stand behind the events of their epoch.
  std::ranges::stable_partition(seen, [](const std::string& line) { return line.starts_with('T'); });
  seen.insert(seen.end(), bad.lines.begin(), bad.lines.end());
  for (const Finding& finding : (*reader)->findings()) seen.push_back(finding.text);
  const ReadCounts counts = (*reader)->counts();
  const InputPlace place = (*reader)->places().at(0);
  seen.push_back(fmt::format("{} events, {} back, {} unread, {} bytes, {}, {}", counts.events, counts.times_back, counts.times_unread, place.bytes, place.events, place.verdict));
  return seen;
}

TEST(ReadAhead, two_threads_decode_what_one_does) {
  const std::string plain = events_with(20'000, 0);
  const auto with = [&](std::string_view line) {
    std::string text = plain;
    for (std::size_t at = text.size() / 3; at < text.size(); at += text.size() / 7) text.insert(text.find('\n', at) + 1, line);
    return text;
  };
  std::string untimed = plain;
  for (std::size_t at = 0; (at = untimed.find("\"timestamp\"", at)) != std::string::npos;) untimed.replace(at, 11, "\"number_of\"");
  std::string backwards;
  for (int i = 0; i < 20'000; ++i) backwards += fmt::format("{{\"type\": \"T\", \"timestamp\": {}, \"n\": {}}}\n", 1'700'000'000'000 - i, i);
  std::string with_gap = plain;  // in which a half has no event
  with_gap.insert(plain.find('\n', plain.size() - 20'000) + 1, std::string(500'000, '\n'));
  testing::OffersByChance offers(1);
  for (const std::string& text :
       {plain, untimed, backwards, with_gap, with("# a comment\n\n"), with("{\"type\": \n"), with("BATCH 5000\n"),
        with("@7s T { n: 1 }\n"), with("{\"type\": \"T\", \"name\": \"caf\xe9\"}\n"),
        with("{\"type\": \"T\", \"name\": \"caf\xc3\xa9\"}\n"), with("{\"type\": \"T\", \"timestamp\": \"soon\"}\n"),
        with("{\"type\": \"T\", \"timestamp\": \"3/2/2026 10:00\"}\n")}) {
    const std::vector<std::string> expected = read_whole(text, nullptr);
    for (const std::vector<std::string>& found : {read_whole(text, &offers), read_whole(text, nullptr, true)}) {
      ASSERT_EQ(found.size(), expected.size());
      for (std::size_t i = 0; i < expected.size(); ++i) ASSERT_EQ(found[i], expected[i]) << i;
    }
  }
  EXPECT_GT(offers.taken(), 10U);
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

TEST(ReadAhead, two_threads_give_all_events_before_an_error) {
  ReaderOptions options = testing::text_options("");
  options.decodes_in_two = true;
  auto source = RecordSource::open(options, std::make_unique<BreakingSource>(events_with(20'000, 0)));
  ASSERT_TRUE(source.ok());
  testing::OffersByChance offers(2);
  (*source)->share_decoding(offers);
  std::string error;
  EXPECT_EQ(testing::read_events(*make_arrival_reader(std::move(*source)), 3000, &error).size(), 20'000U);
  EXPECT_EQ(error, "broken");
}

TEST(ReadAhead, ends_with_whoever_wants_no_more) {
  const std::string text = events_with(100'000, 0);
  const auto reader = open_read_ahead([&](BadRecords*) { return open_reader(testing::text_options(text)); }, nullptr,
                                      std::make_shared<ThreadPair>());
  ASSERT_TRUE(reader.ok());
  const data::Projection projection = data::Projection::all();
  data::EpochBuilder builder(projection);
  ASSERT_TRUE((*reader)->read(builder, 100).ok());
  EXPECT_EQ(builder.positions(), 100U);
  EXPECT_EQ((*reader)->counts().events, 100U);
}

}  // namespace
}  // namespace varpulis::codec
