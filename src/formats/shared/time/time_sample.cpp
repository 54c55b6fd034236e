#include "formats/shared/time/time_sample.h"

#include "codec/zone_name.h"

namespace varpulis::codec {
bool is_day(std::string_view text) {
  const auto number = plain_integer(text);
  return number && day_of_digits(*number);
}

bool has_open_order(std::string_view text) {
  const auto written = read_with_zone_name(text);
  return written && written->has_open_order;
}

void TimeSample::add(const OwnTime& own) {
  if (own.time) {
    ++timed_;
    if (!first_) first_ = own.time;
    return;
  }
  if (is_day(own.text)) ++days_;
  const auto written = read_with_zone_name(own.text);
  if (!written || !written->has_open_order) return;
  if (order_ == DateOrder::unknown) order_ = written->possible_order();
  if (open_date_.empty()) open_date_ = own.text;
  has_meridiem_ |= written->has_meridiem;
}

void TimeSample::judge(Faults& faults) const {
  InputTimes& times = faults.times;
  times.is_judged = true;
  times.has_times |= timed_ > 0 || days_ > 0 || !open_date_.empty() || times.last != EventTime::min();
  times.has_days |= days_ > 0 && timed_ == 0;
  if (times.last == EventTime::min() && first_) times.last = *first_;
  faults.end_wait();
  if (open_date_.empty()) return;
  times.order = order_;
  if (order_ != DateOrder::unknown) return;
  times.order = has_meridiem_ ? DateOrder::month_first : DateOrder::day_first;
  static constexpr std::string_view topic = "date-order";
  if (!faults.wants(topic)) return;
  faults.tell(topic, fmt::format("{}: dates such as `{}` are ambiguous, because none of the first {} records has a day "
                                 "above 12; assuming that "
                                 "the {} comes first. Hint: specify the order with --time-format {}",
                                 faults.source(), excerpt(open_date_), records_max, has_meridiem_ ? "month" : "day",
                                 usual_formats_of(open_date_)));
}

}  // namespace varpulis::codec
