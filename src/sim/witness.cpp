#include "sim/witness.h"

namespace varpulis::sim {
namespace {

bool are_alike(const tenancy::Contents& one, const tenancy::Contents& other) {
  const auto same = [](const auto& some, const auto& others) {
    return std::ranges::equal(some, others, [](const auto& a, const auto& b) { return *a == *b; });
  };
  const auto has_same_versions = [&](const auto& program) {
    return same(one.versions_of(program->id), other.versions_of(program->id));
  };
  return one.next_program == other.next_program && same(one.tenants.all(), other.tenants.all()) &&
         same(one.programs.all(), other.programs.all()) && same(one.machines.all(), other.machines.all()) &&
         same(one.placements.all(), other.placements.all()) && one.versions.size() == other.versions.size() &&
         std::ranges::all_of(one.programs.all(), has_same_versions);
}

}  // namespace

class Witness::Watched final : public tenancy::Store {
 public:
  Watched(Witness& witness, std::unique_ptr<tenancy::Store> store, std::uint64_t term)
      : witness_(witness), store_(std::move(store)), term_(term) {}

  Result<tenancy::Contents> read() override {
    Result<tenancy::Contents> found = store_->read();
    if (found) witness_.see(term_, *found);
    return found;
  }

  Result<void> write(const std::vector<tenancy::Change>& changes) override {
    if (changes.empty()) return store_->write(changes);
    const auto attempt = std::make_shared<Attempt>(Attempt{.changes = changes});
    if (term_ == witness_.term_ && !witness_.open_) witness_.open_ = attempt;
    VARPULIS_CHECK(store_->write(changes));
    witness_.world_.count("etcd: changes acknowledged");
    if (witness_.open_ == attempt) {
      for (const tenancy::Change& change : changes) witness_.acknowledged_.take(change);
      witness_.open_ = nullptr;
    } else if (!attempt->is_found) {
      witness_.world_.violate(fmt::format("an acknowledged change is lost: term {} has made it, and term {} lacks it",
                                          term_, witness_.term_));
    }
    return {};
  }

 private:
  Witness& witness_;
  const std::unique_ptr<tenancy::Store> store_;
  const std::uint64_t term_;
};

std::unique_ptr<tenancy::Store> Witness::watch(std::unique_ptr<tenancy::Store> store, std::uint64_t term) {
  return std::make_unique<Watched>(*this, std::move(store), term);
}

void Witness::see(std::uint64_t term, const tenancy::Contents& found) {
  if (term == term_) world_.violate(fmt::format("two coordinators have the term {}", term));
  if (term <= term_) return;
  term_ = term;
  const bool is_as_acknowledged = are_alike(found, acknowledged_);
  const std::shared_ptr<Attempt> attempt = std::exchange(open_, nullptr);
  if (attempt) {
    for (const tenancy::Change& change : attempt->changes) acknowledged_.take(change);
    attempt->is_found = are_alike(found, acknowledged_);
    world_.count(attempt->is_found ? "terms that find an open change" : "terms that lack an open change");
  }
  if (!is_as_acknowledged && !(attempt && attempt->is_found))
    world_.violate(fmt::format("term {} lacks an acknowledged change, or finds a part of a change", term));
  acknowledged_ = found;
}

}  // namespace varpulis::sim
