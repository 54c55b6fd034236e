#include "ops/rowpatterns/match_rows.h"

#include "catalog/unknown_position.h"
#include "data/compare.h"
#include "data/fingerprint.h"
#include "ops/lookups/added_fields.h"
#include "ops/rows/evaluate.h"

namespace varpulis::ops::rowpatterns {
namespace {

constexpr std::size_t shown_events_max = 1000;

bool is_stored(const Reading& reading) {
  return reading.kind == Reading::Kind::value || reading.kind == Reading::Kind::start_value;
}

/// A stored row lacks its event if matches were not recorded before a restart.
catalog::MatchRecord::Event recorded_event(const Row& row, const data::KeptEvents& events) {
  const bool is_kept = row.event != Plan::none;
  const bool is_input = is_kept && (events.root(row.event) & data::Keys::made_root) == 0;
  return {.position = is_input ? events.root(row.event) : catalog::unknown_position,
          .time = {row.time},
          .step = row.variable,
          .fields = std::make_shared<const data::Map>(is_kept ? events.map(row.event) : data::Map())};
}

data::ColumnPtr with_unmatched_rows(const data::Column& matched, const std::vector<bool>& is_matched) {
  data::ColumnBuilder all;
  for (std::size_t i = 0, next = 0; i < is_matched.size(); ++i)
    all.value(i, is_matched[i] ? matched.value(next++) : data::Value::null());
  return all.finish(is_matched.size());
}

}  // namespace

MatchRows::MatchRows(const Plan& plan, const RowStore& store, const Occasion& occasion, RootNumbers roots)
    : plan_(plan), store_(store), occasion_(occasion), roots_(roots), readings_(plan.measured.size()) {
  std::vector<std::string> readings(plan.measured.size()), measures(plan.clause.measures.size());
  std::ranges::transform(plan.measured, readings.begin(),
                         [&](std::uint32_t i) { return plan.clause.readings[i].name; });
  std::ranges::transform(plan.clause.measures, measures.begin(), &rowpattern::Measure::name);
  reading_names_ = std::make_shared<const data::Schema>(std::move(readings));
  measure_names_ = std::make_shared<const data::Schema>(std::move(measures));
}

void MatchRows::add_match(const Partition& partition, MatchReader& reader, const data::Value& key) {
  const std::uint32_t length = partition.at.row - partition.start;
  const auto match = std::span(partition.rows).subspan(partition.start, length);
  if (length == 0) {
    if (plan_.clause.rows == rowpattern::RowsPerMatch::all_omit_empty) return;
    add_row(partition.rows[partition.start], true);
    return add_readings(partition, reader, 0);
  }
  const bool has_all = plan_.has_all_rows();
  for (std::uint32_t i = has_all ? 0 : length - 1; i < length; ++i) {
    if (has_all && match[i].is_excluded) continue;
    add_row(match[i], true);
    add_readings(partition, reader, i + 1);
    if (plan_.bound.description->records_matches) record(has_all ? match.subspan(i, 1) : match, match.front(), key);
  }
}

void MatchRows::add_row(const Row& row, bool is_matched) {
  keys_.position.push_back(occasion_.position);
  keys_.deadline.push_back(occasion_.deadline);
  keys_.flags.push_back(occasion_.flags);
  keys_.list.push_back(occasion_.next_list());
  keys_.time.push_back(row.time);
  keys_.root.push_back(roots_.next());
  is_matched_.push_back(is_matched);
  if (plan_.has_all_rows()) events_.push_back(row.event);
}

void MatchRows::add_readings(const Partition& partition, MatchReader& reader, std::uint32_t length) {
  for (std::size_t i = 0; i < readings_.size(); ++i) {
    const std::uint32_t reading = plan_.measured[i];
    if (is_stored(plan_.clause.readings[reading])) {
      const std::uint32_t row = reader.locate(reading, length);
      readings_[i].stored_rows.push_back(row == MatchReader::absent ? Plan::none : partition.rows[row].values);
    } else {
      readings_[i].values.value(matched_, reader.read(reading, length));
    }
  }
  ++matched_;
}

/// Of a long match, the record has the first events and the last one.
void MatchRows::record(std::span<const Row> shown, const Row& start, const data::Value& key) {
  const catalog::PatternPtr& pattern = plan_.bound.description;
  const std::size_t count = std::min({shown.size(), shown_events_max, std::size_t{pattern->recorded_events_max}});
  catalog::MatchRecord made{.stream = std::string(occasion_.context->stream),
                            .pattern = pattern,
                            .root = keys_.root[size() - 1],
                            .time = {shown.back().time},
                            .partition = key,
                            .left_out = shown.size() - count};
  for (const Row& row : shown.first(count - 1)) made.events.push_back(recorded_event(row, store_.events()));
  made.events.push_back(recorded_event(shown.back(), store_.events()));

  std::string identity = pattern->rule;
  data::append_bytes(identity, data::hash(key));
  data::append_bytes(identity, static_cast<std::uint64_t>(&shown.back() - &start));
  const catalog::MatchRecord::Event first = recorded_event(start, store_.events());
  data::append_bytes(identity, static_cast<std::uint64_t>(start.time));
  const bool has_position = first.position != catalog::unknown_position;
  data::append_bytes(identity, has_position ? first.position : data::hash(data::Value::map(*first.fields)));
  made.id = data::fingerprint(identity);
  records_.emplace_back(size() - 1, std::move(made));
}

std::vector<data::ColumnPtr> MatchRows::measures(const data::Rows& rows, catalog::OperatorContext& context) {
  std::vector<data::ColumnPtr> columns(measure_names_->size());
  if (matched_ == 0) {
    std::ranges::fill(columns, data::repeat(data::Value::null(), size()));
    return columns;
  }
  auto batch = std::make_shared<data::Batch>();
  batch->schema = reading_names_;
  batch->rows = matched_;
  for (std::size_t i = 0; i < readings_.size(); ++i) {
    const Reading& reading = plan_.clause.readings[plan_.measured[i]];
    batch->columns.push_back(is_stored(reading) ? store_.gather(reading.expression, readings_[i].stored_rows)
                                                : readings_[i].values.finish(matched_));
    readings_[i].stored_rows.clear();
  }
  data::Bitmap matched(size(), true);
  for (std::size_t i = 0; matched_ < size() && i < size(); ++i) {
    if (!is_matched_[i]) matched.reset(i);
  }
  const data::Rows read = with_events(matched_ < size() ? rows.where(matched) : rows, std::move(batch));
  for (std::size_t i = 0; i < columns.size(); ++i) {
    columns[i] = evaluate(*plan_.bound.expressions[plan_.clause.measures[i].formula], read, context);
    if (matched_ < size()) columns[i] = with_unmatched_rows(*columns[i], is_matched_);
  }
  return columns;
}

void MatchRows::emit(catalog::OperatorContext& context, catalog::Emitter& out) {
  if (size() == 0) return;
  keys_.first_position = context.epoch.first_position;
  data::Rows rows{.keys = std::make_shared<const data::Keys>(std::exchange(keys_, {})),
                  .selection = data::Selection::all(size()),
                  .type = std::make_shared<const std::string>(context.stream)};
  data::Batch measured{
      .schema = measure_names_, .columns = measures(rows, context), .rows = static_cast<std::uint32_t>(size())};
  rows.batch = plan_.has_all_rows()
                   ? with_fields(*store_.events().gather(events_).rows.batch, measure_names_->names(), measured.columns)
                   : std::make_shared<const data::Batch>(std::move(measured));
  for (auto& [row, made] : records_) context.effects.matched(rows, row, std::move(made));
  records_.clear();
  events_.clear();
  is_matched_.clear();
  matched_ = 0;
  out.emit(std::move(rows));
}

}  // namespace varpulis::ops::rowpatterns
