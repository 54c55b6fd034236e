// Records that are laid out like earlier ones: the same events as read() makes of them, without looking at each byte.
#include <algorithm>

#include "codec/json_special.h"
#include "codec/utf8.h"
#include "data/any_case.h"
#include "formats/json/json_indexed_record.h"
#include "formats/json/json_layouts.h"
#include "formats/json/json_record.h"
#include "formats/shared/time/time_column.h"
#include "formats/windows/sigma_record.h"

namespace varpulis::codec {

JsonRecordDecoder::JsonRecordDecoder(const DecodeOptions& options, Faults& faults)
    : options_(options),
      faults_(faults),
      scanner_(options.limits, faults.counts),
      time_reader_(options.time_spelling(), faults.times),
      asked_times_(options, faults) {
  scanner_.reads_annotations = true;
}

JsonRecordDecoder::~JsonRecordDecoder() = default;

void JsonRecordDecoder::use_filters(const RowFilters* filters) {
  filters_ = filters;
  indexed_.reset();
}

void JsonRecordDecoder::forget_history() {
  layouts_.reset();
  indexed_.reset();
  known_ = nullptr;
  expected_form_ = Form::unknown;
  records_before_learning_ = records_before_first_layout;
  failures_to_learn_ = 0;
}

void JsonRecordDecoder::forget_types() {
  if (layouts_) layouts_->forget_types();
  if (indexed_) indexed_->forget_type();
}

bool JsonRecordDecoder::recognise(std::string_view text, std::uint64_t offset, bool takes_utf8) {
  known_ = layouts_->find(text, offset);
  if (known_ == nullptr) return false;
  end_ = layouts_->end();
  const bool fits = static_cast<std::size_t>(end_ - text.data()) <= std::min(options_.limits.payload_bytes_max, options_.limits.line_bytes_max);
  if (fits && (!layouts_->values().has_others || checks_others(takes_utf8)) && find_known_time()) return true;
  layouts_->refuse();
  return false;
}

/// Whether the values that are neither plain numbers nor plain texts are JSON.
bool JsonRecordDecoder::checks_others(bool takes_utf8) {
  scanner_.accepts_not_finite = false;  // read() counts those
  for (std::size_t i = 0; i < known_->layout.members.size(); ++i) {
    const ValueSpan& span = layouts_->values().spans[i];
    if (span.shape != ValueSpan::Shape::other) continue;
    if (formats::windows::SigmaRecord::may_be(options_, span.view())) return false;
    scanner_.at = span.begin;
    const bool is_text = is_ascii(span.view()) || (takes_utf8 && is_utf8(span.view()));
    if (!is_text || !scanner_.skip_value() || scanner_.at != span.begin + span.size) return false;
  }
  return true;
}

bool JsonRecordDecoder::find_known_time() {
  time_ = {};
  for (const std::uint32_t i : known_->times) {
    const ValueSpan& span = layouts_->values().spans[i];
    std::optional<EventTime> time;
    if (span.shape == ValueSpan::Shape::text) time = time_reader_.read(span.view().substr(1, span.size - 2));
    else if (span.shape == ValueSpan::Shape::integer) time = time_of_digits(span);
    else if (span.shape == ValueSpan::Shape::decimal) time = time_reader_.read(number_of(span), span.view());
    if (!time) return false;
    take_time(*time, known_->layout.members[i].use.time_rank);
  }
  return true;
}

std::optional<EventTime> JsonRecordDecoder::time_of_digits(const ValueSpan& span) {
  static constexpr std::uint32_t front_size = sizeof(std::uint64_t);
  if (begins_with_digits(span, digit_times_.front, digit_times_.size)) [[likely]] {
    return EventTime{digit_times_.begin_ns + digits_behind_eight(span) * digit_times_.unit_ns};
  }
  const std::uint64_t front = detail::load8(span.begin);
  const std::int64_t value = number_of(span).as_integer();
  const auto read = [&](std::int64_t number) { return time_reader_.read(Number::integer(number), span.view()); };
  const std::optional<EventTime> time = read(value);
  if (!time || options_.time_format || span.size <= front_size || span.size >= 2 * front_size || *span.begin == '-') return time;
  // The unit goes by the number of digits, so that it is the same for all that begin like this one.
  std::int64_t count = 1;
  for (std::uint32_t i = front_size; i < span.size; ++i) count *= 10;
  const std::int64_t begin = value - value % count;
  const auto first = read(begin), second = read(begin + 1), last = read(begin + count - 1);
  if (!first || !second || !last || last->ns - first->ns != (second->ns - first->ns) * (count - 1)) return time;
  digit_times_ = {.front = front, .size = span.size, .begin_ns = first->ns, .unit_ns = second->ns - first->ns};
  return time;
}

void JsonRecordDecoder::read_recognised(const std::shared_ptr<const void>* owner, data::EpochBuilder& builder) {
  owner_ = owner;
  builder_ = &builder;
  KnownJsonLayout& known = *known_;
  std::vector<JsonLayout::Member>& members = known.layout.members;
  if (known.fields.type() != nullptr) [[likely]] {
    type_ = known.fields.type();
    declared_ = known.declared;
    form_ = static_cast<Form>(known.form);
  } else {
    begin_type(static_cast<Form>(known.form), known.layout.type);
    known.fields.set_type(*type_, members.size());
    known.declared = declared_;
    for (JsonLayout::Member& member : members) {
      if (member.use.is_beside_data) member.use.is_field = is_named_by_program(member.name);
    }
    if (known.objects && type_->wanted()) {
      const data::Projection::Type& read = *builder.projection().find(type_->name());
      known.objects->plan(known.layout, read.everything ? data::MemberPaths() : data::MemberPaths(read.fields));
    }
  }
  expected_form_ = form_;
  if (!type_->wanted()) return;
  known.fields.write_row([&members](std::uint32_t i) { return members[i].use.is_field ? &members[i].name : nullptr; },
                         [this](data::ColumnBuilder& column, std::uint32_t i) { write_span(column, i); });
}

void JsonRecordDecoder::write_span(data::ColumnBuilder& column, std::uint32_t value) {
  const ValueSpan& span = layouts_->values().spans[value];
  const std::size_t row = type_->row();
  if (known_->objects && !known_->layout.members[value].path.empty()) {
    if (!maps_) maps_ = std::make_unique<SharedMaps>();
    return column.value(
        row, known_->objects->field(value, layouts_->values(), scanner_, options_.limits.text_bytes_max, *maps_));
  }
  if (span.shape == ValueSpan::Shape::integer || span.shape == ValueSpan::Shape::decimal) return write_number_of(span, column, row);
  const JsonLayout::Member& member = known_->layout.members[value];
  const bool may_be_number = declared_ != nullptr || member.use.converts_integers;
  if (span.shape == ValueSpan::Shape::text && !may_be_number) {
    const std::string_view text = span.view().substr(1, span.size - 2);
    if (text.size() <= options_.limits.text_bytes_max) [[likely]] {
      column.text_view(row, text);
      if (text.size() > data::TextView::inline_max) column.keep(*owner_);
      return;
    }
  }
  scanner_.at = span.begin;
  static_cast<void>(write(column, member.name, member.use.converts_integers));  // it was checked
}

void JsonRecordDecoder::learn(std::string_view line) {
  if (records_before_learning_ > 0) {
    --records_before_learning_;
    return;
  }
  if (!asked_times_.empty() && !plain_time_column(options_, event_type_)) return;
  if (!options_.fast_paths || (layouts_ && !layouts_->wants_more())) return;
  if (formats::windows::SigmaRecord::may_be(options_, line)) return;
  if (!layouts_) layouts_ = std::make_unique<JsonLayouts>();
  KnownJsonLayout known;
  LineValues values;
  if (known.layout.learn(line, has_data_, values) && find_uses(known, values) && plan_objects(known))
    return layouts_->add(std::move(known), line, values);
  // Records with arrays of objects never have a layout. The pause varies, so that it cannot hide a periodic record that has one.
  records_before_learning_ = static_cast<std::uint8_t>(++failures_to_learn_);
}

/// False: the index reads such records faster, because it builds the objects only of rows that may pass a filter.
bool JsonRecordDecoder::plan_objects(KnownJsonLayout& known) const {
  if (!known.layout.is_nested()) return true;
  if (options_.limits.depth_max <= JsonLayout::depth_max) return false;
  if (filters_ != nullptr && type_ != nullptr && filters_->first_filters.contains(type_->name())) {
    const data::Projection::Type* const read = builder_->projection().find(type_->name());
    const auto is_read_whole = [read](const JsonLayout::Member& member) {
      return !member.path.empty() && read->wants(member.name) &&
             (read->everything || !data::MemberPaths(read->fields).below(member.name).is_partial());
    };
    if (read != nullptr && std::ranges::any_of(known.layout.members, is_read_whole)) return false;
  }
  known.objects = std::make_unique<KnownObjects>();
  return true;
}

/// Does what member() would do, where that does not depend on more of a line than its names.
bool JsonRecordDecoder::find_uses(KnownJsonLayout& known, const LineValues& values) const {
  JsonLayout& layout = known.layout;
  if (layout.members.size() > options_.limits.fields_max) return false;
  const bool is_envelope = form_ == Form::envelope;
  const bool is_record = form_ == Form::record;
  const std::string_view asked = plain_time_column(options_, event_type_).value_or(options_.time_field);
  const auto is_asked = [asked](const JsonLayout::Member& member) {
    return !asked.empty() && data::name_matches(asked, member.name);
  };
  if (options_.is_sql_time && std::ranges::count_if(layout.members, is_asked) > 1) return false;
  bool has_asked = asked.empty() || has_optional_time(options_, event_type_), has_underscored = false;
  for (std::uint32_t i = 0; i < layout.members.size(); ++i) {
    JsonLayout::Member& member = layout.members[i];
    if (member.continues) {
      member.use.is_field = false;
      continue;
    }
    // In `data` no name means anything.
    const Special special = !member.is_in_data && may_be_special(member.name)
                                ? classify(member.name, options_.ignores_type_members)
                                : Special::none;
    // An object under such a name is for read(), which may find a time in it.
    const bool is_object = !member.path.empty();
    if (is_object && ((special != Special::none && special != Special::data) || is_asked(member))) return false;
    member.use = {.time_rank = rank_of(special), .is_field = member.is_in_data || !has_data_, .converts_integers = is_record};
    const auto hides_it = [&member](const JsonLayout::Member& other) {
      return other.is_in_data && other.name == member.name;
    };
    member.use.is_beside_data =
        has_data_ && !is_envelope_member(special) && std::ranges::none_of(layout.members, hides_it);
    if (is_asked(member)) {
      member.use.time_rank = rank_of_time_field;
      has_asked = true;
    }
    switch (special) {
      case Special::event_type:
      case Special::underscored_event_type:
      case Special::type: {
        if (is_envelope && special == Special::type) break;
        if ((!is_envelope && special != Special::type) || (!is_envelope && !is_record)) return false;
        if (layout.type_member != JsonLayout::no_member || member.use.time_rank >= 0 || values.spans[i].shape != ValueSpan::Shape::text) return false;
        layout.type_member = i;
        layout.type_text = ExpectedBytes(values.spans[i].view());
        layout.type = values.spans[i].view().substr(1, values.spans[i].size - 2);
        member.use.is_field = false;
        break;
      }
      case Special::event_id:
        if (!is_envelope) return false;
        break;
      case Special::data:
        if (is_envelope || !is_object) return false;
        break;
      case Special::channel:
      case Special::version:
      case Special::at_timestamp: member.use.is_field &= !is_record; break;
      case Special::underscored_timestamp:
        has_underscored = true;
        member.use.is_field &= !is_envelope;
        break;
      case Special::timestamp:
        member.use.converts_integers = false;
        member.use.is_field &= !is_envelope;
        break;
      default: break;
    }
    if (member.use.time_rank >= 0) known.times.push_back(i);
  }
  // Which of several times counts, and what becomes of the others, may depend on their order.
  if (!has_asked || (has_underscored && known.times.size() > 1)) return false;
  if (form_ == Form::option) layout.type = options_.event_type;
  else if (layout.type_member == JsonLayout::no_member) return false;
  known.form = static_cast<std::uint8_t>(form_);
  return true;
}

}  // namespace varpulis::codec
