#include "sema/check_key_time.h"

#include <algorithm>

#include "catalog/pattern_forms.h"
#include "catalog/rewrite.h"
#include "data/duration_text.h"

namespace varpulis::sema {
namespace {

constexpr std::string_view needs_shared_time = "E227";

catalog::StreamSettings settings_of(const BoundStream& stream) {
  catalog::StreamSettings settings;
  for (const catalog::BoundOperator& each : stream.operators) static_cast<void>(each.spec->configure(settings));
  return settings;
}

std::string what_operator_is(const catalog::BoundOperator& op) {
  if (!op.table_reads.empty()) return "a lookup in a table that changes";
  const catalog::PatternPtr pattern = op.spec->pattern();
  if (!pattern) return op.name.ends_with("join") ? "a join" : fmt::format("this `.{}`", op.name);
  if (pattern->is_row_pattern) return "MATCH_RECOGNIZE";
  if (pattern->trends) return "`.trend_aggregate`";
  if (pattern->forecast) return "`.forecast`";
  if (!pattern->partition) return "a pattern without `.partition_by`";
  return std::ranges::any_of(pattern->steps, catalog::is_silence) ? "a leading `NOT`" : "`.selection`";
}

class KeyTimeCheck {
 public:
  explicit KeyTimeCheck(Analysis& analysis) : analysis_(analysis) {}

  void check(const BoundStream& stream, std::uint64_t per_key) {
    catalog::StreamSettings settings;
    const std::vector<catalog::BoundOperator> operators = catalog::rewrite(stream.operators, settings);
    const std::string bound = data::duration_literal(per_key);
    bool has_keyed = false;
    for (const catalog::BoundOperator& op : operators) {
      if (!catalog::depends_on_time_or_order(op)) continue;
      if (op.spec->flags().has_time_per_key && op.table_reads.empty()) {
        has_keyed = true;
        continue;
      }
      reject(op.at, fmt::format("`.watermark(per_key:)` does not support {}", what_operator_is(op))).help =
          has_keyed ? fmt::format("move it to a stream that reads this one with `.watermark(out_of_order: {})`", bound)
                    : fmt::format(
                          "use a pattern or a time window with `.partition_by`, or let all keys wait with "
                          "`.watermark(out_of_order: {})`",
                          bound);
      return;
    }
    if (has_keyed) return check_readers(stream, stream, per_key);
    reject(stream.at, fmt::format("`.watermark(per_key:)` has no effect in stream `{}`", stream.name)).help =
        "put it in the stream that has the partitioned pattern or time window";
  }

 private:
  Diagnostic& reject(SourceSpan at, std::string message) {
    return analysis_.error(needs_shared_time, at, std::move(message));
  }

  /// The results of different keys are up to `per_key` out of order, until a watermark sorts them.
  void check_readers(const BoundStream& keyed, const BoundStream& producer, std::uint64_t per_key) {
    for (const BoundStream& reader : analysis_.bound.streams) {
      const auto is_produced = [&](const BoundInput& input) {
        return input.type == producer.name ||
               (producer.routes.contains(input.type) && !producer.routes_left_out.contains({input.type, reader.name}));
      };
      if (&reader == &producer || std::ranges::none_of(reader.inputs, is_produced)) continue;
      if (!visited_.emplace(&keyed, &reader).second) continue;
      const auto op = std::ranges::find_if(reader.operators, &catalog::depends_on_time_or_order);
      if (op == reader.operators.end()) {
        check_readers(keyed, reader, per_key);
        continue;
      }
      const auto own = settings_of(reader).event_time;
      if (own && std::max(own->out_of_order, own->per_key) >= per_key) continue;
      const std::string bound = data::duration_literal(per_key);
      reject(op->at,
             fmt::format("stream `{}` depends on event order, but the results of `{}` are up to {} out of order",
                         reader.name, keyed.name, bound))
          .help = fmt::format("add `.watermark(out_of_order: {})` to `{}`", bound, reader.name);
    }
  }

  Analysis& analysis_;
  std::set<std::pair<const BoundStream*, const BoundStream*>> visited_;
};

}  // namespace

void check_key_time(Analysis& analysis) {
  if (analysis.diagnostics.has_errors()) return;
  KeyTimeCheck checker(analysis);
  for (const BoundStream& stream : analysis.bound.streams) {
    if (const auto event_time = settings_of(stream).event_time; event_time && event_time->per_key > 0)
      checker.check(stream, event_time->per_key);
  }
}

}  // namespace varpulis::sema
