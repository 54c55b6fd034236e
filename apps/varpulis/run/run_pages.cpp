#include "apps/varpulis/run/run_pages.h"

#include "sema/secret_places.h"

namespace varpulis::app {
namespace {

/// The page shows a few of the matches that a `.where` held back, but there may be one for every event.
void outline_rejected_matches(const plan::Plan& plan) {
  constexpr std::uint32_t shown_events_max = 20;
  for (const plan::Stage& stage : plan.stages) {
    for (const catalog::BoundOperator& each : stage.operators) {
      if (const catalog::PatternPtr pattern = each.spec->pattern()) pattern->rejected_events_max = shown_events_max;
    }
  }
}

}  // namespace

RunPages::RunPages(const Invocation& invocation, const About& about, const plan::Plan& plan, engine::OutputSink& next,
                   live::Instance::Options& options, const Session& session)
    : first_(&next) {
  if (invocation.has("report")) {
    report::RunFacts facts{.command = std::string(about.command),
                           .title = invocation.text("title"),
                           .program_name = about.program.name,
                           .program_text = sema::without_secrets(about.program.text, session.catalog),
                           .inputs = about.inputs,
                           .diagnostics = about.findings};
    first_ = &report_.emplace(invocation.text("report"), std::move(facts), plan, *first_, about.tells_clock).sink();
  }
  if (invocation.has("html")) {
    if (!invocation.has("svg") && invocation.text("output") != "timeline") outline_rejected_matches(plan);
    first_ = &alerts_.emplace(invocation.text("html"), plan, *first_, options.engine.stage_observer).sink();
    options.engine.stage_observer = alerts_->observer();
  }
  if (!report_ && !alerts_) return;
  options.steps.before_epoch = [this, others = std::move(options.steps.before_epoch)](const data::Epoch& epoch) {
    if (report_) report_->look_at(epoch);
    if (alerts_) alerts_->look_at(epoch);
    if (others) others(epoch);
  };
}

}  // namespace varpulis::app
