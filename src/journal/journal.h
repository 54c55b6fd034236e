#pragma once
// What live programs took in, in its order, on disk before anything follows from it. One journal serves all programs of a state folder, so that
// many slow ones cost one sync at a time.
#include <atomic>
#include <condition_variable>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/mutex.h"
#include "base/result.h"
#include "journal/disk.h"
#include "journal/programs.h"
#include "journal/segment.h"

namespace varpulis::journal {

struct Entry {
  std::uint32_t program = 0;  // whose it is: 1 or more
  std::uint64_t number = 0;   // of the program: 1, 2, ... without gaps
  std::uint8_t kind = 0;      // the program's own
  std::string_view bytes;
};

struct Options {
  std::uint64_t segment_bytes = 64 << 20;  // the first ones are smaller; at most a quarter of the room
  std::uint64_t room_bytes = 4ULL << 30;   // of all segments
  /// What is left to others on the disk, checkpoints above all, as long as programs need what the journal has. On a small disk it is
  /// half of the room that there is, and segments are smaller.
  std::uint64_t left_free_bytes = 256 << 20;
  /// ns since some moment, for statistics; without it they lack times.
  std::function<std::int64_t()> now;
};

class Journal {
 public:
  /// Locks the folder for the life of the journal, and makes it if need be; a second process is refused. Cuts a torn end and tells it (opened()).
  /// Damage below what was synced is an error that names file and place; nothing is changed then.
  [[nodiscard]] static Result<std::unique_ptr<Journal>> open(Disk& disk, std::string folder, Options options);
  /// Syncs what was appended. To learn whether that went well, call sync() before.
  ~Journal();
  Journal(const Journal&) = delete;
  Journal& operator=(const Journal&) = delete;

  struct Opened {
    std::uint64_t cut_bytes = 0;  // of records at the end that were not on the disk as a whole when the machine stopped
    std::uint64_t entries = 0;    // that were there
  };
  [[nodiscard]] const Opened& opened() const { return opened_; }
  [[nodiscard]] const std::string& folder() const { return folder_; }

  struct Appended {
    std::uint64_t number = 0;
    std::uint64_t place = 0;  // in the journal as a whole, ascending
  };
  /// Any thread. Copies the bytes, given in parts, into a buffer; does not wait for the disk, except once in a segment for the next one. Nothing:
  /// there is no room, and the caller waits until programs have released something (room_needed()).
  [[nodiscard]] Result<std::optional<Appended>> append(std::uint32_t program, std::uint8_t kind, std::span<const std::string_view> parts);
  /// Any thread. Everything that was appended before the call is on the disk when it returns; callers at the same time share one sync, and appends
  /// go on meanwhile. After an error nothing is ever written again, and every call gives that error.
  [[nodiscard]] Result<void> sync();
  /// The same in two steps: a caller that waits for the first need not wait for the second, which makes the next file
  /// where it will soon be needed.
  [[nodiscard]] Result<void> sync_entries();
  [[nodiscard]] Result<void> make_ahead();
  /// Whether the second step has anything to do.
  [[nodiscard]] bool lacks_ahead() const;
  /// Any thread. Everything that was appended before the call is with the operating system: it survives the process, not the machine.
  [[nodiscard]] Result<void> write();
  /// All places below it are on the disk.
  [[nodiscard]] std::uint64_t durable() const { return durable_; }
  /// The error after which nothing is written any more.
  [[nodiscard]] Result<void> check() const;

  class Reader {
   public:
    /// Nothing: that was the last one. The bytes live until the next call.
    [[nodiscard]] Result<std::optional<Entry>> next();

   private:
    friend class Journal;
    Reader(std::uint32_t program, std::uint64_t number, std::uint64_t end, std::vector<Stretch> stretches);
    Result<void> find_first();
    [[nodiscard]] Error missing() const;

    std::uint32_t program_;
    std::uint64_t number_;  // of the next entry
    std::uint64_t end_;
    std::vector<Stretch> stretches_;
    std::size_t stretch_ = 0;
    std::size_t block_ = 0;         // of the stretch
    std::uint64_t offset_ = 0;      // of the next record to look at
    std::uint64_t block_end_ = 0;   // records from there on are found by the next block
    std::optional<SegmentReader> segment_;
  };
  /// The entries of a program that are there now, from `number` on, in order, each once. Any of them that the program has not released can be read;
  /// an error says that older ones, or ones that never were, are asked for. To be read before the program releases more.
  [[nodiscard]] Result<Reader> read(std::uint32_t program, std::uint64_t number);
  /// Goes on across restarts, even where all entries of the program were released.
  [[nodiscard]] std::uint64_t next_number(std::uint32_t program) const;
  /// What the program has before `number` is not needed any more. With a `number` beyond next_number() the program's numbers go on from there.
  /// Segments that no program needs are used again or removed; then, once in a segment, it waits for the disk.
  [[nodiscard]] Result<void> release(std::uint32_t program, std::uint64_t number);
  /// As long as the result lives, release() of that program does nothing, unless it is of all its entries: a copy of its
  /// state reads them. The journal outlives the result.
  [[nodiscard]] std::shared_ptr<const void> hold(std::uint32_t program);
  /// The journal can't get another segment: programs should take a checkpoint and release what is before it, first the one that holds_back.
  [[nodiscard]] bool room_needed() const { return room_needed_; }
  /// Any thread. Where room is needed, tries once more to get the next segment. False: there is still none.
  [[nodiscard]] Result<bool> look_for_room();
  /// Any thread. Copies what programs need of the oldest segment into a file of its own, and removes the segment: for programs that release
  /// nothing because they are idle or stopped. False: there is one segment alone, or no room for the copy.
  [[nodiscard]] Result<bool> set_oldest_aside();

  struct Statistics {
    std::uint64_t bytes = 0;           // of all files
    std::uint64_t segments = 0;        // with entries, or for the next ones
    std::uint64_t entries_synced = 0;  // since the journal was opened
    std::uint64_t syncs = 0;
    std::int64_t last_sync_ns = 0;     // how long it took
    std::int64_t last_sync_at = 0;     // by Options::now
    std::int64_t longest_sync_ns = 0, all_syncs_ns = 0;
    std::uint32_t holds_back = 0;  // the program that needs the oldest segment; 0: none
  };
  [[nodiscard]] Statistics statistics() const;

 private:
  /// Bytes that go into a file together.
  struct Chunk {
    std::shared_ptr<Segment> segment;
    std::uint64_t offset = 0;
    std::string bytes;
  };

  Journal(Disk& disk, std::string folder, Options options);

  // opening.cpp
  Result<void> take_up();
  Result<std::vector<std::shared_ptr<Segment>>> find_segments();
  Result<bool> learn_records(const std::shared_ptr<Segment>& segment, std::uint64_t& synced) VARPULIS_REQUIRES(mutex_);
  Result<void> cut(std::vector<std::shared_ptr<Segment>>& segments, std::size_t last);

  // aside.cpp
  Result<void> take_up_aside(std::uint64_t oldest_segment) VARPULIS_REQUIRES(mutex_);
  Result<void> give_back_aside() VARPULIS_REQUIRES(names_);
  [[nodiscard]] bool has_unneeded_aside() const VARPULIS_REQUIRES(mutex_);

  /// What was a segment and will be one again.
  [[nodiscard]] std::string unused_path() const;
  [[nodiscard]] bool fits(std::uint64_t record) const VARPULIS_REQUIRES(mutex_);
  [[nodiscard]] std::uint64_t segment_for(std::uint64_t record) const VARPULIS_REQUIRES(mutex_);
  /// `record`: its bytes behind room for the header, where they are copied already.
  std::uint64_t put(RecordHeader header, std::span<const std::string_view> parts, std::string record = {})
      VARPULIS_REQUIRES(mutex_);
  void put_programs(std::string_view text) VARPULIS_REQUIRES(mutex_);
  void begin_segment() VARPULIS_REQUIRES(mutex_);

  Result<void> flush() VARPULIS_REQUIRES(files_);
  Result<void> give_back() VARPULIS_REQUIRES(names_);

  Result<std::uint64_t> flush_and_sync(std::uint64_t& entries);
  Result<bool> make_segment(std::uint64_t record);
  Error fail(Error error);

  Disk& disk_;
  std::string folder_;
  Options options_;
  std::unique_ptr<Lock> lock_;
  Opened opened_;

  // Both are taken before mutex_. No thread waits for a sync because the next file is being made.
  Mutex files_;                                                 // held to write records
  Mutex names_;                                                 // held to make, rename and remove files
  std::uint64_t unused_bytes_ VARPULIS_GUARDED_BY(names_) = 0;  // of unused_path(); 0: there is no such file

  mutable Mutex mutex_;
  std::condition_variable synced_;
  std::optional<Error> failure_ VARPULIS_GUARDED_BY(mutex_);
  std::vector<std::shared_ptr<Segment>> segments_ VARPULIS_GUARDED_BY(mutex_);  // with records, the oldest first
  std::shared_ptr<Segment> current_ VARPULIS_GUARDED_BY(mutex_);                // the last of them
  std::shared_ptr<Segment> ahead_ VARPULIS_GUARDED_BY(mutex_);                  // the next one, if it is made already
  std::vector<std::shared_ptr<Segment>> aside_ VARPULIS_GUARDED_BY(mutex_);     // what is left of older ones
  Programs programs_ VARPULIS_GUARDED_BY(mutex_);
  std::multiset<std::uint32_t> held_ VARPULIS_GUARDED_BY(mutex_);  // programs
  std::vector<Chunk> pending_ VARPULIS_GUARDED_BY(mutex_);  // not written yet
  std::uint64_t pending_bytes_ VARPULIS_GUARDED_BY(mutex_) = 0;
  std::uint64_t entries_ VARPULIS_GUARDED_BY(mutex_) = 0;
  bool is_closed_ VARPULIS_GUARDED_BY(mutex_) = false;  // the last record is RecordType::closed
  bool is_syncing_ VARPULIS_GUARDED_BY(mutex_) = false;
  Statistics statistics_ VARPULIS_GUARDED_BY(mutex_);
  std::atomic<std::uint64_t> durable_ = 0;
  std::atomic<bool> room_needed_ = false;
};

}  // namespace varpulis::journal
