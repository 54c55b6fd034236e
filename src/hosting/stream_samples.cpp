#include "hosting/stream_samples.h"

#include "data/value_types.h"
#include "hosting/event_text.h"

namespace varpulis::hosting {
namespace {

/// A row that is too long keeps the fields that fit, and is marked.
std::string sampled_row(ShownEvent event) {
  if (std::string whole = event.json().text(); whole.size() <= StreamSamples::row_bytes_max) return whole;
  const data::Map fields = std::exchange(event.fields, {});
  event.fields.set("_truncated", data::Value::boolean(true));
  std::size_t bytes = event.json().text().size();
  for (const auto& [name, value] : fields.entries()) {
    data::Map alone;
    alone.set(name, value);
    std::string text = fields_json(alone).text();  // its braces count for the comma and the blank before it
    if (const JsonObject types = data::types_json(alone); !types.empty()) text += R"(, "types": )" + types.text();
    if (name == "_truncated" || bytes + text.size() > StreamSamples::row_bytes_max) continue;
    bytes += text.size();
    event.fields.set(name, value);
  }
  return event.json().text();
}

}  // namespace

Result<Sample> StreamSamples::ask(const std::string& name, std::int64_t now) {
  if (is_wanted(now) && wanted_.size() >= names_max && !wanted_.contains(name)) {
    return Error(
        ErrorCode::limit_exceeded,
        fmt::format(
            "{} streams of this pipeline are already being sampled, which is the limit. Hint: retry in a minute",
            names_max));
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
    sample.rows.push_back(sampled_row(ShownEvent::of(rows, row)));
    if (sample.rows.size() > rows_max) sample.rows.pop_front();
  }
}

}  // namespace varpulis::hosting
