#include "sema/check_state.h"

#include <algorithm>
#include <array>

namespace varpulis::sema {
namespace {

/// Field names that, by common use, differ from event to event.
constexpr std::array<std::string_view, 18> unique_names = {
    "uuid",       "guid",           "event_id", "message_id",     "msg_id", "request_id", "trace_id",
    "span_id",    "transaction_id", "tx_id",    "correlation_id", "nonce",  "timestamp",  "event_time",
    "created_at", "updated_at",     "ts",       "offset"};
/// Functions whose results hardly come twice.
constexpr std::array<std::string_view, 3> unique_calls = {"uuid(", "random(", "now("};

std::string lower(std::string_view text) {
  std::string out(text);
  for (char& c : out) c = c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
  return out;
}

/// Why values of the key hardly come twice; empty when nothing says so.
std::string why_unique(const Analysis& analysis, const BoundStream& stream, const catalog::BoundExpression& key) {
  const std::string text = key.text();
  for (const std::string_view call : unique_calls) {
    if (text.find(call) != std::string::npos) return fmt::format("`{})` returns a different value on each call", call);
  }
  catalog::FieldUse use;
  key.collect_fields(use);
  if (use.fields.size() != 1 || *use.fields.begin() != text) return {};
  for (const BoundInput& input : stream.inputs) {
    const Shape shape = analysis.shape_of(input.type);
    const StaticType* type = shape.find(text);
    if (type != nullptr && type->kind == StaticKind::timestamp) return fmt::format("`{}` is a timestamp", text);
    if (type != nullptr && type->kind == StaticKind::real) return fmt::format("`{}` is a float", text);
  }
  const std::string name = lower(text);
  if (std::ranges::find(unique_names, name) != unique_names.end() || name.ends_with("_uuid") ||
      name.ends_with("_guid")) {
    return fmt::format("the name `{}` suggests a unique identifier", text);
  }
  return {};
}

void look_at(Analysis& analysis, const BoundStream& stream, const catalog::BoundOperator& each,
             const catalog::BoundExpression& key) {
  if (const std::string why = why_unique(analysis, stream, key); !why.empty()) {
    Diagnostic& found = analysis.warning(
        code::unique_keys_kept, each.at,
        fmt::format("`.{}` retains state for each value of `{}` indefinitely, and every event may have a new value: {}",
                    each.name, key.text(), why));
    found.help = "use a key with few distinct values, or a time window, which releases a key when it closes";
  } else if (analysis.options.purpose == Purpose::check) {
    analysis
        .warning(code::state_grows, each.at,
                 fmt::format(
                     "`.{}` retains state for each value of `{}` indefinitely: memory use grows with every new value",
                     each.name, key.text()))
        .help =
        "make sure that the key has few distinct values, or use a time window, which releases a key when it closes";
  }
}

/// Finite input releases all state at its end, so only live input deserves a warning.
void check_row_pattern(Analysis& analysis, const catalog::BoundOperator& each) {
  if (analysis.options.purpose != Purpose::check || analysis.bound.sources.empty()) return;
  if (const catalog::ExpressionPtr key = each.spec->grows_with()) {
    analysis
        .warning(code::state_grows, each.at,
                 fmt::format("MATCH_RECOGNIZE retains state for each value of `{}` indefinitely", key->text()))
        .help = "make sure that the key has few distinct values, or avoid MATCH_NUMBER, `^` and PREV before the match";
  }
  if (each.spec->pattern()->within) return;
  analysis
      .warning(code::state_grows, each.at,
               "MATCH_RECOGNIZE has no WITHIN: a partial match waits for the next row of its partition indefinitely")
      .help = "add `WITHIN INTERVAL ...` after PATTERN, with the longest duration of a match";
}

}  // namespace

void check_state(Analysis& analysis) {
  for (const BoundStream& stream : analysis.bound.streams) {
    catalog::OperatorSpecPtr partition;  // the last one counts for what stands behind it
    for (const catalog::BoundOperator& each : stream.operators) {
      if (!each.spec) continue;
      if (each.spec->pattern() && each.spec->pattern()->is_row_pattern) {
        check_row_pattern(analysis, each);
        continue;
      }
      if (each.spec->partition_key() != nullptr) partition = each.spec;
      const catalog::OperatorSpecPtr partitioned =
          partition ? each.spec->partitioned(*partition->partition_key()) : nullptr;
      if (const catalog::ExpressionPtr key = (partitioned ? partitioned : each.spec)->grows_with())
        look_at(analysis, stream, each, *key);
    }
  }
}

}  // namespace varpulis::sema
