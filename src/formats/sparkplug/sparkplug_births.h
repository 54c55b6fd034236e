#pragma once
// What Sparkplug birth messages declare. Data messages may omit the names and types of their metrics; complete() adds
// them, so that each message can be decoded alone.
#include <map>
#include <string>

#include "formats/sparkplug/payload.h"

namespace varpulis::protobuf::sparkplug {

class Births {
 public:
  static constexpr std::size_t bytes_max = 64U << 20U;

  /// The stored form for one node or device: a payload whose metrics have only name, alias, type and template
  /// members. `bdSeq` also has its value.
  struct Saved {
    std::string key, bytes;
  };

  /// Takes a birth message, and appends what has changed. False: it exceeds the limit, and its metrics stay unknown.
  [[nodiscard]] bool learn(const Topic& topic, std::string_view payload, std::vector<Saved>& changes);
  void load(const Saved& saved);
  /// Also marks the death of a replaced session. None: the payload stays as it is.
  [[nodiscard]] std::optional<std::string> complete(const Topic& topic, std::string_view payload) const;

 private:
  struct Declared {
    std::uint64_t type = 0;
    std::size_t scope = 0;  // of its members; that of top-level metrics is 0
  };
  struct Birth {
    void declare(const Fields& metric, std::size_t scope, schema::Cursor& status, std::size_t depth);
    /// `parent` is a payload or a template.
    [[nodiscard]] std::string complete_all(std::string_view parent, std::size_t scope, schema::Cursor& status,
                                           std::size_t depth) const;
    [[nodiscard]] std::string complete_metric(const Fields& metric, std::size_t scope, schema::Cursor& status,
                                              std::size_t depth) const;
    [[nodiscard]] bool replaces(std::uint64_t other_session) const;

    std::string bytes;  // owns the names
    std::map<std::uint64_t, std::string_view> names;
    std::map<std::pair<std::size_t, std::string_view>, Declared> types;  // by scope and name
    std::optional<std::uint64_t> session, previous_session;              // values of `bdSeq`
  };
  std::map<std::string, Birth> births_;
  std::size_t bytes_ = 0;
};

}  // namespace varpulis::protobuf::sparkplug
