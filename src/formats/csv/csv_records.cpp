#include "formats/csv/csv_records.h"

#include <algorithm>
#include <cstring>

#include "codec/record_faults.h"
#include "codec/utf8.h"

namespace varpulis::codec {

void CsvPlace::pass(std::string_view bytes) {
  next_offset += bytes.size();
  // Most records have one line end, and it is the last byte.
  for (std::size_t end = bytes.find('\n'); end != std::string_view::npos; end = bytes.find('\n', end + 1)) ++next_line;
}

void CsvRecords::set_layout(const CsvLayout& layout) {
  layout_ = layout;
  splitter_ = CsvSplitter(layout.delimiter, options_.limits.text_bytes_max, layout.is_verbatim);
  index_ = CsvIndex(layout.delimiter);
}

void CsvRecords::trim_end(CsvSpan& record) const {
  const auto is_padding = [this](char c) {
    return is_csv_blank(c) && c != layout_.delimiter && (c == '\r' || !layout_.is_verbatim);
  };
  while (record.begin < record.end && is_padding(record.end[-1])) --record.end;
}

bool CsvRecords::next(const Chunk& chunk, std::size_t& used, CsvPlace& place, CsvSpan& record) {
  static constexpr std::string_view byte_order_mark = "\xef\xbb\xbf";
  const char* const chunk_end = chunk.bytes.data() + chunk.bytes.size();
  const auto take = [&used, &place](CsvSpan bytes) {
    used += bytes.view().size();
    place.pass(bytes.view());
  };
  for (;;) {
    const char* const begin = chunk.bytes.data() + used;
    const auto left = static_cast<std::size_t>(chunk_end - begin);
    if (left == 0) return false;
    const std::size_t size_max = options_.limits.line_bytes_max;
    if (place.discards) {
      const auto* const line_end = static_cast<const char*>(std::memchr(begin, '\n', left));
      take({begin, line_end == nullptr ? chunk_end : line_end + 1});
      place.discards = line_end == nullptr;
      continue;
    }
    const char* const limit = begin + std::min(left, size_max + 1);
    bool is_open = false;
    const char* end = layout_.is_verbatim
                          ? static_cast<const char*>(std::memchr(begin, '\n', static_cast<std::size_t>(limit - begin)))
                          : csv_record_end(begin, limit, layout_.delimiter, is_open);
    if (end == nullptr && left <= size_max) {
      if (!chunk.is_last) return false;
      if (!is_open) end = chunk_end;
    }
    place.line = place.next_line;
    place.offset = place.next_offset;
    if (end == nullptr) {
      // Too long, or its quotes never close: give up its first line, so that one stray quote does not take the rest along.
      const auto* const line_end = static_cast<const char*>(std::memchr(begin, '\n', static_cast<std::size_t>(limit - begin)));
      const bool is_long = left > size_max;
      const char* const raw_end = line_end != nullptr ? line_end : is_long ? begin + size_max : chunk_end;
      report(place, is_long ? record_fault::long_record : record_fault::open_quote, {begin, raw_end});
      place.discards = line_end == nullptr && is_long;
      take({begin, line_end != nullptr ? line_end + 1 : raw_end});
      continue;
    }
    take({begin, end == chunk_end ? end : end + 1});
    record = {begin, end};
    if (place.line == 1 && record.view().starts_with(byte_order_mark)) {
      record.begin += byte_order_mark.size();
      characters_.set_utf8();
    }
    trim_end(record);
    if (record.begin == record.end) continue;
    if (!may_be_beside_table(place, record)) [[likely]]
      return true;
    const bool is_record = !is_beside_table(place, record);
    if (faults_.stop()) return false;
    if (is_record) return true;
  }
}

bool CsvRecords::has_only_delimiters(CsvSpan record) const {
  return std::ranges::all_of(record.view(), [this](char c) { return c == layout_.delimiter || is_csv_blank(c); });
}

/// Whether an indexed record needs no conversion, and does not decide the encoding of the input.
inline bool CsvRecords::has_expected_encoding(CsvSpan record) const {
  if (index_.encoding() == CsvIndex::Encoding::ascii) return true;
  if (!characters_.is_utf8()) return is_ascii(record.view());
  return index_.encoding() == CsvIndex::Encoding::utf8 || is_utf8(record.view());
}

bool CsvRecords::next_indexed(const Chunk& chunk, std::size_t& used, CsvPlace& place, std::size_t cells,
                              CsvSpan& record) {
  // The first line may have a byte order mark.
  if (!options_.fast_paths || place.discards || place.next_line == 1 || used == chunk.bytes.size()) return false;
  if (!index_.find(chunk.bytes.substr(used), place.next_offset, indexed_) || indexed_.cells != cells) return false;
  if (layout_.is_verbatim && indexed_.text().contains('"')) return false;  // the index took it for quoting
  const std::size_t size = indexed_.text().size() + 1;
  if (size > std::min(options_.limits.line_bytes_max, options_.limits.text_bytes_max)) return false;
  record = {chunk.bytes.data() + used, chunk.bytes.data() + used + size - 1};
  trim_end(record);
  if (record.begin == record.end || !has_expected_encoding(record)) return false;
  if (may_be_beside_table(place, record) &&
      (layout_.has_comments || record.view() == header_ || has_only_delimiters(record)))
    return false;
  splitter_.begin_record();
  place.line = place.next_line;
  place.next_line += indexed_.lines;
  place.offset = place.next_offset;
  place.next_offset += size;
  used += size;
  return is_indexed_ = true;
}

/// is_beside_table(), as far as the first character and the size tell.
bool CsvRecords::may_be_beside_table(const CsvPlace& place, CsvSpan record) const {
  const char first = *record.begin;
  return record.view().size() == header_.size() || first == layout_.delimiter || first <= '#' || place.is_new_table;
}

/// Whether it is no record although something stands there: delimiters alone, the header again, a comment.
bool CsvRecords::is_beside_table(CsvPlace& place, CsvSpan record) {
  if (options_.counts_like_0_1) return false;
  const std::string_view text = record.view();
  if (has_only_delimiters(record)) return true;
  if (text == header_) {
    place.is_new_table = false;
    return true;
  }
  if (!layout_.has_comments || header_.empty()) return false;
  const bool is_comment = *record.begin == '#';
  // InfluxDB writes several tables to a file, each with lines of comments and a header; Zeek's header is a comment itself.
  if (layout_.has_name_in_front) place.is_new_table = text.starts_with(header_.substr(0, header_.find(layout_.delimiter)));
  else if (is_comment) place.is_new_table = true;
  if (place.is_new_table && (!is_comment || layout_.has_name_in_front) && !is_sampling_) {
    faults_.fail(Error(
        ErrorCode::invalid_data,
        fmt::format("{}, line {}: a second table with different columns starts here. Hint: move it to a separate file",
                    faults_.source(), place.line)));
  }
  return is_comment;
}

bool CsvRecords::split(CsvSpan record, std::uint64_t line, std::string_view& cause) {
  std::string_view text = record.view();
  is_indexed_ = false;
  const bool is_plain = is_ascii(text);
  if (!is_plain && !characters_.to_utf8(text, line)) return cause = "not valid UTF-8", false;
  if (!splitter_.split(text)) return cause = "unexpected text after a closing quote", false;
  if (text.data() != record.begin) {
    for (CsvCell& cell : cells()) cell.in_input = false;
  }
  return true;
}

}  // namespace varpulis::codec
