#include "tenancy/testing/samples.h"

#include <cstdlib>
#include <filesystem>

#include "journal/testing/memory_disk.h"

namespace varpulis::tenancy::testing {

Chance chance_of(std::uint64_t seed) {
  return [random = journal::testing::Random(seed)](std::span<std::uint8_t> bytes) mutable {
    for (std::uint8_t& byte : bytes) byte = static_cast<std::uint8_t>(random.next());
  };
}

Folder::Folder() : path_((std::filesystem::temp_directory_path() / "varpulis_tenancy_XXXXXX").string()) {
  EXPECT_NE(::mkdtemp(path_.data()), nullptr);
}

Folder::~Folder() {
  std::error_code error;
  std::filesystem::remove_all(path_, error);
}

std::vector<Command> one_of_each_kind() {
  const Quota quota{.programs_max = 1, .events_per_second_max = 2, .streams_max = 3, .events_per_month_max = UINT64_MAX};
  const Tenant tenant{.id = "plant", .name = "Plant \"7\"", .tier = "pro", .quota = quota, .state = Tenant::State::trial, .created_at = 5, .trial_ends_at = 6};
  const Key key{.id = "key", .tenant = "plant", .name = "Gate", .prefix = "vpl_01234567", .rights = {5}, .created_at = 7, .expires_at = 8, .revoked_at = 9};
  const Program program{.id = "program", .tenant = "plant", .name = "Heat", .source = "stream A = B\n", .created_at = -10, .changed_at = 11, .number = 12,
                        .is_stopped = true, .reason = "Zürich"};
  const User user{.id = "user", .tenant = "plant", .name = "ada", .email = "ada@example.org", .password_hash = "$argon2id$", .role = User::Role::admin,
                  .created_at = 13, .is_disabled = true};
  const std::string hash = hash_of("secret");
  const Move move{.id = "move",
                  .tenant = "plant",
                  .created_at = 19,
                  .generation = 20,
                  .state = Move::State::arrived,
                  .target = "https://second:9000",
                  .ticket = "ticket",
                  .is_trusted = true,
                  .program = program};
  return {AddTenant{.tenant = tenant, .key = key, .key_hash = hash},
          ChangeTenant{.id = "plant",
                       .name = "P",
                       .tier = "free",
                       .quota = quota,
                       .state = Tenant::State::revoked,
                       .trial_ends_at = 14},
          RemoveTenant{"plant"},
          AddKey{.key = key, .hash = hash},
          RevokeKey{.id = "key", .revoked_at = 15},
          AddProgram{program},
          ChangeProgram{.id = "program",
                        .changed_at = 16,
                        .name = "Cold",
                        .source = "stream C = D",
                        .is_stopped = false,
                        .reason = ""},
          RemoveProgram{"program"},
          AddUser{user},
          ChangeUser{.id = "user",
                     .name = "eva",
                     .email = "",
                     .password_hash = "x",
                     .role = User::Role::viewer,
                     .is_disabled = false},
          RemoveUser{"user"},
          AddUsage{{{.tenant = "plant", .month = 674, .events = 17}, {.tenant = "other", .month = -1, .events = 18}}},
          AddDeparture{move},
          AddArrival{.move = move,
                     .versions = {{.program = "program", .number = 21, .source = "stream E = F", .created_at = 22}}},
          ChangeMove{.id = "move", .from = Move::State::moved, .to = Move::State::confirmed},
          RemoveMove{.id = "move", .from = Move::State::released},
          AddAccount{{.tenant = tenant,
                      .keys = {{key, hash}},
                      .users = {user},
                      .usage = {{.tenant = "plant", .month = 674, .events = 23}}}},
          Put<Machine>{.record = {.id = "w1",
                                  .created_at = 24,
                                  .address = "http://w1:9000",
                                  .disk = "d",
                                  .release = "0.2.0",
                                  .labels = "zone=a",
                                  .cores = 25,
                                  .programs_max = 26,
                                  .is_draining = true},
                       .must_be_new = true},
          Remove<Machine>{"w1"},
          DrainMachine{.id = "w1"},
          AddPlacement{.program = "program", .is_replicated = true, .affinity = "zone=a"},
          Place{.id = "program-1", .generation = 27, .machine = "w1", .above = 28},
          BeginMove{.id = "program-1", .generation = 29, .target = "w2"},
          EndMove{.id = "program-1", .target_number = 30, .has_moved = true},
          RemovePlacement{"program-1"},
          Put<Group>{.record = {.id = "group", .tenant = "plant", .name = "G", .created_at = 31, .layout = "{}"},
                     .must_be_there = true},
          Remove<Group>{"group"},
          Put<Connector>{.record = {.id = "plant/Bus",
                                    .tenant = "plant",
                                    .name = "Bus",
                                    .created_at = 32,
                                    .type = "mqtt",
                                    .parameters = "{}",
                                    .description = "hall"}},
          Remove<Connector>{"plant/Bus"},
          Put<Model>{.record = {.id = "plant/m",
                                .tenant = "plant",
                                .name = "m",
                                .created_at = 33,
                                .uploaded_at = 34,
                                .format = "onnx",
                                .inputs = "[]",
                                .outputs = "[1]",
                                .description = "wear",
                                .size = 35,
                                .hash = "h"}},
          Remove<Model>{"plant/m"}};
}

}  // namespace varpulis::tenancy::testing
