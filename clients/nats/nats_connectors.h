#pragma once
// The connectors of the part for NATS.
#include "clients/connector.h"

namespace varpulis::clients {

extern const varpulis_connector nats_subject_connector;  // subjects alone, which NATS does not store
extern const varpulis_connector nats_stream_connector;   // JetStream

/// As varpulis_connector::reach, for both.
varpulis_result reach_nats(const varpulis_settings* settings, const varpulis_host* host, varpulis_take_text take, void* to);

/// The subject that rows go to.
[[nodiscard]] std::string subject_of_rows(const Settings& settings, const Host& host);
/// Why messages cannot be sent under this subject; empty: they can.
[[nodiscard]] std::string refusal_of_subject(std::string_view subject);

}  // namespace varpulis::clients
