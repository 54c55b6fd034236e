#include "engine/attached_outside.h"

#include <map>

#include "base/hinted_message.h"
#include "vpl/attached_files.h"

namespace varpulis::engine {

sema::Outside with_attached_files(sema::Outside outside, std::string_view text, Diagnostics* diagnostics) {
  const vpl::AttachedFiles attached(text);
  if (attached.files.empty()) return outside;
  std::map<std::string, std::shared_ptr<const std::string>, std::less<>> contents;
  for (const auto& [path, file] : attached.files) {
    if (Result<std::string> content = attached.content_of(path)) {
      contents[path] = std::make_shared<const std::string>(std::move(*content));
    } else if (diagnostics != nullptr) {
      const std::string fault = without_hint(content.error().message());
      diagnostics->error("E241", {}, fault).help = content.error().message().substr(fault.size() + hint_marker.size());
    }
  }
  outside.attached_file = [contents = std::move(contents), others = outside.attached_file](std::string_view path) {
    const auto found = contents.find(path);
    return found != contents.end() ? found->second : others ? others(path) : nullptr;
  };
  return outside;
}

}  // namespace varpulis::engine
