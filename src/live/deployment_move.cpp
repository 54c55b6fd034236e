// A deployment whose state goes on elsewhere, and one that takes its place.
#include "live/deployment.h"

namespace varpulis::live {

Result<bool> Deployment::follow(codec::EventReader& reader, std::uint64_t position) {
  const std::uint64_t left = position - engine().next_position();
  has_begun_ = true;
  update_nested_projection();
  VARPULIS_CHECK(reader.read(*builder_, std::min<std::uint64_t>({options_.epoch_size.next(), positions_max_, left})));
  if (builder_->positions() == 0) return false;
  feed();
  VARPULIS_CHECK(engine().check());
  drain();
  if (!unsaved_since_) unsaved_since_ = surroundings_.clock->now();
  return true;
}

Result<Handover> Deployment::hand_over(const codec::EventReader& reader) {
  Handover handover{
      .position = engine().next_position(),
      .clock = builder_->next_position() == 0 ? builder_->clock() : idle_clock_.at(surroundings_.clock->now()),
      .places = {.inputs = taken_places(reader), .engine = {}, .outputs = {}}};
  VARPULIS_CHECK(surroundings_.outlets->secure(handover.position));
  // No checkpoint has these rows.
  const std::string saved_unsent = saved_unsent_;
  VARPULIS_CHECK(add_outputs(handover.places, true));
  saved_unsent_ = saved_unsent;
  return handover;
}

Result<void> Deployment::take_over(const Handover& handover) {
  if (engine().next_position() != handover.position) {
    return Error(ErrorCode::invalid_data,
                 fmt::format("the transferred state is at position {}, but the handover is at position {}. Hint: retry "
                             "the move, and report a bug if the error recurs",
                             engine().next_position(), handover.position));
  }
  Outlets& outlets = *surroundings_.outlets;
  VARPULIS_CHECK(outlets.go_back(handover.places.outputs));
  VARPULIS_TRY(const std::vector<OutputPlace> places, outlets.places());
  outlets.take_up(handover.places.outputs);
  has_begun_ = true;
  is_open_ = outputs_can_go_back_ = !places.empty();
  const std::int64_t now = surroundings_.clock->now();
  idle_clock_.set_clock(builder_->clock());
  idle_clock_.restart(handover.clock, now);
  next_checkpoint_ = now + options_.checkpoint_interval;
  return {};
}

}  // namespace varpulis::live
