#include "connect/table_messages.h"

#include "connect/loaded_lookup.h"
#include "data/text.h"
#include "formats/core_formats.h"
#include "formats/shared/schema/document.h"
#include "formats/shared/table/random_access_file.h"
#include "input/opened_input.h"
#include "input/record_source.h"

namespace varpulis::connect {
namespace {

constexpr std::string_view subscribed_types = "*";  // the type of rows that name none

void append_table_row(std::string& out, data::Map fields) {
  schema::append_document(out, data::Value::map(std::move(fields)), schema::JsonStyle::event);
}

}  // namespace

void TableSubscription::add(const catalog::ConnectorSettings& subscription) {
  const auto text = [&subscription](std::string_view name) { return std::string(text_of(subscription, name)); };
  if (types_.empty()) {
    const codec::FormatDescriptor* const format =
        codec::or_core_formats(subscription.formats).find(text("format"), codec::FormatUse::file);
    detects_ = text("format").empty();
    options_.format = format != nullptr && format->is_table ? format : nullptr;
    options_.formats = &codec::or_core_formats(subscription.formats);
    options_.decode.event_type = subscribed_types;
    options_.times = {
        {.event = {}, .field = text("time_field"), .format = text("time_format"), .zone = text("time_zone")}};
    options_.table.sheet = text("sheet");
    options_.csv.annotates_elapsed = true;
  }
  if (text("type_field") == "none") options_.decode.ignores_type_members = true;
  if (std::ranges::count(types_, text("event_type")) == 0) types_.push_back(text("event_type"));
}

bool TableSubscription::is_table(std::string_view front) const {
  return !front.empty() &&
         (options_.format != nullptr || (detects_ && codec::detect_table(*options_.formats, front) != nullptr));
}

Result<std::unique_ptr<TableMessages>> TableMessages::open(const TableSubscription& subscription,
                                                           const std::string& name, const os::File& file) {
  codec::ReaderOptions options = subscription.options_;
  options.path = name;
  VARPULIS_TRY(auto source, codec::RecordSource::open(options, nullptr, codec::random_access_to_file(file)));
  return std::make_unique<TableMessages>(subscription, codec::make_arrival_reader(std::move(source)));
}

Result<bool> TableMessages::read(std::uint64_t known, std::vector<std::string>& messages) {
  constexpr std::size_t table_rows_at_once = 1024;
  Result<bool> has_more = reader_->read(builder_, table_rows_at_once);
  const data::Epoch epoch = builder_.finish();
  std::vector<std::size_t> next(epoch.types.size());
  for (const std::uint32_t type : epoch.type_of_position) {
    const std::size_t row = next[type]++;
    if (++rows_ > known) append_row(epoch.types[type], row, messages);
  }
  for (codec::Finding& finding : reader_->findings()) {
    if (topics_.insert(finding.topic).second) notes_.push_back(std::move(finding.text));
  }
  if (!has_more || !*has_more) note_losses();
  return has_more;
}

void TableMessages::append_row(const data::Rows& rows, std::size_t row, std::vector<std::string>& messages) const {
  // Without a `format`, these messages are read like the source's JSON, where `type_field: "none"` allows no envelope.
  if (subscription_.detects_ && subscription_.options_.decode.ignores_type_members) {
    data::Map fields = data::row_as_map(*rows.batch, row);
    if (rows.time(row).ns != 0 && fields.find("timestamp") == nullptr)
      fields.set("timestamp", data::Value::text(format_time(rows.time(row))));
    return append_table_row(messages.emplace_back(), std::move(fields));
  }
  std::string members = rows.time(row).ns == 0 ? "" : fmt::format(R"(,"timestamp":"{}")", format_time(rows.time(row)));
  append_table_row(members += R"(,"data":)", data::row_as_map(*rows.batch, row));
  for (const std::string& type :
       *rows.type == subscribed_types ? std::span(subscription_.types_) : std::span(rows.type.get(), 1)) {
    append_json_text(messages.emplace_back(R"({"event_type":)"), type);
    messages.back().append(members).push_back('}');
  }
}

void TableMessages::note_losses() {
  const codec::ReadCounts counts = reader_->counts();
  const std::uint64_t cut = counts.texts_cut + counts.arrays_cut + counts.fields_dropped + counts.values_too_deep;
  if (cut + counts.bad_records > 0)
    notes_.push_back(fmt::format(
        "in the last table, {} invalid rows were skipped and {} values were truncated to the limits of events",
        counts.bad_records, cut));
  if (counts.decimals_rounded > 0)
    notes_.push_back(
        fmt::format("in the last table, {} decimals were rounded to the nearest float", counts.decimals_rounded));
}

}  // namespace varpulis::connect
