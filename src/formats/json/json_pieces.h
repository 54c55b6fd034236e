#pragma once
// Many rows as JSON Lines, on their way to a file or a pipe.
#include <deque>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "formats/json/json_writer.h"
#include "os/thread_pool.h"

namespace varpulis::codec {

/// Makes the text of make_json_lines_writer() and gives it out in large parts, for which the kernel takes half the time.
class JsonPieces {
 public:
  /// Takes whole lines, on the caller's thread.
  using GiveOut = std::function<void(std::string_view text)>;

  explicit JsonPieces(GiveOut give_out) : give_out_(std::move(give_out)) {}
  /// Once the pool has started, it encodes rows in the background, and they may be held back until flush().
  void use_pool(std::shared_ptr<os::ThreadPool> pool) { pool_ = std::move(pool); }

  /// Rows [begin, begin + count) of `rows`.
  void write(const data::Rows& rows, std::size_t begin, std::size_t count);
  void flush() { give_out_pieces(0); }
  /// Gives out what is ready, without waiting.
  void poll() { give_out_pieces(SIZE_MAX); }
  /// NaN and infinities written as null; complete after flush().
  [[nodiscard]] std::uint64_t non_finite() const { return writer_->non_finite() + non_finite_of_pieces_; }

 private:
  struct Piece {
    std::string text;
    std::size_t rows = 0;
    std::uint64_t non_finite = 0;
    std::string following;  // rows that were too few for a piece of their own
    os::ThreadPool::Task task;
  };
  void write_directly(const data::Rows& rows, std::size_t begin, std::size_t count);
  void submit(const data::Rows& rows, std::size_t begin, std::size_t count);
  /// Gives out the finished pieces at the front, and waits for those beyond `pending_max`.
  void give_out_pieces(std::size_t pending_max);

  GiveOut give_out_;
  std::shared_ptr<os::ThreadPool> pool_;  // may be null
  std::unique_ptr<OutputWriter> writer_ = make_json_lines_writer();
  std::string text_;
  std::size_t row_bytes_ = 0;  // the recent average; 0: unknown
  std::uint64_t non_finite_of_pieces_ = 0;
  std::deque<Piece> pieces_;
};

}  // namespace varpulis::codec
