#include "hosting/stream_samples.h"

#include "hosting/event_text.h"

namespace varpulis::hosting {

Result<Sample> StreamSamples::ask(const std::string& name, std::int64_t now) {
  if (is_wanted(now) && wanted_.size() >= names_max && !wanted_.contains(name)) {
    return Error(ErrorCode::limit_exceeded,
                 fmt::format("{} streams of this pipeline are being looked at: try again in a minute", names_max));
  }
  Wanted& wanted = wanted_[name];
  wanted.until = now + interest;
  return wanted.sample;
}

bool StreamSamples::is_wanted(std::int64_t now) {
  std::erase_if(wanted_, [now](const auto& each) { return each.second.until < now; });
  return !wanted_.empty();
}

void StreamSamples::look_at(const data::Epoch& epoch) {
  if (wanted_.empty()) return;
  for (const data::Rows& rows : epoch.types) {
    if (!rows.empty()) stage_left(*rows.type, rows);
  }
}

void StreamSamples::stage_left(std::string_view stream, const data::Rows& rows) {
  const auto found = wanted_.find(stream);
  if (found == wanted_.end()) return;
  Sample& sample = found->second.sample;
  sample.seen += rows.size();
  for (std::size_t row = rows.size() - std::min(rows.size(), rows_max); row < rows.size(); ++row) {
    std::string json = ShownEvent::of(rows, row).json();
    if (json.size() <= row_bytes_max) sample.rows.push_back(std::move(json));
    if (sample.rows.size() > rows_max) sample.rows.pop_front();
  }
}

}  // namespace varpulis::hosting
