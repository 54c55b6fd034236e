#pragma once
#include "data/text.h"
#include "functions/vocabulary.h"

namespace varpulis::functions {

/// A function whose second argument is a pattern. `Compile` makes a Result of it, once if it is constant, and `Call`
/// receives the arguments and that value.
template <auto Compile, auto Call>
[[nodiscard]] FunctionDescriptor with_pattern(std::string_view name) {
  using Compiled = decltype(Compile(std::string_view()));
  return {
      .name = name,
      .call = [](Arguments x, const CallContext& context) -> Value {
        const auto apply = [x](const Compiled& pattern) { return pattern ? Call(x, *pattern) : Value(); };
        if (context.prepared != nullptr) return apply(*static_cast<const Compiled*>(context.prepared));
        return x[1].kind() == Kind::text ? apply(Compile(x[1].as_text())) : Value();
      },
      .prepare = [](Constants x) -> std::shared_ptr<const void> {
        if (x[1] == nullptr || x[1]->kind() != Kind::text) return nullptr;
        return std::make_shared<const Compiled>(Compile(x[1]->as_text()));
      },
      .check = [](Constants x) -> std::optional<std::string> {
        if (x[1] == nullptr) return std::nullopt;
        if (x[1]->kind() != Kind::text) return "the pattern must be a string, found " + data::display(*x[1]);
        const Compiled pattern = Compile(x[1]->as_text());
        return pattern ? std::nullopt : std::optional<std::string>(pattern.error().message());
      },
  };
}

}  // namespace varpulis::functions
