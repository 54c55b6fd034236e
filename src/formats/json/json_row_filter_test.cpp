#include "formats/json/json_row_filter.h"

#include <gtest/gtest.h>

#include "codec/padding.h"
#include "codec/testing/chance.h"
#include "data/text.h"
#include "formats/json/json_record.h"

namespace varpulis::codec {
namespace {

std::string filtered_json_members(testing::Chance& chance, bool may_nest) {
  std::string text = fmt::format(R"("pad":"{:128}")", "");
  for (std::size_t i = chance.below(10); i > 0; --i) {
    const std::string name = chance.of({"u", "u", "u", "n", "n", "a", "b", "seen", "Seen", "u_id", "timestamp"});
    std::string value = chance.of(
        {R"("root")", R"("r\u006fot")", R"("x")", R"("y")", R"("7")", "4", "5", "4.5", "null", "1e999", "[1]"});
    if (chance.one_in(40)) value = chance.of({R"({"$varpulis":"rounded","value":0.1})", "NaN", "tru"});
    if (name == "u" && !chance.one_in(8))
      value = fmt::format(R"({{"id":"x","{}":{}}})", chance.of({"id", "id", "z"}), value);
    text += fmt::format(R"(,"{}":{})", name, value);
    if (chance.one_in(15)) text += chance.of({R"(,"type":"T")", R"(,"event_type":"T")", R"(,"event_type":"Other")"});
    if (may_nest && chance.one_in(10)) text += R"(,"data":{)" + filtered_json_members(chance, false) + "}";
  }
  return text;
}

/// Records as a program sees them that begins with `u.id == "root" and n >= 5` and samples `seen`.
struct FilteredJson {
  std::string visible;
  std::size_t hidden = 0;  // other fields of rejected rows

  void add(const data::Map& row) {
    const data::Value *const user = row.find("u"), *const n = row.find("n");
    const bool is_nested = row.find("u_id") == nullptr && user != nullptr && user->kind() == data::Kind::map;
    const data::Value* const id = is_nested ? user->as_map().find("id") : nullptr;
    const bool is_other_user = id != nullptr && id->kind() == data::Kind::text && id->as_text() != "root";
    const bool is_rejected = is_other_user || (n != nullptr && n->is_number() && n->as_double() < 5);
    for (const auto& [name, value] : row.entries()) {
      if (name == "u" && is_other_user) visible += " other user";
      else if (is_rejected && (name == "a" || name == "b")) ++hidden;
      else data::append_debug(visible += " " + name, value);
    }
  }
};

FilteredJson read_filtered_json(std::uint64_t seed, bool fast_paths) {
  RowFilters filters;
  filters.first_filters["T"].other_fields.insert("seen");
  filters.first_filters["T"].alternatives.push_back(
      {{.bound = {"u", data::Value::text("root"), false, true, false}, .members = {"id"}, .shadowing_fields = {"u_id"}},
       {.bound = {"n", data::Value::integer(5), false, true, true}}});
  data::Projection projection;
  for (const char* name : {"u", "u_id", "n", "a", "b", "seen"}) projection.add_field("T", name);
  const DecodeOptions options{.event_type = "T", .fast_paths = fast_paths};
  Faults faults(Faults::Options{});
  JsonRecordDecoder decoder(options, faults);
  decoder.use_filters(&filters);
  testing::Chance chance(seed);
  FilteredJson out;
  for (std::uint64_t block = 0; block < 4; ++block) {
    data::EpochBuilder builder(projection);
    builder.resume(1000 * block, {});
    decoder.forget_types();
    if (block == 3) decoder.forget_history();
    for (std::size_t i = chance.below(40); i > 0; --i) {
      const auto line = std::make_shared<std::string>("{" + filtered_json_members(chance, true) + "}");
      const std::shared_ptr<const void> owner = line;
      const std::size_t size = line->size();
      pad(*line);
      if (!decoder.read(line->data(), line->data() + size, &owner, &builder)) out.visible += decoder.error();
      else builder.end_event(*decoder.type(), decoder.time().time.value_or(EventTime{}));
    }
    const data::Epoch epoch = builder.finish();
    for (const data::Rows& rows : epoch.types) {
      if (rows.empty()) continue;
      for (const std::string& name : rows.batch->schema->names()) out.visible += name;
      for (std::size_t i = 0; i < rows.size(); ++i) {
        out.visible += fmt::format("\n@{} #{}", rows.time(i).ns, rows.position(i));
        out.add(data::row_as_map(*rows.batch, rows.row(i)));
      }
    }
  }
  out.visible += fmt::format("\n{} {}", faults.counts.decimals_rounded, faults.counts.values_not_finite);
  return out;
}

TEST(JsonRowFilter, omits_only_what_the_program_cannot_see) {
  std::size_t omitted = 0;
  for (std::uint64_t seed = 0; seed < 100; ++seed) {
    const FilteredJson late = read_filtered_json(seed, true), full = read_filtered_json(seed, false);
    ASSERT_EQ(late.visible, full.visible) << seed;
    omitted += full.hidden - late.hidden;
  }
  EXPECT_GT(omitted, 100U);
}

}  // namespace
}  // namespace varpulis::codec
