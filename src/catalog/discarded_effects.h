#pragma once
#include "catalog/operator.h"

namespace varpulis::catalog {

/// For evaluating a row that is reported elsewhere: by its own shard, or before a restart.
class DiscardedEffects : public Effects {
 public:
  void output(const data::Rows&) override {}
  void write(std::size_t, const data::Rows&) override {}
  void print(const data::Rows&, std::size_t, std::string) override {}
  void log(const data::Rows&, std::size_t, LogLevel, std::string) override {}
  void alert(const data::Rows&, std::size_t, std::string, std::string_view) override {}
  void warn_once(const data::Rows&, std::size_t, std::string_view, std::string) override {}
  void warn_of_both(const data::Rows&, std::size_t, std::string_view, unsigned, std::string) override {}
  void count(Counter, std::uint64_t) override {}
  void count_named(std::string_view, std::uint64_t) override {}
  void late(const data::Rows&) override {}
  void emit_past_remaining_operators(const data::Rows&) override {}
  void failed(const data::Rows&, std::size_t) override {}
};

/// The same context, whose effects go to `effects`.
[[nodiscard]] inline OperatorContext with_effects(const OperatorContext& context, Effects& effects) {
  return {.effects = effects,
          .evaluation = context.evaluation,
          .epoch = context.epoch,
          .stream = context.stream,
          .next_list = context.next_list,
          .time = context.time};
}

}  // namespace varpulis::catalog
