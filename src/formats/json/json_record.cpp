#include "formats/json/json_record.h"

#include <algorithm>
#include <cmath>

#include "codec/annotation.h"
#include "codec/json_special.h"
#include "codec/record_faults.h"
#include "codec/same_bytes.h"
#include "data/any_case.h"
#include "data/typed_text.h"
#include "formats/json/json_indexed_record.h"
#include "formats/json/type_member.h"
#include "formats/shared/text/value_span.h"
#include "formats/shared/time/time_column.h"
#include "formats/shared/types/durations.h"
#include "formats/windows/sigma_record.h"

namespace varpulis::codec {
namespace {

std::string type_of_windows_record(std::int64_t id, bool is_sysmon) {
  if (!is_sysmon) return fmt::format("WinEvent{}", id);
  switch (id) {
    case 1: return "SysmonProcessCreate";
    case 2: return "SysmonFileCreateTime";
    case 3: return "SysmonNetworkConnect";
    case 5: return "SysmonProcessTerminate";
    case 7: return "SysmonImageLoad";
    case 8: return "SysmonCreateRemoteThread";
    case 10: return "SysmonProcessAccess";
    case 11: return "SysmonFileCreate";
    case 12: return "SysmonRegistryAddDel";
    case 13: return "SysmonRegistryValueSet";
    case 15: return "SysmonFileCreateStreamHash";
    case 17: return "SysmonPipeCreated";
    case 18: return "SysmonPipeConnected";
    case 22: return "SysmonDnsQuery";
    case 23: return "SysmonFileDelete";
    default: return fmt::format("Sysmon{}", id);
  }
}

/// A view pins its input chunk. Copying small parts of a large batch lets the reader reuse chunks that are in the cache.
bool is_worth_copying(std::string_view text, std::string_view record, std::size_t row) {
  static constexpr std::size_t rows_min = 256, ratio_min = 8;
  return row >= rows_min && text.size() * ratio_min <= record.size();
}

/// An annotated scalar in a column named `data` is a field, not the fields of an envelope.
bool is_object_of_fields(const char* value) {
  return *value == '{' && (value[2] != '$' || std::string_view(value + 2, annotation_key.size()) != annotation_key);
}

}  // namespace

void JsonRecordDecoder::start(const char* begin, data::EpochBuilder* builder) {
  scanner_.at = begin_ = begin;
  scanner_.accepts_not_finite = !options_.has_legacy_rules;
  scanner_.restart_count();
  builder_ = builder;
  type_ = nullptr;
  time_ = {};
  form_ = Form::unknown;
  speculates_ = true;
  type_is_underscored_ = time_is_underscored_ = time_was_envelope_ = has_data_ = has_written_ = is_typed_by_id_ = false;
  data_value_ = nullptr;
  fields_ = 0;
  members_.clear();
  if (!decoded_keys_.empty()) decoded_keys_.clear();
}

bool JsonRecordDecoder::read(const char* begin, const char* end, const std::shared_ptr<const void>* owner,
                             data::EpochBuilder* builder) {
  if (static_cast<std::size_t>(end - begin) > options_.limits.payload_bytes_max)
    return scanner_.fail(record_fault::long_payload);
  owner_ = owner;
  end_ = end;
  using formats::windows::SigmaRecord;
  if (SigmaRecord::may_be(options_, {begin, end})) [[unlikely]] {
    if (const auto flat = SigmaRecord::read(options_, {begin, end})) {
      if (!flat->error().empty()) return scanner_.fail(flat->error());
      counts_before_ = faults_.counts;
      start(begin, builder);
      begin_type(options_.ignores_type_members ? Form::option : Form::envelope, SigmaRecord::event_type);
      flat->write(type_, faults_);
      time_ = flat->time(time_reader_, time_text_);
      if (!asked_times_.empty()) find_asked_time(begin);
      return true;
    }
  }
  is_indexed_ = build_index({begin, end});
  const bool is_event = read_record(begin, builder);
  if (std::exchange(is_indexed_, false)) indexed_->finish();
  return is_event;
}

inline bool JsonRecordDecoder::build_index(std::string_view record) {
  static constexpr std::size_t bytes_min = 128;  // the scanner is as fast on shorter records
  if (record.size() < bytes_min || !options_.fast_paths) return false;
  if (!indexed_) indexed_ = std::make_unique<IndexedJsonRecord>(filters_);
  return indexed_->start(record, options_.limits);
}

inline bool JsonRecordDecoder::read_record(const char* begin, data::EpochBuilder* builder) {
  counts_before_ = faults_.counts;
  start(begin, builder);
  switch (read_in_one_pass()) {
    case Outcome::done: break;
    case Outcome::surprised:
      abandon();
      faults_.counts = counts_before_;
      start(begin, builder);
      if (read_in_two_passes()) break;
      [[fallthrough]];
    case Outcome::failed: abandon(); return false;
  }
  if (is_indexed_ && !write_pending(true)) return abandon(), false;
  expected_form_ = form_;
  if (!asked_times_.empty()) [[unlikely]]
    find_asked_time(begin);
  if (type_ == nullptr) return true;
  if (scanner_.not_finite_count() > 0) [[unlikely]]
    faults_.count_not_finite(scanner_.not_finite_count());
  if (options_.is_event_type_explicit) note_type();
  return true;
}

void JsonRecordDecoder::note_type() {
  std::string_view source = is_typed_by_id_ ? "EventID" : "type";
  if (form_ == Form::envelope) source = type_is_underscored_ ? "_event_type" : "event_type";
  faults_.types.add(options_.event_type, type_->name(), source);
}

void JsonRecordDecoder::find_asked_time(const char* begin) {
  const auto find = [this](const char* object, std::string_view path) {
    const char* const exact = is_indexed_ ? indexed_->index().find(object, data::unmarked(path)) : nullptr;
    return exact != nullptr || (is_indexed_ && !data::is_any_case(path)) ? exact : members_of_text_.find(object, path);
  };
  const auto append_text = [&](std::string_view field, std::string& text) {
    const char* value = find(begin, field);
    const char* const data = value == nullptr && form_ == Form::envelope ? find(begin, "data") : nullptr;
    if (data != nullptr) value = find(data, field);
    return value != nullptr && members_of_text_.append_text(value, text);
  };
  asked_times_.find(event_type_, append_text, time_);
  if (options_.is_sql_time) check_time_unit(time_, faults_);
}

void JsonRecordDecoder::abandon() {
  if (is_indexed_) write_pending(false);  // the builder sees the same names as without a filter
  if (type_ != nullptr) type_->abandon_row();
}

/// The member's name, with the cursor at its value; no data when there is none.
inline std::string_view JsonRecordDecoder::next_member(bool& is_predicted) {
  scanner_.skip_space();
  if (*scanner_.at != '"') return scanner_.fail("invalid JSON: expected a name in quotes"), std::string_view();
  const char* const name = scanner_.at + 1;
  std::string_view key;
  const std::string_view predicted = type_ == nullptr ? std::string_view() : type_->predicted();
  is_predicted = !predicted.empty() && predicted.size() < static_cast<std::size_t>(end_ - name) &&
                 name[predicted.size()] == '"' && same_bytes(name, predicted);
  if (is_predicted) {
    key = predicted;
    scanner_.at = name + predicted.size() + 1;
  } else {
    const char* const name_end = find_text_end(name);
    if (*name_end == '"') {
      key = {name, static_cast<std::size_t>(name_end - name)};
      scanner_.at = name_end + 1;
    } else {
      key = escaped_name();
      if (key.data() == nullptr) return key;
    }
  }
  scanner_.skip_space();
  if (*scanner_.at != ':') return scanner_.fail("invalid JSON: expected ':'"), std::string_view();
  ++scanner_.at;
  scanner_.skip_space();
  return key;
}

std::string_view JsonRecordDecoder::escaped_name() {
  ++scanner_.at;
  JsonScanner::Text text;
  if (!scanner_.text(text)) return {};
  return decoded_keys_.emplace_back(text.view);
}

bool JsonRecordDecoder::after_member(bool& more) {
  scanner_.skip_space();
  more = *scanner_.at == ',';
  if (!more && *scanner_.at != '}') return scanner_.fail("invalid JSON: expected ',' or '}'");
  ++scanner_.at;
  return true;
}

void JsonRecordDecoder::enter_object(bool& more) {
  ++scanner_.at;
  scanner_.skip_space();
  more = *scanner_.at != '}';
  if (!more) ++scanner_.at;
}

bool JsonRecordDecoder::at_end() {
  if (is_indexed_) return true;
  scanner_.skip_space();
  return scanner_.at >= end_ || scanner_.fail("invalid JSON: unexpected text after the object");
}

[[gnu::always_inline]] inline bool JsonRecordDecoder::is_known_unread(std::string_view key) const {
  return is_indexed_ && form_ != Form::unknown && indexed_->unread().contains(key);
}

template <class Visit>
JsonRecordDecoder::Outcome JsonRecordDecoder::for_each_member(Visit visit) {
  if (is_indexed_) {
    Outcome outcome = Outcome::done;
    indexed_->index().for_each_name(scanner_.at, [&](std::string_view key) {
      if (is_known_unread(key)) return true;
      scanner_.at = JsonIndex::value_after(key);
      outcome = visit(key, false);
      return outcome == Outcome::done;
    });
    return outcome;
  }
  bool more = false;
  enter_object(more);
  while (more) {
    bool is_predicted = false;
    const std::string_view key = next_member(is_predicted);
    if (key.data() == nullptr) return Outcome::failed;
    if (const Outcome outcome = visit(key, is_predicted); outcome != Outcome::done) return outcome;
    if (!after_member(more)) return Outcome::failed;
  }
  return Outcome::done;
}

JsonRecordDecoder::Outcome JsonRecordDecoder::read_in_one_pass() {
  if (expected_form_ == Form::option && set_form(Form::option, options_.event_type) != Outcome::done)
    return Outcome::failed;
  const Outcome outcome =
      for_each_member([this](std::string_view key, bool is_predicted) { return member(key, is_predicted); });
  if (outcome != Outcome::done) return outcome;
  if (!at_end()) return Outcome::failed;
  if (form_ != Form::unknown) return Outcome::done;
  return resolve_form() && replay() ? Outcome::done : Outcome::failed;  // nothing is written yet
}

bool JsonRecordDecoder::read_in_two_passes() {
  const Outcome outcome = for_each_member([this](std::string_view key, bool /*is_predicted*/) {
    members_.push_back({key, scanner_.at});
    return skip_value() ? Outcome::done : Outcome::failed;
  });
  return outcome == Outcome::done && at_end() && resolve_form() && replay();
}

bool JsonRecordDecoder::resolve_form() {
  speculates_ = false;
  // Of members of one name the last one counts.
  const char *event_type = nullptr, *underscored = nullptr, *id = nullptr, *channel = nullptr, *type = nullptr,
             *data = nullptr;
  for (const Member& entry : members_) {
    switch (classify(entry.key, options_.ignores_type_members)) {
      case Special::event_type: event_type = entry.value; break;
      case Special::underscored_event_type: underscored = entry.value; break;
      case Special::event_id: id = entry.value; break;
      case Special::channel: channel = entry.value; break;
      case Special::type: type = entry.value; break;
      case Special::data: data = entry.value; break;
      case Special::underscored_timestamp: time_is_underscored_ = true; break;
      default: break;
    }
  }
  const auto is_text = [](const char* value) { return value != nullptr && *value == '"'; };
  const auto set_from_text = [this](Form form, const char* value) {
    JsonScanner::Text text;
    scanner_.at = value + 1;
    if (!scanner_.text(text)) return false;
    begin_type(form, text.view);
    return true;
  };
  if (is_text(underscored) || is_text(event_type)) {
    type_is_underscored_ = is_text(underscored);
    if (data != nullptr && is_object_of_fields(data)) data_value_ = data;
    return set_from_text(Form::envelope, type_is_underscored_ ? underscored : event_type);
  }
  Number number;
  if (id != nullptr && (*id == '-' || is_digit(*id)) && read_number(id, number) != nullptr && number.is_integer) {
    bool is_sysmon = false;
    if (is_text(channel)) {
      JsonScanner::Text text;
      scanner_.at = channel + 1;
      if (!scanner_.text(text)) return false;
      is_sysmon = text.view.find("Sysmon") != std::string_view::npos;
    }
    is_typed_by_id_ = true;
    begin_type(Form::record, type_of_windows_record(number.as_integer(), is_sysmon));
    return true;
  }
  if (is_text(type) && !is_business_type(options_, members_of_text_, type)) return set_from_text(Form::record, type);
  if (options_.event_type.empty())
    return scanner_.fail("Missing event_type field; use --event-type to set a default type");
  begin_type(Form::option, options_.event_type);
  return true;
}

bool JsonRecordDecoder::replay() {
  for (const Member& entry : members_) {
    if (is_known_unread(entry.key)) continue;
    scanner_.at = entry.value;
    if (member(entry.key, false) != Outcome::done) return false;
  }
  return true;
}

void JsonRecordDecoder::begin_type(Form form, std::string_view type) {
  form_ = form;
  type_ = builder_ == nullptr ? nullptr : &builder_->type(type);
  if (is_indexed_) indexed_->set_type(builder_, type_);
  if (!asked_times_.empty()) [[unlikely]]
    event_type_ = type;
  if (!options_.declared.empty() && (declared_ == nullptr || declared_->event != type)) {
    const auto found = std::ranges::find(options_.declared, type, &DeclaredFields::event);
    declared_ = found == options_.declared.end() ? nullptr : &*found;
  }
}

JsonRecordDecoder::Outcome JsonRecordDecoder::set_form(Form form, std::string_view type) {
  begin_type(form, type);
  const char* const at = scanner_.at;
  for (std::size_t i = 0; i < members_.size(); ++i) {
    if (is_known_unread(members_[i].key)) continue;
    scanner_.at = members_[i].value;
    const Outcome outcome = member(members_[i].key, false);
    if (outcome != Outcome::done) return outcome;
  }
  scanner_.at = at;
  return Outcome::done;
}

JsonRecordDecoder::Outcome JsonRecordDecoder::member_before_form(std::string_view key) {
  const Special special = classify(key, options_.ignores_type_members);
  const bool is_envelope = special == Special::event_type || special == Special::underscored_event_type;
  if (*scanner_.at == '"' &&
      (is_envelope || (special == Special::type && expected_form_ == Form::record && !options_.selectable_types))) {
    ++scanner_.at;
    JsonScanner::Text text;
    if (!scanner_.text(text)) return Outcome::failed;
    type_is_underscored_ = special == Special::underscored_event_type;
    return set_form(is_envelope ? Form::envelope : Form::record, text.view);
  }
  members_.push_back({key, scanner_.at});
  return skip_value() ? Outcome::done : Outcome::failed;
}

JsonRecordDecoder::Outcome JsonRecordDecoder::member(std::string_view key, bool is_predicted) {
  if (form_ == Form::unknown) return member_before_form(key);
  const Special special = may_be_special(key) ? classify(key, options_.ignores_type_members) : Special::none;
  const bool is_envelope = form_ == Form::envelope;
  const bool is_record = form_ == Form::record;
  const bool holds_fields = !has_data_ && data_value_ == nullptr;
  bool is_field = holds_fields;
  bool converts_integers = is_record;
  int rank = -1;
  if (special != Special::none) {
    const bool is_text = *scanner_.at == '"';
    const bool is_number = *scanner_.at == '-' || is_digit(*scanner_.at);
    switch (special) {
      case Special::event_type:
      case Special::underscored_event_type: {
        const bool is_type = is_envelope && type_is_underscored_ == (special == Special::underscored_event_type);
        // A second type, or one behind a weaker sign of the type.
        const bool outranks = !is_envelope || special == Special::underscored_event_type;
        if (speculates_ && (is_type || (is_text && outranks))) return Outcome::surprised;
        is_field &= !is_type && !(is_record && special == Special::event_type);
        break;
      }
      case Special::type:
        if (speculates_ && (is_record || (form_ == Form::option && is_text &&
                                          !is_business_type(options_, members_of_text_, scanner_.at))))
          return Outcome::surprised;
        is_field &= !is_record;
        break;
      case Special::event_id:
        if (speculates_ && !is_envelope && is_number) return Outcome::surprised;
        is_field &= !is_record;
        break;
      case Special::channel:
      case Special::version: is_field &= !is_record; break;
      case Special::data:
        if (is_envelope && is_object_of_fields(scanner_.at)) {
          if (speculates_ && has_data_) return Outcome::surprised;
          if (speculates_ || scanner_.at == data_value_) return data_object() ? Outcome::done : Outcome::failed;
        }
        break;
      case Special::at_timestamp: is_field &= !is_record; break;
      case Special::underscored_timestamp:
        if (speculates_ && time_was_envelope_) return Outcome::surprised;
        if (is_envelope) {
          time_is_underscored_ = true;
          is_field = false;
        }
        break;
      case Special::timestamp:
        converts_integers = false;
        if (is_envelope && !time_is_underscored_) {
          time_was_envelope_ = true;
          is_field = false;
        }
        break;
      default: break;
    }
    rank = rank_of(special);
  }
  if (!options_.time_field.empty() && key.size() == options_.time_field.size() &&
      same_bytes(&key.front(), options_.time_field))
    rank = rank_of_time_field;
  const bool is_beside_data = !holds_fields && is_field_beside_data(key);
  if (rank >= 0) {
    bool is_time = false;
    const char* const value_end = time_candidate(key, rank, is_time);
    if (!is_time) is_field = holds_fields;  // what tells no time must not get lost
    if (!is_field && !is_beside_data && value_end != nullptr) {
      scanner_.at = value_end;
      return Outcome::done;
    }
  }
  if (is_beside_data) return field_beside_data(key) ? Outcome::done : Outcome::failed;
  const bool ok = is_field ? field(key, is_predicted, converts_integers) : skip_value();
  return ok ? Outcome::done : Outcome::failed;
}

const char* JsonRecordDecoder::time_candidate(std::string_view key, int rank, bool& is_time) {
  const char* const begin = scanner_.at;
  std::optional<EventTime> time;
  const char* end = nullptr;
  bool is_unusual = false;
  if (*begin == '"') {
    const char* const text_end = find_text_end(begin + 1);
    if (*text_end == '"') {
      time = time_reader_.read({begin + 1, static_cast<std::size_t>(text_end - begin - 1)});
      end = text_end + 1;
    } else {
      is_unusual = true;
    }
  } else if (*begin == '-' || is_digit(*begin)) {
    Number number;
    end = read_number(begin, number);
    if (end != nullptr) time = time_reader_.read(number, {begin, static_cast<std::size_t>(end - begin)});
  } else {
    is_unusual = *begin == '{';
  }
  if (is_unusual) [[unlikely]]
    end = unusual_time_candidate(time);
  is_time = time.has_value();
  if (!is_time) {
    if (options_.time_field.empty() || rank == rank_of_time_field) note_unread_time(key, is_unusual);
  } else {
    take_time(*time, rank);
  }
  return end;
}

/// A text with escapes (`\u002B` is a plus sign, as .NET writes it), or an object around a time.
const char* JsonRecordDecoder::unusual_time_candidate(std::optional<EventTime>& time) {
  const char* const begin = scanner_.at;
  const bool is_whole = scanner_.skip_value();
  const char* const end = std::exchange(scanner_.at, begin);
  if (!is_whole) return nullptr;
  time_text_.clear();
  if (members_of_text_.append_text(begin, time_text_)) time = time_reader_.read(time_text_);
  return end;
}

void JsonRecordDecoder::note_unread_time(std::string_view key, bool is_unusual) {
  time_.field = key;
  time_.text = time_text_;
  if (is_unusual && !time_text_.empty()) return;
  const char* begin = scanner_.at;
  const char* end = begin;
  if (*begin == '"') end = find_text_end(++begin);
  else
    while (end < end_ && *end != ',' && *end != '}') ++end;
  time_.text = {begin, static_cast<std::size_t>(end - begin)};
}

bool JsonRecordDecoder::data_object() {
  has_data_ = true;
  if (speculates_) {
    abandon();  // members before `data` were taken for fields
    faults_.counts = counts_before_;
    data_value_ = scanner_.at;
    if (has_written_ && !members_before_data()) return false;
  }
  fields_ = 0;
  const Outcome outcome = for_each_member([this](std::string_view key, bool is_predicted) {
    bool is_time = false;
    if (!options_.time_field.empty() && key == options_.time_field) time_candidate(key, rank_of_time_field, is_time);
    return field(key, is_predicted, false) ? Outcome::done : Outcome::failed;
  });
  return outcome == Outcome::done;
}

/// Writes those of them that remain fields, and returns to `data`.
bool JsonRecordDecoder::members_before_data() {
  scanner_.at = begin_;
  const Outcome outcome = for_each_member([this](std::string_view key, bool /*is_predicted*/) {
    if (scanner_.at == data_value_) return Outcome::surprised;  // ends the loop
    return (is_field_beside_data(key) ? field_beside_data(key) : skip_value()) ? Outcome::done : Outcome::failed;
  });
  return outcome != Outcome::failed;
}

bool JsonRecordDecoder::is_named_by_program(std::string_view key) const {
  if (type_ == nullptr || !type_->wanted() || options_.has_legacy_rules) return false;
  const data::Projection& projection = builder_->projection();
  const data::Projection::Type* const read = projection.find(type_->name());
  // Projection::all() has one entry for every name. Tools that record whole events for a program rely on the options instead.
  const auto matches = [key](const std::string& name) { return data::name_matches(name, key); };
  if (read == projection.find({})) return std::ranges::any_of(options_.names_read, matches);
  return std::ranges::binary_search(read->fields, key, std::less<>()) ||
         std::any_of(read->fields.begin(), std::ranges::find_if_not(read->fields, data::is_any_case), matches);
}

bool JsonRecordDecoder::is_field_beside_data(std::string_view key) {
  return !is_envelope_member(classify(key)) && is_named_by_program(key) &&
         members_of_text_.member(data_value_, key) == nullptr;
}

bool JsonRecordDecoder::field_beside_data(std::string_view key) {
  if (is_indexed_) return indexed_field(key, false);
  data::ColumnBuilder* const column = type_->field(key);
  return column == nullptr ? skip_value() : write(*column, key, false);
}

bool JsonRecordDecoder::indexed_field(std::string_view key, bool converts_integers) {
  if (indexed_->unread_special().contains(key)) return true;
  if (indexed_->filter() == nullptr) return write_indexed({key, scanner_.at, converts_integers}, nullptr);
  indexed_->pending().push_back({key, scanner_.at, converts_integers});
  return true;
}

bool JsonRecordDecoder::write_indexed(const PendingJsonField& pending, data::Value* placeholder) {
  const std::string_view key = pending.name;
  data::ColumnBuilder* const column = type_ == nullptr ? nullptr : type_->field(key);
  if (column == nullptr) {
    const bool is_special = classify(key) != Special::none || key == options_.time_field;
    (is_special ? indexed_->unread_special() : indexed_->unread()).add(key);
    return true;
  }
  has_written_ = true;
  indexed_->count_read();
  scanner_.at = pending.value;
  if (placeholder == nullptr) return write(*column, key, pending.converts_integers);
  if (placeholder->is_missing() && !indexed_->read_container(scanner_, key, *placeholder)) return false;
  column->value(type_->row(), *placeholder);
  return true;
}

bool JsonRecordDecoder::write_pending(bool may_reject) {
  std::vector<PendingJsonField>& fields = indexed_->pending();
  if (fields.empty()) return true;
  JsonRowFilter& filter = *indexed_->filter();
  // An indexed record is valid and within all limits, so only building an annotation can change a counter.
  const bool is_rejected = may_reject && filter.rejects(indexed_->index(), fields, declared_ != nullptr) &&
                           std::string_view(begin_, end_).find(annotation_key) == std::string_view::npos;
  if (is_rejected) indexed_->count_rejected();
  const char* const at = scanner_.at;
  const bool ok = std::ranges::all_of(fields, [&](const PendingJsonField& pending) {
    data::Value* const placeholder = is_rejected ? filter.placeholder(pending) : nullptr;
    if (is_rejected && placeholder == nullptr && filter.may_omit(pending.name)) return true;
    return write_indexed(pending, placeholder);
  });
  scanner_.at = at;
  fields.clear();
  return ok;
}

bool JsonRecordDecoder::field(std::string_view key, bool is_predicted, bool converts_integers) {
  if (++fields_ > options_.limits.fields_max) {
    ++faults_.counts.fields_dropped;
    return scanner_.skip_value();
  }
  if (is_indexed_) return indexed_field(key, converts_integers);
  if (type_ == nullptr) return scanner_.skip_value();
  data::ColumnBuilder* const column = is_predicted ? type_->predicted_field() : type_->field(key);
  if (column == nullptr) return scanner_.skip_value();
  has_written_ = true;
  return write(*column, key, converts_integers);
}

/// The number that a text is meant to be: by the declaration of the event, else, in some records, that of a plain int.
std::optional<Number> JsonRecordDecoder::number_of_text(std::string_view key, std::string_view text, bool converts_integers) const {
  if (declared_ != nullptr) {
    const auto declared = std::ranges::find(declared_->fields, key, &std::pair<std::string, DeclaredKind>::first);
    if (declared != declared_->fields.end()) {
      if (declared->second == DeclaredKind::text) return std::nullopt;
      const auto number = loose_number(text);
      if (!number || (!number->is_integer && !std::isfinite(number->as_real()))) return std::nullopt;
      const bool becomes_real = number->is_integer && declared->second == DeclaredKind::real;
      return becomes_real ? Number::real(static_cast<double>(number->as_integer())) : *number;
    }
  }
  const auto integer = converts_integers ? plain_integer(text) : std::nullopt;
  return integer ? std::optional(Number::integer(*integer)) : std::nullopt;
}

bool JsonRecordDecoder::write(data::ColumnBuilder& column, std::string_view key, bool converts_integers) {
  const std::size_t row = type_->row();
  switch (*scanner_.at) {
    case '"': {
      const char* const begin = scanner_.at + 1;
      const char* const end = find_text_end(begin);
      const auto size = static_cast<std::size_t>(end - begin);
      if (*end != '"' || size > options_.limits.text_bytes_max)
        return write_long_or_escaped_text(column, key, converts_integers);
      scanner_.at = end + 1;
      const std::string_view text(begin, size);
      if ((converts_integers || declared_ != nullptr) && may_begin_number(*begin)) {
        if (const auto number = number_of_text(key, text, converts_integers)) return write_number(column, row, *number), true;
      }
      if (is_indexed_ && is_worth_copying(text, {begin_, end_}, row)) return column.text(row, text), true;
      column.text_view(row, text);
      if (size > data::TextView::inline_max) column.keep(*owner_);
      return true;
    }
    case 't': return scanner_.word("true") && (column.boolean(row, true), true);
    case 'f': return scanner_.word("false") && (column.boolean(row, false), true);
    case 'n': return scanner_.null() && (column.null(row), true);
    case '{':
    case '[': {
      if (scanner_.may_be_annotation() && write_annotated(column, key)) return true;
      data::Value value;
      if (!(is_indexed_ ? indexed_->read_container(scanner_, key, value) : scanner_.value(value, 1))) return false;
      if (column.wants_durations()) value = duration_of_interval(value);
      column.value(row, value);
      return true;
    }
    default: {
      Number number;
      if (*scanner_.at != '-' && !is_digit(*scanner_.at)) return scanner_.not_finite() && (column.null(row), true);
      if (!scanner_.number(number)) return scanner_.not_finite(scanner_.error()) && (column.null(row), true);
      write_number(column, row, number);
      return true;
    }
  }
}

bool JsonRecordDecoder::write_annotated(data::ColumnBuilder& column, std::string_view key) {
  Annotation annotation;
  if (!scanner_.annotation(annotation)) return false;
  data::Value value = annotation.value();
  if (annotation.is(Annotation::duration) && column.wants_durations()) value = duration_of_number(value);
  if (annotation.is(Annotation::elapsed) && column.wants_durations()) value = duration_of_cell(value);
  const bool may_convert = value.kind() == data::Kind::text && !data::is_wide_integer(value);
  const std::optional<Number> declared = may_convert ? number_of_text(key, value.as_text(), false) : std::nullopt;
  if (declared) write_number(column, type_->row(), *declared);
  else column.value(type_->row(), value);
  return true;
}

bool JsonRecordDecoder::write_long_or_escaped_text(data::ColumnBuilder& column, std::string_view key, bool converts_integers) {
  const std::size_t row = type_->row();
  ++scanner_.at;
  JsonScanner::Text text;
  if (!scanner_.value_text(text)) return false;
  if (const auto number = number_of_text(key, text.view, converts_integers)) return write_number(column, row, *number), true;
  if (text.in_input) {
    column.text_view(row, text.view);
    column.keep(*owner_);
  } else {
    column.text(row, text.view);
  }
  return true;
}

}  // namespace varpulis::codec
