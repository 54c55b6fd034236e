#include "codec/format.h"

#include <algorithm>

#include "base/assert.h"

namespace varpulis::codec {

bool FormatDescriptor::supports(FormatUse use) const {
  if (use != FormatUse::file && schemas != nullptr) return true;
  if (use == FormatUse::sink) return make_writer != nullptr;
  if (use == FormatUse::file)
    return make_parser != nullptr || make_decoder != nullptr || open_table != nullptr || sheet_as_csv != nullptr ||
           open_rows != nullptr;
  return make_parser != nullptr || make_message_reader != nullptr || message_as_json != nullptr;
}

bool FormatDescriptor::supports(FormatOption option) const { return std::ranges::count(options, option) > 0; }

void FormatRegistry::add(FormatDescriptor descriptor) {
  VARPULIS_ASSERT(std::ranges::count(all_, descriptor.name, &FormatDescriptor::name) == 0);
  all_.push_back(added_.emplace_back(std::make_shared<const FormatDescriptor>(std::move(descriptor))).get());
}

const FormatDescriptor* FormatRegistry::find(std::string_view name, FormatUse use) const {
  for (const FormatDescriptor* format : all_) {
    if (format->supports(use) && (format->name == name || std::ranges::count(format->aliases, name) > 0)) return format;
  }
  return nullptr;
}

const FormatDescriptor* FormatRegistry::find_by_path(std::string_view path) const {
  path = without_compression_suffix(path);
  for (const FormatDescriptor* format : all_) {
    if (std::ranges::any_of(format->extensions, [path](std::string_view end) { return path.ends_with(end); }))
      return format;
  }
  return nullptr;
}

const FormatDescriptor* FormatRegistry::detect(DetectionStage stage, std::string_view front) const {
  const FormatDescriptor* best = nullptr;
  for (const FormatDescriptor* format : all_) {
    const FormatDetection& detection = format->detection;
    if (detection.matches == nullptr || detection.stage != stage) continue;
    if ((best == nullptr || detection.priority > best->detection.priority) && detection.matches(front)) best = format;
  }
  return best;
}

std::vector<std::string_view> FormatRegistry::names(FormatUse use) const {
  std::vector<std::string_view> result;
  for (const FormatDescriptor* format : all_) {
    if (!format->supports(use)) continue;
    result.push_back(format->name);
    result.insert(result.end(), format->aliases.begin(), format->aliases.end());
  }
  return result;
}

std::string_view without_compression_suffix(std::string_view path) {
  for (const std::string_view suffix : {".gz", ".zst"}) {
    if (path.ends_with(suffix)) return path.substr(0, path.size() - suffix.size());
  }
  return path;
}

std::string alternatives_text(std::span<const std::string_view> names) {
  return fmt::format("{}{}{}", fmt::join(names.first(names.size() - 1), ", "), names.size() > 1 ? " or " : "",
                     names.back());
}

}  // namespace varpulis::codec
