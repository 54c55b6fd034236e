#include "telemetry/samples.h"

#include <algorithm>
#include <array>

#include "base/time.h"

namespace varpulis::telemetry {
namespace {

/// Labels with few values, all of them ours.
constexpr std::array<std::string_view, 5> bounded_labels = {"result", "counter", "connector_type", "cause", "level"};

template <typename T>
void merge(T& into, const T& value, Together together) {
  if (together == Together::sum) into += value;
  else into = together == Together::greatest ? std::max(into, value) : std::min(into, value);
}
void merge(Histogram& into, const Histogram& value, Together /*together*/) { into.add(value); }

}  // namespace

void Samples::begin(const ProgramNumbers& program, bool is_summed) {
  common_.clear();
  is_summed_ = is_summed;
  if (!program.pipeline.empty()) common_.emplace_back("pipeline", is_summed ? other_label : program.pipeline);
  if (!program.tenant_id.empty()) common_.emplace_back("tenant_id", is_summed ? other_label : program.tenant_id);
}

void Samples::add_seconds(Labels labels, std::int64_t ns) {
  add_real(labels, static_cast<double>(std::max<std::int64_t>(ns, 0)) / static_cast<double>(ns_per_s));
}

void Samples::put(Labels labels, std::variant<std::uint64_t, double, Histogram> value) {
  Sample sample{.labels = common_, .value = std::move(value)};
  for (const auto& label : labels) {
    if (std::ranges::any_of(common_, [&label](const auto& common) { return common.first == label.first; })) continue;
    const bool is_other = is_summed_ && std::ranges::find(bounded_labels, label.first) == bounded_labels.end();
    sample.labels.emplace_back(label.first, is_other ? other_label : label.second);
  }
  std::string key;
  for (const auto& [name, text] : sample.labels) key += fmt::format("{}={}:{}", name, text.size(), text);
  const auto [place, is_new] = places_.emplace(std::move(key), samples_.size());
  if (is_new) return samples_.push_back(std::move(sample));
  std::visit([&](auto& into) { merge(into, std::get<std::remove_cvref_t<decltype(into)>>(sample.value), together_); }, samples_[place->second].value);
}

}  // namespace varpulis::telemetry
