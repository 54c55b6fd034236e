#pragma once
#include "catalog/effects.h"

namespace varpulis::ops {

/// For evaluating a row that is reported elsewhere: by its own shard, or before a restart.
class DiscardedEffects : public catalog::Effects {
 public:
  void output(const data::Rows&) override {}
  void write(std::size_t, const data::Rows&) override {}
  void print(const data::Rows&, std::size_t, std::string) override {}
  void log(const data::Rows&, std::size_t, catalog::LogLevel, std::string) override {}
  void alert(const data::Rows&, std::size_t, std::string, std::string_view) override {}
  void warn_once(const data::Rows&, std::size_t, std::string_view, std::string) override {}
  void warn_of_both(const data::Rows&, std::size_t, std::string_view, unsigned, std::string) override {}
  void count(catalog::Counter, std::uint64_t) override {}
  void count_named(std::string_view, std::uint64_t) override {}
  void late(const data::Rows&) override {}
  void emit_past_remaining_operators(const data::Rows&) override {}
  void failed(const data::Rows&, std::size_t) override {}
};

}  // namespace varpulis::ops
