#include "telemetry/exporter.h"

#include <condition_variable>
#include <future>

#include "base/mutex.h"
#include "net/loop.h"
#include "telemetry/otlp_channel.h"
#include "telemetry/waiting_metrics.h"
#include "telemetry/waiting_records.h"

namespace varpulis::telemetry {
namespace {

constexpr std::size_t batch_records = 512;

}  // namespace

struct Exporter::Work {
  enum Kind : std::size_t { traces, logs, metrics, kinds };
  static constexpr std::array<std::string_view, kinds> kind_names = {"traces", "logs", "metrics"};

  Work(net::Loop& network, const OtlpSettings& settings, std::string_view version, Clock& time, std::function<void(std::string_view)> teller)
      : loop(network), clock(time), tell(std::move(teller)), resource(settings.resource, version), begun(time.date()) {
    loop.post([this, settings, release = std::string(version)] {
      const std::array<std::function<OtlpMessage(bool)>, kinds> sources = {
          [this](bool is_due) { return batch<SpanRecord>(spans, is_due, &spans_message); },
          [this](bool is_due) { return batch<LogRecord>(lines, is_due, &logs_message); }, [this](bool /*is_due*/) { return waiting_metrics.take(); }};
      for (std::size_t kind = 0; kind < kinds; ++kind) {
        OtlpChannel::Options options{.kind = kind_names[kind], .next = sources[kind], .idle = [this] { note_idle(); }, .tell = tell};
        channels[kind] = std::make_unique<OtlpChannel>(loop, settings, release, clock, counts[kind], std::move(options));
      }
    });
  }
  ~Work() {
    on_network_thread([this] {
      for (std::unique_ptr<OtlpChannel>& channel : channels) channel.reset();
    });
  }

  template <typename Record>
  OtlpMessage batch(WaitingRecords<Record>& from, bool is_due, OtlpMessage (*message)(const OtlpResource&, std::span<const Record>)) {
    if (!is_due && from.count() < batch_records) return {};
    const std::vector<Record> records = from.take(batch_records);
    return records.empty() ? OtlpMessage() : message(resource, records);
  }
  template <typename Record>
  void add(Kind kind, WaitingRecords<Record>& to, Record&& record) {
    const auto added = to.add(std::move(record));
    if (!added.is_kept) ++counts[kind].dropped;
    else if (added.count == 1) loop.post([this, kind] { channels[kind]->call(); });
    else if (added.count == batch_records) loop.post([this, kind] { channels[kind]->call_at_once(); });
  }

  void on_network_thread(const std::function<void()>& work) {
    const auto done = std::make_shared<std::promise<void>>();
    loop.post([&work, done] {
      work();
      done->set_value();
    });
    done->get_future().wait();
  }
  void note_idle() {
    if (!is_finishing || !std::ranges::all_of(channels, [](const std::unique_ptr<OtlpChannel>& channel) { return channel->is_idle(); })) return;
    const MutexLock lock(finishing);
    is_idle = true;
    changed.notify_all();
  }
  void finish(std::chrono::milliseconds limit) {
    loop.post([this] {
      is_finishing = true;
      for (const std::unique_ptr<OtlpChannel>& channel : channels) channel->finish();
    });
    MutexLock lock(finishing);
    if (changed.wait_for(lock, limit, [this]() VARPULIS_REQUIRES(finishing) { return is_idle; })) return;
    lock.unlock();
    on_network_thread([this] { give_up(); });
  }
  void give_up() {
    std::size_t metrics_left = 0;
    for (OtlpMessage message = waiting_metrics.take(); message.records > 0; message = waiting_metrics.take()) metrics_left += message.records;
    const std::array<std::size_t, kinds> left = {spans.take(SIZE_MAX).size(), lines.take(SIZE_MAX).size(), metrics_left};
    for (std::size_t kind = 0; kind < kinds; ++kind) {
      const std::size_t lost = left[kind] + channels[kind]->records();
      counts[kind].dropped += lost;
      if (lost > 0)
        tell(fmt::format("dropped {} {} that could not be exported before shutdown", lost, kind_names[kind]));
    }
  }

  net::Loop& loop;
  Clock& clock;
  std::function<void(std::string_view)> tell;
  const OtlpResource resource;
  const std::int64_t begun;  // ns since 1970
  WaitingRecords<SpanRecord> spans;
  WaitingRecords<LogRecord> lines;
  WaitingMetrics waiting_metrics;
  std::array<OtlpChannel::Counts, kinds> counts;
  std::array<std::unique_ptr<OtlpChannel>, kinds> channels;  // of the network thread, as is the next one
  bool is_finishing = false;

  Mutex finishing;
  std::condition_variable changed;
  bool is_idle VARPULIS_GUARDED_BY(finishing) = false;  // nothing is left
};

Exporter::Exporter(net::Loop& loop, const OtlpSettings& settings, std::string_view version, Clock& clock,
                   std::function<void(std::string_view)> tell)
    : work_(std::make_unique<Work>(loop, settings, version, clock, std::move(tell))) {}

Exporter::~Exporter() = default;

void Exporter::add(SpanRecord&& span) { work_->add(Work::traces, work_->spans, std::move(span)); }
void Exporter::add(LogRecord&& line) { work_->add(Work::logs, work_->lines, std::move(line)); }

void Exporter::add_metrics(std::span<const ProgramNumbers> programs, const ProcessNumbers& process) {
  std::vector<OtlpMessage> messages = metrics_messages(work_->resource, programs, process, {.begin = work_->begun, .now = work_->clock.date()});
  work_->counts[Work::metrics].dropped += work_->waiting_metrics.replace(std::move(messages));
  work_->loop.post([work = work_.get()] { work->channels[Work::metrics]->call(); });
}

void Exporter::finish(std::chrono::milliseconds limit) { work_->finish(limit); }

std::vector<ExportNumbers> Exporter::numbers() const {
  std::vector<ExportNumbers> numbers;
  for (std::size_t kind = 0; kind < Work::kinds; ++kind)
    numbers.push_back({.kind = Work::kind_names[kind], .sent = work_->counts[kind].sent, .dropped = work_->counts[kind].dropped});
  return numbers;
}

}  // namespace varpulis::telemetry
