#include "apps/varpulis/cli/random_text.h"

#include <random>

namespace varpulis::app {

std::string random_text() {
  std::random_device chance;
  std::string text;
  for (int i = 0; i < 4; ++i) text += fmt::format("{:08x}", static_cast<std::uint32_t>(chance()));
  return text;
}

}  // namespace varpulis::app
