#include "mqtt/topic_filter.h"

#include "mqtt/packet.h"

namespace varpulis::mqtt {
namespace {

constexpr std::size_t topic_bytes_max = 65'535;
constexpr std::string_view share = "$share/";

/// Level by level. No topic is empty, so `#` is read as `+/#` and `/#` as `/+/#`: what a `#` follows can then always stand alone.
class Levels {
 public:
  explicit Levels(std::string_view text) : rest_(text == "#" ? "+/#" : text == "/#" ? "/+/#" : text) {}

  [[nodiscard]] bool is_at_end() const { return is_at_end_; }
  /// The level that is next, which stays there.
  [[nodiscard]] std::string_view level() const { return rest_.substr(0, rest_.find('/')); }
  void advance() {
    const std::size_t slash = rest_.find('/');
    is_at_end_ = slash == std::string_view::npos;
    rest_.remove_prefix(is_at_end_ ? rest_.size() : slash + 1);
  }
  /// Nothing, or `#`, which matches nothing too.
  [[nodiscard]] bool can_end() const { return is_at_end_ || rest_ == "#"; }

 private:
  std::string_view rest_;
  bool is_at_end_ = false;
};

Result<void> check_text(std::string_view text, std::string_view what) {
  if (text.empty())
    return Error(ErrorCode::invalid_argument,
                 fmt::format("the {} is empty. Hint: set `topic`; if it is computed from a field, supply a default "
                             "with coalesce() or filter out rows in which it is empty",
                             what));
  if (text.size() > topic_bytes_max)
    return Error(ErrorCode::invalid_argument,
                 fmt::format("the {} has {} bytes, which exceeds the limit of 65535", what, text.size()));
  if (!is_text(text))
    return Error(
        ErrorCode::invalid_argument,
        fmt::format("the {} contains invalid UTF-8 or a NUL character. Hint: remove those bytes from `topic`", what));
  return {};
}

bool is_reserved(std::string_view level) { return level.starts_with('$'); }

}  // namespace

Result<void> check_topic(std::string_view topic) {
  VARPULIS_CHECK(check_text(topic, "topic"));
  if (topic.find_first_of("+#") == std::string_view::npos) return {};
  return Error(
      ErrorCode::invalid_argument,
      fmt::format("cannot publish to topic '{}', which contains a wildcard. Hint: use + and # only in subscriptions",
                  topic));
}

Result<void> check_filter(std::string_view filter) {
  VARPULIS_CHECK(check_text(filter, "topic filter"));
  const auto wrong = [filter](std::string_view why) {
    return Error(ErrorCode::invalid_argument, fmt::format("the topic filter '{}' {}", filter, why));
  };
  const SharedFilter shared = split_shared(filter);
  if (filter.starts_with(share)) {
    if (shared.group.empty() || shared.filter.empty()) return wrong("is not of the form $share/GROUP/FILTER");
    if (shared.group.find_first_of("+#") != std::string_view::npos)
      return wrong("has a wildcard in its group name. Hint: remove + and # from the group name");
  }
  std::string_view rest = shared.filter;
  while (true) {
    const std::size_t slash = rest.find('/');
    const std::string_view level = rest.substr(0, slash);
    if (level.size() > 1 && level.find_first_of("+#") != std::string_view::npos)
      return wrong(
          "mixes a wildcard with other characters. Hint: + and # must occupy a whole level, as in "
          "sensors/+/temperature");
    if (slash == std::string_view::npos) return {};
    if (level == "#") return wrong("has levels after #. Hint: use # only as the last level, or + to match one level");
    rest.remove_prefix(slash + 1);
  }
}

SharedFilter split_shared(std::string_view filter) {
  if (!filter.starts_with(share)) return {{}, filter};
  const std::string_view rest = filter.substr(share.size());
  const std::size_t slash = rest.find('/');
  if (slash == std::string_view::npos) return {rest, {}};
  return {rest.substr(0, slash), rest.substr(slash + 1)};
}

bool matches(std::string_view filter, std::string_view topic) { return covers(filter, topic); }

bool covers(std::string_view wide, std::string_view narrow) {
  Levels outer(split_shared(wide).filter);
  Levels inner(split_shared(narrow).filter);
  for (bool is_first = true; !outer.is_at_end(); is_first = false) {
    const std::string_view level = outer.level();
    if (level == "#") return true;
    if (inner.is_at_end() || inner.level() == "#") return false;
    if (level == "+" ? is_first && is_reserved(inner.level()) : level != inner.level()) return false;
    outer.advance();
    inner.advance();
  }
  return inner.is_at_end();
}

bool overlap(std::string_view first, std::string_view second) {
  Levels one(split_shared(first).filter);
  Levels other(split_shared(second).filter);
  for (bool is_first = true; !one.is_at_end() && !other.is_at_end(); is_first = false) {
    const std::string_view a = one.level();
    const std::string_view b = other.level();
    if (a == "#" || b == "#") return true;
    if (a == "+" || b == "+" ? is_first && (is_reserved(a) || is_reserved(b)) : a != b) return false;
    one.advance();
    other.advance();
  }
  return one.can_end() && other.can_end();
}

}  // namespace varpulis::mqtt
