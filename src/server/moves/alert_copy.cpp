#include "server/moves/alert_copy.h"

#include "alerts/alert_store.h"
#include "alerts/alert_transfer.h"
#include "hosting/saved_alerts.h"
#include "server/alert_json.h"

namespace varpulis::server {
namespace {

bool fit_alert_request(std::initializer_list<std::string_view> texts) {
  return std::ranges::all_of(texts, [](std::string_view each) { return each.size() <= AlertRequest::text_bytes_max; });
}

bool is_importable_alert(const alerts::StoredAlert& stored) {
  constexpr std::int64_t value_max = INT64_MAX / 2;  // so that sums cannot overflow
  return hosting::has_valid_json(stored.alert) && stored.number < value_max && stored.stored_at > 0 &&
         stored.stored_at < value_max &&
         fit_alert_request(
             {stored.acknowledged.by, stored.acknowledged.comment, stored.resolved.by, stored.resolved.comment});
}

bool is_importable_silence(const hosting::Silence& silence) {
  return fit_alert_request({silence.id, silence.rule, silence.key, silence.comment, silence.created_by});
}

}  // namespace

Result<void> AlertCopy::send(bool with_silences, const std::function<Result<void>()>& check) {
  // An action is dated before it is stored.
  const std::int64_t started_at = parts_.clock.date() - (10 * ns_per_s);
  alerts::ExportQuery query = query_;
  do {
    VARPULIS_CHECK(check());
    VARPULIS_TRY(alerts::AlertBatch batch, parts_.alert_store->export_alerts(query));
    std::erase_if(batch.silences, [&](const hosting::Silence& each) {
      return !with_silences || (!each.program.empty() && each.program != query.program);
    });
    if (!batch.empty()) VARPULIS_CHECK(target_.ask("/api/v1/moves/incoming/alerts", alerts::encode_batch(batch)));
    query.after = batch.next;
    query.through = batch.through;
  } while (query.after != 0);
  query_.copied = query.through;
  query_.copied_at = started_at;
  return {};
}

Result<void> import_moved_alerts(const MoveParts& parts, const tenancy::Move& move, std::string_view bytes) {
  VARPULIS_TRY(alerts::AlertBatch batch, checked_alert_batch(bytes));
  batch.tenant = move.tenant;
  for (alerts::StoredAlert& each : batch.alerts) {
    each.program = move.program.id;
    each.number = 0;
  }
  for (hosting::Silence& each : batch.silences) {
    // Each pipeline that moves gets its own copy of a tenant-wide silence.
    if (each.program.empty()) each = alerts::restricted_to(each, move.program.id);
    each.program = move.program.id;
  }
  return parts.alert_store->import_alerts(std::move(batch));
}

Result<alerts::AlertBatch> checked_alert_batch(std::string_view bytes) {
  VARPULIS_TRY(alerts::AlertBatch batch, alerts::decode_batch(bytes));
  if (!batch.tenant.empty() && std::ranges::all_of(batch.alerts, &is_importable_alert) &&
      std::ranges::all_of(batch.silences, &is_importable_silence))
    return batch;
  return Error(ErrorCode::invalid_data,
               "a batch of stored alerts contains an invalid record. Hint: repeat the move, or use another backup");
}

}  // namespace varpulis::server
