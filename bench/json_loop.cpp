// What a program costs that does nothing but this: reads JSON Lines by simdjson, takes the events with a price above 50 and prints two fields of
// them as JSON Lines. bench/end_to_end.py runs it beside ours.
//
// It is compiled for the machine at hand: simdjson's On-Demand interface does not choose when running.
//
// usage: json_loop FILE [OBJECT] > OUTPUT, where OBJECT is the member that has the fields
#include <simdjson.h>

#include <charconv>
#include <cstdio>
#include <cstring>
#include <memory>
#include <string_view>

#include <fcntl.h>
#include <unistd.h>

namespace {

constexpr std::size_t input_bytes = 1U << 20U, output_bytes = 1U << 16U, line_bytes_max = 1024, text_bytes_max = 512;

int fail(const char* what) {
  std::fprintf(stderr, "json_loop: %s\n", what);
  return 1;
}

class Writer {
 public:
  [[nodiscard]] bool write(std::string_view symbol, double price) {
    if (symbol.size() > text_bytes_max || (used_ + line_bytes_max > output_bytes && !flush())) return false;
    put(R"({"symbol":")");
    put(symbol);
    put(R"(","price":)");
    used_ = static_cast<std::size_t>(std::to_chars(buffer_ + used_, buffer_ + output_bytes, price).ptr - buffer_);
    put("}\n");
    return true;
  }
  [[nodiscard]] bool flush() {
    for (std::size_t done = 0; done < used_;) {
      const ssize_t written = ::write(STDOUT_FILENO, buffer_ + done, used_ - done);
      if (written <= 0) return false;
      done += static_cast<std::size_t>(written);
    }
    used_ = 0;
    return true;
  }

 private:
  void put(std::string_view text) {
    std::memcpy(buffer_ + used_, text.data(), text.size());
    used_ += text.size();
  }
  char buffer_[output_bytes];
  std::size_t used_ = 0;
};

}  // namespace

int main(int count, char** arguments) {
  using namespace simdjson;
  const int input = count == 2 || count == 3 ? ::open(arguments[1], O_RDONLY | O_CLOEXEC) : -1;
  if (input < 0) return fail("usage: json_loop FILE [OBJECT] > OUTPUT");
  const std::string_view object = count == 3 ? arguments[2] : "";
  ondemand::parser parser;
  const auto writer = std::make_unique<Writer>();
  const auto bytes = std::make_unique<char[]>(input_bytes + SIMDJSON_PADDING);
  for (std::size_t kept = 0;;) {
    const ssize_t got = ::read(input, bytes.get() + kept, input_bytes - kept);
    if (got < 0) return fail("cannot read the file");
    if (got == 0) return kept == 0 && writer->flush() ? 0 : fail("the last line has no end, or the output no room");
    const std::string_view there(bytes.get(), kept + static_cast<std::size_t>(got));
    const std::size_t whole = there.rfind('\n') + 1;
    ondemand::document_stream events;
    if (parser.iterate_many(there.data(), whole, input_bytes).get(events) != SUCCESS) return fail("cannot parse");
    for (auto event : events) {
      std::string_view symbol;
      double price = 0;
      const auto take = [&](auto&& fields) {
        return fields["symbol"].get_string().get(symbol) == SUCCESS &&
               fields["price"].get_double().get(price) == SUCCESS;
      };
      if (!(object.empty() ? take(event) : take(event[object].get_object()))) return fail("no such event");
      if (price > 50 && !writer->write(symbol, price)) return fail("cannot write");
    }
    kept = there.size() - whole;
    std::memmove(bytes.get(), there.data() + whole, kept);
  }
}
