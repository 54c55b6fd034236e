#include "formats/json/json_pieces.h"

#include <algorithm>

namespace varpulis::codec {
namespace {

constexpr std::size_t rows_of_piece = 128;
/// A part is given out when it has so many bytes.
constexpr std::size_t part_bytes = std::size_t{512} << 10U;
/// Fewer rows are written before another thread has begun.
constexpr std::size_t shared_rows_min = 4 * rows_of_piece;
/// What the other thread makes waits until all before it is given out; these bound it.
constexpr std::size_t shared_rows_max = 128 * rows_of_piece, back_text_bytes_max = std::size_t{2} << 20U;

}  // namespace

std::size_t JsonPieces::Range::pieces() const { return (count + rows_of_piece - 1) / rows_of_piece; }

void JsonPieces::Range::write(std::size_t piece, OutputWriter& writer, std::string& out) const {
  const std::size_t done = piece * rows_of_piece;
  writer.write(rows, begin + done, std::min(rows_of_piece, count - done), out);
}

void JsonPieces::write(const data::Rows& rows, std::size_t begin, std::size_t count) {
  if (count <= rows_of_piece) {
    front_->write(rows, begin, count, text_);
  } else if (!offers_ || count < shared_rows_min) {
    pieces_taken_ = 0;
    write_from_front({.rows = rows, .begin = begin, .count = count});
  } else {
    for (std::size_t done = 0; done < count; done += shared_rows_max) {
      write_shared({.rows = rows, .begin = begin + done, .count = std::min(shared_rows_max, count - done)});
    }
  }
  give_out_text();
}

void JsonPieces::write_shared(const Range& range) {
  pieces_taken_ = 0;
  const std::function<void()> work = [&] { write_from_back(range); };
  offers_->offer(work);
  write_from_front(range);
  if (!offers_->withdraw()) return;
  for (std::size_t end = back_text_.size(); !back_begins_.empty(); back_begins_.pop_back()) {
    text_.append(back_text_, back_begins_.back(), end - back_begins_.back());
    end = back_begins_.back();
  }
}

void JsonPieces::write_from_front(const Range& range) {
  for (std::size_t piece = 0; pieces_taken_++ < range.pieces(); ++piece) {
    if (text_.size() >= part_bytes) give_out_text();
    range.write(piece, *front_, text_);
  }
}

void JsonPieces::write_from_back(const Range& range) {
  back_text_.clear();
  while (back_text_.size() < back_text_bytes_max && pieces_taken_++ < range.pieces()) {
    back_begins_.push_back(back_text_.size());
    range.write(range.pieces() - back_begins_.size(), *back_, back_text_);
  }
}

void JsonPieces::give_out_text() {
  give_out_(text_);
  text_.clear();
}

}  // namespace varpulis::codec
