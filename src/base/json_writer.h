#pragma once
// The JSON writer. It appends to one buffer in call order and escapes every name and string. Only result rows bypass it,
// for speed (formats/json/json_writer.cpp).
#include <concepts>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

namespace varpulis {

/// Released outputs use both: `{"a": 1, "b": 2}` and `{"a":1,"b":2}`.
enum class JsonStyle : bool { spaced, compact };

/// The common part of objects and lists. A value is a string, bool, number, object, list, nullptr, or an optional of
/// these. Empty optionals and non-finite numbers are written as null.
class JsonContainer {
 public:
  [[nodiscard]] bool empty() const { return text_.size() == 1; }
  [[nodiscard]] std::string text() const { return text_ + (text_.front() == '{' ? '}' : ']'); }

 protected:
  JsonContainer(char bracket, JsonStyle style) : text_(1, bracket), style_(style) {}

  void begin_element();
  void begin_member(std::string_view name);
  void write_json(std::string_view json) { text_ += json; }
  void write(std::string_view string);
  void write(const char* string) { write(std::string_view(string)); }
  void write(double number);
  void write(std::nullptr_t /*null*/) { text_ += "null"; }
  void write(const JsonContainer& nested) { text_ += nested.text(); }
  template <std::integral T>
  void write(T value) {
    if constexpr (std::same_as<T, bool>) text_ += value ? "true" : "false";
    else text_ += std::to_string(value);
  }
  template <typename T>
  void write(const std::optional<T>& value) {
    if (value) write(*value);
    else write(nullptr);
  }

 private:
  std::string text_;
  JsonStyle style_;
};

class JsonObject : public JsonContainer {
 public:
  JsonObject() : JsonObject(JsonStyle::spaced) {}
  explicit JsonObject(JsonStyle style) : JsonContainer('{', style) {}

  JsonObject& set(std::string_view name, const auto& value) {
    begin_member(name);
    write(value);
    return *this;
  }
  /// `json` must be valid JSON.
  JsonObject& set_json(std::string_view name, std::string_view json);
};

class JsonList : public JsonContainer {
 public:
  JsonList() : JsonList(JsonStyle::spaced) {}
  explicit JsonList(JsonStyle style) : JsonContainer('[', style) {}

  template <typename Convert = std::identity>
  [[nodiscard]] static JsonList of(const auto& elements, const Convert& convert = {}) {
    JsonList list;
    for (const auto& element : elements) list.add(std::invoke(convert, element));
    return list;
  }
  JsonList& add(const auto& value) {
    begin_element();
    write(value);
    return *this;
  }
  /// `json` must be valid JSON.
  JsonList& add_json(std::string_view json);
};

}  // namespace varpulis
