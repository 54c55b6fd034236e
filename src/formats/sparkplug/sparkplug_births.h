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

  /// The stored form for one node or device: a payload whose metrics have only name, alias and type.
  struct Saved {
    std::string key, bytes;
  };

  /// Takes a birth message, and appends what has changed. False: it exceeds the limit, and its metrics stay unknown.
  [[nodiscard]] bool learn(const Topic& topic, std::string_view payload, std::vector<Saved>& changes);
  void load(const Saved& saved);
  /// None: the payload stays as it is.
  [[nodiscard]] std::optional<std::string> complete(const Topic& topic, std::string_view payload) const;

 private:
  struct Birth {
    std::string bytes;  // owns the names
    std::map<std::uint64_t, std::string_view> names;
    std::map<std::string_view, std::uint64_t> types;
  };
  std::map<std::string, Birth> births_;
  std::size_t bytes_ = 0;
};

}  // namespace varpulis::protobuf::sparkplug
