#pragma once
#include <functional>
#include <memory>
#include <vector>

#include "catalog/catalog.h"
#include "letters/replay.h"
#include "plan/plan.h"

namespace varpulis::letters {

/// Sends rows that a connector had refused to where they were to go, over connections of its own. One thread.
class Sender {
 public:
  /// `pause` waits a moment; false: stop waiting. `catalog` outlives the sender.
  Sender(std::shared_ptr<const plan::Plan> plan, const catalog::Catalog& catalog, catalog::SinkHost host, std::function<bool()> pause);
  ~Sender();
  Sender(const Sender&) = delete;
  Sender& operator=(const Sender&) = delete;

  /// Waits until the other side has answered for each of them. Letters that are no refused rows are not sent.
  [[nodiscard]] std::vector<Fate> send(const std::vector<Letter>& letters);

 private:
  struct Way;
  [[nodiscard]] Result<Way*> way_of(const Letter& letter);
  void send(Way& way, const std::vector<Letter>& letters, const std::vector<std::size_t>& chosen, std::vector<Fate>& fates);

  std::shared_ptr<const plan::Plan> plan_;
  const catalog::Catalog& catalog_;
  catalog::SinkHost host_;
  std::function<bool()> pause_;
  std::vector<std::unique_ptr<Way>> ways_;
};

}  // namespace varpulis::letters
