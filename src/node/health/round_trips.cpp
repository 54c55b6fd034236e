#include "node/health/round_trips.h"

#include "cluster/storage/journal_form.h"

namespace varpulis::node {
namespace {

std::string probe_subject(const std::string& token) { return cluster::subjects_of("_probe") + token; }

Error probe_mismatch() {
  return {ErrorCode::unavailable,
          "a read did not return the value that was just written. Hint: check the storage service, and that no other "
          "cluster uses the same location"};
}

}  // namespace

Result<void> etcd_round_trip(cluster::KeyValues& etcd, cluster::Scheduler& scheduler, const std::string& coordinator) {
  const std::string key = "probe/" + coordinator, value = random_digits(8);
  VARPULIS_CHECK(etcd.write_and_wait(scheduler, {.operations = {{.key = key, .value = value}}}));
  VARPULIS_TRY(const cluster::KeyValues::Page page, etcd.read_and_wait(scheduler, {.begin = key}));
  if (page.rows.empty() || page.rows.front().value != value) return probe_mismatch();
  return {};
}

Result<void> JournalRoundTrip::run(cluster::Stream& stream) {
  using Found = std::optional<cluster::Stream::Message>;
  const std::string subject = probe_subject(token_), value = random_digits(8);
  // Every publication has a condition; this one always holds.
  const cluster::Stream::Publication publication{
      .subject = subject, .id = value, .bytes = value, .expected = 0, .expected_subject = subject + "-unused"};
  const auto write = [&](const auto& done) { stream.publish(publication, done); };
  VARPULIS_TRY(const std::uint64_t sequence, scheduler_.awaited<std::uint64_t>(write));
  const auto read = [&](const auto& done) { stream.last(subject, done); };
  VARPULIS_TRY(const Found found, scheduler_.awaited<Found>(read));
  if (!found || found->bytes != value) return probe_mismatch();
  purge_old_messages(stream, sequence);
  return {};
}

/// Covers all coordinators, including stopped ones, and therefore keeps the last interval, which they may still read.
void JournalRoundTrip::purge_old_messages(cluster::Stream& stream, std::uint64_t newest) {
  constexpr std::int64_t purge_interval = 30 * ns_per_s;
  if (scheduler_.now() < next_purge_) return;
  next_purge_ = scheduler_.now() + purge_interval;
  // If this purge fails, the next one includes its messages.
  if (const std::uint64_t below = std::exchange(purge_below_, newest); below > 1)
    stream.purge(probe_subject("*"), below, [](const Result<void>& /*result*/) {});
}

}  // namespace varpulis::node
