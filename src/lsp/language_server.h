#pragma once
// The language server: messages of the Language Server Protocol in, answers out. No transport in it.
#include <functional>
#include <string>

#include "lsp/json.h"
#include "lsp/workspace.h"

namespace varpulis::lsp {

class LanguageServer {
 public:
  using Send = std::function<void(const Json& message)>;

  /// `version` is that of the program.
  LanguageServer(Host host, std::string version, Send send) : host_(std::move(host)), workspace_(host_), version_(std::move(version)), send_(std::move(send)) {}

  /// One message, whatever it is. Requests are answered before it returns.
  void take(std::string_view message);
  /// Tells what is wrong with the texts that have changed. Called when no message waits, so that fast typing is looked at once.
  void tell_findings();
  /// After `exit`: the exit code of the process.
  [[nodiscard]] std::optional<int> ended() const { return ended_; }

 private:
  struct Method;
  [[nodiscard]] static const std::vector<Method>& methods();
  [[nodiscard]] Json initialize(const Json& parameters);
  void change(const Json& parameters);
  /// Closes a document that was opened or changed beyond the limits of the host.
  void keep_limits(const std::string& uri);
  [[nodiscard]] Result<Json> execute(const Json& parameters);
  [[nodiscard]] Result<Json> show_test_findings(const std::string& uri, const std::string& option);
  void answer(const Json& id, Result<Json> result);
  void refuse(const Json& id, int code, std::string_view message);

  Host host_;
  Workspace workspace_;
  std::string version_;
  Send send_;
  std::string root_;  // the folder that the editor has open; empty: none
  bool has_shut_down_ = false;
  bool may_refresh_hints_ = false;  // the editor asks for them anew when it is told to
  std::optional<int> ended_;
};

}  // namespace varpulis::lsp
