#include "live/key_sampler.h"

#include <array>
#include <set>

#include <fmt/format.h>
#include <utility>

#include "data/compare.h"
#include "data/text.h"
#include "plan/event_keys.h"

namespace varpulis::live {
namespace {

std::string sampled_field(const sema::BoundSource& source) {
  for (const auto& [name, value] : source.parameters) {
    if (name == "partitioned_by") return data::display(value);
  }
  return {};
}

/// The input types, grouped by the streams that combine them.
std::vector<std::set<std::string>> related_input_types(const plan::Plan& plan) {
  std::vector<std::set<std::string>> groups;
  for (const plan::Stage& stage : plan.stages) {
    std::set<std::string> joined(stage.input_types.begin(), stage.input_types.end());
    std::erase_if(groups, [&](const std::set<std::string>& group) {
      if (std::ranges::none_of(stage.input_types, [&](const std::string& type) { return group.contains(type); }))
        return false;
      joined.insert(group.begin(), group.end());
      return true;
    });
    groups.push_back(std::move(joined));
  }
  return groups;
}

template <typename Hash>
void keep_smallest_hashes(const data::Rows& rows, const data::Column& key, std::vector<std::uint64_t>& hashes,
                          Hash hash_of) {
  const std::uint64_t of_empty = data::hash_text(std::string_view(""));
  // With few keys, nearly every row is in the sample. This spares them the search.
  std::array<std::uint64_t, 256> seen{};
  const bool is_complete = key.complete();
  for (std::size_t i = 0; i < rows.size(); ++i) {
    const std::uint32_t row = rows.row(i);
    if (!is_complete && key.is_absent(row)) continue;
    const std::uint64_t hash = hash_of(row);
    if ((hashes.size() == KeySampler::hashes_max && hash >= hashes.back()) || hash == of_empty) continue;
    if (std::exchange(seen[hash % seen.size()], hash) == hash) continue;
    const auto at = std::ranges::lower_bound(hashes, hash);
    if (at != hashes.end() && *at == hash) continue;
    hashes.insert(at, hash);
    if (hashes.size() > KeySampler::hashes_max) hashes.pop_back();
  }
}

}  // namespace

KeySampler::KeySampler(const plan::Plan& plan, std::int64_t now) : period_begin_(now) {
  const plan::EventKeys keys(plan);
  for (const std::set<std::string>& types : related_input_types(plan)) {
    KeySample sample;
    for (const std::string& type : types) {
      auto source = std::ranges::find(plan.sources, type, &sema::BoundSource::event);
      // Messages may name their own type, so a type without a `.from` can come from any source.
      const auto declares_key = [&](const sema::BoundSource& each) {
        return std::ranges::count(keys.fields(type), sampled_field(each)) > 0;
      };
      if (source == plan.sources.end()) source = std::ranges::find_if(plan.sources, declares_key);
      if (source == plan.sources.end()) continue;
      const std::string field = sampled_field(*source);
      fields_[type] = {.name = field, .sample = current_.size()};
      const std::string text = fmt::format("`partitioned_by: \"{}\"` for {} from {}", field, type, source->connector);
      if (sample.connector.empty()) sample = {.connector = source->connector, .declarations = text};
      else sample.declarations += " and " + text;
    }
    if (!sample.connector.empty()) current_.push_back(std::move(sample));
  }
  previous_ = current_;
}

void KeySampler::renew(std::int64_t now) {
  const std::int64_t periods = (now - period_begin_) / period;
  period_begin_ += periods * period;
  for (std::int64_t i = 0; i < std::min<std::int64_t>(periods, 2); ++i) {
    previous_.swap(current_);
    for (KeySample& sample : current_) sample.hashes.clear();
  }
}

void KeySampler::observe(const data::Epoch& epoch, std::int64_t now) {
  renew(now);
  for (const data::Rows& rows : epoch.types) {
    const auto field = rows.empty() ? fields_.end() : fields_.find(*rows.type);
    const data::Column* const key = field == fields_.end() ? nullptr : rows.batch->find(field->second.name);
    if (key == nullptr) continue;
    const auto keep = [&](auto hash_of) {
      keep_smallest_hashes(rows, *key, current_[field->second.sample].hashes, hash_of);
    };
    if (key->kind == data::ColumnKind::text) keep([key](std::size_t row) { return data::hash_text(key->texts[row]); });
    else if (key->kind == data::ColumnKind::number && key->numbers == data::Numbers::integers)
      keep([key](std::size_t row) { return data::hash_integer(key->as_integers()[row]); });
    else keep([key](std::size_t row) { return data::hash(key->value(row)); });
  }
}

std::vector<KeySample> KeySampler::samples(std::int64_t now) {
  renew(now);
  std::vector<KeySample> all = current_;
  for (std::size_t i = 0; i < all.size(); ++i) {
    all[i].hashes.clear();
    std::ranges::set_union(current_[i].hashes, previous_[i].hashes, std::back_inserter(all[i].hashes));
  }
  return all;
}

}  // namespace varpulis::live
