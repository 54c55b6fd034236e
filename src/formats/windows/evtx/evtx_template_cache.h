#pragma once
#include <unordered_map>

#include "formats/windows/evtx/evtx_template.h"
#include "formats/windows/evtx/evtx_value.h"

namespace varpulis::formats::windows {

/// Each chunk defines its templates again. They are recognized by their tokens, not by their GUID, so a damaged or
/// forged chunk cannot change the events of another.
class EvtxTemplateCache {
 public:
  /// Invalidates all templates that were returned. `chunk` stays valid until the next call.
  void begin_chunk(std::string_view chunk);
  /// The template that this part of the chunk defines. Null: it is malformed, or exceeds a limit.
  [[nodiscard]] const EvtxTemplate* of_definition(std::string_view definition);
  /// The same for an element without a template. Its texts are appended to `values`, so that all elements of one
  /// structure share a template.
  [[nodiscard]] const EvtxTemplate* of_element(std::string_view element, std::vector<EvtxValue>& values);

 private:
  [[nodiscard]] bool tokenize(std::string_view fragment);
  [[nodiscard]] const EvtxTemplate* of_tokens();

  std::string_view chunk_;
  std::unordered_map<const char*, const EvtxTemplate*> by_place_;  // in the current chunk
  std::unordered_map<std::string, std::optional<EvtxTemplate>> by_content_;
  std::vector<EvtxToken> tokens_;
  std::string key_;
  std::size_t template_bytes_ = 0, chunk_bytes_ = 0, cached_bytes_ = 0;  // estimated sizes when compiled
};

}  // namespace varpulis::formats::windows
