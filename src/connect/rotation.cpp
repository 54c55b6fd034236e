#include "connect/rotation.h"

#include <algorithm>
#include <charconv>
#include <filesystem>

#include "connect/loaded_lookup.h"
#include "data/text.h"

namespace varpulis::connect {
namespace {

constexpr std::size_t day_size = 10;  // 2026-03-02

bool is_day(std::string_view text) {
  if (text.size() != day_size) return false;
  for (std::size_t i = 0; i < day_size; ++i) {
    if (i == 4 || i == 7 ? text[i] != '-' : text[i] < '0' || text[i] > '9') return false;
  }
  return true;
}

}  // namespace

std::int64_t day_of(EventTime time) { return (time.ns / ns_per_day) - (time.ns % ns_per_day < 0 ? 1 : 0); }

// Both use noon, because the first day of event time has no midnight.
std::string day_text(std::int64_t day) {
  return format_time(EventTime{(2 * day + 1) * (ns_per_day / 2)}).substr(0, day_size);
}

std::int64_t read_day(std::string_view text) {
  const std::optional<EventTime> time = parse_time(fmt::format("{}T12:00", text));
  return time ? day_of(*time) : no_day;
}

std::uint64_t rotation_bytes(std::string_view text) {
  std::uint64_t number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  std::string unit(end, text.data() + text.size());
  std::erase(unit, ' ');
  std::ranges::transform(unit, unit.begin(), [](char c) { return c >= 'a' && c <= 'z' ? static_cast<char>(c - 32) : c; });
  if (unit.size() > 1 && unit.ends_with('B')) unit.pop_back();
  constexpr std::string_view units = "BKMG";
  const std::size_t power = unit.size() == 1 ? units.find(unit) : std::string_view::npos;
  constexpr std::uint64_t most = std::uint64_t{1} << 32U;
  if (error != std::errc() || power == std::string_view::npos || number > most) return 0;
  return number << (10 * power);
}

Result<std::optional<RotationRules>> RotationRules::of(const catalog::ConnectorSettings& settings) {
  const std::string_view when = text_of(settings, "rotate");
  const data::Value* const keep = settings.find("keep");
  if (when.empty() && keep != nullptr)
    return Error(ErrorCode::invalid_argument,
                 "`keep` is set without `rotate`. Hint: set `rotate` to \"day\" "
                 "or a size such as \"100MB\"");
  if (when.empty()) return std::optional<RotationRules>();
  RotationRules rules{.by_day = when == "day" || when == "daily"};
  if (!rules.by_day) rules.bytes_max = rotation_bytes(when);
  if (!rules.by_day && rules.bytes_max == 0)
    return Error(ErrorCode::invalid_argument,
                 fmt::format("`rotate` must be \"day\" or a size such as \"100MB\", got \"{}\"", when));
  if (keep != nullptr && (keep->kind() != data::Kind::integer || keep->as_integer() < 1))
    return Error(ErrorCode::invalid_argument,
                 fmt::format("`keep` must be a positive integer, got {}", data::display(*keep)));
  if (keep != nullptr) rules.keep = static_cast<std::size_t>(keep->as_integer());
  return std::optional<RotationRules>(rules);
}

std::optional<PutAside> PutAside::read(std::string_view text) {
  PutAside file{.day = std::string(text.substr(0, day_size))};
  if (!is_day(file.day)) return std::nullopt;
  text.remove_prefix(day_size);
  if (text.empty()) return file;
  const auto [end, error] = std::from_chars(text.data() + 1, text.data() + text.size(), file.number);
  if (text.front() != '.' || error != std::errc() || end != text.data() + text.size() || file.number == 0) return std::nullopt;
  return file;
}

RotatedFiles::RotatedFiles(std::string path) : path_(std::move(path)) {
  const std::filesystem::path parts(path_);
  folder_ = parts.parent_path().string();
  stem_ = parts.stem().string() + ".";
  extension_ = parts.extension().string();
}

std::string RotatedFiles::path_of(const PutAside& file) const {
  const std::string name = stem_ + (file.number == 1 ? file.day : file.text()) + extension_ + file.behind;
  return folder_.empty() ? name : fmt::format("{}{}{}", folder_, folder_.ends_with('/') ? "" : "/", name);
}

std::vector<PutAside> RotatedFiles::list() const {
  std::vector<PutAside> files;
  std::error_code error;
  for (const std::filesystem::directory_entry& entry : std::filesystem::directory_iterator(folder_.empty() ? "." : folder_, error)) {
    const std::string name = entry.path().filename().string();
    if (!name.starts_with(stem_)) continue;
    std::string_view rest = std::string_view(name).substr(stem_.size());
    const std::size_t end = extension_.empty() ? rest.size() : rest.find(extension_);
    if (end == std::string_view::npos) continue;
    std::optional<PutAside> file = PutAside::read(rest.substr(0, end));
    if (!file) continue;
    file->behind = rest.substr(end + extension_.size());
    files.push_back(std::move(*file));
  }
  std::ranges::sort(files);
  return files;
}

PutAside RotatedFiles::next(std::string_view day) const {
  const std::vector<PutAside> files = list();
  if (files.empty() || files.back().day < day) return {.day = std::string(day)};
  return {.day = files.back().day, .number = files.back().number + 1};
}

}  // namespace varpulis::connect
