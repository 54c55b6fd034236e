#include "sim/other_sides.h"

#include "base/assert.h"
#include "catalog/sink.h"
#include "data/text.h"
#include "sim/programs.h"

namespace varpulis::sim {
namespace {

OtherSides* current_sides = nullptr;

/// The id of a row is `<series>:<number>`. A run that does not go back begins where the table ends, or a new series.
class NumberingSink final : public catalog::Sink {
 public:
  explicit NumberingSink(const catalog::SinkHost& host)
      : world_(current_sides->world()),
        process_(world_.timeline().running_process()),
        receiver_(current_sides->receiver_of(host.identity)),
        generation_(host.generation),
        series_(receiver_.is_table ? 0 : world_.below(1'000'000'000)),
        next_(receiver_.is_table ? receiver_.next_row : 0) {}

  void encode(const data::Rows& rows, std::size_t begin, std::size_t count, std::string& lines) override {
    for (std::size_t i = begin; i < begin + count; ++i)
      lines += data::display(data::Value::map(data::row_as_map(*rows.batch, rows.row(i)))) + '\n';
  }
  Result<catalog::SinkAnswer> write(const catalog::SinkRecords& records) override {
    if (process_.touch(Edge::sink)) process_.pause(world_.about(ns_per_ms / 10, 2 * ns_per_ms));
    if (process_.is_dead()) return Error(ErrorCode::io, "the process has died");
    if (receiver_.is_down)
      return catalog::SinkAnswer{.outcome = catalog::SinkAnswer::Outcome::try_again, .cause = "it is down"};
    if (receiver_.is_table) VARPULIS_CHECK(begin_transaction());
    const std::uint64_t before = taken_;
    for (std::string_view rest = records.lines; !rest.empty(); rest.remove_prefix(rest.find('\n') + 1)) {
      if (awaits_confirmation_) {
        return catalog::SinkAnswer{.outcome = catalog::SinkAnswer::Outcome::try_again,
                                   .taken = taken_ - before,
                                   .cause = "a rejection is not durable yet"};
      }
      add(std::string(rest.substr(0, rest.find('\n'))));
    }
    return catalog::SinkAnswer{};
  }
  std::vector<catalog::Refusal> take_refusals() override { return std::exchange(refusals_, {}); }
  void confirm_refusals() override { awaits_confirmation_ = false; }
  Result<std::uint64_t> make_durable() override { return taken_; }
  [[nodiscard]] bool delivers_later() const override { return true; }
  Result<std::string> place() override { return fmt::format("{}:{}", series_, next_); }
  Result<void> go_back(std::string_view place) override {
    series_ = std::stoull(std::string(place));
    next_ = std::stoull(std::string(place.substr(place.find(':') + 1)));
    return {};
  }

 private:
  [[nodiscard]] Result<void> begin_transaction() {
    if (generation_ < receiver_.generation && !world_.lacks(Rule::sinks_fence_output)) {
      world_.count("writes fenced by a table");
      return Error(ErrorCode::unavailable, "a newer generation writes to the table");
    }
    receiver_.generation = generation_;
    if (!found_) found_ = receiver_.next_row;
    return {};
  }

  void add(const std::string& row) {
    const std::string id = *place();
    world_.trace(process_.machine(), "row {} {}", id, row);
    const bool is_skipped = receiver_.is_table && next_ < *found_;
    if (!receiver_.rejects_rows || !is_rejected(row)) {
      accept(id, row, is_skipped);
    } else if (!is_skipped) {
      refusals_.push_back({.record = row, .cause = "the total is even"});
      awaits_confirmation_ = true;
    }
    ++next_;
    ++taken_;
  }

  void accept(const std::string& id, const std::string& row, bool is_skipped) {
    const auto [first, is_new] = receiver_.rows_by_id.emplace(id, row);
    if (first->second != row)
      world_.violate(fmt::format("an output id has two contents: {} is {} and {}", id, first->second, row));
    if (!is_new) world_.count("rows made again");
    if (receiver_.is_table ? is_skipped : !is_new) return;
    receiver_.rows.push_back(row);
    receiver_.next_row = std::max(receiver_.next_row, next_ + 1);
  }

  World& world_;
  Process& process_;
  Receiver& receiver_;
  const std::uint64_t generation_;
  std::uint64_t series_, next_, taken_ = 0;
  std::optional<std::uint64_t> found_;  // Receiver::next_row, at the first transaction
  std::vector<catalog::Refusal> refusals_;
  bool awaits_confirmation_ = false;
};

class ChangingService final : public catalog::LookupSource {
 public:
  std::vector<catalog::LookupAnswer> request(std::span<const data::Value> keys, std::uint64_t /*timeout*/) override {
    World& world = current_sides->world();
    Process& process = world.timeline().running_process();
    if (process.touch(Edge::lookup)) process.pause(world.about(ns_per_ms / 10, 4 * ns_per_ms));
    std::vector<catalog::LookupAnswer> answers(keys.size());
    for (std::size_t i = 0; i < keys.size(); ++i) {
      answers[i].outcome = catalog::LookupAnswer::Outcome::found;
      answers[i].fields.set("weight", data::Value::integer(current_sides->answer(std::stoll(data::display(keys[i])))));
    }
    return answers;
  }
};

constexpr catalog::SinkSupport numbering = {
    .target = [](const catalog::ConnectorSettings&) { return std::string("receiver"); },
    .open = [](const catalog::ConnectorSettings&,
               const catalog::SinkHost& host) -> Result<std::unique_ptr<catalog::Sink>> {
      return std::unique_ptr<catalog::Sink>(std::make_unique<NumberingSink>(host));
    },
    .batch_bytes = 0,
    .delivery = [](const catalog::ConnectorSettings&) { return catalog::Delivery::can_go_back; }};
constexpr catalog::LookupSupport changing = {
    .check = [](const catalog::ConnectorSettings&) { return Result<void>(); },
    .load = [] { return Result<void>(); },
    .open = [](const catalog::ConnectorSettings&, const catalog::PermissionsPtr&)
        -> std::unique_ptr<catalog::LookupSource> { return std::make_unique<ChangingService>(); },
    .package = "none"};
constexpr catalog::SourceSupport log_reading = {
    .open = [](const std::vector<catalog::ConnectorSettings>& settings,
               const catalog::SourceHost&) -> Result<std::unique_ptr<catalog::Source>> {
      return open_log_source(current_sides->world(), current_sides->log(), settings.front());
    },
    .matches = nullptr,
    .recurrence = [](const catalog::ConnectorSettings&) { return catalog::Recurrence::from_every_place; }};

}  // namespace

OtherSides::OtherSides(World& world) : world_(world) {
  VARPULIS_ASSERT(current_sides == nullptr);
  current_sides = this;
}

OtherSides::~OtherSides() { current_sides = nullptr; }

void OtherSides::add_connector(catalog::Catalog& catalog) {
  catalog::ConnectorDescriptor both{.name = "other", .summary = "Simulated.", .example = "connector O = other()"};
  both.sinks = &numbering;
  both.lookups = &changing;
  catalog.add(std::move(both));
  catalog.add(catalog::ConnectorDescriptor{.name = "partitioned_log",
                                           .summary = "Simulated.",
                                           .example = "connector L = partitioned_log()",
                                           .sources = &log_reading});
}

std::int64_t OtherSides::answer(std::int64_t event) {
  const auto weight = static_cast<std::int64_t>(1 + world_.below(3));
  answers_.emplace(event, weight);
  return weight;
}

}  // namespace varpulis::sim
