#include "scenario/program_run.h"

#include "catalog/sink.h"
#include "data/result_marks.h"

namespace varpulis::scenario {

class ProgramRun::Collector final : public engine::OutputSink {
 public:
  Collector(const plan::Plan& plan, std::vector<OutputLine>& lines) : plan_(plan), lines_(lines) {}

  void output(const data::Rows& rows, std::size_t begin, std::size_t count) override {
    for (std::size_t i = begin; i < begin + count; ++i) {
      lines_.push_back(
          OutputLine::event(rows.time(i), std::string(rows.type_of(i)), with_marks(rows, i)));
    }
  }
  void print(std::string_view line) override { lines_.push_back(OutputLine::said("print", line)); }
  void log(catalog::LogLevel level, std::string_view stream, std::string_view line) override {
    lines_.push_back(OutputLine::said("log", fmt::format("{} {}: {}", catalog::name(level), stream, line)));
  }
  void alert(std::string_view stream, std::string_view message, std::string_view webhook) override {
    lines_.push_back(OutputLine::said(
        "alert", fmt::format("{}: {}{}", stream, message, webhook.empty() ? "" : fmt::format(" ({})", webhook))));
  }
  void warning(std::string_view stream, std::string_view message) override {
    lines_.push_back(OutputLine::said("warning", fmt::format("{}: {}", stream, message)));
  }
  void write(std::size_t sink, const data::Rows& rows, std::size_t begin, std::size_t count) override {
    if (plan_.sinks[sink].for_alerts) return;  // alert() says where each goes
    for (std::size_t i = begin; i < begin + count; ++i) {
      const OutputLine line =
          OutputLine::event(rows.time(i), std::string(rows.type_of(i)), with_marks(rows, i));
      lines_.push_back(OutputLine::said("write", fmt::format("{}{} {}", plan_.sinks[sink].connector, topic_of(rows, i), format(line))));
    }
  }

 private:
  /// The fields, and the marks that outputs carry in their envelope.
  static data::Map with_marks(const data::Rows& rows, std::size_t i) {
    data::Map fields = data::row_as_map(*rows.batch, rows.row(i));
    for (const data::ResultMark& mark : data::result_marks) {
      if ((rows.flags(i) & mark.bit) != 0) fields.set(mark.name, data::Value::boolean(true));
    }
    return fields;
  }

  /// Where it depends on the event.
  static std::string topic_of(const data::Rows& rows, std::size_t i) {
    const data::Column* const topics = rows.batch->find(catalog::topic_column);
    return topics == nullptr ? std::string() : fmt::format(" to {}", topics->texts[rows.row(i)].view());
  }

  const plan::Plan& plan_;
  std::vector<OutputLine>& lines_;
};

ProgramRun::ProgramRun(std::shared_ptr<const plan::Plan> plan, const Configuration& configuration)
    : plan_(std::move(plan)), configuration_(configuration), collector_(std::make_unique<Collector>(*plan_, lines_)) {
  live::Instance::Options options;
  options.engine.step_everything = configuration_.step_everything;
  options.engine.workers = configuration_.workers;
  options.engine.partitions = configuration_.partitions;
  options.engine.use_contexts = configuration_.use_contexts;
  options.engine.stage_observer = configuration_.stage_observer;
  options.engine.pattern_observer = configuration_.pattern_observer;
  options.steps.epoch_size =
      engine::EpochSize::fixed(configuration_.restart_after_every_event ? 1 : configuration_.batch_size);
  // It opens no connector, and only that can fail.
  instance_ = live::Instance::open(plan_, {.results = *collector_}, std::move(options)).value();
}

ProgramRun::~ProgramRun() = default;

Result<void> ProgramRun::feed(codec::EventReader& reader) {
  for (;;) {
    VARPULIS_TRY(const live::Deployment::Step step, instance_->deployment().step(reader));
    if (step == live::Deployment::Step::input_ended) return {};
    if (configuration_.restart_after_every_event) VARPULIS_CHECK(restart());
  }
}

Result<void> ProgramRun::restart() {
  if (configuration_.pattern_observer != nullptr) return {};
  if (auto reloaded = instance_->reload(plan_); !reloaded)
    return std::move(reloaded).error().during("restoring the saved state");
  return {};
}

void ProgramRun::move_clock(EventTime time) {
  instance_->deployment().builder().tick(time);
  instance_->deployment().feed();
}

void ProgramRun::finish() { instance_->deployment().finish(); }

engine::Statistics ProgramRun::statistics() const { return instance_->deployment().engine().statistics(); }

}  // namespace varpulis::scenario
