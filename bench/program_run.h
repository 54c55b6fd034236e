#pragma once
// What instructions_bench.cpp needs to run a program: a sink that counts the outputs, and the headers of the engine.
#include <benchmark/benchmark.h>
#include <fmt/format.h>

#include <cstdio>
#include <cstdlib>
#include <memory>
#include <string>
#include <vector>

#include "bench/epoch_list.h"
#include "engine/compile.h"
#include "engine/engine.h"
#include "engine/epoch_size.h"
#include "library/builtin_catalog.h"

// ./dev bench --compare also compiles this file in older commits.
#if __has_include("os/memory.h")
#include "os/memory.h"
namespace varpulis {
using os::keep_freed_memory;
}
#else
#include "apps/library/allocator.h"
#endif

namespace varpulis::bench {

class CountingSink : public engine::OutputSink {
 public:
  void output(const data::Rows& rows, std::size_t begin, std::size_t count) override {
    benchmark::DoNotOptimize(rows.batch->columns.front().get() + begin);
    outputs += count;
  }
  void print(std::string_view) override {}
  void log(catalog::LogLevel, std::string_view, std::string_view) override {}
  void alert(std::string_view, std::string_view, std::string_view) override {}
  void warning(std::string_view, std::string_view) override {}
  void write(std::size_t, const data::Rows&, std::size_t, std::size_t) override {}
  std::uint64_t outputs = 0;
};

[[noreturn]] inline void fail(const std::string& message) {
  fmt::print(stderr, "{}\n", message);
  std::exit(1);
}

}  // namespace varpulis::bench
