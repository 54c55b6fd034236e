#include "server/state_changes.h"

#include <set>

#include "base/base64.h"
#include "plan/changes_json.h"
#include "server/body.h"

namespace varpulis::server {

void HeldState::add_to(JsonObject& head) const {
  head.set("uncertainty", uncertainty).set("is_lost", is_lost);
  if (!parts) return;
  std::string bytes;
  state::SavedStateWriter to([&bytes](std::string_view more) { bytes += more; });
  for (const state::BlobName& name : *parts) to.add(name, {});
  to.finish();
  head.set("parts", to_base64(bytes));
}

Result<HeldState> HeldState::from(const Body& head) {
  VARPULIS_TRY(const std::optional<std::string> uncertainty, head.text_if_given("uncertainty"));
  VARPULIS_TRY(const std::optional<bool> is_lost, head.truth_if_given("is_lost"));
  VARPULIS_TRY(const std::optional<std::string> encoded, head.text_if_given("parts"));
  HeldState held{.uncertainty = uncertainty.value_or(""), .is_lost = is_lost.value_or(false)};
  if (!encoded) return held;
  const std::string bytes = from_base64(*encoded).value_or("");
  VARPULIS_TRY(const state::SavedState saved, state::SavedState::open(bytes));
  held.parts = std::vector<state::BlobName>();
  for (const state::Blob& blob : saved.blobs()) held.parts->push_back(blob.name);
  return held;
}

StateChanges StateChanges::of(const HeldState& held, const plan::Plan* stored, const plan::Plan& next) {
  using enum plan::StreamChange::Fate;
  const std::vector<state::BlobName> parts = held.parts          ? *held.parts
                                             : stored != nullptr ? plan::state_parts(*stored)
                                                                 : std::vector<state::BlobName>();
  std::set<std::string_view> stateful;
  for (const state::BlobName& name : parts) {
    if (name.part != plan::stream_part) stateful.insert(name.stream);
  }
  StateChanges changes{.streams = plan::match_state(parts, next).changes, .uncertainty = held.uncertainty};
  for (plan::StreamChange& each : changes.streams) {
    const bool had_state = stateful.contains(each.stream);
    if (held.is_lost && had_state && each.fate != is_gone) {
      each.fate = begins_anew;
      each.reasons = {"the pipeline had stopped, and the server runs without --state-dir"};
    }
    if (each.fate == begins_anew || (each.fate == is_gone && had_state)) changes.lost.push_back(each.stream);
  }
  return changes;
}

JsonObject& StateChanges::add_to(JsonObject& response) const {
  response.set_json("changes", plan::changes_json(streams)).set("state_lost", JsonList::of(lost));
  return uncertainty.empty() ? response : response.set("uncertainty", uncertainty);
}

std::vector<std::string> StateChanges::log_lines(bool is_paused) const {
  const std::set<std::string_view> names(lost.begin(), lost.end());
  std::vector<std::string> lines;
  for (const plan::StreamChange& each : streams) {
    if (!names.contains(each.stream)) continue;
    if (each.fate == plan::StreamChange::Fate::is_gone)
      lines.push_back(fmt::format("{} the state of removed stream {}",
                                  is_paused ? "will discard, when it resumes," : "discarded", each.stream));
    else
      lines.push_back(fmt::format("{} the state of stream {}: {}", is_paused ? "will reset, when it resumes," : "reset",
                                  each.stream, fmt::join(each.reasons, "; ")));
  }
  if (!uncertainty.empty()) lines.push_back("changed with an unverified effect on its state: " + uncertainty);
  return lines;
}

}  // namespace varpulis::server
