// Lines that nearly are like the ones before them: whether they are taken for alike or not, they give the same events, and the same bad records.
#include "base/assert.h"
#include "formats/testing/told_of.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* bytes, std::size_t size) {
  using namespace varpulis::codec;
  static constexpr const char* usual_lines[] = {
      "{\"event_type\": \"Tick\", \"timestamp\": 1700000000000, \"symbol\": \"IBM\", \"price\": 139.250625, \"a\": "
      "[1], \"note\": null}\n",
      "{\"event_type\": \"Tick\", \"timestamp\": 1700000000000, \"data\": {\"symbol\": \"IBM\", \"price\": 139.25}, "
      "\"a\": 1}\n",
      R"({"event_type":"Tick","user":{"name":"a\"b","geo":{"x":-1.5e3},"tags":[{"k":null},[]]},"price":139.25,)"
      R"("note":"\u00e9","a":{"b":true},"data":1,"timestamp":1700000000000})"
      "\n",
      R"({"event_type":"Tick","timestamp":{"$varpulis":"time","value":"2026-03-02"},)"
      R"("price":{"$varpulis":"rounded","value":1.5},"a":[{"$varpulis":"bytes","value":"WzFd"}],)"
      R"("user":{"$varpulis":1e19,"value":"10000000000000000001"}})"
      "\n",
      "@120ms Tick { symbol: \"IBM\", price: 139.25, a: true, note: null }\n"};
  const std::string usual = usual_lines[size % std::size(usual_lines)];
  std::string text;
  for (int i = 0; i < 12; ++i) text += usual;
  // Each pair of bytes changes one of the line; a place beyond it begins the next line.
  std::string line = usual;
  for (std::size_t i = 0; i + 1 < size; i += 2) {
    if (bytes[i] < line.size()) line[bytes[i]] = static_cast<char>(bytes[i + 1]);
    else text += std::exchange(line, usual);
  }
  text += line + usual;
  VARPULIS_ASSERT(testing::difference_of_ways(text, {}, 7, true).empty());
  VARPULIS_ASSERT(testing::difference_of_ways(text, {}, 7, false).empty());
  return 0;
}
