#pragma once
// Rows as records that say where each goes: a topic, and a key by which the other side keeps together what belongs together.
#include <deque>
#include <memory>
#include <string>
#include <string_view>

#include "catalog/connector.h"
#include "codec/writer.h"
#include "connect/header_fields.h"

namespace varpulis::connect {

class AddressedRows {
 public:
  /// The topic is the parameter of that name, unless rows have their own (catalog::topic_column). The parameter `key` names the field; without it the key is the type of the event.
  AddressedRows(const catalog::ConnectorSettings& settings, std::unique_ptr<codec::OutputWriter> writer);

  /// A line for each row: headers, topic, key and text, for read().
  void write(const data::Rows& rows, std::size_t begin, std::size_t count, std::string& lines);

  struct Record {
    std::string_view topic, key, text;
    std::string_view headers = {};  // as in the line; see packed_headers()
  };
  /// `line` without its end. `unescaped` keeps what cannot be a view into it. A line without topic and key, as a dead letter has
  /// the row that a broker refused, goes to the topic of the parameter, without a key. Any thread.
  [[nodiscard]] Record read(std::string_view line, std::deque<std::string>& unescaped) const;
  /// The reverse of read().
  static void append(const Record& record, std::string& lines);
  /// As in varpulis_record. `storage` keeps the result.
  [[nodiscard]] static std::string_view packed_headers(const Record& record, std::deque<std::string>& storage);

  /// What the dead letter of a record stores: its text. A sink with headers stores the line, or fields would be lost.
  [[nodiscard]] std::string dead_letter(const Record& record) const;
  /// The reverse.
  [[nodiscard]] Record from_dead_letter(std::string_view letter, std::deque<std::string>& unescaped) const;
  /// Messages for the user, each returned once.
  [[nodiscard]] std::vector<std::string> notes_on(const data::Rows& rows) { return headers_.notes_on(*rows.batch); }

 private:
  std::string topic_, key_field_;  // the topic is escaped
  HeaderFields headers_;
  std::unique_ptr<codec::OutputWriter> writer_;
  std::string texts_;
};

}  // namespace varpulis::connect
