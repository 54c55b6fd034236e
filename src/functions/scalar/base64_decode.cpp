#include "base/base64.h"
#include "codec/utf8.h"
#include "functions/vocabulary.h"

namespace varpulis::functions {
namespace {

Value call_base64_decode(Arguments arguments, const CallContext&) {
  if (arguments[0].kind() != Kind::text) return {};
  std::string digits(arguments[0].as_text());
  std::erase_if(digits, [](char c) { return c == '\r' || c == '\n'; });
  std::optional<std::string> bytes = from_base64(digits);
  if (!bytes) bytes = from_base64(digits, {.alphabet = Base64Form::Alphabet::url});
  return bytes && codec::is_utf8(*bytes) ? Value::text(*bytes) : Value();
}

}  // namespace

FunctionDescriptor base64_decode_function() {
  return {
      .name = "base64_decode",
      .parameters = {{.name = "text", .summary = "Base64, such as a bytes field of Avro or Protobuf."}},
      .result = "string",
      .summary = "Decodes Base64 to a string.",
      .details =
          "Accepts the standard and the URL alphabet, with or without padding and line breaks. No value if the text is "
          "not Base64, or if the bytes are not UTF-8.",
      .example = R"(base64_decode("YW5uYQ=="))",
      .example_result = "anna",
      .category = "conversion",
      .call = &call_base64_decode,
  };
}

}  // namespace varpulis::functions
