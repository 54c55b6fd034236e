#include "letters/mended.h"

#include <algorithm>

#include <nlohmann/json.hpp>

namespace varpulis::letters {

Result<Letter> mended(Letter letter, std::string_view record) {
  const bool is_object = nlohmann::json::accept(record) && record[record.find_first_not_of(" \t\r\n")] == '{';
  if (letter.is_refused() && !is_object)
    return Error(ErrorCode::invalid_data, fmt::format("a row for {} is a JSON object", letter.connector));
  letter.record = record;
  letter.is_damaged = false;
  // JSON has the ends of lines between its values alone.
  const auto ends_line = [](char c) { return c == '\n' || c == '\r'; };
  if (is_object) std::ranges::replace_if(letter.record, ends_line, ' ');
  return letter;
}

}  // namespace varpulis::letters
