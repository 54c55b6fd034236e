#pragma once
// How people sign in at `varpulis server`, by its options.
#include <memory>
#include <string>
#include <vector>

#include "apps/varpulis/cli/command_table.h"
#include "apps/varpulis/cli/session.h"
#include "server/services.h"

namespace varpulis::app {

[[nodiscard]] std::vector<Option> sign_in_options();

/// Whether they let users sign in: then anonymous clients need not be served.
[[nodiscard]] bool lets_people_sign_in(const Invocation& invocation);

/// With the user `admin`, and the sessions open when the server ended. Errors: a secret or password that is too short,
/// a file that cannot be read.
[[nodiscard]] Result<std::unique_ptr<server::SignIn>> open_sign_in(const Invocation& invocation, Session& session, const server::Services& services, const tenancy::Chance& chance);

/// `address` is how browsers of this machine reach the server; empty: others do. Errors: a provider lacks a setting.
[[nodiscard]] Result<std::unique_ptr<server::SignInProviders>> open_providers(const Invocation& invocation, server::Services& services, const std::string& address,
                                                                              const tenancy::Chance& chance, net::Loop& loop);

/// For the greeting.
[[nodiscard]] std::string who_can_sign_in(const Invocation& invocation, const tenancy::Directory& directory);

}  // namespace varpulis::app
