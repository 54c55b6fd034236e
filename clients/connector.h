#pragma once
// Writing the connectors of a part as classes: the tables of client/connector_abi.h are made of them.
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "client/connector_abi.h"
#include "clients/egress.h"
#include "clients/settings.h"

namespace varpulis::clients {

/// What came of a call.
struct Outcome {
  varpulis_result result = varpulis_fine;
  std::string text = {};
};
/// It is tried again after a pause.
[[nodiscard]] inline Outcome not_now(std::string cause) { return {.result = varpulis_not_now, .text = std::move(cause)}; }
/// Trying again would change nothing.
[[nodiscard]] inline Outcome never(std::string cause) { return {.result = varpulis_never, .text = std::move(cause)}; }

[[nodiscard]] inline std::string_view view(varpulis_text text) { return {text.data, text.size}; }
[[nodiscard]] inline varpulis_text text(std::string_view view) { return {view.data(), view.size()}; }

struct Host {
  explicit Host(const varpulis_host& host)
      : connector(view(host.connector)),
        identity(view(host.identity)),
        egress(host.egress),
        generation(host.generation),
        tokens(host.tokens),
        matches_(host.matches) {}
  /// Whether the regular expression matches in the name.
  [[nodiscard]] bool matches(std::string_view pattern, std::string_view name) const {
    return matches_(text(pattern), text(name));
  }

  std::string connector, identity;
  Egress egress;
  std::uint64_t generation;
  const varpulis_tokens* tokens;

 private:
  bool (*matches_)(varpulis_text pattern, varpulis_text text);
};

/// Of a sink that has found a higher generation than its own.
[[nodiscard]] inline Outcome superseded() {
  return never("the pipeline now runs on another node, which writes its rows; this instance is stopping");
}

struct Place {
  std::string part, place;
};

class Taker {
 public:
  explicit Taker(const varpulis_taker& taker) : taker_(taker) {}
  void take(const std::vector<varpulis_message>& messages, std::string_view part = {}, std::string_view place = {}) const {
    taker_.take(taker_.to, messages.data(), messages.size(), {.part = text(part), .place = text(place)});
  }
  void tell(std::string_view sentence) const { taker_.tell(taker_.to, text(sentence)); }
  void behind(std::string_view part, std::uint64_t count) const { taker_.behind(taker_.to, text(part), count); }
  void set_state(std::string_view split, varpulis_split_state state) const {
    taker_.set_state(taker_.to, text(split), state);
  }
  [[nodiscard]] bool is_paused(std::string_view split) const { return taker_.is_paused(taker_.to, text(split)); }
  [[nodiscard]] bool is_survey() const { return taker_.is_survey; }

 private:
  const varpulis_taker& taker_;
};

namespace detail {

inline varpulis_result give(const Outcome& outcome, varpulis_take_text take, void* to) {
  if (!outcome.text.empty()) take(to, outcome.text.data(), outcome.text.size());
  return outcome.result;
}

}  // namespace detail

/// Source has
///   static std::unique_ptr<Source> open(const std::vector<Settings>& subscriptions, const Host& host, const std::vector<Place>& places, std::string& cause);
///   Outcome poll(std::int64_t wait_ms, const Taker& taker);
///   void confirm(std::uint64_t number);
/// and, where it knows how far it is behind,
///   void look(const Taker& taker);
template <typename Source>
constexpr varpulis_source_client make_source_client() {
  varpulis_source_client client = {
      .open = [](const varpulis_settings* subscriptions, std::size_t count, const varpulis_host* host, const varpulis_place* places, std::size_t place_count, varpulis_take_text take,
                 void* to) -> void* {
        std::vector<Settings> settings;
        for (std::size_t i = 0; i < count; ++i) settings.emplace_back(subscriptions[i].settings, subscriptions[i].count);
        std::vector<Place> known;
        for (std::size_t i = 0; i < place_count; ++i) known.push_back({.part = std::string(view(places[i].part)), .place = std::string(view(places[i].place))});
        std::string cause;
        std::unique_ptr<Source> source = Source::open(settings, Host(*host), known, cause);
        if (source == nullptr) take(to, cause.data(), cause.size());
        return source.release();
      },
      .poll = [](void* source, std::int64_t wait_ms, const varpulis_taker* taker, varpulis_take_text take, void* to) {
        return detail::give(static_cast<Source*>(source)->poll(wait_ms, Taker(*taker)), take, to);
      },
      .confirm = [](void* source, std::uint64_t number) { static_cast<Source*>(source)->confirm(number); },
      .look = nullptr,
      .close = [](void* source) { delete static_cast<Source*>(source); },
  };
  if constexpr (requires(Source source, const Taker& taker) { source.look(taker); }) {
    client.look = [](void* source, const varpulis_taker* taker) { static_cast<Source*>(source)->look(Taker(*taker)); };
  }
  return client;
}
template <typename Source>
inline constexpr varpulis_source_client source_client = make_source_client<Source>();

/// Sink has
///   static std::unique_ptr<Sink> open(const Settings& settings, const Host& host, std::string& cause);
///   Outcome send(std::span<const varpulis_record> records, std::uint64_t first, std::size_t& taken);
///   static constexpr std::size_t records_max; static constexpr std::int64_t gather_ms;
/// and, where numbers are kept beside the data,
///   Outcome last_number(std::string_view run, std::uint64_t& last);
template <typename Sink>
constexpr varpulis_sink_client make_sink_client() {
  varpulis_sink_client client = {
      .open = [](const varpulis_settings* settings, const varpulis_host* host, varpulis_take_text take, void* to) -> void* {
        std::string cause;
        std::unique_ptr<Sink> sink = Sink::open(Settings(settings->settings, settings->count), Host(*host), cause);
        if (sink == nullptr) take(to, cause.data(), cause.size());
        return sink.release();
      },
      .last_number = nullptr,
      .send = [](void* sink, const varpulis_record* records, std::size_t count, std::uint64_t first, std::size_t* taken, varpulis_take_text take, void* to) {
        return detail::give(static_cast<Sink*>(sink)->send({records, count}, first, *taken), take, to);
      },
      .close = [](void* sink) { delete static_cast<Sink*>(sink); },
      .records_max = Sink::records_max,
      .gather_ms = Sink::gather_ms,
  };
  if constexpr (requires(Sink sink, std::uint64_t last) { sink.last_number(std::string_view(), last); }) {
    client.last_number = [](void* sink, varpulis_text run, std::uint64_t* last, varpulis_take_text take, void* to) {
      return detail::give(static_cast<Sink*>(sink)->last_number(view(run), *last), take, to);
    };
  }
  return client;
}
template <typename Sink>
inline constexpr varpulis_sink_client sink_client = make_sink_client<Sink>();

}  // namespace varpulis::clients
