#pragma once
// What the directory of a coordinator has beside the records of a server.
#include <cstdint>
#include <string>
#include <string_view>

namespace varpulis::tenancy {

/// A worker that has registered.
struct Machine {
  std::string id;
  std::int64_t created_at = 0;
  std::string address = {};
  std::string disk = {};  // drawn when its state folder was made
  std::string release = {};
  std::string labels = {};  // `zone=a,gpu=yes`
  std::uint64_t cores = 1, programs_max = 0;
  bool is_draining = false;

  bool operator==(const Machine&) const = default;
};

/// Where a program runs. It outlives the program and its tenant, until their state is removed.
struct Placement {
  std::string id;  // placement_id(); also the name of the state in the storage
  std::int64_t created_at = 0;
  std::string program, owner;  // ids; the owner is a tenant
  std::uint64_t turn = 0;      // counts placements, for round robin
  bool is_replicated = false;  // its state survives its machine
  bool has_files = false;      // on its machine, which it never leaves
  std::string affinity = {};   // the id of a machine, or a label; empty: any will do
  std::string machine = {};    // empty: it waits for one
  /// Raised with each start, here or elsewhere. The journal and sinks with numbers refuse a lower one than they have seen.
  std::uint64_t generation = 0;
  std::uint32_t number = 0;  // of its state in the journal of that machine; never that of another state
  std::string target = {};   // to which it moves; empty: it stays
  std::uint32_t target_number = 0;
  std::uint32_t journal_stream = 0;  // the JetStream stream with its owner record and entries; fixed once replicated

  /// True for a shuffle task, which stores nothing and therefore has the program number 0.
  [[nodiscard]] bool is_stateless() const { return id.ends_with("-0") && id.find('#') != std::string::npos; }
  /// Whether another machine can take over without the present one.
  [[nodiscard]] bool can_fail_over() const { return is_replicated || is_stateless(); }
  bool operator==(const Placement&) const = default;
};
/// Of a Program: its id may be given again, its number is not.
[[nodiscard]] inline std::string placement_id(const std::string& program, std::uint32_t number) {
  return program + "-" + std::to_string(number);
}

/// Programs that were deployed together, and get events by one address.
struct Group {
  std::string id, tenant, name;
  std::int64_t created_at = 0;
  std::string layout;  // JSON: its pipelines, what became of each, and its routes

  bool operator==(const Group&) const = default;
};

/// A declaration that the programs of a tenant's groups may use without writing it.
struct Connector {
  std::string id;  // named_id()
  std::string tenant, name;
  std::int64_t created_at = 0;
  std::string type;
  std::string parameters;  // a JSON object of texts, without secrets
  std::string description = {};

  bool operator==(const Connector&) const = default;
};

/// A file for `.score` that the coordinator keeps, and workers fetch.
struct Model {
  std::string id;  // named_id()
  std::string tenant, name;
  std::int64_t created_at = 0, uploaded_at = 0;
  std::string format;
  std::string inputs, outputs;  // JSON lists
  std::string description = {};
  std::uint64_t size = 0;
  std::string hash = {};  // of its bytes; empty: there are none

  /// As programs name it.
  [[nodiscard]] std::string file() const { return "models/" + name + ".onnx"; }
  bool operator==(const Model&) const = default;
};

/// Of a record whose name is unique within its tenant.
[[nodiscard]] inline std::string named_id(std::string_view tenant, std::string_view name) {
  return std::string(tenant).append("/").append(name);
}

}  // namespace varpulis::tenancy
