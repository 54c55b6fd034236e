#pragma once
// Many rows as JSON Lines, on their way to a file or a pipe.
#include <atomic>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "codec/work_offer.h"
#include "formats/json/json_writer.h"

namespace varpulis::codec {

/// Makes the text of make_json_lines_writer() in pieces of few rows, which stay in the cache, and gives it out in large
/// parts, for which the kernel takes half the time. Another thread may make the last pieces meanwhile.
class JsonPieces {
 public:
  /// Takes whole lines.
  using GiveOut = std::function<void(std::string_view text)>;

  explicit JsonPieces(GiveOut give_out) : give_out_(std::move(give_out)) {}
  void share_writing(std::shared_ptr<WorkOffer> offers) { offers_ = std::move(offers); }

  /// Gives out rows [begin, begin + count) of `rows`, all of them before it returns.
  void write(const data::Rows& rows, std::size_t begin, std::size_t count);
  /// NaN and infinities written as null so far.
  [[nodiscard]] std::uint64_t non_finite() const { return front_->non_finite() + back_->non_finite(); }

 private:
  struct Range {
    const data::Rows& rows;
    std::size_t begin, count;
    [[nodiscard]] std::size_t pieces() const;
    void write(std::size_t piece, OutputWriter& writer, std::string& out) const;
  };
  void write_shared(const Range& range);
  void write_from_front(const Range& range);
  void write_from_back(const Range& range);
  void give_out_text();

  GiveOut give_out_;
  std::shared_ptr<WorkOffer> offers_;  // null: one thread writes
  std::unique_ptr<OutputWriter> front_ = make_json_lines_writer();
  std::string text_;  // not yet given out

  // Each thread has lines of the cache for itself.
  alignas(64) std::atomic<std::size_t> pieces_taken_ = 0;  // from both ends; more than there are: none is left
  alignas(64) std::unique_ptr<OutputWriter> back_ = make_json_lines_writer();
  std::string back_text_;                 // the last piece first
  std::vector<std::size_t> back_begins_;  // of its pieces
};

}  // namespace varpulis::codec
