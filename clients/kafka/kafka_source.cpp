#include "clients/kafka/kafka_source.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <cstring>
#include <utility>

#include "client/after_backfill.h"
#include "client/changelog.h"
#include "client/packed_members.h"
#include "client/start_time.h"

namespace varpulis::clients::kafka {
namespace {

constexpr std::chrono::seconds leader_election_max(30);
constexpr std::chrono::seconds missing_interval(2), note_interval(1);

/// Parameters in which `.from` of one connector may differ.
constexpr std::array<std::string_view, 13> of_subscription = {"accept_loss",
                                                              "auto_offset_reset",
                                                              "event_type",
                                                              "partition",
                                                              "partitioned_by",
                                                              "topic",
                                                              "order",
                                                              "max_wait",
                                                              "type_field",
                                                              client::after_backfill_setting,
                                                              client::all_partitions_setting,
                                                              client::changelog_setting,
                                                              client::start_time_setting};

void pack_members(std::string& to, const rd_kafka_message_t& message) {
  client::pack_place(to, message.partition, message.offset);
  client::pack_text(to, message.key, message.key_len);
  rd_kafka_headers_t* headers = nullptr;
  if (rd_kafka_message_headers(&message, &headers) != RD_KAFKA_RESP_ERR_NO_ERROR) return;
  const char* name = nullptr;
  const void* value = nullptr;
  std::size_t size = 0;
  for (std::size_t i = 0; rd_kafka_header_get_all(headers, i, &name, &value, &size) == RD_KAFKA_RESP_ERR_NO_ERROR;
       ++i) {
    client::pack_text(to, name, std::strlen(name));
    client::pack_text(to, value, size);
  }
}

}  // namespace

bool read_number(std::string_view text, std::int64_t& number) {
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  return error == std::errc() && end == text.data() + text.size() && number >= 0;
}

std::string count_of(std::int64_t count, std::string_view thing) { return std::to_string(count) + " " + std::string(thing) + (count == 1 ? "" : "s"); }

std::unique_ptr<Source> Source::open(const std::vector<Settings>& subscriptions, const Host& host, const std::vector<Place>& places, std::string& cause) {
  const auto shared = [](const Settings& subscription) {
    std::map<std::string, Secret> all = subscription.all();
    for (const std::string_view name : of_subscription) all.erase(std::string(name));
    return all;
  };
  const Settings& first = subscriptions.front();
  for (const Settings& each : subscriptions) {
    if (shared(each) == shared(first)) continue;
    cause =
        "the `.from` clauses of this connector have conflicting parameters. They share one connection and consumer "
        "group, so only `topic`, `partition`, `partitioned_by`, `order`, `max_wait`, `type_field`, "
        "`auto_offset_reset`, `start_time` and `accept_loss` may differ. Hint: declare another connector";
    return nullptr;
  }
  std::unique_ptr<Source> source(new Source(first, host));
  source->group_ = first.get("group_id", "varpulis-" + host.connector);
  source->share_ = client::TaskShare::parse(first.get(std::string(client::TaskShare::setting)));
  source->has_state_ = !host.identity.empty();
  source->is_history_ = !first.get(std::string(client::history_setting)).empty();
  if (!source->open_client(cause)) return nullptr;
  if (std::int64_t interval = 0; read_number(first.get("topic_metadata_refresh_interval_ms"), interval)) {
    source->look_interval_ = std::chrono::milliseconds(interval);
    source->renewal_interval_ = std::min(source->renewal_interval_, source->look_interval_);
  }
  for (const Place& place : places) {
    std::int64_t offset = 0;
    if (!read_number(place.place, offset)) {
      cause = "the checkpoint contains `" + place.place + "` for " + place.part +
              ", which is not a valid Kafka offset. Hint: restore the previous connector type if you changed it, or "
              "start with empty state in another `--state-dir`";
      return nullptr;
    }
    source->places_[place.part] = offset;
  }
  for (const Settings& each : subscriptions) {
    if (!source->subscribe(each, cause)) return nullptr;
  }
  return source;
}

/// Replaces the previous client, if any. No partition is assigned afterwards.
bool Source::open_client(std::string& cause) {
  Client::Fixed options = {{"group.id", group_},
                           {"enable.auto.commit", "false"},
                           {"enable.auto.offset.store", "false"},
                           {"auto.offset.reset", "error"},
                           {"enable.partition.eof", "true"}};
  options.insert(options.end(), limits_.options.begin(), limits_.options.end());
  std::unique_ptr<Client> client = Client::open(settings_, host_, Client::Use::source, options, cause);
  if (client == nullptr) return false;
  for (auto& [key, partition] : partitions_) {
    partition.unjudged.clear();
    partition.queue.reset();
  }
  for (const std::unique_ptr<Topic>& topic : topics_)
    topic->handle.reset(rd_kafka_topic_new(client->get(), topic->name.c_str(), nullptr));
  messages_.reset(rd_kafka_queue_get_consumer(client->get()));
  commits_.reset(rd_kafka_queue_new(client->get()));
  is_committing_ = false;
  client_ = std::move(client);
  return true;
}

/// The limits of a client cannot change, so it is replaced when the number of partitions has doubled.
Outcome Source::resize_queues(std::size_t partition_count) {
  if (partition_count < 2 * limits_.partitions) return {};
  PrefetchLimits previous = std::exchange(limits_, PrefetchLimits(settings_, partition_count));
  Outcome outcome = replace_client();
  if (outcome.result != varpulis_fine) limits_ = std::move(previous);
  return outcome;
}

Outcome Source::replace_client() {
  std::string cause;
  if (!open_client(cause)) return not_now(cause);
  static_cast<void>(look_up(*client_, cause));  // connects at once; refresh_ends() reports a failure
  for (auto& [key, partition] : partitions_) {
    if (const Outcome outcome = assign(partition); outcome.result != varpulis_fine) return never(outcome.text);
  }
  return {};
}

Source::~Source() {
  if (messages_ == nullptr) return;
  note_commits(nullptr, answer_ms);
  commit();
  note_commits(nullptr, answer_ms);
}

Outcome Source::poll(std::int64_t wait_ms, const Taker& taker) {
  const Time now = std::chrono::steady_clock::now();
  if (client_->was_cut_off()) has_to_look_ = true;
  if (client_->has_trouble()) {
    watch_leaders_until_ = now + leader_election_max;
    next_look_ = std::min(next_look_, now + missing_interval);
  }
  if (has_to_look_ || now >= next_look_ || taker.is_survey()) {
    // A routine refresh must outlast a short pause of the broker.
    const int timeout_ms = has_to_look_ ? answer_ms : Heartbeat::timeout_ms;
    has_to_look_ = true;
    if (Outcome found = find_partitions(taker, timeout_ms); found.result != varpulis_fine) return found;
    has_to_look_ = false;
  }
  if (now >= next_note_) {
    next_note_ = now + note_interval;
    for (const auto& [key, partition] : partitions_) {
      std::int64_t begin = 0, end = 0;
      if (rd_kafka_get_watermark_offsets(client_->get(), partition.topic->name.c_str(), partition.id, &begin, &end) == RD_KAFKA_RESP_ERR_NO_ERROR) tell_behind(partition, end, taker);
    }
    note_commits(&taker, 0);
    commit();
  }
  if (Outcome outcome = refresh_ends(taker); outcome.result != varpulis_fine) return outcome;
  return read_round(wait_ms, taker);
}

Outcome Source::find_partitions(const Taker& taker, int timeout_ms) {
  if (Outcome matched = match_patterns(taker, timeout_ms); matched.result != varpulis_fine) return matched;
  std::string cause;
  const Owned<const rd_kafka_metadata_t> known = look_up(*client_, cause, timeout_ms);
  if (known == nullptr) return not_now(cause);
  client_->forget_trouble();
  next_look_ = std::chrono::steady_clock::now() + look_interval_;
  const std::span<const rd_kafka_metadata_topic> answers(known->topics, static_cast<std::size_t>(known->topic_cnt));
  std::vector<Partition> found;
  std::vector<const Topic*> recovered;
  std::string missing = unmatched_pattern();
  bool has_topic = false;
  for (const std::unique_ptr<Topic>& topic : topics_) {
    const auto answer = std::find_if(answers.begin(), answers.end(), [&](const rd_kafka_metadata_topic& each) { return topic->name == each.topic; });
    const rd_kafka_resp_err_t error = answer == answers.end() ? RD_KAFKA_RESP_ERR_UNKNOWN_TOPIC_OR_PART : answer->err;
    const int count = error == RD_KAFKA_RESP_ERR_NO_ERROR ? answer->partition_cnt : 0;
    topic->partition_count = count;
    // A missing topic has no messages to wait for. An unreadable one stands in for its unknown partitions.
    const bool is_unreadable = count == 0 && error != RD_KAFKA_RESP_ERR_UNKNOWN_TOPIC_OR_PART;
    if (is_unreadable) taker.set_state(topic->name, varpulis_unreachable);
    if (std::exchange(topic->is_unreadable, is_unreadable) && !is_unreadable) recovered.push_back(topic.get());
    std::string trouble;
    if (error == RD_KAFKA_RESP_ERR_UNKNOWN_TOPIC_OR_PART)
      trouble = topic->is_matched ? "topic " + topic->name + " was deleted"
                                  : "unknown topic " + topic->name + ". Hint: create the topic, or correct `topic`";
    else if (count == 0)
      trouble = "topic " + topic->name + " cannot be read: " + rd_kafka_err2str(error) +
                ". Hint: check that the topic is available and that this user may read it";
    else if (topic->only >= count)
      trouble = "topic " + topic->name + " has " + count_of(count, "partition") +
                " (numbered from 0), but `partition` is " + std::to_string(topic->only) +
                ". Hint: lower `partition`, or remove it to read all partitions";
    if (!trouble.empty()) {
      // What it will have is new.
      topic->is_known = topic->is_known || error == RD_KAFKA_RESP_ERR_UNKNOWN_TOPIC_OR_PART;
      // Topics of a pattern come and go, so a deleted one must not delay the search for others.
      if (!topic->is_matched) next_look_ = std::chrono::steady_clock::now() + missing_interval;
      missing = trouble;
      if (!partitions_.empty() && topic->trouble != trouble) taker.tell(trouble);
      if (error == RD_KAFKA_RESP_ERR_UNKNOWN_TOPIC_OR_PART && !partitions_.empty() && !topic->is_suspended)
        suspend(*topic);
      topic->trouble = trouble;
      continue;
    }
    topic->trouble.clear();
    const std::string remedy = "to keep the state, increase the topic to " +
                               count_of(topic->share.next_multiple(count), "partition") + " and run `varpulis resume`";
    if (const std::string fault = topic->share.mismatch("topic " + topic->name, count, remedy); !fault.empty())
      return never(fault);
    has_topic = true;
    // Without a partition of its own, a task must still remember that those added later have only new messages.
    if (count <= topic->share.index && places_.emplace(topic->name + "/", 0).second) {
      topic->is_known = true;
      taker.take({}, topic->name + "/", "0");
    }
    for (std::int32_t id = 0; id < count; ++id) {
      if (!topic->share.includes(id)) continue;
      if ((topic->only != RD_KAFKA_PARTITION_UA && topic->only != id) || partitions_.contains({topic.get(), id})) continue;
      found.push_back({.topic = topic.get(), .id = id, .name = topic->name + "/" + std::to_string(id), .next = RD_KAFKA_OFFSET_INVALID, .confirmed = RD_KAFKA_OFFSET_INVALID, .committed = RD_KAFKA_OFFSET_INVALID});
    }
  }
  if (Outcome resumed = resume_topics(taker); resumed.result != varpulis_fine) return resumed;
  for (const Partition& each : found) taker.set_state(each.name, varpulis_behind);
  for (const Topic* const topic : recovered) taker.set_state(topic->name, varpulis_closed);
  if (!has_topic && partitions_.empty() && !missing.empty()) {
    settle_patterns(taker);
    return not_now(missing);
  }
  const bool is_first = partitions_.empty();
  const std::string reads =
      (is_first ? "connected to " + std::string(known->orig_broker_name) + ", reading " : "reading ") +
      count_of(static_cast<std::int64_t>(found.size()), is_first ? "partition" : "more partition");
  if (!found.empty()) {
    if (Outcome begun = begin(found, taker); begun.result != varpulis_fine) {
      // They may be gone by the next attempt.
      for (const Partition& each : found)
        taker.set_state(each.topic->name + "/" + std::to_string(each.id), varpulis_unreachable);
      return begun;
    }
    taker.tell(reads);
    if (is_first && !missing.empty()) taker.tell(missing);
  }
  settle_patterns(taker);
  const Time now = std::chrono::steady_clock::now();
  if (!update_leaders(answers, taker) || now < watch_leaders_until_)
    next_look_ = std::min(next_look_, now + missing_interval);
  return {};
}

Outcome Source::begin(std::vector<Partition>& found, const Taker& taker) {
  for (Partition& each : found) {
    if (const auto place = places_.find(each.name); place != places_.end()) each.next = place->second;
  }
  if (Outcome outcome = seek_start_times(found, taker); outcome.result != varpulis_fine) return outcome;
  if (Outcome outcome = find_begin(found, taker); outcome.result != varpulis_fine) return outcome;
  if (Outcome outcome = resize_queues(partitions_.size() + found.size()); outcome.result != varpulis_fine)
    return outcome;
  for (Partition& each : found) {
    if (Outcome outcome = assign(each); outcome.result != varpulis_fine) return outcome;
    each.topic->is_known = true;
    each.confirmed = each.next;  // a program without a state goes on from there, even if nothing comes before it
    partitions_.emplace(std::pair(each.topic, each.id), std::move(each));
  }
  return {};
}

/// Of partitions that no earlier run has read: what the group has read, or else as `auto_offset_reset` says. New ones of a topic that was read before
/// begin at their beginning.
Outcome Source::find_begin(std::vector<Partition>& found, const Taker& taker) {
  const auto listed = [&](auto&& is_wanted) {
    Owned<rd_kafka_topic_partition_list_t> list(rd_kafka_topic_partition_list_new(static_cast<int>(found.size())));
    for (const Partition& each : found) {
      if (each.next < 0 && is_wanted(each)) rd_kafka_topic_partition_list_add(list.get(), each.topic->name.c_str(), each.id);
    }
    return list;
  };
  const auto partition_at = [&](const rd_kafka_topic_partition_t& at) {
    return std::find_if(found.begin(), found.end(), [&](const Partition& each) { return each.id == at.partition && each.topic->name == at.topic; });
  };
  std::vector<const Partition*> asked;
  const Owned<rd_kafka_topic_partition_list_t> by_group =
      listed([](const Partition& each) { return !each.topic->is_known && !each.topic->ignores_group; });
  if (by_group->cnt > 0) {
    const rd_kafka_resp_err_t error = rd_kafka_committed(client_->get(), by_group.get(), 2 * answer_ms);
    if (error == RD_KAFKA_RESP_ERR_GROUP_AUTHORIZATION_FAILED)
      taker.tell("this user is not authorized for consumer group " + group_ +
                 ", so monitoring tools cannot "
                 "see the pipeline's offsets. Hint: grant access to the group, or change `group_id`");
    else if (error != RD_KAFKA_RESP_ERR_NO_ERROR) return not_now(client_->why(error));
    for (int i = 0; i < by_group->cnt && error == RD_KAFKA_RESP_ERR_NO_ERROR; ++i) {
      if (by_group->elems[i].offset >= 0) partition_at(by_group->elems[i])->next = by_group->elems[i].offset;
    }
    report_skipped_history(found, taker);
  }
  const Owned<rd_kafka_topic_partition_list_t> by_end = listed([](const Partition&) { return true; });
  if (by_end->cnt > 0) {
    std::int64_t at_end = 0;
    // The protocol has the same numbers for the ends in place of a time.
    for (int i = 0; i < by_end->cnt; ++i) {
      const Topic& topic = *partition_at(by_end->elems[i])->topic;
      by_end->elems[i].offset = topic.begins_at_end && !topic.is_known ? RD_KAFKA_OFFSET_END : RD_KAFKA_OFFSET_BEGINNING;
    }
    if (const rd_kafka_resp_err_t error = rd_kafka_offsets_for_times(client_->get(), by_end.get(), 2 * answer_ms); error != RD_KAFKA_RESP_ERR_NO_ERROR) return not_now(client_->why(error));
    for (int i = 0; i < by_end->cnt; ++i) {
      if (by_end->elems[i].err != RD_KAFKA_RESP_ERR_NO_ERROR || by_end->elems[i].offset < 0) return not_now(client_->why(by_end->elems[i].err));
      Partition& partition = *partition_at(by_end->elems[i]);
      partition.next = by_end->elems[i].offset;
      if (partition.topic->begins_at_end && !partition.topic->is_known && partition.next > 0) ++at_end;
    }
    // A place that has expired looks like none.
    if (at_end > 0 && !has_state_) {
      taker.tell("consumer group " + group_ + " has no committed offset for " + count_of(at_end, "partition") +
                 " with existing messages, which are skipped. The "
                 "group is new, or was inactive for the broker's `offsets.retention.minutes`. Hint: to read those "
                 "messages, set `auto_offset_reset: "
                 "\"earliest\"` and a new `group_id`");
    }
  }
  // A later run goes on from there, even if nothing comes before it.
  for (const Partition& each : found) {
    if (!places_.contains(each.name)) taker.take({}, each.name, std::to_string(each.next));
    places_[each.name] = each.next;
  }
  // After the offsets, so that a crash in between cannot leave those of other tables.
  for (const Partition& each : found) {
    if (each.topic->tables >= 0 && places_.emplace(each.topic->tables_part(), each.topic->tables).second)
      taker.take({}, each.topic->tables_part(), std::to_string(each.topic->tables));
  }
  return {};
}

/// Of the partitions that start at an offset of the group although `auto_offset_reset` is "earliest".
void Source::report_skipped_history(const std::vector<Partition>& found, const Taker& taker) const {
  std::vector<const Partition*> resumed;
  const Owned<rd_kafka_topic_partition_list_t> oldest(rd_kafka_topic_partition_list_new(0));
  for (const Partition& each : found) {
    if (each.next <= 0 || each.topic->begins_at_end || each.topic->tables >= 0 || places_.contains(each.name)) continue;
    resumed.push_back(&each);
    rd_kafka_topic_partition_list_add(oldest.get(), each.topic->name.c_str(), each.id)->offset =
        RD_KAFKA_OFFSET_BEGINNING;
  }
  if (resumed.empty()) return;
  // A failed query must not delay the start. Its offsets stay negative, so those partitions are reported.
  static_cast<void>(rd_kafka_offsets_for_times(client_->get(), oldest.get(), answer_ms));
  std::int64_t skipping = 0;
  for (std::size_t i = 0; i < resumed.size(); ++i) skipping += oldest->elems[i].offset < resumed[i]->next ? 1 : 0;
  if (skipping == 0) return;
  taker.tell("older messages in " + count_of(skipping, "partition") +
             " are skipped despite `auto_offset_reset: \"earliest\"`, because another pipeline or an earlier run has "
             "committed offsets to consumer group " +
             group_ + ". Hint: to read those messages, set a new `group_id`" +
             (has_state_
                  ? " and start with empty state: undeploy the pipeline and deploy it again, or give `run` a new "
                    "--state-dir"
                  : ""));
}

Outcome Source::assign(Partition& partition) {
  if (partition.queue == nullptr) {
    Owned<rd_kafka_queue_t> queue(
        rd_kafka_queue_get_partition(client_->get(), partition.topic->name.c_str(), partition.id));
    if (queue == nullptr) return not_now(partition.name + ": " + client_->why(RD_KAFKA_RESP_ERR__UNKNOWN_PARTITION));
    partition.queue = std::make_unique<PartitionQueue>(*client_, std::move(queue), signal_);
  }
  partition.unjudged.clear();
  partition.end = 0;
  partition.is_at_eof = false;
  partition.is_end_stale = has_stale_ends_ = true;
  if (partition.topic->is_suspended) return {};
  const Owned<rd_kafka_topic_partition_list_t> list(rd_kafka_topic_partition_list_new(1));
  rd_kafka_topic_partition_list_add(list.get(), partition.topic->name.c_str(), partition.id)->offset = partition.next;
  const Owned<rd_kafka_error_t> error(rd_kafka_incremental_assign(client_->get(), list.get()));
  return error == nullptr ? Outcome() : not_now(client_->why(*error));
}

Source::Partition* Source::partition_of(const rd_kafka_message_t& message) {
  const std::string_view name = message.rkt == nullptr ? "" : rd_kafka_topic_name(message.rkt);
  const auto topic = std::find_if(topics_.begin(), topics_.end(), [&](const std::unique_ptr<Topic>& each) { return each->name == name; });
  const auto partition = topic == topics_.end() ? partitions_.end() : partitions_.find({topic->get(), message.partition});
  return partition == partitions_.end() ? nullptr : &partition->second;
}

/// Consumes batch_. Messages after a transient error are taken too, because the library does not fetch them again.
Outcome Source::hand_over(const Taker& taker) {
  Outcome result;
  std::span<rd_kafka_message_t* const> messages(batch_);
  while (!messages.empty() && result.result != varpulis_never) {
    const rd_kafka_message_t& first = *messages.front();
    if (first.err != RD_KAFKA_RESP_ERR_NO_ERROR) {
      if (Outcome outcome = look_into(first, taker); outcome.result != varpulis_fine) result = std::move(outcome);
      messages = messages.subspan(1);
      continue;
    }
    const auto end = std::find_if(messages.begin(), messages.end(), [&](const rd_kafka_message_t* each) {
      return each->err != RD_KAFKA_RESP_ERR_NO_ERROR || each->rkt != first.rkt || each->partition != first.partition;
    });
    const auto count = static_cast<std::size_t>(end - messages.begin());
    if (Partition* const partition = partition_of(first)) take(*partition, messages.first(count), taker);
    messages = messages.subspan(count);
  }
  for (rd_kafka_message_t* const message : batch_) rd_kafka_message_destroy(message);
  return result;
}

void Source::take(Partition& partition, std::span<rd_kafka_message_t* const> messages, const Taker& taker) {
  heartbeat_.heard();
  partition.is_at_eof = false;
  given_.clear();
  members_.clear();
  ends_.clear();
  auto append_time = append_times_.begin() + (messages.data() - batch_.data());
  for (const rd_kafka_message_t* const message : messages) {
    const std::int64_t time = *append_time++;
    // After a broker has come back, the client may ask for messages that it has given already.
    if (message->offset < partition.next) continue;
    partition.next = message->offset + 1;
    partition.latest_time = std::max(partition.latest_time, rd_kafka_message_timestamp(message, nullptr));
    pack_members(members_, *message);
    ends_.push_back(members_.size());
    // What has a key and no payload says that there is nothing under this key any more.
    const std::string_view payload = message->payload == nullptr ? std::string_view("null") : std::string_view(static_cast<const char*>(message->payload), message->len);
    given_.push_back({.payload = text(payload),
                      .topic = text(partition.topic->name),
                      .time = time < 0 ? varpulis_no_time : time * 1'000'000,
                      .members = {}});
  }
  if (given_.empty()) return;
  std::size_t begin = 0;
  for (std::size_t i = 0; i < given_.size(); begin = ends_[i++]) given_[i].members = text(std::string_view(members_).substr(begin, ends_[i] - begin));
  count_ += given_.size();
  taken_.push_back({.last = count_, .partition = &partition, .next = partition.next});
  taker.take(given_, partition.name, std::to_string(partition.next));
}

/// Transaction markers and aborted messages have offsets. If the stored offset stayed before them, their removal by
/// retention would look like a loss.
void Source::skip_to_end(Partition& partition, const Taker& taker) {
  if (partition.end <= partition.next || !partition.unjudged.empty()) return;
  partition.next = partition.end;
  const auto unconfirmed = std::ranges::find(taken_.rbegin(), taken_.rend(), &partition, &Taken::partition);
  (unconfirmed == taken_.rend() ? partition.confirmed : unconfirmed->next) = partition.next;
  taker.take({}, partition.name, std::to_string(partition.next));
}

Outcome Source::look_into(const rd_kafka_message_t& failure, const Taker& taker) {
  Partition* const partition = partition_of(failure);
  if (failure.err == RD_KAFKA_RESP_ERR__AUTO_OFFSET_RESET && partition != nullptr) return go_on_behind_loss(*partition, taker);
  if (failure.err == RD_KAFKA_RESP_ERR__PARTITION_EOF) {
    if (partition == nullptr) return {};
    partition->end = failure.offset;
    partition->is_at_eof = true;
    skip_to_end(*partition, taker);
    return {};
  }
  // A topic that was deleted, or is forbidden from now on: the next look tells more.
  has_to_look_ = true;
  const std::string why = failure.payload == nullptr ? rd_kafka_err2str(failure.err) : std::string(static_cast<const char*>(failure.payload), failure.len);
  return not_now(partition == nullptr ? client_->why(failure.err) : partition->name + ": " + why);
}

/// What comes next in this partition is not there any more.
Outcome Source::go_on_behind_loss(Partition& partition, const Taker& taker) {
  const Owned<rd_kafka_topic_partition_list_t> ends(rd_kafka_topic_partition_list_new(1));
  rd_kafka_topic_partition_list_add(ends.get(), partition.topic->name.c_str(), partition.id)->offset = RD_KAFKA_OFFSET_BEGINNING;
  rd_kafka_resp_err_t error = rd_kafka_offsets_for_times(client_->get(), ends.get(), 2 * answer_ms);
  if (error == RD_KAFKA_RESP_ERR_NO_ERROR) error = ends->elems[0].err;
  const std::int64_t begin = ends->elems[0].offset;
  const std::string where = "partition " + std::to_string(partition.id) + " of topic " + partition.topic->name;
  const std::string next = std::to_string(partition.next);
  if (error != RD_KAFKA_RESP_ERR_NO_ERROR)
    return never(
        where + " does not contain offset " + next +
        ", where the pipeline must resume, and the request for its first offset failed: " + client_->why(error) +
        ". Hint: check the broker and restart the pipeline; if the messages were deleted, set `accept_loss: true` in "
        "`.from` to skip them");
  const std::string what = begin > partition.next
                               ? where + " now starts at offset " + std::to_string(begin) +
                                     ", but the pipeline must resume at " + next + ": " +
                                     count_of(begin - partition.next, "message") + " in between " +
                                     (begin - partition.next == 1 ? "was" : "were") + " deleted before being read"
                               : where + " now ends before offset " + next +
                                     ", where the pipeline must resume: the topic "
                                     "was recreated, or the broker lost messages";
  // A topic that is deleted while the program runs was deleted on purpose.
  const bool is_new = partition.topic->was_missing && begin <= partition.next;
  if (!partition.topic->accepts_loss && !is_new)
    return never(what +
                 ". Hint: set `accept_loss: true` in `.from` to resume with the remaining "
                 "messages, and raise the topic's `retention.ms`");
  taker.tell(is_new ? where + " was recreated; reading from the beginning"
                    : what + "; resuming with the remaining messages");
  const Owned<rd_kafka_error_t> released(
      partition.topic->is_suspended ? nullptr : rd_kafka_incremental_unassign(client_->get(), ends.get()));
  if (released != nullptr) return not_now(client_->why(*released));
  partition.next = partition.confirmed = begin;
  partition.latest_time = -1;
  partition.append_times = {};
  return assign(partition);
}

void Source::tell_behind(const Partition& partition, std::int64_t end, const Taker& taker) const {
  if (end >= 0) taker.behind(partition.name, static_cast<std::uint64_t>(std::max<std::int64_t>(end - std::max(partition.next, partition.end), 0)));
}

/// Nothing is fetched now, so the client does not know how much there is.
void Source::look(const Taker& taker) {
  note_commits(&taker, 0);
  commit();
  const Owned<rd_kafka_topic_partition_list_t> ends(rd_kafka_topic_partition_list_new(static_cast<int>(partitions_.size())));
  for (const auto& [key, partition] : partitions_) rd_kafka_topic_partition_list_add(ends.get(), partition.topic->name.c_str(), partition.id)->offset = RD_KAFKA_OFFSET_END;
  if (ends->cnt == 0 || rd_kafka_offsets_for_times(client_->get(), ends.get(), answer_ms) != RD_KAFKA_RESP_ERR_NO_ERROR) return;
  for (const auto& [key, partition] : partitions_) {
    const rd_kafka_topic_partition_t* const end = rd_kafka_topic_partition_list_find(ends.get(), partition.topic->name.c_str(), partition.id);
    if (end != nullptr && end->err == RD_KAFKA_RESP_ERR_NO_ERROR) tell_behind(partition, end->offset, taker);
  }
}

void Source::confirm(std::uint64_t number) {
  for (; !taken_.empty() && taken_.front().last <= number; taken_.pop_front()) taken_.front().partition->confirmed = taken_.front().next;
}

/// For monitoring of the group's offsets, and for a program that keeps no state. One request at a time, so that the
/// answers come in their order.
void Source::commit() {
  if (is_committing_ || is_history_) return;
  // The program is no member of the group, so the broker forgets each place `offsets.retention.minutes` after its last commit.
  const Time now = std::chrono::steady_clock::now();
  const bool renews = now >= next_renewal_;
  if (renews) next_renewal_ = now + renewal_interval_;
  const Owned<rd_kafka_topic_partition_list_t> list(rd_kafka_topic_partition_list_new(static_cast<int>(partitions_.size())));
  for (const auto& [key, partition] : partitions_) {
    if ((partition.confirmed == partition.committed && !renews) || !partition.topic->trouble.empty()) continue;
    rd_kafka_topic_partition_list_add(list.get(), partition.topic->name.c_str(), partition.id)->offset = partition.confirmed;
  }
  is_committing_ = list->cnt > 0 && rd_kafka_commit_queue(client_->get(), list.get(), commits_.get(), nullptr, nullptr) == RD_KAFKA_RESP_ERR_NO_ERROR;
}

/// What the broker has not taken goes out again with the next commit().
void Source::note_commits(const Taker* taker, int wait_ms) {
  if (!is_committing_) return;
  const Owned<rd_kafka_event_t> answer(rd_kafka_queue_poll(commits_.get(), wait_ms));
  if (answer == nullptr) return;
  is_committing_ = false;
  const rd_kafka_resp_err_t of_all = rd_kafka_event_error(answer.get());
  rd_kafka_resp_err_t error = of_all;
  const rd_kafka_topic_partition_list_t* const list = rd_kafka_event_topic_partition_list(answer.get());
  for (auto& [key, partition] : partitions_) {
    const rd_kafka_topic_partition_t* const told = list == nullptr ? nullptr : rd_kafka_topic_partition_list_find(list, partition.topic->name.c_str(), partition.id);
    if (told == nullptr) continue;
    if (told->err != RD_KAFKA_RESP_ERR_NO_ERROR) error = told->err;
    partition.committed = of_all == RD_KAFKA_RESP_ERR_NO_ERROR && told->err == RD_KAFKA_RESP_ERR_NO_ERROR ? told->offset : RD_KAFKA_OFFSET_INVALID;
  }
  if (error == RD_KAFKA_RESP_ERR_NO_ERROR) return commit_trouble_.clear();
  const std::string trouble = "consumer group " + group_ +
                              " did not accept the offset commit: " + rd_kafka_err2str(error) +
                              (error == RD_KAFKA_RESP_ERR_UNKNOWN_MEMBER_ID
                                   ? ". Hint: other consumers use this group; give the pipeline a unique "
                                     "`group_id`"
                                   : "");
  if (taker != nullptr && std::exchange(commit_trouble_, trouble) != trouble) taker->tell(trouble);
}

}  // namespace varpulis::clients::kafka
