#pragma once
// The type of API keys, passwords, tokens and private keys in memory.
#include <string>
#include <string_view>
#include <vector>

namespace varpulis {

/// Overwrites the whole buffer of `text`, including its unused capacity, and leaves it empty.
void zeroize(std::string& text) noexcept;

/// Has no conversion, iterator or formatter, so it cannot reach a message by accident. Its bytes are overwritten when
/// it is destroyed or assigned.
class Secret {
 public:
  Secret() = default;
  explicit Secret(std::string_view text) : bytes_(text.begin(), text.end()) {}
  explicit Secret(const char* text) : Secret(std::string_view(text)) {}
  /// Zeroizes `text`.
  explicit Secret(std::string&& text) : Secret(std::string_view(text)) { zeroize(text); }
  Secret(const Secret& other) = default;
  Secret(Secret&& other) noexcept = default;
  Secret& operator=(Secret other) noexcept {
    bytes_.swap(other.bytes_);
    return *this;
  }
  ~Secret();

  /// For the code that sends, stores or hashes the secret. Valid until it changes; not null-terminated.
  [[nodiscard]] std::string_view reveal() const { return {bytes_.data(), bytes_.size()}; }
  [[nodiscard]] bool empty() const { return bytes_.empty(); }
  /// Takes a time that depends only on the length of `candidate`.
  [[nodiscard]] bool matches(std::string_view candidate) const;
  [[nodiscard]] bool operator==(const Secret& other) const { return matches(other.reveal()); }

 private:
  std::vector<char> bytes_;  // a string would leave short values behind when it is moved
};

}  // namespace varpulis
