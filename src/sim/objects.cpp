#include "sim/objects.h"

namespace varpulis::sim {
namespace {

class MemoryStore final : public journal::ObjectStore {
 public:
  MemoryStore(World& world, Objects& objects, std::function<Result<void>(bool)> reach)
      : world_(world), objects_(objects), reach_(std::move(reach)) {}

  Result<void> write(const std::string& name, const Source& source) override {
    std::string bytes;
    for (bool has_more = true; has_more;) {
      VARPULIS_TRY(const std::string more, source());
      bytes += more;
      has_more = !more.empty();
    }
    VARPULIS_CHECK(reach_(true));
    objects_.bytes[name] = std::move(bytes);
    objects_.written_last = name;
    return {};
  }
  Result<void> read(const std::string& name, const Sink& sink) override {
    VARPULIS_CHECK(reach_(false));
    const auto found = objects_.bytes.find(world_.lacks(Rule::named_checkpoints_only) ? objects_.written_last : name);
    if (found == objects_.bytes.end()) return Error(ErrorCode::not_found, "there is no " + name);
    return sink(std::string(found->second));
  }
  Result<std::vector<std::string>> names() override {
    VARPULIS_CHECK(reach_(false));
    std::vector<std::string> all;
    all.reserve(objects_.bytes.size());
    for (const auto& [name, bytes] : objects_.bytes) all.push_back(name);
    return all;
  }
  Result<void> remove(const std::string& name) override {
    VARPULIS_CHECK(reach_(false));
    objects_.bytes.erase(name);
    return {};
  }
  [[nodiscard]] std::string place_of(const std::string& name) const override { return name; }

 private:
  World& world_;
  Objects& objects_;
  const std::function<Result<void>(bool)> reach_;
};

}  // namespace

std::unique_ptr<journal::ObjectStore> store_over(World& world, Objects& objects,
                                                 std::function<Result<void>(bool writes)> reach) {
  return std::make_unique<MemoryStore>(world, objects, std::move(reach));
}

}  // namespace varpulis::sim
