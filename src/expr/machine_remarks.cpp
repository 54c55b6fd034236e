// Remarks (catalog::Remark). An ordinary run of the machine marks its row as suspect; audit() runs it again and words the remarks.
#include <algorithm>

#include "catalog/notice.h"
#include "catalog/numbers_as_text.h"
#include "catalog/sql_remarks.h"
#include "data/typed_text.h"
#include "expr/code_writer.h"
#include "expr/machine_frame.h"
#include "expr/node.h"
#include "expr/operand_error.h"
#include "expr/sql_remarks.h"

namespace varpulis::expr {

using catalog::Remark;
using data::Value;

std::vector<Remark> Node::remarks(const data::Rows& rows, std::span<const catalog::Suspect> suspects,
                                  const catalog::EvaluationContext& context) const {
  const Code code = compile_expression(*this);
  const std::string whole = text();
  catalog::EvaluationContext quiet = context.quiet();
  Machine machine(rows, quiet);
  std::vector<Remark> all;
  std::vector<Remark::Kind> found;  // kinds that are reported once
  const auto is_found = [&found](Remark::Kind kind) { return std::ranges::find(found, kind) != found.end(); };
  std::optional<std::uint32_t> audited;
  for (const catalog::Suspect& suspect : suspects) {
    if (is_found(suspect.kind) || std::exchange(audited, suspect.row) == suspect.row) continue;
    for (Remark& remark : machine.audit(code, whole, {}, suspect.row)) {
      if (is_found(remark.kind)) continue;
      if (remark.kind != Remark::Kind::hidden_error && !catalog::sql_remark::is_for_first_row(remark.kind))
        found.push_back(remark.kind);
      all.push_back(std::move(remark));
    }
  }
  return all;
}

std::vector<Remark> Machine::audit(const Code& code, std::string_view text, std::span<const Value> locals,
                                   std::size_t i) {
  Audit state{.whole = text, .place = Audit::Place::expression, .name = text, .remarks = {}};
  catalog::NoValue pending;
  audit_ = &state;
  why_ = &pending;
  static_cast<void>(evaluate(code, locals, i, static_cast<std::uint32_t>(i)));
  audit_ = nullptr;
  why_ = nullptr;
  return std::move(state.remarks);
}

bool Machine::words_remark(Remark::Kind kind) {
  if (audit_ != nullptr)
    return kind == Remark::Kind::hidden_error || std::ranges::count(audit_->remarks, kind, &Remark::kind) == 0;
  const catalog::Suspect suspect{.row = origin_, .kind = kind};
  std::vector<catalog::Suspect>* const suspects = context_.suspects;
  if (suspects != nullptr && (suspects->empty() || suspects->back() != suspect)) suspects->push_back(suspect);
  return false;
}

void Machine::add_remark(Remark::Kind kind, std::string message) {
  std::string topic = fmt::format("remark {}: {}", static_cast<int>(kind), audit_->whole);
  audit_->remarks.push_back(
      {.kind = kind, .topic = std::move(topic), .message = std::move(message), .count = 1, .row = origin_});
}

void Machine::hide_missing() {
  if (!words_remark(Remark::Kind::hidden_error)) return;
  const catalog::NoValue why = std::exchange(*why_, {});
  if (!why.is_error()) return;
  std::string topic = fmt::format("in {}: {}", audit_->name, name(why.cause));
  const auto known = std::ranges::find(audit_->remarks, topic, &Remark::topic);
  if (known != audit_->remarks.end()) {
    ++known->count;
    return;
  }
  std::string message = audit_->place == Audit::Place::lambda
                            ? fmt::format("`{}` failed in a lambda: {}", audit_->name, why.text)
                        : audit_->place == Audit::Place::function
                            ? fmt::format("an expression in function `{}` failed: {}", audit_->name, why.text)
                            : fmt::format("a part of `{}` failed: {}", audit_->name, why.text);
  audit_->remarks.push_back({.kind = Remark::Kind::hidden_error,
                             .topic = std::move(topic),
                             .message = std::move(message),
                             .count = 1,
                             .row = origin_});
}

void Machine::hide_missing_result() {
  // Outside an audit, hide_missing() marks the row.
  if (audit_ != nullptr && why_->text.starts_with(no_entry_text) && words_remark(Remark::Kind::missing_member)) {
    add_remark(
        Remark::Kind::missing_member,
        fmt::format("`{}` has no value for some elements in a lambda: {}. Hint: check the name; if the member is "
                    "optional, test it with `is not null` or give it a default with `coalesce(member, default)`",
                    audit_->name, why_->text));
  }
  hide_missing();
}

void Machine::note_order(const Code& code, const Instruction& instruction, const Value& left, const Value& right) {
  const bool is_left_text = left.kind() == data::Kind::text, is_right_text = right.kind() == data::Kind::text;
  if (is_left_text != is_right_text) {
    const bool means_number =
        (is_left_text ? right : left).is_number() && catalog::spells_number((is_left_text ? left : right).as_text());
    if (audit_ != nullptr && means_number && why_->is_error())
      why_->text += ". Hint: convert the string with `float(...)`";
    return;
  }
  if (data::is_typed_text(left) && data::is_typed_text(right)) return;  // ordered by their values
  if (!is_left_text || !catalog::misorders_numbers(left.as_text(), right.as_text()) ||
      !words_remark(Remark::Kind::numbers_as_text))
    return;
  const std::string field = instruction.subject < code.names.size() ? code.names[instruction.subject] : std::string();
  const auto [first, second] = std::minmax({left.as_text(), right.as_text()});
  add_remark(Remark::Kind::numbers_as_text,
             catalog::numbers_as_text_warning(field.empty() ? audit_->name : std::string_view(field), !field.empty(),
                                              first, second));
}

void Machine::note_sql(const SqlSite& site, std::span<const Value> operands, const Value& result) {
  const std::optional<Remark::Kind> kind = sql_remark_kind(site, operands, result);
  if (!kind || std::ranges::count(sql_noted_, std::pair(&site, *kind)) > 0) return;
  sql_noted_.emplace_back(&site, *kind);
  if (audit_ == nullptr) static_cast<void>(words_remark(*kind));
  else audit_->remarks.emplace_back(sql_remark(site, *kind, operands, result)).row = origin_;
}

void Machine::note_json(std::string_view member_name) {
  if (!words_remark(Remark::Kind::json_in_text)) return;
  add_remark(Remark::Kind::json_in_text, fmt::format("`{}` reads `{}` from a string that holds a JSON object, which is "
                                                     "parsed for each access. Hint: `parse_json(...)` "
                                                     "does that explicitly, and once",
                                                     audit_->whole, member_name));
}

Value Machine::as_time(const TimeSite& site, const Value& value) {
  const TimeOfValue found = site.read(value, rows_, row_, context_);
  if (found.doubt == data::TimeParser::Doubt::conflict) {
    if (why_ != nullptr) *why_ = site.why_conflict(value);
  } else if (found.doubt != data::TimeParser::Doubt::none && words_remark(Remark::Kind::doubtful_time)) {
    add_remark(
        Remark::Kind::doubtful_time,
        fmt::format("local time `{}` in `{}` {}; it is read as {}. Hint: write times in UTC or with their offset",
                    value.as_text(), audit_->whole,
                    found.doubt == data::TimeParser::Doubt::repeated ? "occurs twice, because clocks go back"
                                                                     : "does not exist, because clocks skip it",
                    format_time(found.value.as_time())));
  }
  return found.value;
}

}  // namespace varpulis::expr
