#include "mqtt/reason.h"

namespace varpulis::mqtt {

std::string reason_text(std::uint8_t reason) {
  switch (reason) {
    case 0x80: return "unspecified error";
    case 0x81: return "malformed packet";
    case 0x82: return "protocol error";
    case 0x83: return "implementation-specific error";
    case 0x84: return "unsupported protocol version";
    case 0x85: return "invalid client ID";
    case 0x86: return "bad user name or password";
    case 0x87: return "not authorized";
    case 0x88: return "server unavailable";
    case 0x89: return "server busy";
    case 0x8a: return "this client is banned";
    case 0x8b: return "server shutting down";
    case 0x8c: return "unsupported authentication method";
    case 0x8d: return "keep-alive timeout";
    case 0x8e: return "session taken over by another client with the same client ID; use a unique `client_id`";
    case 0x8f: return "invalid topic filter";
    case 0x90: return "invalid topic name";
    case 0x91: return "the packet identifier is in use";
    case 0x92: return "the packet identifier is unknown";
    case 0x93: return "too many unacknowledged messages";
    case 0x94: return "invalid topic alias";
    case 0x95: return "the packet is too large";
    case 0x96: return "message rate too high";
    case 0x97: return "quota exceeded";
    case 0x98: return "disconnected by an administrator";
    case 0x99: return "invalid payload format";
    case 0x9a: return "retained messages not supported";
    case 0x9b: return "QoS not supported";
    case 0x9c: return "temporarily use another server";
    case 0x9d: return "the server has moved";
    case 0x9e: return "shared subscriptions not supported";
    case 0x9f: return "connection rate exceeded";
    case 0xa0: return "maximum connection time exceeded";
    case 0xa1: return "subscription identifiers not supported";
    case 0xa2: return "wildcard subscriptions not supported";
    default: return fmt::format("reason code {:#04x}", reason);
  }
}

std::uint8_t connect_reason(std::uint8_t return_code) {
  switch (return_code) {
    case 1: return 0x84;
    case 2: return 0x85;
    case 3: return 0x88;
    case 4: return 0x86;
    case 5: return 0x87;
    default: return return_code;
  }
}

}  // namespace varpulis::mqtt
