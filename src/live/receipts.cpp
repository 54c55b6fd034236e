#include "live/receipts.h"

#include <algorithm>
#include <charconv>
#include <cstring>
#include <deque>
#include <functional>

#include "base/time.h"
#include "data/xxh3.h"
#include "live/message_batch.h"
#include "state/snapshot.h"

namespace varpulis::live {
namespace {

constexpr std::int64_t look_soonest = ns_per_ms, look_latest = 50 * ns_per_ms;
constexpr std::int64_t looks_in_a_pause =
    16;  // the next look comes after this part of the time for which nothing has arrived
/// In a place, behind that of the sink itself; the entry of the next receipt follows, and how many of its rows were passed over already.
constexpr std::string_view place_mark = "\nreceipts ";

/// An entry of the kind receipt_entry. One without bytes says that the refusals in all before it are dead letters.
/// letters/change.h uses the same layout with a reserved mark.
struct Receipt {
  std::string mark;                        // of the sink
  std::string place;                       // its own, behind these rows
  std::string hashes;                      // 8 bytes of XXH3 for each row
  std::vector<catalog::Refusal> refusals;  // they count as confirmed, and their dead letters may not be on the disk yet

  [[nodiscard]] std::string bytes() const {
    state::SnapshotWriter to;
    for (const std::string* const text : {&mark, &place, &hashes}) to.put(*text);
    for (const catalog::Refusal& refusal : refusals) {
      to.put(refusal.record);
      to.put(refusal.cause);
    }
    return to.take();
  }
  [[nodiscard]] static Result<Receipt> of(std::string_view bytes) {
    Receipt receipt;
    state::SnapshotReader from(bytes);
    for (std::string* const text : {&receipt.mark, &receipt.place, &receipt.hashes}) VARPULIS_CHECK(from.get(*text));
    while (!from.at_end()) {
      catalog::Refusal& refusal = receipt.refusals.emplace_back();
      VARPULIS_CHECK(from.get(refusal.record));
      VARPULIS_CHECK(from.get(refusal.cause));
    }
    return receipt;
  }
};

/// Of the first line, which is taken off.
std::uint64_t take_hash(std::string_view& lines) {
  const std::string_view line = lines.substr(0, lines.find('\n'));
  lines.remove_prefix(std::min(lines.size(), line.size() + 1));
  return XXH3_64bits(line.data(), line.size());
}

}  // namespace

/// The position of an exactly-once sink, in checkpoints and receipts. Older releases read only the sink's own part.
struct NumberedPlace {
  static constexpr std::string_view separator = "\nrejections ";

  std::string own;
  std::uint64_t entry = 0;    // where later receipts begin in the journal; 0: unknown
  std::uint64_t series = 0;   // tells this numbering from others of the same sink
  std::uint64_t rows = 0;     // of the series, up to `own`
  std::uint64_t to_skip = 0;  // the last of those rows, which recovery has yet to produce again

  [[nodiscard]] std::string text() const {
    return fmt::format("{}{}{} {} {} {}", own, separator, entry, series, rows, to_skip);
  }
  /// A sink's own place begins a series.
  [[nodiscard]] static NumberedPlace of(std::string_view text) {
    const std::size_t at = std::min(text.rfind(separator), text.size());
    NumberedPlace place{.own = std::string(text.substr(0, at)), .series = XXH3_64bits(text.data(), at)};
    text.remove_prefix(std::min(text.size(), at + separator.size()));
    for (std::uint64_t* const number : {&place.entry, &place.series, &place.rows, &place.to_skip}) {
      const std::string_view digits = text.substr(0, text.find(' '));
      std::from_chars(digits.data(), digits.data() + digits.size(), *number);
      text.remove_prefix(std::min(text.size(), digits.size() + 1));
    }
    return place;
  }
};

/// Passes a refusal to the port only once a receipt contains it.
class Receipts::Sink : public catalog::Sink {
 public:
  Sink(Receipts& receipts, std::unique_ptr<catalog::Sink> sink, std::string mark)
      : receipts_(receipts), sink_(std::move(sink)), mark_(std::move(mark)) {}
  ~Sink() override {
    receipts_.on_the_way_ -= in_flight_;
    receipts_.untaken_ -= refusals_.size();
  }

  void encode(const data::Rows& rows, std::size_t begin, std::size_t count, std::string& lines) override {
    sink_->encode(rows, begin, count, lines);
  }

  Result<catalog::SinkAnswer> write(const catalog::SinkRecords& records) override {
    VARPULIS_CHECK(know_place());
    std::string_view rest = records.lines;
    std::size_t passed = 0;
    while (passed < records.count && pass_over(rest)) ++passed;
    passed_ += passed;
    if (passed == records.count) return catalog::SinkAnswer{.taken = passed};
    VARPULIS_TRY(catalog::SinkAnswer answer, sink_->write({.lines = rest, .count = records.count - passed}));
    if (answer.outcome == catalog::SinkAnswer::Outcome::done) answer.taken = records.count - passed;
    if (receipts_.on_the_way_ == 0) receipts_.moved_at_ = receipts_.clock_.now();
    receipts_.on_the_way_ += answer.taken;
    in_flight_ += answer.taken;
    note_sent(rest, answer.taken);
    answer.taken += passed;
    return answer;
  }

  Result<std::uint64_t> make_durable() override {
    VARPULIS_TRY(std::uint64_t durable, sink_->make_durable());
    if (durable == durable_) return passed_ + durable_;
    // The sink runs concurrently: its place and refusals match the count once that is equal before and after.
    std::string reached;
    for (std::uint64_t before = durable_; std::exchange(before, durable) != durable;) {
      VARPULIS_TRY(reached, sink_->place());
      std::ranges::move(sink_->take_refusals(), std::back_inserter(for_receipt_));
      VARPULIS_TRY(durable, sink_->make_durable());
    }
    const std::uint64_t count = durable - durable_;
    VARPULIS_TRY(const std::optional<std::uint64_t> entry,
                 keep_receipt({.mark = mark_, .place = std::move(reached), .refusals = for_receipt_}, count));
    if (!entry) return passed_ + durable_;
    durable_ = durable;
    in_flight_ -= count;
    receipts_.on_the_way_ -= count;
    receipts_.moved_at_ = receipts_.clock_.now();
    release(*entry, std::exchange(for_receipt_, {}));
    return passed_ + durable_;
  }

  [[nodiscard]] bool delivers_later() const override { return true; }
  [[nodiscard]] std::string state() const override { return sink_->state(); }
  [[nodiscard]] std::vector<catalog::Refusal> take_refusals() override {
    receipts_.untaken_ -= refusals_.size();
    return std::exchange(refusals_, {});
  }
  [[nodiscard]] catalog::SinkHealth health() const override { return sink_->health(); }
  void hurry() override { sink_->hurry(); }

 protected:
  [[nodiscard]] Receipts& owner() { return receipts_; }
  [[nodiscard]] catalog::Sink& inner() { return *sink_; }
  /// The first entry whose refusals a checkpoint would not cover.
  [[nodiscard]] std::uint64_t first_open_entry() const {
    return refusals_.empty() ? receipts_.journal_.next_number() : first_untaken_;
  }

  /// Visits the receipts of this sink from entry `first` on. Of those that `accept` returns true for, it releases the
  /// refusals that may lack a dead letter, even if a later entry is unreadable.
  [[nodiscard]] Result<void> read_receipts(std::uint64_t first,
                                           const std::function<bool(std::uint64_t, Receipt&)>& accept) {
    if (first == 0 || first >= receipts_.journal_.next_number()) return {};
    VARPULIS_TRY(const auto reader, receipts_.journal_.read_from(first));
    std::vector<std::pair<std::uint64_t, std::vector<catalog::Refusal>>> refusals;  // by entry
    auto entry = reader->next();
    for (; entry && *entry; entry = reader->next()) {
      if ((*entry)->kind != receipt_entry) continue;
      if ((*entry)->bytes.empty() && receipts_.trusts_letter_file()) refusals.clear();
      Result<Receipt> receipt = Receipt::of((*entry)->bytes);
      if (!receipt || receipt->mark != mark_ || !accept((*entry)->number, *receipt)) continue;
      if (!receipt->refusals.empty()) refusals.emplace_back((*entry)->number, std::move(receipt->refusals));
    }
    for (auto& [number, rows] : refusals) release(number, std::move(rows));
    return entry ? Result<void>() : entry.error();
  }

 private:
  /// Called before the sink gets its first row.
  [[nodiscard]] virtual Result<void> know_place() = 0;
  /// Takes off the first line if an earlier run has delivered or rejected it.
  [[nodiscard]] virtual bool pass_over(std::string_view& lines) = 0;
  virtual void note_sent(std::string_view /*lines*/, std::size_t /*count*/) {}
  /// Confirms the first `count` rows in flight, and returns the entry of their receipt, or 0 if they have none.
  /// None: the journal is full, and they stay unconfirmed. After a gap in the receipts, recovery would resend the later
  /// rows and duplicate their dead letters.
  [[nodiscard]] virtual Result<std::optional<std::uint64_t>> keep_receipt(Receipt receipt, std::uint64_t count) = 0;

  /// Passes the refusals of the receipt with this entry number to the port.
  void release(std::uint64_t entry, std::vector<catalog::Refusal> refusals) {
    for (std::size_t i = 0; i < refusals.size() && receipts_.letters_ != nullptr; ++i) {
      receipts_.letters_->note_receipt({.connector = {}, .target = mark_, .cause = {}, .record = refusals[i].record},
                                       {.entry = entry, .index = i});
    }
    if (refusals_.empty()) first_untaken_ = entry;
    receipts_.has_refusals_ = receipts_.has_refusals_ || !refusals.empty();
    receipts_.untaken_ += refusals.size();
    std::ranges::move(refusals, std::back_inserter(refusals_));
  }

  Receipts& receipts_;
  std::unique_ptr<catalog::Sink> sink_;
  std::string mark_;
  std::uint64_t passed_ = 0, durable_ = 0;  // rows that were passed over, and that the sink has delivered after them
  std::uint64_t in_flight_ = 0;
  std::vector<catalog::Refusal> refusals_, for_receipt_;  // that the port has not taken yet, and that no receipt has
  std::uint64_t first_untaken_ = 0;                       // the entry of refusals_.front()
};

class Receipts::AtLeastOnceSink final : public Receipts::Sink {
 public:
  using Sink::Sink;

  /// As of the last make_durable().
  [[nodiscard]] Result<std::string> place() override {
    VARPULIS_CHECK(know_place());
    if (earlier_.empty()) return fmt::format("{}{}{} 0", *place_, place_mark, owner().journal_.next_number());
    return fmt::format("{}{}{} {}", *place_, place_mark, earlier_.front().entry, earlier_.front().passed);
  }

  [[nodiscard]] Result<void> go_back(std::string_view place) override {
    const std::size_t mark = std::min(place.rfind(place_mark), place.size());
    place_ = place.substr(0, mark);
    earlier_.clear();
    if (mark < place.size()) find_earlier(place.substr(mark + place_mark.size()));
    if (!place_->empty()) return inner().go_back(*place_);
    place_.reset();
    return {};
  }

  [[nodiscard]] bool still_has(std::string_view place) override {
    return inner().still_has(place.substr(0, place.rfind(place_mark)));
  }

 private:
  /// Rows that an earlier run has delivered, of one receipt.
  struct Earlier {
    std::uint64_t entry = 0;
    std::string hashes;
    std::size_t passed = 0;  // rows
  };

  Result<void> know_place() override {
    if (!place_) { VARPULIS_TRY(place_, inner().place()); }
    return {};
  }

  /// From the first row that differs, all rows are sent.
  bool pass_over(std::string_view& lines) override {
    if (earlier_.empty()) return false;
    Earlier& next = earlier_.front();
    std::uint64_t hash = 0;
    std::memcpy(&hash, next.hashes.data() + next.passed * sizeof hash, sizeof hash);
    std::string_view rest = lines;
    if (take_hash(rest) != hash) {
      earlier_.clear();
      return false;
    }
    lines = rest;
    if (++next.passed == next.hashes.size() / sizeof hash) earlier_.pop_front();
    return true;
  }

  void note_sent(std::string_view lines, std::size_t count) override {
    for (std::size_t i = 0; i < count; ++i) hashes_.push_back(take_hash(lines));
  }

  Result<std::optional<std::uint64_t>> keep_receipt(Receipt receipt, std::uint64_t count) override {
    for (std::size_t i = 0; i < count; ++i)
      receipt.hashes.append(reinterpret_cast<const char*>(&hashes_[i]), sizeof(std::uint64_t));
    const std::optional<std::uint64_t> entry = owner().append(receipt.bytes());
    if (!entry) return entry;
    place_ = std::move(receipt.place);
    hashes_.erase(hashes_.begin(), hashes_.begin() + static_cast<std::ptrdiff_t>(count));
    return entry;
  }

  /// The sink then continues after the last receipt, so that the later rows keep their numbers.
  void find_earlier(std::string_view from) {
    std::uint64_t first = 0, passed = 0;
    const char* const end = from.data() + from.size();
    if (const char* const blank = std::from_chars(from.data(), from.data() + from.size(), first).ptr; blank != end)
      std::from_chars(blank + 1, end, passed);
    // The rows of an unreadable receipt are sent again.
    static_cast<void>(read_receipts(first, [&](std::uint64_t entry, Receipt& receipt) {
      place_ = std::move(receipt.place);
      const std::size_t skipped = entry == first ? passed : 0;
      if (skipped < receipt.hashes.size() / sizeof(std::uint64_t))
        earlier_.push_back({.entry = entry, .hashes = std::move(receipt.hashes), .passed = skipped});
      return true;
    }));
  }

  std::optional<std::string> place_;  // the sink's own, after the confirmed rows
  std::deque<Earlier> earlier_;       // that have not come again yet
  std::deque<std::uint64_t> hashes_;  // of the rows in flight
};

/// Recovery continues after the last rejected row, so no row with a dead letter is sent again. Like the sink itself,
/// it identifies rows by their number.
class Receipts::ExactlyOnceSink final : public Receipts::Sink {
 public:
  using Sink::Sink;

  /// As of the last make_durable().
  [[nodiscard]] Result<std::string> place() override {
    VARPULIS_CHECK(know_place());
    place_->entry = first_open_entry();
    return place_->text();
  }

  [[nodiscard]] Result<void> go_back(std::string_view place) override {
    NumberedPlace reached = NumberedPlace::of(place);
    const Result<void> read = read_receipts(reached.entry, [&reached](std::uint64_t /*entry*/, Receipt& receipt) {
      NumberedPlace later = NumberedPlace::of(receipt.place);
      if (later.series != reached.series) return false;
      later.to_skip = reached.to_skip + (later.rows - std::min(later.rows, reached.rows));
      if (later.rows > reached.rows) reached = std::move(later);
      return true;
    });
    if (!read && read.error().code() != ErrorCode::not_found) return read.error();
    VARPULIS_CHECK(inner().go_back(reached.own));
    place_ = std::move(reached);
    return {};
  }

  [[nodiscard]] bool still_has(std::string_view place) override {
    return inner().still_has(NumberedPlace::of(place).own);
  }
  [[nodiscard]] Result<void> commit(std::string_view place) override {
    return inner().commit(place.substr(0, place.rfind(NumberedPlace::separator)));
  }

 private:
  Result<void> know_place() override {
    if (place_) return {};
    VARPULIS_TRY(const std::string own, inner().place());
    place_ = NumberedPlace::of(own);
    return {};
  }

  bool pass_over(std::string_view& lines) override {
    if (place_->to_skip == 0) return false;
    --place_->to_skip;
    lines.remove_prefix(lines.find('\n') + 1);
    return true;
  }

  Result<std::optional<std::uint64_t>> keep_receipt(Receipt receipt, std::uint64_t count) override {
    NumberedPlace reached{.own = std::move(receipt.place), .series = place_->series, .rows = place_->rows + count};
    std::optional<std::uint64_t> entry = 0;
    if (!receipt.refusals.empty()) {
      receipt.place = reached.text();
      VARPULIS_TRY(entry, owner().journal_.append(receipt_entry, receipt.bytes()));
      if (!entry) return entry;
      VARPULIS_CHECK(owner().journal_.sync());
      inner().confirm_refusals();
    }
    place_ = std::move(reached);
    return entry;
  }

  std::optional<NumberedPlace> place_;  // after the confirmed rows
};

std::unique_ptr<catalog::Sink> Receipts::kept_for(std::unique_ptr<catalog::Sink> sink, std::string mark) {
  return std::make_unique<AtLeastOnceSink>(*this, std::move(sink), std::move(mark));
}

std::unique_ptr<catalog::Sink> Receipts::rejections_for(std::unique_ptr<catalog::Sink> sink, std::string mark) {
  return std::make_unique<ExactlyOnceSink>(*this, std::move(sink), std::move(mark));
}

/// A journal that fails says so when the next event is put into it.
std::optional<std::uint64_t> Receipts::append(std::string_view bytes) {
  const Result<std::optional<std::uint64_t>> number = journal_.append(receipt_entry, bytes);
  if (!number) return 0;
  static_cast<void>(journal_.write());
  return *number;
}

void Receipts::note_letters_kept() {
  has_refusals_ = false;
  append({});
}

std::optional<std::int64_t> Receipts::looks_at() const {
  if (on_the_way_ == 0) return std::nullopt;
  const std::int64_t now = clock_.now();
  return now + std::clamp((now - moved_at_) / looks_in_a_pause, look_soonest, look_latest);
}

}  // namespace varpulis::live
