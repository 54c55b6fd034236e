// Turns the subscriptions of a Source into topics, and finds those that match its patterns.
#include <algorithm>

#include "client/after_backfill.h"
#include "client/changelog.h"
#include "client/start_time.h"
#include "client/topic_pattern.h"
#include "clients/kafka/kafka_source.h"

namespace varpulis::clients::kafka {
namespace {

/// "a, b, c and 4 more"
std::string short_list(const std::set<std::string>& names) {
  constexpr std::size_t listed_max = 5;
  std::string list;
  auto name = names.begin();
  for (std::size_t i = 0; i < std::min(names.size(), listed_max); ++i, ++name)
    list.append(i == 0 ? "" : ", ").append(*name);
  if (names.size() > listed_max) list.append(" and ").append(std::to_string(names.size() - listed_max)).append(" more");
  return list;
}

}  // namespace

std::optional<std::set<std::string>> list_topics(Client& client, std::string& cause, int timeout_ms) {
  const rd_kafka_metadata_t* found = nullptr;
  const rd_kafka_resp_err_t error = rd_kafka_metadata(client.get(), 1, nullptr, &found, timeout_ms);
  if (error != RD_KAFKA_RESP_ERR_NO_ERROR) {
    cause = client.why(error);
    return std::nullopt;
  }
  const Owned<const rd_kafka_metadata_t> known(found);
  std::set<std::string> names;
  for (const rd_kafka_metadata_topic& each : std::span(known->topics, static_cast<std::size_t>(known->topic_cnt))) {
    if (!client::is_internal_topic(each.topic)) names.emplace(each.topic);
  }
  return names;
}

std::string no_matching_topic(const std::string& pattern) {
  return "no topic matches " + pattern + ". Hint: create one, correct `topic`, or let this user describe the topics";
}

bool Source::subscribe(const Settings& subscription, std::string& cause) {
  Subscription wanted{.name = subscription.get("topic")};
  if (wanted.name.empty()) {
    cause = "missing parameter `topic`. Hint: add `topic: \"...\"` with the topic to read";
    return false;
  }
  if (const std::string text = subscription.get("partition"); !text.empty()) {
    std::int64_t number = 0;
    if (!read_number(text, number) || number > INT32_MAX) {
      cause = "`partition` must be a non-negative 32-bit integer, got " + text;
      return false;
    }
    wanted.only = static_cast<std::int32_t>(number);
  }
  const std::string reset = subscription.get("auto_offset_reset", "latest");
  if (reset != "latest" && reset != "earliest") {
    cause = "`auto_offset_reset` must be latest or earliest, got " + reset;
    return false;
  }
  wanted.begins_at_end = reset == "latest";
  const bool is_changelog = read_number(subscription.get(std::string(client::changelog_setting)), wanted.tables);
  if (!is_changelog || !is_history_)
    read_number(subscription.get(std::string(client::start_time_setting)), wanted.start_ms);
  if (subscription.get(std::string(client::all_partitions_setting)).empty()) wanted.share = share_;
  wanted.accepts_loss = subscription.get("accept_loss") == "true";
  // Any earlier run with this connector name has committed to the default group.
  wanted.ignores_group = !wanted.begins_at_end && subscription.get("group_id").empty() &&
                         !subscription.get(std::string(client::after_backfill_setting)).empty();
  if (is_changelog) {
    wanted.begins_at_end = false;
    wanted.ignores_group = true;
  }
  if (!client::is_topic_pattern(wanted.name)) return add_topic(wanted, cause) != nullptr;
  patterns_.push_back({.subscription = std::move(wanted)});
  return true;
}

Source::Topic* Source::add_topic(const Subscription& wanted, std::string& cause) {
  const auto known = std::ranges::find_if(topics_, [&](const auto& each) { return each->name == wanted.name; });
  if (known != topics_.end()) {
    Topic& topic = **known;
    topic.ignores_group = topic.ignores_group || wanted.ignores_group;
    if (topic.only == wanted.only && topic.begins_at_end == wanted.begins_at_end &&
        topic.accepts_loss == wanted.accepts_loss && topic.start_ms == wanted.start_ms &&
        topic.tables == wanted.tables && topic.share.count == wanted.share.count)
      return &topic;
    cause = "topic " + wanted.name + " is read by two `.from` clauses of this connector with different parameters" +
            ((wanted.tables >= 0) != (topic.tables >= 0) ? ", since only one fills a table" : "") +
            ". Hint: declare another connector for one of them";
    return nullptr;
  }
  auto topic = std::make_unique<Topic>(wanted);
  topic->handle.reset(rd_kafka_topic_new(client_->get(), topic->name.c_str(), nullptr));
  if (topic->handle == nullptr) {
    cause = topic->name + " is not a valid topic name. Hint: check `topic`";
    return nullptr;
  }
  const std::string prefix = topic->name + "/";
  const auto is_own = [&](const auto& place) { return place.first.starts_with(prefix); };
  const auto tables = places_.find(topic->tables_part());
  // A new table needs the messages that were read before it existed.
  if (topic->tables >= 0 && (tables == places_.end() || tables->second != topic->tables))
    std::erase_if(places_, is_own);
  topic->is_known = std::ranges::any_of(places_, is_own);
  return topics_.emplace_back(std::move(topic)).get();
}

Outcome Source::match_patterns(const Taker& taker, int timeout_ms) {
  if (patterns_.empty()) return {};
  std::string cause;
  std::optional<std::set<std::string>> names = list_topics(*client_, cause, timeout_ms);
  if (!names) return not_now(cause);
  if (!listed_) report_vanished_topics(*names, taker);
  for (Pattern& pattern : patterns_) {
    // A backfill applies its start time to every topic.
    const bool is_later = !is_history_ && (listed_ || places_.contains(pattern.part()));
    for (const std::string& name : *names) {
      if ((listed_ && listed_->contains(name)) || !host_.matches(pattern.subscription.name, name)) continue;
      Subscription wanted = pattern.subscription;
      wanted.name = name;
      const std::size_t count = topics_.size();
      Topic* const topic = add_topic(wanted, cause);
      if (topic == nullptr) return never(cause);
      pattern.has_topic = true;
      if (topics_.size() == count) continue;
      topic->is_matched = true;
      topic->is_known = topic->is_known || is_later;
      topic->was_missing = listed_.has_value();
    }
  }
  listed_ = std::move(names);
  return {};
}

/// The state cannot tell whether they were read to their end.
void Source::report_vanished_topics(const std::set<std::string>& existing, const Taker& taker) const {
  std::set<std::string> vanished;
  for (const auto& [part, offset] : places_) {
    const std::string name = part.substr(0, part.find('/'));
    const auto selects = [&](const Pattern& each) { return host_.matches(each.subscription.name, name); };
    if (!client::is_topic_pattern(name) && !existing.contains(name) && std::ranges::any_of(patterns_, selects))
      vanished.insert(name);
  }
  if (!vanished.empty())
    taker.tell("topics that the pipeline has read before no longer exist, or this user cannot describe them: " +
               short_list(vanished));
}

/// Follows the initial offsets, so that a crash in between cannot make existing topics look new.
void Source::settle_patterns(const Taker& taker) {
  if (is_history_) return;
  for (const Pattern& pattern : patterns_) {
    if (places_.emplace(pattern.part(), 0).second) taker.take({}, pattern.part(), "0");
  }
}

std::string Source::unmatched_pattern() const {
  const auto found = std::ranges::find(patterns_, false, &Pattern::has_topic);
  return found == patterns_.end() ? "" : no_matching_topic(found->subscription.name);
}

}  // namespace varpulis::clients::kafka
