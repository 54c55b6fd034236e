#include "formats/json/json_pieces.h"

#include <algorithm>

namespace varpulis::codec {
namespace {

/// The text of so many rows stays in the cache. Fewer are not worth another thread.
constexpr std::size_t rows_per_step = 128;
constexpr std::size_t piece_bytes = std::size_t{512} << 10U;

}  // namespace

void JsonPieces::write(const data::Rows& rows, std::size_t begin, std::size_t count) {
  if (count < rows_per_step || row_bytes_ == 0 || !pool_ || !pool_->has_started())
    return write_directly(rows, begin, count);
  for (const std::size_t end = begin + count; begin < end;) {
    const std::size_t taken = std::min(end - begin, piece_bytes / row_bytes_ + 1);
    submit(rows, begin, taken);
    begin += taken;
    give_out_pieces(2 * pool_->threads());
  }
}

void JsonPieces::write_directly(const data::Rows& rows, std::size_t begin, std::size_t count) {
  for (const std::size_t end = begin + count; begin < end;) {
    const std::size_t taken = std::min(end - begin, rows_per_step);
    std::string& text = pieces_.empty() ? text_ : pieces_.back().following;
    const std::size_t before = text.size();
    writer_->write(rows, begin, taken, text);
    if (taken == rows_per_step) row_bytes_ = (text.size() - before) / taken;
    begin += taken;
    if (!pieces_.empty()) {
      if (text.size() >= piece_bytes) flush();
    } else if (begin == end || text_.size() >= piece_bytes) {
      give_out_(text_);
      text_.clear();
    }
  }
}

void JsonPieces::submit(const data::Rows& rows, std::size_t begin, std::size_t count) {
  Piece& piece = pieces_.emplace_back();
  piece.rows = count;
  const auto encode = [&piece, rows, begin, expected_bytes = count * row_bytes_] {
    const std::unique_ptr<OutputWriter> writer = make_json_lines_writer();
    piece.text.reserve(expected_bytes + expected_bytes / 8);
    for (std::size_t done = 0; done < piece.rows; done += rows_per_step)
      writer->write(rows, begin + done, std::min(rows_per_step, piece.rows - done), piece.text);
    piece.non_finite = writer->non_finite();
  };
  // Before further input is decoded, because the rows keep theirs in memory.
  piece.task = pool_->submit(encode, os::ThreadPool::Priority::urgent);
}

void JsonPieces::give_out_pieces(std::size_t pending_max) {
  for (; !pieces_.empty() && (pieces_.size() > pending_max || pieces_.front().task.is_done()); pieces_.pop_front()) {
    Piece& piece = pieces_.front();
    piece.task.wait();
    give_out_(piece.text);
    give_out_(piece.following);
    row_bytes_ = piece.text.size() / piece.rows;
    non_finite_of_pieces_ += piece.non_finite;
  }
}

}  // namespace varpulis::codec
