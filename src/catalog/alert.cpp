#include "catalog/alert.h"

#include <algorithm>

#include "data/text.h"

namespace varpulis::catalog {
namespace {

constexpr int medium_rank = 2;

std::string severity_in(const data::Rows& rows, std::size_t i, std::string_view name) {
  const data::Column* const column = rows.batch->find(name);
  const data::Value value = column == nullptr ? data::Value() : column->value(rows.row(i));
  return value.is_absent() ? std::string() : data::display(value);
}

/// -1: the text names no level.
int severity_rank(std::string_view text) {
  constexpr std::array<std::pair<std::string_view, int>, 8> spellings{{{"critical", 4},
                                                                       {"high", 3},
                                                                       {"medium", 2},
                                                                       {"warning", 2},
                                                                       {"low", 1},
                                                                       {"info", 0},
                                                                       {"information", 0},
                                                                       {"informational", 0}}};
  const auto lower = [](char c) { return c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c; };
  for (const auto& [spelling, rank] : spellings) {
    if (std::ranges::equal(text, spelling, {}, lower)) return rank;
  }
  return -1;
}

}  // namespace

AlertSeverity AlertSeverity::of(const data::Rows& rows, std::size_t i) {
  return {.argument = severity_in(rows, i, severity_argument_column), .field = severity_in(rows, i, severity_field)};
}

std::string_view AlertSeverity::text() const {
  if (is_default()) return SeverityLevel::names[medium_rank];
  return argument.empty() ? field : argument;
}

const data::SchemaPtr& sent_alert_schema() {
  static const data::SchemaPtr schema =
      std::make_shared<const data::Schema>(std::vector<std::string>{"text", "stream", std::string(severity_field)});
  return schema;
}

void SeverityLevel::add_alert(const AlertSeverity& severity) {
  const int own = severity_rank(severity.text());
  of_alerts_ = std::max(of_alerts_, own < 0 ? medium_rank : own);
  of_fields_ = std::max(of_fields_, severity_rank(severity.field));
  has_argument_ = has_argument_ || !severity.argument.empty();
}

void SeverityLevel::add_result(const data::Map& fields) {
  const data::Value* const given = fields.find(severity_field);
  if (given != nullptr && given->kind() == data::Kind::text)
    of_fields_ = std::max(of_fields_, severity_rank(given->as_text()));
}

int SeverityLevel::rank() const {
  if (is_default()) return medium_rank;
  return has_argument_ ? of_alerts_ : of_fields_;
}

}  // namespace varpulis::catalog
