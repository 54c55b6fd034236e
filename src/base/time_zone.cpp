#include "base/time_zone.h"

#include <algorithm>
#include <cctype>
#include <filesystem>
#include <fstream>
#include <map>
#include <memory>
#include <optional>

#include "base/edit_distance.h"
#include "base/mutex.h"
#include "base/split.h"
#include "base/time_zone_directory.h"

namespace varpulis {
namespace {

std::string& zone_folder() {
  static std::string folder = "/usr/share/zoneinfo";
  return folder;
}

constexpr std::int64_t day_s = 86'400;
constexpr int last_year = 2262;  // EventTime ends in it

/// Numbers and texts off the front of a TZif file; `failed` once it was too short.
struct Bytes {
  std::string_view rest;
  bool failed = false;

  std::string_view take(std::size_t count) {
    if (rest.size() < count) failed = true;
    const std::string_view taken = rest.substr(0, count);
    rest.remove_prefix(taken.size());
    return taken;
  }
  std::int64_t number(std::size_t bytes) {
    std::uint64_t value = 0;
    for (const char c : take(bytes)) value = value << 8 | static_cast<unsigned char>(c);
    const auto unused = static_cast<unsigned>(64 - 8 * bytes);
    return static_cast<std::int64_t>(value << unused) >> unused;
  }
};

struct Header {
  std::size_t utc_flags = 0, standard_flags = 0, leap_seconds = 0, changes = 0, types = 0, letters = 0;
  [[nodiscard]] std::size_t body_bytes(std::size_t time_bytes) const {
    return changes * (time_bytes + 1) + types * 6 + letters + leap_seconds * (time_bytes + 4) + standard_flags + utc_flags;
  }
};

std::optional<Header> take_header(Bytes& bytes) {
  if (bytes.take(4) != "TZif") return std::nullopt;
  bytes.take(16);
  Header header;
  for (std::size_t* count : {&header.utc_flags, &header.standard_flags, &header.leap_seconds, &header.changes, &header.types,
                             &header.letters}) {
    const std::int64_t value = bytes.number(4);
    if (value < 0 || value > 100'000) return std::nullopt;
    *count = static_cast<std::size_t>(value);
  }
  return header;
}

/// The rule for the years behind the last change of a file, as POSIX writes it: `CET-1CEST,M3.5.0,M10.5.0/3`.
class Rule {
 public:
  explicit Rule(std::string_view text) : rest_(text) {}

  bool read() {
    if (!skip_letters() || !take_time(standard_)) return false;
    standard_ = -standard_;
    if (rest_.empty()) return true;
    changes_ = true;
    summer_ = standard_ + 3600;
    if (!skip_letters()) return false;
    if (!rest_.empty() && rest_.front() != ',') {
      if (!take_time(summer_)) return false;
      summer_ = -summer_;
    }
    return take_day(begin_) && take_day(end_) && rest_.empty();
  }
  [[nodiscard]] bool changes() const { return changes_; }
  [[nodiscard]] std::int64_t standard() const { return standard_; }
  [[nodiscard]] std::int64_t summer() const { return summer_; }
  /// The second, in UTC, at which summer time begins, and the one at which it ends.
  [[nodiscard]] std::int64_t begin_of(int year) const { return second_of(begin_, year) - standard_; }
  [[nodiscard]] std::int64_t end_of(int year) const { return second_of(end_, year) - summer_; }

 private:
  struct Day {
    enum class Form { month_week_day, day_without_29_february, day_of_year } form = Form::month_week_day;
    int month = 1, week = 1, day = 0;
    std::int64_t time = 7200;
  };

  bool take(char wanted) {
    if (rest_.empty() || rest_.front() != wanted) return false;
    rest_.remove_prefix(1);
    return true;
  }
  bool take_number(int& value) {
    if (rest_.empty() || std::isdigit(static_cast<unsigned char>(rest_.front())) == 0) return false;
    value = 0;
    while (!rest_.empty() && std::isdigit(static_cast<unsigned char>(rest_.front())) != 0 && value < 1000) {
      value = value * 10 + (rest_.front() - '0');
      rest_.remove_prefix(1);
    }
    return true;
  }
  /// The zone's letters, `CET` or `<+03>`.
  bool skip_letters() {
    const std::size_t before = rest_.size();
    if (take('<')) {
      const std::size_t end = rest_.find('>');
      if (end == std::string_view::npos) return false;
      rest_.remove_prefix(end + 1);
      return true;
    }
    while (!rest_.empty() && std::isalpha(static_cast<unsigned char>(rest_.front())) != 0) rest_.remove_prefix(1);
    return rest_.size() < before;
  }
  bool take_time(std::int64_t& seconds) {
    const bool is_negative = take('-');
    if (!is_negative) take('+');
    int hours = 0, minutes = 0, rest = 0;
    if (!take_number(hours)) return false;
    if (take(':') && !take_number(minutes)) return false;
    if (take(':') && !take_number(rest)) return false;
    seconds = hours * 3600 + minutes * 60 + rest;
    if (is_negative) seconds = -seconds;
    return true;
  }
  bool take_day(Day& day) {
    if (!take(',')) return false;
    if (take('M')) {
      if (!take_number(day.month) || !take('.') || !take_number(day.week) || !take('.') || !take_number(day.day)) return false;
      if (day.month < 1 || day.month > 12 || day.week < 1 || day.week > 5 || day.day > 6) return false;
    } else {
      day.form = take('J') ? Day::Form::day_without_29_february : Day::Form::day_of_year;
      if (!take_number(day.day)) return false;
    }
    return !take('/') || take_time(day.time);
  }

  /// Local second since 1970 of the rule's day and time in a year.
  static std::int64_t second_of(const Day& day, int year) {
    const auto date = [](int y, int month, int d) { return event_time({.year = y, .month = month, .day = d})->ns / ns_per_s; };
    if (day.form == Day::Form::day_of_year) return date(year, 1, 1) + day.day * day_s + day.time;
    const bool is_leap_year = (year % 4 == 0 && year % 100 != 0) || year % 400 == 0;
    if (day.form == Day::Form::day_without_29_february) {
      return date(year, 1, 1) + (day.day - 1 + (is_leap_year && day.day >= 60 ? 1 : 0)) * day_s + day.time;
    }
    const std::int64_t first = date(year, day.month, 1);
    const int first_weekday = civil_time({first * ns_per_s}).day_of_week % 7;  // 0 = Sunday, as the rule counts
    std::int64_t found = first + ((day.day - first_weekday + 7) % 7 + (day.week - 1) * 7) * day_s;
    const std::int64_t next_month = day.month == 12 ? date(year + 1, 1, 1) : date(year, day.month + 1, 1);
    while (found >= next_month) found -= 7 * day_s;  // the fifth week means the last one
    return found + day.time;
  }

  std::string_view rest_;
  bool changes_ = false;
  std::int64_t standard_ = 0, summer_ = 0;
  Day begin_, end_;
};

std::int64_t floor_seconds(std::int64_t ns) {
  return ns / ns_per_s - (ns % ns_per_s < 0 ? 1 : 0);
}

EventTime shifted(EventTime time, std::int64_t ns) {
  EventTime out;
  if (__builtin_add_overflow(time.ns, ns, &out.ns)) return ns < 0 ? EventTime::min() : EventTime::max();
  return out;
}

/// `+01:00`, `-0330`, `+5`: seconds east of UTC.
std::optional<std::int32_t> fixed_offset(std::string_view text) {
  if (text.size() < 2 || (text.front() != '+' && text.front() != '-')) return std::nullopt;
  std::string digits;
  for (const char c : text.substr(1)) {
    if (c == ':' && digits.size() == 2) continue;
    if (std::isdigit(static_cast<unsigned char>(c)) == 0) return std::nullopt;
    digits += c;
  }
  if (digits.size() == 1) digits.insert(0, "0");
  if (digits.size() == 2) digits += "00";
  if (digits.size() != 4) return std::nullopt;
  const int hours = (digits[0] - '0') * 10 + digits[1] - '0';
  const int minutes = (digits[2] - '0') * 10 + digits[3] - '0';
  if (hours > 23 || minutes > 59) return std::nullopt;
  const int seconds = hours * 3600 + minutes * 60;
  return text.front() == '-' ? -seconds : seconds;
}

std::optional<std::string> contents_of(const std::filesystem::path& path) {
  std::error_code error;
  if (!std::filesystem::is_regular_file(path, error)) return std::nullopt;
  std::ifstream file(path, std::ios::binary);
  std::string bytes{std::istreambuf_iterator<char>(file), {}};
  return file.bad() ? std::nullopt : std::optional(std::move(bytes));
}

/// The names of zones, such as `Europe/Copenhagen`: those of the data's own list.
std::vector<std::string> zone_names() {
  std::vector<std::string> names{"UTC"};
  std::ifstream file(std::filesystem::path(zone_folder()) / "tzdata.zi");
  for (std::string line; std::getline(file, line);) {
    // `Z Europe/Berlin ...` is a zone, `L Europe/Berlin Europe/Copenhagen` another name for one.
    if (line.starts_with("Z ")) names.push_back(line.substr(2, line.find(' ', 2) - 2));
    else if (line.starts_with("L ")) names.push_back(line.substr(line.rfind(' ') + 1));
  }
  return names;
}

std::string in_lower_case(std::string text) {
  for (char& c : text) c = static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
  return text;
}

Error unknown_zone(std::string_view name) {
  std::error_code error;
  if (!std::filesystem::is_directory(zone_folder(), error)) {
    return {ErrorCode::not_found, std::string("no time zone data found in ") + zone_folder() +
                                      ": install the package tzdata, or on Windows unpack the whole archive"};
  }
  std::string message = "unknown time zone `" + std::string(name) + "`";
  const std::string wanted = in_lower_case(std::string(name));
  const std::vector<std::string> names = zone_names();
  const auto found = std::find_if(names.begin(), names.end(), [&](const std::string& candidate) {
    const std::string low = in_lower_case(candidate);
    return low == wanted || low.ends_with("/" + wanted);
  });
  const auto near = found != names.end() ? std::optional(*found) : nearest_name(name, names);
  message += near ? ", did you mean `" + *near + "`?" : "; use an IANA name such as `Europe/Copenhagen`";
  return {ErrorCode::not_found, std::move(message)};
}

/// The file systems of Windows and macOS ignore case, but a program must be valid on all systems or on none.
bool has_exact_zone_file(std::string_view name) {
  std::filesystem::path place = zone_folder();
  for (const std::string_view part : split_at(name, '/')) {
    std::error_code error;
    std::filesystem::directory_iterator entry(place, error), end;
    while (!error && entry != end && entry->path().filename().string() != part) entry.increment(error);
    if (!part.empty() && (error || entry == end)) return false;
    place /= part;
  }
  return true;
}

Result<TimeZone> load_zone(std::string_view name) {
  const bool is_name = !name.empty() && name.size() < 100 && name.find("..") == std::string_view::npos &&
                       std::isalpha(static_cast<unsigned char>(name.front())) != 0 &&
                       std::all_of(name.begin(), name.end(), [](char c) {
                         return std::isalnum(static_cast<unsigned char>(c)) != 0 || std::string_view("/_+-").find(c) != std::string_view::npos;
                       });
  if (!is_name) return unknown_zone(name);
  const auto bytes = contents_of(std::filesystem::path(zone_folder()) / std::string(name));
  if (!bytes || !bytes->starts_with("TZif") || !has_exact_zone_file(name)) return unknown_zone(name);
  return TimeZone::from_tzif(name, *bytes);
}

}  // namespace

void TimeZone::add(std::int64_t utc_s, std::int32_t offset_s) {
  const std::int32_t before = changes_.empty() ? first_offset_s_ : changes_.back().offset_s;
  if (offset_s == before) return;
  changes_.push_back({utc_s, utc_s + std::max(before, offset_s), offset_s});
}

Result<void> TimeZone::continue_by_rule(std::string_view text) {
  Rule rule(text);
  if (!rule.read())
    return Error(ErrorCode::invalid_data, "the rule `" + std::string(text) + "` of the time zone " + name_ +
                                              " cannot be read: reinstall the package tzdata");
  if (!rule.changes()) return {};
  const std::int64_t known_s = changes_.empty() ? std::numeric_limits<std::int64_t>::min() : changes_.back().utc_s;
  const int first_year = changes_.empty() ? 1970 : static_cast<int>(civil_time({known_s * ns_per_s}).year);
  for (int year = first_year; year < last_year; ++year) {
    std::pair<std::int64_t, std::int64_t> changes[] = {{rule.begin_of(year), rule.summer()}, {rule.end_of(year), rule.standard()}};
    std::sort(std::begin(changes), std::end(changes));
    for (const auto& [utc_s, offset_s] : changes) {
      if (utc_s > known_s) add(utc_s, static_cast<std::int32_t>(offset_s));
    }
  }
  return {};
}

Result<TimeZone> TimeZone::from_tzif(std::string_view name, std::string_view contents) {
  const Error damaged(ErrorCode::invalid_data,
                      "the data of the time zone " + std::string(name) + " is corrupt: reinstall the package tzdata");
  TimeZone zone;
  zone.name_ = name;
  Bytes bytes{contents};
  auto header = take_header(bytes);
  if (!header) return damaged;
  std::size_t time_bytes = 4;
  if (contents[4] >= '2') {  // the same again, with 64-bit times
    bytes.take(header->body_bytes(4));
    header = take_header(bytes);
    if (!header) return damaged;
    time_bytes = 8;
  }
  Bytes times{bytes.take(header->changes * time_bytes)};
  const std::string_view indices = bytes.take(header->changes);
  std::vector<std::int32_t> offsets;
  for (std::size_t i = 0; i < header->types; ++i) {
    offsets.push_back(static_cast<std::int32_t>(bytes.number(4)));
    bytes.take(2);
  }
  bytes.take(header->letters + header->leap_seconds * (time_bytes + 4) + header->standard_flags + header->utc_flags);
  if (bytes.failed || offsets.empty()) return damaged;

  zone.first_offset_s_ = offsets[0];
  constexpr std::int64_t earliest = EventTime::min().ns / ns_per_s;
  for (const char index : indices) {
    const std::int64_t utc_s = times.number(time_bytes);
    const auto type = static_cast<unsigned char>(index);
    if (type >= offsets.size()) return damaged;
    if (utc_s < earliest) zone.first_offset_s_ = offsets[type];
    else zone.add(utc_s, offsets[type]);
  }
  if (time_bytes == 8 && bytes.take(1) == "\n") {
    const std::string_view rule = bytes.rest.substr(0, bytes.rest.find('\n'));
    if (!rule.empty()) VARPULIS_CHECK(zone.continue_by_rule(rule));
  }
  return zone;
}

std::int64_t TimeZone::offset_ns(EventTime utc) const {
  const std::int64_t second = floor_seconds(utc.ns);
  const auto next = std::upper_bound(changes_.begin(), changes_.end(), second,
                                     [](std::int64_t s, const Change& change) { return s < change.utc_s; });
  return (next == changes_.begin() ? first_offset_s_ : std::prev(next)->offset_s) * ns_per_s;
}

EventTime TimeZone::to_utc(EventTime local) const {
  const std::int64_t second = floor_seconds(local.ns);
  const auto next = std::upper_bound(changes_.begin(), changes_.end(), second,
                                     [](std::int64_t s, const Change& change) { return s < change.local_s; });
  return shifted(local, -(next == changes_.begin() ? first_offset_s_ : std::prev(next)->offset_s) * ns_per_s);
}

EventTime TimeZone::to_local(EventTime utc) const { return shifted(utc, offset_ns(utc)); }

std::optional<EventTime> TimeZone::repetition_of(EventTime local) const {
  const std::int64_t second = floor_seconds(local.ns);
  const auto next = std::ranges::upper_bound(changes_, second, {}, &Change::local_s);
  if (next == changes_.end() || second < next->utc_s + next->offset_s) return std::nullopt;
  return shifted(local, -next->offset_s * ns_per_s);
}

bool TimeZone::skips(EventTime local) const { return to_local(to_utc(local)) != local; }

Result<const TimeZone*> find_time_zone(std::string_view name) {
  static Mutex mutex;
  static std::map<std::string, std::unique_ptr<const TimeZone>, std::less<>> zones VARPULIS_GUARDED_BY(mutex);
  const MutexLock lock(mutex);
  if (const auto found = zones.find(name); found != zones.end()) return found->second.get();
  Result<TimeZone> zone = [&]() -> Result<TimeZone> {
    const auto offset = name == "UTC" || name == "Z" ? std::optional(0) : fixed_offset(name);
    if (!offset) return load_zone(name);
    // As a file without changes and with one type would be.
    std::string bytes = "TZif" + std::string(1 + 15 + 4 * 4, '\0') + std::string("\0\0\0\1\0\0\0\0", 8);
    for (int shift = 24; shift >= 0; shift -= 8) bytes += static_cast<char>(static_cast<std::uint32_t>(*offset) >> shift & 0xff);
    return TimeZone::from_tzif(name, bytes + std::string(2, '\0'));
  }();
  if (!zone) return std::move(zone).error();
  const auto place = zones.emplace(std::string(name), std::make_unique<const TimeZone>(std::move(zone).value())).first;
  return place->second.get();
}

void set_time_zone_directory(std::string directory) { zone_folder() = std::move(directory); }

std::string time_zone_data_version() {
  std::ifstream file(std::filesystem::path(zone_folder()) / "tzdata.zi");
  std::string line;
  constexpr std::string_view mark = "# version ";
  if (!std::getline(file, line) || !line.starts_with(mark)) return {};
  return line.substr(mark.size());
}

}  // namespace varpulis
