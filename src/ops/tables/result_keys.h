#pragma once
#include "catalog/operator.h"

namespace varpulis::ops {

/// The event or deadline to which a result belongs.
struct ResultCause {
  std::uint32_t position = 0;
  std::int64_t deadline = EventTime::max().ns;
  std::uint32_t list = 0;
  std::uint8_t flags = 0;

  [[nodiscard]] static ResultCause of(const data::Rows& rows, std::size_t i) {
    return {.position = rows.position(i), .deadline = rows.deadline(i), .list = rows.list(i), .flags = rows.flags(i)};
  }
};

/// Collects the keys of results that are made one at a time.
class ResultKeys {
 public:
  void add(const ResultCause& cause, std::int64_t time, std::uint64_t root) {
    keys_.position.push_back(cause.position);
    keys_.time.push_back(time);
    keys_.list.push_back(cause.list);
    keys_.deadline.push_back(cause.deadline);
    keys_.root.push_back(root);
    keys_.flags.push_back(cause.flags);
  }
  [[nodiscard]] std::size_t size() const { return keys_.position.size(); }
  /// The builder is empty afterwards.
  [[nodiscard]] data::KeysPtr finish(const data::Epoch& epoch) {
    auto keys = std::make_shared<data::Keys>(std::exchange(keys_, {}));
    keys->first_position = epoch.first_position;
    const auto omit_if_all = [](auto& values, auto usual) {
      if (std::ranges::all_of(values, [&](auto value) { return value == usual; })) values.clear();
    };
    omit_if_all(keys->list, 0U);
    omit_if_all(keys->deadline, EventTime::max().ns);
    omit_if_all(keys->flags, 0);
    return keys;
  }

 private:
  data::Keys keys_;
};

}  // namespace varpulis::ops
