#include "formats/windows/evtx/evtx_template_cache.h"

#include <algorithm>

namespace varpulis::formats::windows {
namespace {

// Definitions can overlap and share long names, so the size of a chunk does not limit what they expand to.
constexpr std::size_t evtx_template_bytes_max = 1U << 20U, evtx_chunk_templates_bytes_max = 4U << 20U,
                      evtx_cached_bytes_max = 2U << 20U, evtx_token_bytes = 32;

}  // namespace

void EvtxTemplateCache::begin_chunk(std::string_view chunk) {
  chunk_ = chunk;
  chunk_bytes_ = 0;
  by_place_.clear();
  if (cached_bytes_ <= evtx_cached_bytes_max) return;
  by_content_.clear();
  cached_bytes_ = 0;
}

const EvtxTemplate* EvtxTemplateCache::of_definition(std::string_view definition) {
  const auto [entry, is_new] = by_place_.try_emplace(definition.data(), nullptr);
  if (is_new && tokenize(definition)) entry->second = of_tokens();
  return entry->second;
}

const EvtxTemplate* EvtxTemplateCache::of_element(std::string_view element, std::vector<EvtxValue>& values) {
  using Kind = EvtxToken::Kind;
  if (!tokenize(element)) return nullptr;
  std::uint16_t slot = 0;
  for (EvtxToken& token : tokens_) {
    if (token.kind == Kind::substitution || token.kind == Kind::optional_substitution) return nullptr;
    if (token.kind != Kind::text) continue;
    values.push_back({.type = EvtxType::string, .bytes = token.text});
    token = {.kind = Kind::substitution, .slot = slot++, .text = {}};
  }
  return of_tokens();
}

bool EvtxTemplateCache::tokenize(std::string_view fragment) {
  if (chunk_bytes_ > evtx_chunk_templates_bytes_max) return false;
  tokens_.clear();
  const bool is_valid = read_evtx_tokens(chunk_, fragment, tokens_);
  template_bytes_ = 0;
  for (const EvtxToken& token : tokens_) template_bytes_ += evtx_token_bytes + token.text.size();
  chunk_bytes_ += std::min(template_bytes_, evtx_template_bytes_max);
  return is_valid && template_bytes_ <= evtx_template_bytes_max;
}

const EvtxTemplate* EvtxTemplateCache::of_tokens() {
  key_.resize(template_bytes_);
  char* out = key_.data();
  for (const EvtxToken& token : tokens_) {
    const auto number = static_cast<std::uint16_t>(token.text.empty() ? token.slot : token.text.size());
    *out++ = static_cast<char>(token.kind);
    std::memcpy(out, &number, sizeof number);
    out = std::ranges::copy(token.text, out + sizeof number).out;
  }
  key_.resize(static_cast<std::size_t>(out - key_.data()));
  const auto [entry, is_new] = by_content_.try_emplace(key_);
  if (is_new) {
    entry->second = compile_evtx_template(tokens_);
    cached_bytes_ += template_bytes_;
  }
  return entry->second ? &*entry->second : nullptr;
}

}  // namespace varpulis::formats::windows
