#include "live/decode/record_batch.h"

#include <algorithm>

#include "codec/padding.h"
#include "live/decode/message_reading.h"

namespace varpulis::live {

std::uint64_t count_lines(std::string_view text) { return static_cast<std::uint64_t>(std::ranges::count(text, '\n')); }

RecordText::RecordText(std::string text, std::shared_ptr<const std::string> parsed_records,
                       std::shared_ptr<const MessageBatch> source)
    : parsed(std::move(parsed_records)), messages(std::move(source)) {
  const std::size_t size = text.size();
  codec::pad(text);
  auto padded = std::make_shared<const std::string>(std::move(text));
  lines = std::string_view(*padded).substr(0, size);
  owner = std::move(padded);
}

void RecordWriter::begin_run(const InputSpec* input, MessageType& type, std::int64_t time, std::size_t begin) {
  runs_.push_back({.input = input, .type = &type, .time = {time}, .text = {}});
  begins_.push_back(begin);
}

RecordBatch::RecordBatch(Header properties, RecordWriter records, std::shared_ptr<const MessageBatch> messages)
    : header(std::move(properties)) {
  adopt(std::move(records), std::move(messages));
}

void RecordBatch::set_records(RecordWriter records) { adopt(std::move(records), nullptr); }

void RecordBatch::adopt(RecordWriter records, std::shared_ptr<const MessageBatch> messages) {
  runs_.clear();
  next_ = 0;
  records_left_.reset();
  if (records.text_.empty()) return;
  auto parsed = records.parsed_.empty() ? nullptr : std::make_shared<const std::string>(std::move(records.parsed_));
  text_ = std::make_shared<const RecordText>(std::move(records.text_), std::move(parsed), std::move(messages));
  runs_ = std::move(records.runs_);
  std::size_t end = text_->lines.size();
  for (std::size_t i = runs_.size(); i-- > 0; end = records.begins_[i])
    runs_[i].text = text_->lines.substr(records.begins_[i], end - records.begins_[i]);
  std::erase_if(runs_, [](const RecordRun& run) { return run.text.empty(); });
}

std::uint64_t RecordBatch::records_left() const {
  if (!records_left_) {
    const auto read = empty() ? 0 : static_cast<std::size_t>(runs().front().text.data() - text_->lines.data());
    records_left_ = empty() ? 0 : count_lines(text_->lines.substr(read));
  }
  return *records_left_;
}

std::size_t RecordBatch::bytes() const {
  if (empty()) return 0;
  const auto unread = static_cast<std::size_t>(text_->lines.end() - runs().front().text.begin());
  return unread + (text_->parsed ? text_->parsed->size() : 0);
}

void RecordBatch::consume(std::size_t bytes) {
  std::string_view& text = runs_[next_].text;
  if (records_left_) *records_left_ -= count_lines(text.substr(0, bytes));
  text.remove_prefix(bytes);
  if (text.empty()) ++next_;
}

void RecordBatch::skip(std::uint64_t records) {
  for (; records > 0 && !empty(); --records) consume(first_line(runs().front().text).size());
}

void RecordBatch::render() {
  if (empty() || !text_->parsed) return;
  RecordWriter json;
  // Lines that were read stay too, because a dead letter is identified by its offset.
  json.text() = MessageReader::as_json({text_->lines.begin(), runs().front().text.begin()}, *text_->parsed);
  for (const RecordRun& run : runs()) {
    json.begin_run(run.input, *run.type, run.time.ns, json.text().size());
    json.text() += MessageReader::as_json(run.text, *text_->parsed);
  }
  adopt(std::move(json), text_->messages);
}

}  // namespace varpulis::live
