#pragma once
// The programs of a simulated worker. It stands for hosting::LocalWorker, and does what that does in the same order.
#include "sim/program_run.h"

namespace varpulis::sim {

/// Unlike the real one it lets its caller wait in pause(), end() and remove(); a holding waits for these anyway.
class Runner final : public hosting::Runner {
 public:
  explicit Runner(const Premises& premises) : premises_(premises) {}

  [[nodiscard]] std::optional<hosting::Status> status(std::string_view id) const override;
  void start(hosting::Assignment program, Start how, Done<void> opened, Done<hosting::Recovery> started) override;
  void reload(hosting::Assignment program, Keep keep, Done<void> done) override;
  void pause(const std::string& id, std::function<void(std::vector<std::string> notes)> done) override;
  void end(const std::string& id, std::function<void()> done) override;
  void remove(const std::string& id, std::uint32_t number, Done<void> done) override;
  // transfers.cpp
  [[nodiscard]] Result<std::unique_ptr<hosting::StateExport>> export_state(
      const hosting::Assignment& program, hosting::StateExport::Purpose purpose) override;
  [[nodiscard]] Result<std::unique_ptr<hosting::StateImport>> import_state(
      hosting::Assignment program, hosting::StateImport::Purpose purpose) override;

  /// Null: it is not here.
  [[nodiscard]] std::shared_ptr<ProgramRun> find(std::string_view id) const;
  /// The disk has room again.
  void look_for_room();
  /// Ends all programs, and starts none any more. Waits.
  void close(bool saves);

 private:
  class Export;
  class Import;

  void end_now(const std::string& id);
  /// `number` 0: it has no entries.
  [[nodiscard]] Result<void> remove_now(const std::string& id, std::uint32_t number);

  const Premises premises_;
  std::map<std::string, std::shared_ptr<ProgramRun>, std::less<>> runs_;
  bool is_closed_ = false;
};

}  // namespace varpulis::sim
