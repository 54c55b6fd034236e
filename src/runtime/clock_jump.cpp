#include "runtime/clock_jump.h"

#include <algorithm>

#include "data/text.h"
#include "runtime/idle_gaps.h"

namespace varpulis::runtime {
namespace {

constexpr std::int64_t jump_min = ns_per_s;

std::uint64_t tolerated_delay(const plan::Stage& stage) {
  const auto& settings = stage.settings.event_time;
  return settings ? std::max({settings->out_of_order, settings->per_key, settings->allowed_lateness}) : 0;
}

}  // namespace

ClockJump::ClockJump(const plan::Plan& plan)
    : plan_(plan), keys_(plan), is_done_(std::ranges::none_of(plan.stages, &plan::follows_time)) {}

void ClockJump::look(const data::Epoch& epoch, EffectBuffer& effects) {
  if (is_done_) return;
  next_row_.assign(epoch.in_order ? 0 : epoch.types.size(), 0);
  for (std::uint32_t position = 0; position < epoch.positions && !is_done_; ++position) {
    // Without older events, only a jump near the end of the epoch can still be confirmed.
    if (epoch.in_order && (!jump_ || jump_->older == 0) && epoch.positions - position > evidence) {
      position = epoch.positions - evidence;
      clock_ = {epoch.clock[position - 1]};
      jump_.reset();
    }
    look_at(epoch, position, effects);
  }
  if (jump_) identify(epoch);
}

void ClockJump::look_at(const data::Epoch& epoch, std::uint32_t position, EffectBuffer& effects) {
  const EventTime before = std::exchange(clock_, EventTime{epoch.clock[position]});
  const std::uint32_t type = epoch.type_of_position[position];
  const std::int64_t step = between(before, clock_);
  if (step > jump_min && (!jump_ || jump_->older == 0 || step > between(jump_->before, jump_->after))) {
    jump_.reset();
    if (type != data::Epoch::no_type)
      jump_ = Jump{.position = epoch.first_position + position, .before = before, .after = clock_};
    return;
  }
  if (!jump_) return;
  if (type < next_row_.size()) {
    const data::Rows& rows = epoch.types[type];
    std::size_t& i = next_row_[type];
    while (i < rows.size() && rows.position(i) < position) ++i;
    // An event far before the jump is late for another reason.
    if (i < rows.size() && rows.position(i) == position && between(rows.time(i), jump_->after) > jump_min &&
        (rows.time(i) >= jump_->before ||
         between(rows.time(i), jump_->before) < between(jump_->before, jump_->after))) {
      if (++jump_->older == evidence) warn(epoch, rows, i, effects);
      return;
    }
  }
  if (++jump_->others == evidence) jump_.reset();
}

void ClockJump::identify(const data::Epoch& epoch) {
  if (jump_->type) return;
  const auto position = static_cast<std::uint32_t>(jump_->position - epoch.first_position);
  const data::Rows& rows = epoch.types[epoch.type_of_position[position]];
  jump_->type = rows.type;
  if (const std::optional<std::size_t> i = plan::row_at(rows, position)) jump_->key = keys_.value(rows, *i);
}

void ClockJump::warn(const data::Epoch& epoch, const data::Rows& rows, std::size_t i, EffectBuffer& effects) {
  identify(epoch);
  const Jump jump = *std::exchange(jump_, std::nullopt);
  const auto lead = static_cast<std::uint64_t>(between(rows.time(i), jump.after));
  const auto stage = std::ranges::find_if(plan_.stages, [&](const plan::Stage& each) {
    return plan::follows_time(each) && tolerated_delay(each) < lead &&
           std::ranges::binary_search(each.raw_types, *rows.type);
  });
  if (stage == plan_.stages.end()) return;
  is_done_ = true;
  const std::string key = keys_.text(*jump.type, jump.key);
  effects.add_warning(
      rows, i, {.stage = stage->rank, .op = 0, .text = "clock jump"},
      fmt::format(
          "the event `{}`{} at {} (position {} of the input) moved time ahead of the {} events after it, by {} or "
          "more, so results may be missing or false. Hint: check the clock of its sender, and correct or remove "
          "the event",
          *jump.type, key.empty() ? "" : " with " + key, format_time(jump.after), jump.position + 1, evidence,
          data::format_duration(lead / ns_per_s * ns_per_s)));
}

}  // namespace varpulis::runtime
