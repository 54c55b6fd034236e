#include "connect/header_fields.h"

#include <algorithm>
#include <numeric>

#include "connect/row_format.h"
#include "data/text.h"

namespace varpulis::connect {
namespace {

void take_header(std::string_view name, const data::Value& value, const HeaderFields::Take& take) {
  const auto take_one = [&](const data::Value& each) {
    if (each.is_absent()) take(name, std::nullopt);
    else take(name, data::display(each));
  };
  if (value.kind() == data::Kind::array) std::ranges::for_each(value.as_array(), take_one);
  else take_one(value);
}

}  // namespace

HeaderFields::HeaderFields(const catalog::ConnectorSettings& settings) : connector_(settings.connector) {
  if (settings.type.starts_with("kafka")) unreported_ = names_ = listed_names(settings, "headers");
}

Result<void> HeaderFields::check(const catalog::ConnectorSettings& settings) {
  const data::Value* const given = settings.find("headers");
  const auto is_field = [](const std::string& name) { return name.find_first_of(":=") == std::string::npos; };
  const std::vector<std::string> names = listed_names(settings, "headers");
  if (given == nullptr || (!names.empty() && std::ranges::all_of(names, is_field))) return {};
  // The value is not quoted, because it is probably a header, which may be a secret.
  return Error(ErrorCode::invalid_argument,
               R"(`headers` is not a list of field names. Hint: emit the headers as a field, as in )"
               R"(`.emit(meta: {"origin": "rules"})`, and set `headers: "meta"`)");
}

data::Rows HeaderFields::payload_of(const data::Rows& rows) const {
  const auto batch = std::make_shared<data::Batch>(*rows.batch);
  if (batch->shapes.empty()) {
    data::Shape& all = batch->shapes.emplace_back(batch->columns.size());
    std::iota(all.begin(), all.end(), 0U);
  }
  for (const std::string& name : names_) {
    const std::size_t column = batch->schema->find(name);
    for (data::Shape& shape : batch->shapes) std::erase(shape, column);
  }
  data::Rows payload = rows;
  payload.batch = batch;
  return payload;
}

void HeaderFields::for_each_header(const data::Batch& batch, std::size_t row, const Take& take) const {
  for (const std::string& name : names_) {
    const data::Column* const column = batch.find(name);
    if (column == nullptr || column->is_absent(row)) continue;
    const data::Value value = column->value(row);
    if (value.kind() != data::Kind::map) {
      take_header(name, value, take);
      continue;
    }
    for (const auto& [key, entry] : value.as_map().entries()) take_header(key, entry, take);
  }
}

std::vector<std::string> HeaderFields::notes_on(const data::Batch& batch) {
  std::vector<std::string> notes;
  std::erase_if(unreported_, [&](const std::string& name) {
    if (batch.find(name) != nullptr) return false;
    notes.push_back(
        fmt::format("{}: rows without the field `{}` are sent without its header. Hint: check `headers`, and add the "
                    "field to `.emit`",
                    connector_, name));
    return true;
  });
  return notes;
}

}  // namespace varpulis::connect
