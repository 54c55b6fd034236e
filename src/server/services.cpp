#include "server/services.h"

#include <algorithm>
#include <filesystem>
#include <iterator>

#include "alerts/alert_store.h"
#include "node/history/history.h"
#include "os/path.h"
#include "os/text_file.h"
#include "server/cluster/cluster.h"
#include "tenancy/confined.h"

namespace varpulis::server {

std::string Services::random_word(const tenancy::Chance& chance) {
  std::array<std::uint8_t, 4> bytes{};
  chance(bytes);
  return fmt::format("{:02x}", fmt::join(bytes, ""));
}

void Services::load_file(const std::string& tenant, const std::string& path,
                         std::function<void(const Result<Programs::Deployed>&)> done) {
  const Error denied(ErrorCode::permission_denied, "Access denied: path outside allowed directory");
  if (path.ends_with(".sql"))  // a diagnostic could quote a database dump
    return done(Error(ErrorCode::unsupported, "`load_file` does not read SQL files. Hint: use `varpulis deploy`"));
  // What is wrong in a file is told with its words: they must not be those of a secret.
  const bool is_program = path.ends_with(".vpl") || path.ends_with(".vql"), may_load = !files.empty() && (files_are_shared || tenant == own_tenant);
  const Result<std::string> inside = is_program && may_load ? tenancy::confined_path(files, path) : Result<std::string>(denied);
  if (!inside || (!state.empty() && os::is_below(*inside, state))) return done(denied);
  const Result<std::string> source = os::read_file(*inside);
  if (!source) return done(denied);  // the same whether it is there or not
  const std::string name = std::filesystem::path(path).stem().string();
  const auto finish = [done = std::move(done)](const Programs::Deployed& deployed) {
    if (deployed.mistakes) return done(Error(ErrorCode::invalid_data, deployed.mistakes->message));
    if (!deployed.program) return done(*deployed.error);
    done(deployed);
  };
  const std::vector<std::shared_ptr<const tenancy::Program>> all = directory.programs_named(tenant, name);
  const auto known = std::ranges::find_if(all, [](const auto& program) { return !tenancy::is_copy(program->id); });
  if (known == all.end()) programs.deploy(tenant, name, *source, finish);
  else programs.reload(**known, *source, Programs::Resets::allowed, finish);
}

void Services::change(const CallPtr& call, tenancy::Command command, std::function<void()> then) {
  directory.apply(std::move(command), [call, then = std::move(then)](const Result<void>& written) {
    if (written) then();
    else call->refuse(written.error());
  });
}

void Services::drain() {
  // Each of them gives work to the others.
  const auto all_work = [this] {
    return work.drain() + probing.drain() + arrivals.work().drain() + departures.drain() + restores.drain() +
           programs.drain() + directory.drain() + worker.drain() +
           (cluster == nullptr ? waiting : cluster->waiting()).drain();
  };
  for (std::uint64_t before = 0, now = all_work(); now != before; now = all_work()) before = now;
}

void Services::end_transfers() {
  peers.ends_soon = true;
  departures.drain();
  restores.drain();
  arrivals.close();
  backups.close();
  detours.look_after();
}

std::vector<std::string> Services::look_after() {
  constexpr std::int64_t look_interval = ns_per_s, save_interval = 10 * ns_per_s, telling_interval = 10 * ns_per_s;
  std::vector<std::string> news;
  programs.answer_slow_resumes();
  detours.look_after();
  departures.look_after();
  arrivals.look_after();
  backups.look_after();
  restores.look_after();
  live.look_after();
  if (is_ready) time_keeper.poll();
  gateway.poll();
  const std::int64_t now = clock.now();
  if (now - looked_at_ < look_interval) return news;
  looked_at_ = now;
  // Both go through all programs, and in a cluster their workers see to it.
  if (cluster == nullptr) programs.end_closed();
  if (cluster == nullptr && is_ready && !is_disk_full()) programs.retry_transient_failures();
  if (cluster != nullptr) replication.poll(*cluster, move_parts);
  global_programs.spread();
  if (is_ready) autoscaler.poll();
  if (is_ready) std::ranges::move(health_sampler.poll(), std::back_inserter(news));
  if (std::string warning = health_history.poll(); !warning.empty()) news.push_back(std::move(warning));
  if (history != nullptr) history->look_after();
  if (now - saved_at_ >= save_interval) {
    saved_at_ = now;
    if (const Result<void> saved = quotas.save(); !saved)
      news.push_back(fmt::format("cannot save tenant usage, will retry: {}", saved.error().message()));
  }
  if (std::string refused = now - connections_told_at_ < telling_interval ? std::string() : connections.take_news(); !refused.empty()) {
    connections_told_at_ = now;
    news.push_back(std::move(refused));
  }
  if (std::string trouble = alerts == nullptr ? "" : alerts->look_after(); !trouble.empty())
    news.push_back(std::move(trouble));
  if (alerts != nullptr)
    std::ranges::move(alert_evictions_.warnings(alerts->open_alerts(), directory, clock.date()),
                      std::back_inserter(news));
  if (std::string trouble = audit.take_trouble(); !trouble.empty()) news.push_back(std::move(trouble));
  for (std::string& trouble : programs.take_troubles()) news.push_back(std::move(trouble));
  return news;
}

}  // namespace varpulis::server
