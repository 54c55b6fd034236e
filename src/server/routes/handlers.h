#pragma once
// What the table of routes refers to, by file.
#include <memory>

#include "base/json_writer.h"
#include "server/event_json.h"
#include "server/programs.h"
#include "server/route.h"

namespace varpulis::server {

class Body;
using ProgramPtr = std::shared_ptr<const tenancy::Program>;
using ProgramHandler = void(Services& services, const CallPtr& call, const ProgramPtr& program);

/// Handles a route about the record in its path. `Find` rejects the call if it returns null.
template <auto Find, auto Handle>
void with(Services& services, const CallPtr& call) {
  if (const auto record = Find(services, *call)) Handle(services, call, record);
}

// programs.cpp
Handler deploy_program, list_programs;
ProgramHandler show_program, remove_program, reload_program;
void list_programs_of(const Services& services, const Call& call, const std::string& tenant);
/// The one that the path names, by id or name; null: it is none of the caller's, and the call was refused.
[[nodiscard]] ProgramPtr program_of(Services& services, const Call& call);
/// The same, if the tenant may change it.
[[nodiscard]] ProgramPtr own_program_of(Services& services, const Call& call);
/// The same among the pipelines of that tenant.
[[nodiscard]] ProgramPtr own_program_in(Services& services, const Call& call, const std::string& tenant);
[[nodiscard]] std::string program_status(const Services& services, const tenancy::Program& program);
/// With `status` and `text` if it was.
void answer_deployed(const CallPtr& call, const Programs::Deployed& deployed, int status, std::string text);
/// For another version of a pipeline: adds its effect on the state to `response`.
[[nodiscard]] Programs::Answer answer_with_changes(const CallPtr& call, JsonObject response);
[[nodiscard]] Result<Programs::Resets> requested_resets(const Body& body);
void refuse_mistakes(const Call& call, const Mistakes& mistakes);

// pause.cpp
ProgramHandler pause_program, resume_program;
[[nodiscard]] std::string paused_text(const tenancy::Program& program);
void refuse_paused(const Call& call, const tenancy::Program& program);
/// For an error of the worker, which may have paused the pipeline meanwhile.
void refuse_for(const Call& call, const tenancy::Program& program, const Error& error);

// partitions.cpp
ProgramHandler scale_program, show_program_scaling;
/// Of all tenants, with the reason for each count.
[[nodiscard]] JsonList partitioned_pipelines(const Services& services);

// versions.cpp
ProgramHandler list_versions, roll_program_back;

// moves.cpp
Handler move_program, list_moves, show_move, show_decision, take_move_back, remove_move;
/// False: the server has no folder for it, and the call was refused.
[[nodiscard]] bool check_state_is_kept(const Services& services, const Call& call);

// arrivals.cpp
Handler take_offer, take_arriving_state, take_arriving_alerts, take_decision, take_forwarded;

// backups.cpp
Handler begin_backup, read_backup, end_backup, begin_restore, take_restored_bytes, apply_restore, show_restore;

// global_programs.cpp
Handler list_global_programs, add_global_program, change_global_program, remove_global_program;

// backfill.cpp
ProgramHandler take_history;

// source_backfill.cpp
ProgramHandler start_source_backfill, show_source_backfill;

// events.cpp
/// As program_of(); null also where it is paused or the worker does not have it.
[[nodiscard]] ProgramPtr running_program(Services& services, const Call& call);
/// The `Idempotency-Key` and the ids of the events. They point into the call and the list.
[[nodiscard]] Result<live::RequestKeys> keys_of(const Call& call, EventList& list);
Handler take_event, take_events, follow_results;

// state.cpp
ProgramHandler save_program, restore_program;

// letters.cpp
Handler mend_letter;
ProgramHandler list_letters, replay_letters, clear_letters;

// numbers.cpp
Handler show_numbers, show_usage;
ProgramHandler show_topology;

/// What the programs of a tenant have done since they were started.
struct TenantUse {
  std::uint64_t events = 0, outputs = 0, active = 0, paused = 0;
};
[[nodiscard]] TenantUse use_of(const Services& services, std::string_view tenant);

// tenants.cpp
Handler add_tenant, list_tenants, show_tenant, change_tenant, remove_tenant;
[[nodiscard]] JsonObject quota_object(const tenancy::Quota& quota);
/// Takes a limit out of a body, if it is there.
[[nodiscard]] Result<void> read_limit(const Body& body, std::string_view name, std::uint64_t& limit);

// organisations.cpp
Handler list_organisations, list_own_organisations, show_organisation, list_programs_of_organisation, change_tier,
    change_status, change_trial, change_limits, revoke_tenant, list_usage;
[[nodiscard]] JsonObject organisation_object(const tenancy::Tenant& tenant);
/// The one that the path names; null: it is not the caller's, and the call was refused.
[[nodiscard]] std::shared_ptr<const tenancy::Tenant> tenant_of(Services& services, const Call& call);
/// False: the server itself needs it, and the call was refused.
[[nodiscard]] bool may_be_closed(const Services& services, const Call& call, const tenancy::Tenant& tenant);
/// Null for 0, which is never.
void set_time(JsonObject& to, std::string_view name, std::int64_t time);

// sub_tenants.cpp
Handler list_sub_tenants, add_sub_tenant, remove_sub_tenant, add_organisation;

// keys.cpp
Handler add_key, list_keys, revoke_key;
/// Responds to a request that has disabled API keys. In a cluster, it first waits briefly for the workers, and adds
/// those that may still accept the keys.
void answer_revocation(Services& services, const CallPtr& call, const JsonObject& json);

// members.cpp
Handler add_member, list_members, change_member, remove_member;

// audit.cpp, looks.cpp
Handler show_audit;
ProgramHandler show_recording, show_rates, show_sample, inspect_program, list_checkpoints;
// files.cpp
ProgramHandler list_program_files, replace_program_files;

// socket.cpp
Handler open_socket, answer_relayed_message;

// overview.cpp
Handler show_overview, show_program_overview, show_page, go_to_page;
/// The answers of the first two. They wait for pipelines.
[[nodiscard]] std::string overview_text(Services& services, const std::string& tenant, const Page& page);
[[nodiscard]] std::string program_overview_text(Services& services, const ProgramPtr& program, const Page& page,
                                                bool with_secrets);

// console.cpp
Handler show_console, follow_overview;

// auth.cpp
Handler sign_in, sign_out, renew_session, register_user, change_password, show_caller;

// providers.cpp
Handler go_to_oidc, come_from_oidc, go_to_github, come_from_github;

// users.cpp
Handler list_users, add_user, change_user;
[[nodiscard]] JsonObject user_object(const Services& services, const tenancy::User& user);

// trials.cpp
Handler run_tenant_trial, open_editor;
ProgramHandler plan_version, verify_pipeline;
/// `done` gets the answer of the process, on another thread. Where there is none the call is refused.
void ask_trial(Services& services, const CallPtr& call, std::string_view owner, std::string request,
               std::function<void(const Body& head, std::string_view rest)> done);

// playground.cpp
Handler begin_playground, run_playground, validate_in_playground, list_examples, show_example;

// probes.cpp
Handler show_life, show_start, show_health, show_readiness, show_metrics, show_openapi;

}  // namespace varpulis::server
