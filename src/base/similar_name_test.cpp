#include "base/similar_name.h"

#include <gtest/gtest.h>

namespace varpulis {
namespace {

TEST(similar_name, finds_the_field_that_a_name_begins) {
  EXPECT_EQ(field_meant("Temperatur", {"Temperaturfühler", "Temperatur (°C)", "Zeit"}), "Temperatur (°C)");
  EXPECT_EQ(field_meant("temp", {"temperature_max", "temperature"}), "temperature");
  EXPECT_EQ(field_meant("value", {"values", "VALUE"}), "VALUE");
  EXPECT_EQ(field_meant("U", {"Umsatz", "U [V]"}), "U [V]");
  EXPECT_EQ(field_meant("amuont", {"amount"}), "amount");
}

TEST(similar_name, takes_no_other_field_for_it) {
  EXPECT_EQ(field_meant("id", {"idle"}), std::nullopt);
  EXPECT_EQ(field_meant("temp1", {"temp2", "temp"}), std::nullopt);
  EXPECT_EQ(field_meant("price", {"price", "size"}), std::nullopt);
  EXPECT_EQ(field_meant("price", {}), std::nullopt);
}

TEST(similar_name, finds_words_that_are_spelt_out_or_cut_short) {
  const std::vector<std::string> words{"sqrt", "sort", "max", "avg", "lower", "partition_by", "sum"};
  EXPECT_EQ(other_spelling("square_root", words), "sqrt");
  EXPECT_EQ(other_spelling("MAXIMUM", words), "max");
  EXPECT_EQ(other_spelling("averaged", words), "avg");
  EXPECT_EQ(other_spelling("toLowerCase", words), "lower");
  EXPECT_EQ(other_spelling("part", words), "partition_by");
  EXPECT_EQ(other_spelling("score_transaction", words), std::nullopt);
  EXPECT_EQ(other_spelling("su", words), std::nullopt);
}

}  // namespace
}  // namespace varpulis
