#pragma once
// What programs talk to: receivers of their rows, and a service whose answers change. The connector `other` leads there.
// The connector `partitioned_log` reads log().
#include <set>

#include "catalog/catalog.h"
#include "sim/log_source.h"
#include "sim/process.h"

namespace varpulis::sim {

/// Of the rows of one program.
struct Receiver {
  /// A table tells a new connection how many rows it has, and refuses older generations. Others take all, as a
  /// webhook does, and only the id of a row tells that it has come before.
  bool is_table = true;
  bool is_down = false;
  bool rejects_rows = false;  // those for which is_rejected() holds
  std::uint64_t generation = 0;
  std::uint64_t next_row = 0;          // of a table: the number after its last row, which counts rejected ones too
  std::vector<std::string> rows = {};  // each id once
  std::map<std::string, std::string> rows_by_id = {};  // that any sink has had
};

/// One at a time: the functions of a connector type get no context, so they find it in a variable.
class OtherSides {
 public:
  explicit OtherSides(World& world);
  ~OtherSides();
  OtherSides(const OtherSides&) = delete;
  OtherSides& operator=(const OtherSides&) = delete;

  static void add_connector(catalog::Catalog& catalog);

  [[nodiscard]] World& world() const { return world_; }
  [[nodiscard]] PartitionedLog& log() { return log_; }
  /// As in catalog::SinkHost.
  [[nodiscard]] Receiver& receiver_of(const std::string& identity) { return receivers_[identity]; }
  /// The field `weight` for an event: 1, 2 or 3.
  [[nodiscard]] std::int64_t answer(std::int64_t event);
  [[nodiscard]] bool has_answered(std::int64_t event, std::int64_t weight) const {
    return answers_.contains({event, weight});
  }

 private:
  World& world_;
  PartitionedLog log_;
  std::map<std::string, Receiver> receivers_;
  std::set<std::pair<std::int64_t, std::int64_t>> answers_;
};

}  // namespace varpulis::sim
