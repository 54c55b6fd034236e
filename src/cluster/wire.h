#pragma once
// Values as the bytes that machines of a cluster exchange and store.
//
// Numbers have 7 bits in each byte, the lowest first. Texts and lists have their size in front. So has a struct, whose
// members follow in the order of its members(): a reader leaves those that it lacks as they are, and passes over those
// that it does not know. New members therefore go to the end, and machines of two releases understand each other.
#include <bit>
#include <concepts>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <tuple>

#include "base/result.h"
#include "base/secret.h"
#include "base/time.h"

namespace varpulis::cluster {

/// The first parameter of members(), by which those for the types of other namespaces are found. A class with private
/// members has to_wire() and from_wire() instead.
struct Wire {};

template <typename Given, typename Value>
concept A = std::same_as<std::remove_const_t<Given>, Value>;

/// A struct of a lower library can list its members itself.
template <typename Value>
auto members(Wire /*wire*/, Value& of) -> decltype(Value::wire_members(of)) {
  return Value::wire_members(of);
}

/// Of a call that gives nothing.
struct Nothing {};
auto members(Wire /*wire*/, A<Nothing> auto& /*of*/) { return std::tie(); }
auto members(Wire /*wire*/, A<EventTime> auto& of) { return std::tie(of.ns); }

class WireWriter {
 public:
  template <typename Value>
  void put(const Value& value) {
    if constexpr (std::is_enum_v<Value> || std::unsigned_integral<Value>) {
      put_number(static_cast<std::uint64_t>(value));
    } else if constexpr (std::signed_integral<Value>) {
      put_number(static_cast<std::uint64_t>(value) << 1U ^ (value < 0 ? UINT64_MAX : 0));
    } else if constexpr (std::same_as<Value, double>) {
      put_number(std::bit_cast<std::uint64_t>(value));
    } else if constexpr (std::same_as<Value, std::string>) {
      put_number(value.size());
      bytes_ += value;
    } else if constexpr (std::same_as<Value, Secret>) {
      put_number(value.reveal().size());
      bytes_ += value.reveal();
    } else if constexpr (requires { members(Wire(), value); }) {
      const std::size_t begin = begin_struct();
      std::apply([&](const auto&... each) { (put(each), ...); }, members(Wire(), value));
      end_struct(begin);
    } else if constexpr (requires { to_wire(Wire(), value); }) {
      put(to_wire(Wire(), value));
    } else if constexpr (requires { *value; }) {
      put(static_cast<bool>(value));
      if (value) put(*value);
    } else if constexpr (requires { value.first; }) {
      put(value.first);
      put(value.second);
    } else {
      put_number(value.size());
      for (const auto& each : value) put(each);
    }
  }
  [[nodiscard]] std::string take() { return std::move(bytes_); }

 private:
  void put_number(std::uint64_t number);
  [[nodiscard]] std::size_t begin_struct();
  void end_struct(std::size_t begin);

  std::string bytes_;
};

class WireReader {
 public:
  /// `bytes` outlive it.
  explicit WireReader(std::string_view bytes) : rest_(bytes) {}

  template <typename Value>
  void get(Value& value) {
    if constexpr (std::is_enum_v<Value> || std::unsigned_integral<Value>) {
      value = static_cast<Value>(get_number());
    } else if constexpr (std::signed_integral<Value>) {
      const std::uint64_t number = get_number();
      value = static_cast<Value>(number >> 1U ^ ((number & 1U) != 0 ? UINT64_MAX : 0));
    } else if constexpr (std::same_as<Value, double>) {
      value = std::bit_cast<double>(get_number());
    } else if constexpr (std::same_as<Value, std::string> || std::same_as<Value, Secret>) {
      value = Value(get_bytes(get_number()));
    } else if constexpr (requires { members(Wire(), value); }) {
      WireReader inner(get_struct());
      std::apply([&](auto&... each) { ((inner.rest_.empty() ? void() : inner.get(each)), ...); },
                 members(Wire(), value));
      is_damaged_ = is_damaged_ || inner.is_damaged_;
    } else if constexpr (requires { to_wire(Wire(), value); }) {
      auto form = got<decltype(to_wire(Wire(), value))>();
      is_damaged_ = is_damaged_ || !from_wire(Wire(), std::move(form), value);
    } else if constexpr (requires { value.use_count(); }) {
      using Element = std::remove_const_t<typename Value::element_type>;
      if (got<bool>()) value = std::make_shared<const Element>(got<Element>());
    } else if constexpr (requires { value.has_value(); }) {
      if (got<bool>()) get(value.emplace());
    } else if constexpr (requires { value.first; }) {
      get(value.first);
      get(value.second);
    } else {
      for (std::uint64_t left = get_number(); left > 0 && !is_damaged_; --left) get_element(value);
    }
  }
  [[nodiscard]] bool is_damaged() const { return is_damaged_; }

 private:
  template <typename Value>
  [[nodiscard]] Value got() {
    Value value{};
    get(value);
    return value;
  }
  template <typename List>
  void get_element(List& list) {
    if constexpr (requires { typename List::key_type; }) get(list[got<typename List::key_type>()]);
    else get(list.emplace_back());
  }
  [[nodiscard]] std::uint64_t get_number();
  [[nodiscard]] std::string_view get_bytes(std::uint64_t size);
  [[nodiscard]] std::string_view get_struct();

  std::string_view rest_;
  bool is_damaged_ = false;
};

template <typename Value>
[[nodiscard]] std::string wire_bytes(const Value& value) {
  WireWriter to;
  to.put(value);
  return to.take();
}

template <typename Value>
[[nodiscard]] Result<Value> wire_value(std::string_view bytes) {
  Value value{};
  WireReader from(bytes);
  from.get(value);
  if (from.is_damaged())
    return Error(ErrorCode::invalid_data,
                 "cannot decode a cluster message: the data is corrupt or truncated. Hint: check with `varpulis "
                 "cluster status` that all nodes run compatible releases");
  return value;
}

/// An Error on the wire.
struct Failure {
  ErrorCode code = ErrorCode::unavailable;
  std::string message = {};

  [[nodiscard]] static Failure of(const Error& error) { return {.code = error.code(), .message = error.message()}; }
  [[nodiscard]] Error error() const { return {code, message}; }
};
auto members(Wire /*wire*/, A<Failure> auto& of) { return std::tie(of.code, of.message); }

/// A Result on the wire.
template <typename Value>
struct Outcome {
  std::optional<Failure> failure = {};
  Value value = {};

  [[nodiscard]] static Outcome of(Result<Value> result) {
    return result ? Outcome{.value = std::move(*result)} : Outcome{.failure = Failure::of(result.error())};
  }
  [[nodiscard]] Result<Value> result() && { return failure ? Result<Value>(failure->error()) : std::move(value); }
  static auto wire_members(auto& of) { return std::tie(of.failure, of.value); }
};

}  // namespace varpulis::cluster
