#include "connect/s3_source.h"

#include <algorithm>
#include <chrono>
#include <filesystem>
#include <span>
#include <thread>

#include "codec/byte_source.h"
#include "connect/loaded_connector.h"
#include "connect/loaded_lookup.h"
#include "connect/loaded_source.h"
#include "connect/own_client.h"
#include "connect/s3_download.h"
#include "connect/s3_store.h"
#include "connect/table_messages.h"
#include "connect/taken_objects.h"

namespace varpulis::connect {
namespace {

constexpr std::int64_t look_interval_ms = 10'000;
constexpr std::size_t records_at_once = 2'000, bytes_at_once = std::size_t{1} << 20U, line_bytes_max = std::size_t{64} << 20U;

/// The lines of an object.
class ObjectLines {
 public:
  explicit ObjectLines(std::unique_ptr<codec::ByteSource> source) : source_(std::move(source)) {}
  /// False: there are no more.
  [[nodiscard]] Result<bool> next(std::string_view& line) {
    for (std::size_t searched = at_;;) {
      const std::size_t end = text_.find('\n', searched);
      if (end != std::string::npos || (is_over_ && at_ < text_.size())) {
        line = std::string_view(text_).substr(at_, std::min(end, text_.size()) - at_);
        at_ = std::min(end, text_.size() - 1) + 1;
        return true;
      }
      if (is_over_) return false;
      text_.erase(0, at_);
      at_ = 0;
      searched = text_.size();
      if (searched > line_bytes_max)
        return Error(
            ErrorCode::limit_exceeded,
            fmt::format("a line exceeds the limit of {} MB. Hint: write one record per line", line_bytes_max >> 20U));
      constexpr std::size_t piece = std::size_t{256} << 10U;
      text_.resize(searched + piece);
      VARPULIS_TRY(const std::size_t size, source_->read(text_.data() + searched, piece));
      text_.resize(searched + size);
      is_over_ = size == 0;
    }
  }

 private:
  std::unique_ptr<codec::ByteSource> source_;
  std::string text_;
  std::size_t at_ = 0;
  bool is_over_ = false;
};

/// A table has its schema at the end, so the object is copied to a temporary file first.
struct ObjectTable {
  std::unique_ptr<codec::ByteSource> rest;  // null: the copy is complete
  os::File copy = {};
  std::unique_ptr<TableMessages> rows = {};

  Result<void> copy_piece() {
    std::string piece(bytes_at_once, '\0');
    VARPULIS_TRY(const std::size_t size, rest->read(piece.data(), piece.size()));
    if (size == 0) rest.reset();
    std::error_code error;
    if (!copy.is_open()) {
      const std::string folder = std::filesystem::temp_directory_path(error).string();
      os::Attempt<os::File> created = error ? os::Attempt<os::File>{.error = error} : os::File::temporary(folder);
      copy = std::move(created.value);
      error = created.error;
    }
    if (!error) error = copy.write({piece.data(), size});
    if (!error) return {};
    return Error(ErrorCode::io,
                 fmt::format("cannot write a temporary copy: {}. Hint: set TMPDIR to a folder with free space",
                             error.message()));
  }
};

/// Where one `.from` gets its objects.
class Prefix {
 public:
  Prefix(const catalog::ConnectorSettings& settings)
      : prefix_(text_of(settings, "prefix")), has_headers_(text_of(settings, "format") == "csv" && text_of(settings, "columns").empty()), interval_(number_of(settings, "poll_interval", look_interval_ms)) {}

  [[nodiscard]] const std::string& name() const { return prefix_; }
  void subscribe(const catalog::ConnectorSettings& subscription) { tables_.add(subscription); }
  [[nodiscard]] bool restore(std::string_view place) { return taken_.restore(place); }

  /// Hands over the next records. False: it did not work.
  bool poll(S3Store& store, const varpulis_taker& taker, std::string& cause) {
    if (download_ == nullptr) {
      S3Store::Failure failure;
      if (objects_.empty() && !look(store, taker, failure)) return cause = failure.cause, false;
      if (objects_.empty()) return true;
      download_ = std::make_unique<S3Download>(store, *piece_, objects_.front());
    }
    // Fetched ahead, a piece that fails is only asked for again. Under a reader it ends that, and the object is read anew up to the place.
    if (download_->runs_low()) return download_->fetch() || take_failure(taker, cause);
    const Result<void> read = hand_over(taker);
    if (read) return true;
    if (table_ && read.error().code() == ErrorCode::io) {  // of the local disk, so the object is tried again
      cause = fmt::format("object {}: {}", objects_.front().key, read.error().message());
      close();
      return false;
    }
    if (!download_->failure()) return pass_over(read.error().message(), taker), true;
    const bool is_settled = take_failure(taker, cause);
    close();
    return is_settled;
  }
  /// Nothing is to be done before.
  [[nodiscard]] std::chrono::steady_clock::time_point next_look() const { return !objects_.empty() ? std::chrono::steady_clock::time_point() : next_look_; }

 private:
  bool look(S3Store& store, const varpulis_taker& taker, S3Store::Failure& failure) {
    if (std::chrono::steady_clock::now() < next_look_) return true;
    // Of half a list nothing is taken: it is neither sorted nor without the objects that were read.
    if (!store.list(prefix_, {}, SIZE_MAX, objects_, failure)) return objects_.clear(), false;
    std::erase_if(objects_, [this](const S3Store::Object& each) { return each.key.ends_with('/') || taken_.has(each.key, each.changed); });
    std::ranges::sort(objects_, {}, [](const S3Store::Object& each) { return std::pair(std::string_view(each.changed), std::string_view(each.key)); });
    take_up(taker);
    next_look_ = std::chrono::steady_clock::now() + std::chrono::milliseconds(interval_);
    return true;
  }
  /// The object in which an earlier run has ended comes first: the place holds the lines of one alone.
  void take_up(const varpulis_taker& taker) {
    if (taken_.open_records() == 0) return;
    const auto open = std::ranges::find_if(objects_, [this](const S3Store::Object& each) { return taken_.records_of(each.key, each.changed) > 0; });
    if (open != objects_.end()) {
      std::rotate(objects_.begin(), open, open + 1);
      return;
    }
    const std::string text = fmt::format(
        "skipped the rest of the object that the previous run was reading, after {} lines ({} since startup): "
        "the object was deleted or replaced",
        taken_.open_records(), ++passed_over_);
    taker.tell(taker.to, part_text(text));
    taken_.set_records(0);
    give_place(taker);
  }
  /// False: it is to be tried again.
  bool take_failure(const varpulis_taker& taker, std::string& cause) {
    using Kind = S3Store::Failure::Kind;
    const S3Store::Failure failure = *download_->failure();
    switch (failure.kind) {
      case Kind::other: cause = fmt::format("object {}: {}", objects_.front().key, failure.cause); return false;
      case Kind::archived:
        pass_over("the object is archived. Hint: to ingest it, restore it and copy it onto itself", taker);
        break;
      case Kind::missing: pass_over("the object was deleted before it was fully read", taker); break;
      case Kind::replaced:
        // The new one may have the same time, so this one does not count as taken.
        tell_passed_over("the object was replaced; the new version is read from the beginning", taker);
        taken_.set_records(0);
        next();
        give_place(taker);
        break;
    }
    return true;
  }

  Result<void> open_object(const S3Store::Object& object) {
    VARPULIS_TRY(std::unique_ptr<codec::ByteSource> source, codec::decompressed(download_->reader()));
    std::string front(TableSubscription::front_bytes, '\0');
    constexpr std::size_t magic_bytes = 16;
    std::size_t size = 0;
    for (std::size_t count = 1; count > 0 && size < magic_bytes; size += count) {
      VARPULIS_TRY(count, source->read(front.data() + size, front.size() - size));
    }
    front.resize(size);
    source = codec::prefixed(front, std::move(source));
    if (tables_.is_table(front)) table_ = std::make_unique<ObjectTable>(ObjectTable{.rest = std::move(source)});
    else lines_.emplace(std::move(source));
    header_.reset();
    records_ = 0;
    known_ = taken_.records_of(object.key, object.changed);
    if (known_ == 0) taken_.begin(object.key, object.changed);
    return {};
  }
  /// Both fill texts_. False: the object has ended.
  Result<bool> read_lines() {
    for (std::size_t bytes = 0; texts_.size() < records_at_once && bytes < bytes_at_once;) {
      std::string_view line;
      VARPULIS_TRY(const bool is_there, lines_->next(line));
      if (!is_there) return false;
      bytes += line.size() + 1;
      if (has_headers_ && !header_) header_ = line;
      else if (++records_ > known_ && !line.empty()) texts_.push_back(header_ && !header_->empty() ? fmt::format("{}\n{}", *header_, line) : std::string(line));
    }
    return true;
  }
  Result<bool> read_rows(const std::string& key, const varpulis_taker& taker) {
    if (table_->rest) {
      VARPULIS_CHECK(table_->copy_piece());
      if (table_->rest) return true;
      VARPULIS_TRY(table_->rows, TableMessages::open(tables_, key, table_->copy));
    }
    Result<bool> has_more = table_->rows->read(known_, texts_);
    records_ = table_->rows->rows();
    for (const std::string& note : table_->rows->take_notes()) taker.tell(taker.to, part_text(note));
    return has_more;
  }

  /// The next records of the object. After an error those before it are handed over.
  Result<void> hand_over(const varpulis_taker& taker) {
    const S3Store::Object object = objects_.front();
    if (!lines_ && !table_) VARPULIS_CHECK(open_object(object));
    texts_.clear();
    const Result<bool> is_there = table_ ? read_rows(object.key, taker) : read_lines();
    const bool is_over = is_there && !*is_there;
    if (!is_over && records_ <= known_) return is_there ? Result<void>() : is_there.error();
    taken_.set_records(records_);
    if (is_over) finish();
    messages_.clear();
    for (const std::string& text : texts_) messages_.push_back({.payload = part_text(text), .topic = part_text(object.key), .time = varpulis_no_time, .members = {}});
    give_place(taker, messages_);
    return is_there ? Result<void>() : is_there.error();
  }
  void give_place(const varpulis_taker& taker, std::span<const varpulis_message> messages = {}) const {
    const std::string place = taken_.text();
    taker.take(taker.to, messages.data(), messages.size(), {.part = part_text(prefix_), .place = part_text(place)});
  }
  void close() {
    lines_.reset();
    table_.reset();
    download_.reset();
  }
  void next() {
    close();
    objects_.erase(objects_.begin());
  }
  void finish() {
    taken_.add(objects_.front().key, objects_.front().changed);
    next();
  }
  void tell_passed_over(std::string_view cause, const varpulis_taker& taker) {
    const S3Store::Object& object = objects_.front();
    const std::uint64_t lines = taken_.records_of(object.key, object.changed);
    const std::string what = lines == 0
                                 ? fmt::format("skipped object {}", object.key)
                                 : fmt::format("skipped the rest of object {} after {} lines", object.key, lines);
    const std::string text = fmt::format("{} ({} since startup): {}", what, ++passed_over_, cause);
    taker.tell(taker.to, part_text(text));
  }
  void pass_over(std::string_view cause, const varpulis_taker& taker) {
    tell_passed_over(cause, taker);
    finish();
    give_place(taker);
  }

  std::string prefix_;
  bool has_headers_;  // each object begins with the names of its columns
  std::int64_t interval_;
  TableSubscription tables_;
  TakenObjects taken_;
  std::vector<S3Store::Object> objects_;  // that are new; the first one is being read
  std::chrono::steady_clock::time_point next_look_;
  std::unique_ptr<PieceSize> piece_ = std::make_unique<PieceSize>();
  std::uint64_t passed_over_ = 0;  // objects

  // Of the object that is being read.
  std::unique_ptr<S3Download> download_;
  std::optional<ObjectLines> lines_;  // of the download
  std::unique_ptr<ObjectTable> table_;  // in their place
  std::optional<std::string> header_;
  std::uint64_t records_ = 0, known_ = 0;  // lines behind the header; of them those that were taken before
  std::vector<std::string> texts_;
  std::vector<varpulis_message> messages_;
};

struct S3Objects {
  std::unique_ptr<S3Store> store;
  std::vector<Prefix> prefixes;
  bool has_told = false;
};

varpulis_result poll(S3Objects& objects, std::int64_t wait_ms, const varpulis_taker& taker, std::string& cause) {
  const auto now = std::chrono::steady_clock::now();
  auto next = now + std::chrono::milliseconds(wait_ms);
  for (Prefix& prefix : objects.prefixes) {
    if (prefix.next_look() <= now && !prefix.poll(*objects.store, taker, cause)) return varpulis_not_now;
    next = std::min(next, prefix.next_look());
  }
  if (!std::exchange(objects.has_told, true)) {
    const std::string text = fmt::format("connected to {}", objects.store->place());
    taker.tell(taker.to, part_text(text));
  }
  std::this_thread::sleep_until(next);
  return varpulis_fine;
}

const varpulis_source_client s3_source_client = {
    .open = [](const varpulis_settings* subscriptions, std::size_t count, const varpulis_host* host, const varpulis_place* places, std::size_t place_count, varpulis_take_text take, void* to) -> void* {
      auto objects = std::make_unique<S3Objects>();
      Result<std::unique_ptr<S3Store>> store = S3Store::open(settings_of_part(subscriptions[0], *host), egress_of_part(*host));
      if (!store) return refuse(store.error().message(), take, to);
      objects->store = std::move(*store);
      for (std::size_t i = 0; i < count; ++i) {
        Prefix prefix(settings_of_part(subscriptions[i], *host));
        if (std::ranges::find(objects->prefixes, prefix.name(), &Prefix::name) != objects->prefixes.end()) continue;
        for (std::size_t k = 0; k < place_count; ++k) {
          if (text_of(places[k].part) != prefix.name() || prefix.restore(text_of(places[k].place))) continue;
          return refuse("the state was written by a newer release. Hint: use that release, or a new state directory",
                        take, to);
        }
        objects->prefixes.push_back(std::move(prefix));
      }
      return objects.release();
    },
    .poll = [](void* source, std::int64_t wait_ms, const varpulis_taker* taker, varpulis_take_text take, void* to) {
      std::string cause;
      const varpulis_result result = poll(*static_cast<S3Objects*>(source), wait_ms, *taker, cause);
      return result == varpulis_fine ? result : say(result, cause, take, to);
    },
    .confirm = nullptr,
    .close = [](void* source) { delete static_cast<S3Objects*>(source); },
};

}  // namespace

Result<std::unique_ptr<catalog::Source>> open_s3_source(const std::vector<catalog::ConnectorSettings>& subscriptions,
                                                        const catalog::SourceHost& host) {
  return make_loaded_source(s3_source_client, subscriptions, host, [subscriptions](void* source) {
    for (Prefix& prefix : static_cast<S3Objects*>(source)->prefixes) {
      for (const catalog::ConnectorSettings& each : subscriptions) {
        if (text_of(each, "prefix") == prefix.name()) prefix.subscribe(each);
      }
    }
  });
}

}  // namespace varpulis::connect
