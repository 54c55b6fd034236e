#include "telemetry/metrics.h"

#include "codec/utf8.h"
#include "telemetry/metric.h"

namespace varpulis::telemetry {
namespace {

/// As the format wants it. What is no UTF-8 would make the whole text unreadable.
std::string escaped(std::string_view value) {
  const bool is_text = codec::is_utf8(value);
  std::string out;
  for (const char c : value) {
    if (c == '\\' || c == '"') out += '\\';
    if (c == '\n') out += "\\n";
    else out += is_text || static_cast<unsigned char>(c) < 0x80 ? c : '?';
  }
  return out;
}

std::string labels_text(const Sample& sample) {
  std::string text;
  for (const auto& [name, value] : sample.labels) text += fmt::format("{}{}=\"{}\"", text.empty() ? "" : ",", name, escaped(value));
  return text;
}

void append_line(std::string& out, std::string_view name, std::string_view suffix, std::string_view labels, const auto& value) {
  if (labels.empty()) out += fmt::format("{}{} {}\n", name, suffix, value);
  else out += fmt::format("{}{}{{{}}} {}\n", name, suffix, labels, value);
}

void append(std::string& out, std::string_view name, const Sample& sample) {
  const std::string labels = labels_text(sample);
  const auto* histogram = std::get_if<Histogram>(&sample.value);
  if (histogram == nullptr) {
    return std::visit(
        [&](const auto& value) {
          if constexpr (!std::is_same_v<std::remove_cvref_t<decltype(value)>, Histogram>) append_line(out, name, "", labels, value);
        },
        sample.value);
  }
  const auto bucket = [&](const std::string& bound, std::uint64_t count) {
    append_line(out, name, "_bucket", fmt::format("{}{}le=\"{}\"", labels, labels.empty() ? "" : ",", bound), count);
  };
  for (std::size_t i = 0; i < histogram->bounds().size(); ++i) bucket(fmt::format("{}", histogram->bounds()[i]), histogram->up_to(i));
  bucket("+Inf", histogram->count());
  append_line(out, name, "_sum", labels, histogram->sum());
  append_line(out, name, "_count", labels, histogram->count());
}

/// How many programs at the end are too many.
std::size_t programs_summed(std::span<const ProgramNumbers> programs) {
  std::size_t streams = 0;
  for (std::size_t i = 0; i < programs.size(); ++i) {
    streams += std::max<std::size_t>(programs[i].engine.streams.size(), 1);
    if (i > 0 && streams > streams_max) return programs.size() - i;
  }
  return 0;
}

template <typename Use>
void for_each_metric(Use use) {
  for (const std::span<const Metric> part : {program_metrics(), server_metrics(), cluster_metrics(), process_metrics()})
    std::ranges::for_each(part, use);
}

}  // namespace

std::string_view name(MetricKind kind) { return kind == MetricKind::counter ? "counter" : kind == MetricKind::gauge ? "gauge" : "histogram"; }

void for_each_family(std::span<const ProgramNumbers> programs, const ProcessNumbers& process, const std::function<void(const MetricFamily&)>& use) {
  const Everything all{.process = process, .programs = programs, .summed = programs_summed(programs)};
  for_each_metric([&](const Metric& metric) {
    Samples samples(metric.together);
    if (metric.of_process != nullptr) {
      metric.of_process(all, samples);
    } else {
      for (std::size_t i = 0; i < programs.size(); ++i) {
        samples.begin(programs[i], i >= programs.size() - all.summed);
        metric.of_program(programs[i], samples);
      }
    }
    const MetricFamily family{.name = metric.name, .help = metric.help, .kind = metric.kind, .samples = samples.take()};
    if (!family.samples.empty()) use(family);
  });
}

std::string metrics_text(std::span<const ProgramNumbers> programs, const ProcessNumbers& process) {
  std::string text;
  for_each_family(programs, process, [&text](const MetricFamily& family) {
    // Readers take the counters `x` and `x_total` for one family, and `promtool check metrics` refuses the first.
    const bool is_older_name = family.kind == MetricKind::counter && !family.name.ends_with("_total");
    text += fmt::format("# HELP {0} {1}\n# TYPE {0} {2}\n", family.name, family.help, is_older_name ? "untyped" : name(family.kind));
    for (const Sample& sample : family.samples) append(text, family.name, sample);
  });
  return text;
}

std::string metrics_page() {
  std::string page = fmt::format(
      "# Metrics\n\n`varpulis run --metrics 9090` and `varpulis server --metrics` serve them at `http://127.0.0.1:9090/metrics`; "
      "[statistics](../guide/statistics.md#for-prometheus) tells how to "
      "collect them. This page is printed by\n`varpulis manual --format metrics`. Counters begin at 0 with the "
      "process, those by stream with its state.\n\n"
      "Where a process runs the programs of many, all metrics of a program have the labels `pipeline` and `tenant_id` too. Beyond {} streams\n"
      "in all, the programs that came last are summed: names of their users become `_other`, and `varpulis_programs_summed` says how many they "
      "are.\n",
      streams_max);
  std::string_view group;
  for_each_metric([&](const Metric& metric) {
    if (metric.group != group) page += fmt::format("\n## {}\n\n| metric | kind | labels | what it says |\n|---|---|---|---|\n", metric.group);
    group = metric.group;
    page += fmt::format("| `{}` | {} | {} | {} |\n", metric.name, name(metric.kind), metric.labels, metric.help);
  });
  return page;
}

}  // namespace varpulis::telemetry
