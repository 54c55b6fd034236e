#include "cluster/worker/ledger.h"

#include "cluster/wire.h"
#include "journal/small_objects.h"

namespace varpulis::cluster {

auto members(Wire /*wire*/, A<Ledger::Entry> auto& of) { return std::tie(of.state, of.number); }
auto members(Wire /*wire*/, A<Ledger::Contents> auto& of) {
  return std::tie(of.form, of.machine, of.disk, of.cluster, of.programs, of.term, of.coordinators);
}

namespace {

constexpr const char* ledger_name = "ledger";

}  // namespace

Result<std::unique_ptr<Ledger>> Ledger::open(std::unique_ptr<journal::ObjectStore> folder, Contents fresh) {
  const Result<std::string> read = journal::read_object(*folder, ledger_name);
  if (!read && read.error().code() != ErrorCode::not_found) return read.error();
  Result<Contents> contents = read ? wire_value<Contents>(*read) : std::move(fresh);
  if (!contents || contents->form > Contents().form) {
    return Error(
        ErrorCode::invalid_data,
        fmt::format("{} is corrupt or was written by a newer release. Hint: after a downgrade, run the newer release; "
                    "otherwise use another --state-dir, which loses any pipeline state that is not replicated",
                    folder->place_of(ledger_name)));
  }
  std::unique_ptr<Ledger> ledger(new Ledger(std::move(folder), std::move(*contents)));
  if (!read) VARPULIS_CHECK(ledger->change([](const Contents& /*contents*/) {}));
  return ledger;
}

Ledger::Contents Ledger::contents() const {
  const MutexLock lock(mutex_);
  return contents_;
}

Result<void> Ledger::change(const std::function<void(Contents& contents)>& change) {
  const MutexLock lock(mutex_);
  Contents changed = contents_;
  change(changed);
  VARPULIS_CHECK(journal::write_object(*folder_, ledger_name, wire_bytes(changed)));
  contents_ = std::move(changed);
  return {};
}

}  // namespace varpulis::cluster
