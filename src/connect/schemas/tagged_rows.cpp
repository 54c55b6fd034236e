#include "connect/schemas/tagged_rows.h"

#include "catalog/sink.h"
#include "data/result_marks.h"
#include "formats/shared/schema/document.h"

namespace varpulis::connect {
namespace {

constexpr std::size_t envelope_members = 2;

class TaggedWriter final : public codec::OutputWriter {
 public:
  void write(const data::Rows& rows, std::size_t begin, std::size_t count, std::string& out) override {
    for (std::size_t i = begin; i < begin + count; ++i) {
      const data::Map fields = data::row_as_map(*rows.batch, rows.row(i));
      data::Map row;
      row.set(fields.find("event_type") != nullptr ? "_event_type" : "event_type", data::Value::text(rows.type_of(i)));
      row.set(fields.find("timestamp") != nullptr ? "_timestamp" : "timestamp", data::Value::timestamp(rows.time(i)));
      for (const data::ResultMark& mark : data::result_marks) {
        if ((rows.flags(i) & mark.bit) != 0) row.set(mark.name, data::Value::boolean(true));
      }
      for (const auto& [name, value] : fields.entries()) {
        if (name != catalog::topic_column) row.set(name, value);
      }
      schema::append_members(out += '{', row, schema::JsonStyle::tagged);
      out += "}\n";
    }
  }
};

}  // namespace

std::unique_ptr<codec::OutputWriter> make_tagged_writer() { return std::make_unique<TaggedWriter>(); }

Result<data::Value> read_tagged_row(std::string_view json) {
  const data::Value row = schema::untagged(schema::parse_document(json));
  if (row.kind() != data::Kind::map || row.as_map().size() < envelope_members)
    return Error(ErrorCode::invalid_data, "the row is not a JSON object with a type, a time and at most 4096 fields");
  const std::vector<data::Map::Entry>& fields = row.as_map().entries();
  if (std::ranges::all_of(fields, &schema::is_identifier, &data::Map::Entry::first)) return row;
  std::vector<std::string> names(fields.size());
  std::ranges::transform(fields, names.begin(), &data::Map::Entry::first);
  data::Map renamed;
  for (const std::string& name : schema::as_identifiers(std::move(names)))
    renamed.set(name, fields[renamed.size()].second);
  return data::Value::map(std::move(renamed));
}

data::Value without_unused_envelope(const data::Value& row, const schema::Schema& target) {
  data::Map kept;
  std::size_t position = 0;
  for (const auto& [name, value] : row.as_map().entries()) {
    const bool is_envelope =
        position++ < envelope_members || std::ranges::count(data::result_marks, name, &data::ResultMark::name) > 0;
    if (!is_envelope || target.has_field(name)) kept.set(name, value);
  }
  return data::Value::map(std::move(kept));
}

}  // namespace varpulis::connect
