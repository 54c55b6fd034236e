#include "mqtt/publications.h"

#include "base/assert.h"
#include "mqtt/reason.h"
#include "mqtt/topic_filter.h"

namespace varpulis::mqtt {
namespace {

using Step = Publication::Step;

/// The identifier that comes `steps` after another one.
std::uint16_t id_after(std::uint16_t id, std::size_t steps) {
  return static_cast<std::uint16_t>((id - 1U + steps) % Publications::ids_max + 1);
}

}  // namespace

Publication make_publication(std::string_view topic, std::string_view payload, std::uint8_t qos, bool retain,
                             int version) {
  VARPULIS_ASSERT(qos <= 2);
  Publication made;
  made.qos = qos;
  made.retain = retain;
  const auto refused = [&made](std::string cause) {
    made.step = Step::refused;
    made.packet = std::move(cause);
    return std::move(made);
  };
  if (const Result<void> checked = check_topic(topic); !checked) return refused(checked.error().message());
  const std::size_t head = 2 + topic.size() + (qos > 0 ? 2 : 0) + (version >= 5 ? 1 : 0);
  if (payload.size() > body_bytes_max - head)
    return refused(
        fmt::format("a payload of {} bytes exceeds the MQTT packet size limit. Hint: emit fewer or smaller fields",
                    payload.size()));
  write(made.packet, Publish{.topic = topic, .payload = payload, .qos = qos, .retain = retain}, version);
  made.id_place = header_bytes(head + payload.size()) + 2 + topic.size();
  return made;
}

void Publications::begin(bool session_present, const PublicationLimits& limits) {
  limits_ = limits;
  next_ = 0;
  if (session_present && is_first_connection_) unknown_ids_ = ids_max;
  is_first_connection_ = false;
  if (session_present) return;
  unknown_ids_ = 0;
  for (const std::uint64_t number : identified_) {
    Publication& publication = at(number);
    publication.id = 0;
    if (publication.step != Step::done) publication.step = Step::waiting;
  }
  identified_.clear();
}

void Publications::end() {
  // At most once: whether they arrived is not known.
  for (const std::uint64_t number : leaving_) finish(at(number));
  leaving_.clear();
  drop_done();
  if (next_ > 0) {  // it was sent on this connection
    fruitless_ = suspect_ == first_ ? fruitless_ + 1 : 1;
    suspect_ = first_;
  }
  next_ = 0;
}

std::string Publications::suspicion() const {
  constexpr int enough = 2;
  if (fruitless_ < enough || suspect_ != first_ || next_ == 0) return {};
  const std::string& packet = queue_.front().packet;
  const Result<std::optional<Frame>> frame = first_frame(packet);
  const Result<Publish> publish = read_publish(**frame, version_);
  return fmt::format(
      "this happens whenever a message of {} bytes is published to '{}'. Hint: check the broker's size limit and this "
      "user's permission to "
      "publish to the topic",
      publish->payload.size(), publish->topic);
}

void Publications::fill(std::string& out, std::size_t bytes_max) {
  for (const std::uint64_t number : leaving_) finish(at(number));
  leaving_.clear();
  for (; next_ < queue_.size() && out.size() < bytes_max; ++next_) {
    Publication& publication = queue_[next_];
    const std::uint64_t number = first_ + next_;
    if (publication.step == Step::done) continue;
    if (publication.step == Step::refused) {
      refuse(number, publication.packet);
      continue;
    }
    if (publication.step == Step::waiting) {
      if (std::string cause = obstacle(publication); !cause.empty()) {
        refuse(number, std::move(cause));
        continue;
      }
      publication.step = Step::sent;
      if (publication.qos == 0) {
        leaving_.push_back(number);
        out += publication.packet;
        continue;
      }
      if (!has_room(publication, identified_.size())) {
        publication.step = Step::waiting;
        break;
      }
      publication.id = id_after(first_id_, identified_.size());
      identified_.push_back(number);
      publication.packet[0] = static_cast<char>(publication.packet[0] & ~8);
      publication.packet[publication.id_place] = static_cast<char>(publication.id >> 8);
      publication.packet[publication.id_place + 1] = static_cast<char>(publication.id & 0xff);
      if (unknown_ids_ > 0) {
        --unknown_ids_;
        // Else a message of ours that an earlier client left there half done would make the broker take this one for a
        // repetition.
        if (publication.qos == 2) write(out, PacketType::pubrel, Acknowledgement{.id = publication.id}, version_);
      }
      out += publication.packet;
      continue;
    }
    // Under way since an earlier connection.
    if (!has_room(publication, place(publication.id))) break;
    if (publication.step == Step::released) {
      write(out, PacketType::pubrel, Acknowledgement{.id = publication.id}, version_);
    } else {
      publication.packet[0] = static_cast<char>(publication.packet[0] | 8);
      out += publication.packet;
    }
  }
  drop_done();
}

void Publications::take(PacketType type, const Acknowledgement& packet, std::string& out) {
  const std::size_t where = place(packet.id);
  const std::uint64_t number = packet.id <= ids_max && where < identified_.size() ? identified_[where] : 0;
  Publication* const publication = number == 0 ? nullptr : &at(number);
  const bool is_refused = packet.reason >= first_failure;
  if (type == PacketType::pubrec && !is_refused)
    write(out, PacketType::pubrel, Acknowledgement{.id = packet.id}, version_);
  if (publication == nullptr || publication->step == Step::done) return;  // of a session that an earlier client began
  if (type == PacketType::pubrec && publication->qos == 2 && !is_refused) {
    publication->step = Step::released;
  } else if (type == PacketType::pubcomp ? publication->step == Step::released
                                         : publication->qos == (type == PacketType::puback ? 1 : 2)) {
    if (is_refused && type != PacketType::pubcomp) {
      const std::optional<std::string_view> words = packet.properties.text(PropertyId::reason);
      refuse(number, fmt::format("the broker rejected the message: {}",
                                 words ? std::string(*words) : reason_text(packet.reason)));
    } else {
      finish(*publication);
    }
  }
  drop_done();
}

std::size_t Publications::place(std::uint16_t id) const { return (id + std::size_t{ids_max} - first_id_) % ids_max; }

std::string Publications::obstacle(const Publication& publication) const {
  if (publication.packet.size() > limits_.packet_bytes_max) {
    return fmt::format(
        "a packet of {} bytes exceeds the broker's limit of {}. Hint: raise the limit, or emit smaller rows",
        publication.packet.size(), limits_.packet_bytes_max);
  }
  if (publication.qos > limits_.qos_max)
    return fmt::format("the broker does not support QoS {}. Hint: set `qos: {}`", publication.qos, limits_.qos_max);
  if (publication.retain && !limits_.can_retain)
    return "the broker does not support retained messages. Hint: remove `retain`";
  return {};
}

void Publications::finish(Publication& publication) {
  freed_bytes_ += publication.bytes();
  publication.step = Step::done;
  publication.packet = {};
}

void Publications::refuse(std::uint64_t number, std::string cause) {
  Publication& publication = at(number);
  std::string payload;
  if (publication.step != Step::refused) {
    payload = publication.packet.substr(publication.id_place + (publication.qos > 0 ? 2 : 0) + (version_ >= 5 ? 1 : 0));
  }
  refusals_.push_back({number, std::move(payload), std::move(cause)});
  finish(publication);
}

void Publications::drop_done() {
  while (!queue_.empty() && queue_.front().step == Step::done) {
    if (!identified_.empty() && identified_.front() == first_) {
      identified_.pop_front();
      first_id_ = id_after(first_id_, 1);
    }
    queue_.pop_front();
    ++first_;
    if (next_ > 0) --next_;
  }
}

}  // namespace varpulis::mqtt
