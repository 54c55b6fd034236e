#include "cluster/worker/response_cache.h"

#include <gtest/gtest.h>

namespace varpulis::cluster {
namespace {

hosting::Taken cached_retry(ResponseCache& cache, const std::string& delivery) {
  return cache.response_for(delivery, {.results = {}, .repeated = 1});
}

TEST(ResponseCache, repeats_the_first_response_only_for_the_same_delivery) {
  ResponseCache cache;
  EXPECT_EQ(cache.response_for("1", {.results = "row"}).results, "row");
  EXPECT_EQ(cached_retry(cache, "1").results, "row");
  EXPECT_EQ(cached_retry(cache, "1").repeated, 0U);
  EXPECT_EQ(cached_retry(cache, "2").repeated, 1U);
  // The pipeline was restored, and has processed the request again.
  EXPECT_EQ(cache.response_for("1", {.results = "other"}).results, "other");
}

TEST(ResponseCache, evicts_the_oldest_responses_and_skips_large_ones) {
  ResponseCache cache(100'000);
  for (const char* delivery : {"1", "2", "3"})
    EXPECT_EQ(cache.response_for(delivery, {.results = std::string(40'000, 'x')}).results.size(), 40'000U);
  EXPECT_EQ(cache.response_for("4", {.results = std::string(60'000, 'x')}).results.size(), 60'000U);
  for (const char* delivery : {"2", "3"}) EXPECT_EQ(cached_retry(cache, delivery).repeated, 0U);
  for (const char* delivery : {"1", "4"}) EXPECT_EQ(cached_retry(cache, delivery).repeated, 1U);
}

}  // namespace
}  // namespace varpulis::cluster
