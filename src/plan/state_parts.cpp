#include "plan/state_parts.h"

#include <algorithm>
#include <map>
#include <set>

#include "catalog/carried_key.h"
#include "catalog/correlation.h"
#include "catalog/deferred_arguments.h"
#include "plan/earlier_state_keys.h"
#include "plan/state_conversions.h"

namespace varpulis::plan {
namespace {

using state::BlobName;
using Fate = StreamChange::Fate;

constexpr std::string_view event_time_suffix = " in event time";

/// The streams and types that a stage reads, and how its rows may be divided: for all others its state means nothing.
std::string source_key(const Stage& stage) {
  std::vector<std::string> types;
  for (const Input& input : stage.inputs) types.push_back(input.type);
  if (stage.is_merge) std::ranges::sort(types);
  return fmt::format("{}{}", fmt::join(types, ", "), stage.settings.event_time ? event_time_suffix : "");
}

/// `distinct 2` is the second of its word.
std::string word_of(std::string_view part) { return std::string(part.substr(0, part.find(' '))); }

bool is_always_empty(const BlobName& name) { return name.key.starts_with("window(1)"); }

/// A window of rows and a window of aggregates have one key, and differ in the version of their state.
bool has_other_contents(const BlobName& stored, const BlobName& name) {
  return word_of(name.part) == "window" &&
         stored.version % catalog::pattern_key_state_version != name.version % catalog::pattern_key_state_version;
}

bool defers_arguments(const BlobName& name) {
  return name.key.find(catalog::deferred_arguments_mark) != std::string::npos;
}

/// The stored parts of a stream.
struct StoredStream {
  const BlobName* own = nullptr;
  std::vector<const BlobName*> operators;
};

std::map<std::string, StoredStream, std::less<>> by_stream(std::span<const BlobName> stored) {
  std::map<std::string, StoredStream, std::less<>> streams;
  for (const BlobName& name : stored) {
    if (name.stream.empty()) continue;
    StoredStream& stream = streams[name.stream];
    if (name.part == stream_part) {
      if (stream.own == nullptr) stream.own = &name;
    } else if (stream.operators.empty() || stream.operators.back()->part != name.part) {  // else a further class of keys
      stream.operators.push_back(&name);
    }
  }
  return streams;
}

class StreamMatch {
 public:
  StreamMatch(const Stage& stage, const StoredStream& stored) : stage_(stage), stored_(stored), names_(state_parts(stage)) {}

  [[nodiscard]] bool has_same_sources() const {
    return stored_.own->key == names_.front().key || adds_watermark() || replaced_part() != nullptr;
  }

  StreamChange run(std::vector<std::string>& operators) {
    change_.stream = stage_.name;
    const BlobName& own = names_.front();
    if (!has_same_sources()) {
      if (stored_.own->key == own.key + std::string(event_time_suffix)) begin_anew("`.watermark` was removed");
      else begin_anew(fmt::format("the stream now reads {} instead of {}", own.key, stored_.own->key));
      return std::move(change_);
    }
    if (const BlobName* const replaced = replaced_part()) {
      operators.front() = replaced->part;
      change_.fate = Fate::goes_on;
      return std::move(change_);
    }
    const bool is_same = !own.fingerprint.empty() && stored_.own->fingerprint == own.fingerprint;
    change_.fate = is_same ? Fate::unchanged : Fate::goes_on;
    std::set<const BlobName*> taken;
    for (std::size_t op = 0; op < operators.size(); ++op) {
      const BlobName& name = names_[op + 1];
      const std::optional<std::string> earlier = undivided_window_key(name.key);
      const auto fits = [&](const BlobName* each) {
        if (taken.contains(each) || word_of(each->part) != word_of(name.part)) return false;
        if (defers_arguments(*each) != defers_arguments(name)) return false;
        // The same program may have had other keys in the release that saved it.
        if (is_same && each->part != name.part) return false;
        if (is_same && !has_inherited_key(name.key)) return true;
        if (!is_same && has_other_contents(*each, name)) return false;
        if (!is_same && conversion_of(*each, *stage_.operators[op].spec)) return true;
        return state_covers(*each, name.key) || (earlier && (is_same || state_covers(*each, *earlier)));
      };
      const auto found = std::ranges::find_if(stored_.operators, fits);
      if (found == stored_.operators.end()) continue;
      taken.insert(*found);
      operators[op] = (*found)->part;
      if (earlier && !has_inherited_key((*found)->key))
        begin_anew(fmt::format("{} cannot split the saved window by key, and emits it as stored", name.key));
    }
    for (std::size_t op = 0; op < operators.size(); ++op) tell_missing(op, operators, taken);
    for (const BlobName* each : stored_.operators) {
      // Earlier releases put a reorder operator after a window, where it held rows only at the end of the input.
      const bool is_unneeded = is_same && each->part == "watermark";
      if (!taken.contains(each) && !is_always_empty(*each) && !is_unneeded)
        begin_anew(fmt::format("no operator uses the saved state of {}", each->key));
    }
    return std::move(change_);
  }

 private:
  /// Removing it resets the stream, because the operators would never get the rows that wait for the watermark.
  [[nodiscard]] bool adds_watermark() const {
    return names_.front().key == stored_.own->key + std::string(event_time_suffix);
  }

  /// The state that an earlier release stored for the stream's Sigma correlation, or null.
  [[nodiscard]] const BlobName* replaced_part() const {
    if (stage_.operators.empty() || stored_.operators.empty()) return nullptr;
    const auto* const spec = dynamic_cast<const catalog::CorrelationSpec*>(stage_.operators.front().spec.get());
    if (spec == nullptr || !spec->replaces(*stored_.operators.front())) return nullptr;
    std::string sources;  // a clock may follow the earlier ones
    for (const Input& input : stage_.inputs) {
      sources += (sources.empty() ? "" : ", ") + input.type;
      if (sources == stored_.own->key) return stored_.operators.front();
    }
    return nullptr;
  }

  /// An operator that keeps something and finds nothing.
  void tell_missing(std::size_t op, const std::vector<std::string>& operators, std::set<const BlobName*>& taken) {
    if (!operators[op].empty() || stage_.operators[op].spec->state_bound() == "none") return;
    if (stage_.operators[op].spec->flags().sorts_by != catalog::SortKey::none) return;  // an empty queue loses nothing
    const BlobName& name = names_[op + 1];
    const auto before = std::ranges::find_if(stored_.operators, [&](const BlobName* each) {
      return !taken.contains(each) && word_of(each->part) == word_of(name.part);
    });
    if (before == stored_.operators.end()) {
      begin_anew(fmt::format("{} is new", name.key));
    } else {
      taken.insert(*before);
      begin_anew(name.key == (*before)->key
                     ? fmt::format("{} cannot use its saved state, because `.aggregate` was added or removed", name.key)
                     : fmt::format("{} cannot use the saved state of {}", name.key, (*before)->key));
    }
  }
  void begin_anew(std::string reason) {
    change_.fate = Fate::begins_anew;
    change_.reasons.push_back(std::move(reason));
  }

  const Stage& stage_;
  const StoredStream& stored_;
  std::vector<BlobName> names_;
  StreamChange change_;
};

}  // namespace

std::vector<BlobName> state_parts(const Stage& stage) {
  std::vector<BlobName> names;
  names.push_back({.stream = stage.name, .part = std::string(stream_part), .key = source_key(stage), .fingerprint = stage.version});
  std::map<std::string_view, int> counts;
  for (const catalog::BoundOperator& each : stage.operators) {
    const int number = ++counts[each.name];
    names.push_back({.stream = stage.name,
                     .part = number == 1 ? each.name : fmt::format("{} {}", each.name, number),
                     .version = each.spec->state_version(),
                     .key = each.spec->state_key(),
                     .fingerprint = {}});
  }
  return names;
}

std::vector<BlobName> state_parts(const Plan& plan) {
  std::vector<BlobName> all;
  for (const Stage& stage : plan.stages) {
    std::vector<BlobName> names = state_parts(stage);
    all.push_back(std::move(names.front()));
    for (std::size_t op = 0; op < stage.operators.size(); ++op) {
      if (stage.operators[op].spec->state_bound() != "none") all.push_back(std::move(names[op + 1]));
    }
  }
  return all;
}

StateMatch match_state(std::span<const BlobName> stored, const Plan& plan) {
  const std::map<std::string, StoredStream, std::less<>> streams = by_stream(stored);
  StateMatch match;
  match.operators.resize(plan.stages.size());
  match.streams.resize(plan.stages.size(), false);
  std::vector<StreamChange> changes(plan.stages.size());
  std::set<std::string_view> names;
  for (const Stage& stage : plan.stages) {
    const auto found = streams.find(stage.name);
    StreamChange& change = changes[stage.declaration];
    match.operators[stage.rank].resize(stage.operators.size());
    names.insert(stage.name);
    if (found == streams.end() || found->second.own == nullptr) {
      change = {.stream = stage.name, .fate = Fate::is_new, .reasons = {}};
      continue;
    }
    StreamMatch one(stage, found->second);
    match.streams[stage.rank] = one.has_same_sources();
    change = one.run(match.operators[stage.rank]);
  }
  match.changes = std::move(changes);
  for (const auto& [name, stream] : streams) {
    if (!names.contains(name)) match.changes.push_back({.stream = name, .fate = Fate::is_gone, .reasons = {}});
  }
  return match;
}

}  // namespace varpulis::plan
