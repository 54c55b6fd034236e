// Lines of `.evt` files that are laid out like earlier ones: the same events as read() makes of them, without looking at each byte.
#include "codec/utf8.h"
#include "formats/evt/evt_layout.h"
#include "formats/evt/evt_record.h"
#include "formats/shared/text/known_layouts.h"

namespace varpulis::codec {

class EvtLayouts : public KnownLayouts<EvtLayout> {
 public:
  LineValues values;  // of the line that was found
};

namespace {

bool is_word(std::string_view text) { return text == "true" || text == "false" || text == "null" || text == "nil"; }

}  // namespace

EvtRecordDecoder::EvtRecordDecoder(const DecodeOptions& options, Faults& faults)
    : options_(options), faults_(faults), time_reader_(options.time_spelling(), faults.times), asked_times_(options, faults) {}

EvtRecordDecoder::~EvtRecordDecoder() = default;

void EvtRecordDecoder::forget_history() {
  layouts_ = nullptr;
  records_seen_ = 0;
}

void EvtRecordDecoder::forget_types() {
  if (layouts_) layouts_->forget_types();
}

void EvtRecordDecoder::learn(std::string_view line) {
  static constexpr std::size_t records_before = 8;  // an input of so few is read before it would pay
  if (!options_.fast_paths || ++records_seen_ <= records_before || !options_.time_field.empty() || !asked_times_.empty() || (layouts_ && !layouts_->wants_more()))
    return;
  if (!layouts_) layouts_ = std::make_unique<EvtLayouts>();
  EvtLayout layout;
  if (layout.learn(line) && layout.values.size() <= options_.limits.fields_max) layouts_->add(std::move(layout));
}

const char* EvtRecordDecoder::recognise(std::string_view text, bool takes_utf8) {
  // Lines that are no events say nothing about the others.
  if (text.front() == '#' || text.front() == '/' || text.front() == '\n' || text.starts_with("BATCH")) return nullptr;
  const char* end = nullptr;
  known_ = layouts_->find_if([&](const EvtLayout& layout) { return (end = layout.take_apart(text, layouts_->values)) != nullptr; });
  if (known_ == nullptr) return nullptr;
  if (static_cast<std::size_t>(end - text.data()) <= options_.limits.line_bytes_max && fits_limits(*known_, takes_utf8) && find_offset(*known_)) return end;
  layouts_->refuse();
  return nullptr;
}

/// Whether all texts are short enough, and what is neither a plain text nor a number is a word or UTF-8.
bool EvtRecordDecoder::fits_limits(const EvtLayout& layout, bool takes_utf8) const {
  const LineValues& values = layouts_->values;
  if (values.longest > options_.limits.text_bytes_max) return false;
  if (!values.has_others) return true;
  for (std::size_t i = 0; i < layout.values.size(); ++i) {
    const ValueSpan& span = values.spans[i];
    if (span.shape != ValueSpan::Shape::other) continue;
    if (*span.begin == '"' ? !takes_utf8 || !is_utf8(span.view()) : !is_word(span.view())) return false;
  }
  return true;
}

bool EvtRecordDecoder::find_offset(const EvtLayout& layout) {
  offset_.reset();
  if (layout.offset_unit_ns == 0) return true;
  const ValueSpan& span = layouts_->values.spans[0];
  EventTime time;
  if (span.shape != ValueSpan::Shape::integer || *span.begin == '-' || __builtin_mul_overflow(number_of(span).as_integer(), layout.offset_unit_ns, &time.ns)) return false;
  offset_ = time;
  return true;
}

void EvtRecordDecoder::read_recognised(const std::shared_ptr<const void>* owner, data::EpochBuilder& builder) {
  owner_ = owner;
  EvtLayout& known = *known_;
  if (known.fields.type() == nullptr) known.fields.set_type(builder.type(known.type), known.values.size());
  type_ = known.fields.type();
  if (!type_->wanted()) return;
  known.fields.write_row([&known](std::uint32_t i) { return i == 0 && known.offset_unit_ns != 0 ? nullptr : &known.values[i].name; },
                         [this](data::ColumnBuilder& column, std::uint32_t i) { write_known(column, i); });
}

void EvtRecordDecoder::write_known(data::ColumnBuilder& column, std::uint32_t value) {
  const ValueSpan& span = layouts_->values.spans[value];
  const std::size_t row = type_->row();
  if (span.shape == ValueSpan::Shape::integer || span.shape == ValueSpan::Shape::decimal) return write_number_of(span, column, row);
  if (*span.begin == 'n') return column.null(row);
  if (*span.begin != '"') return column.boolean(row, *span.begin == 't');
  const std::string_view text = span.view().substr(1, span.size - 2);
  column.text_view(row, text);
  if (text.size() > data::TextView::inline_max) column.keep(*owner_);
}

}  // namespace varpulis::codec
