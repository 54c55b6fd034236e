#include "cluster/transport/jetstream_store.h"

#include <set>

#include "cluster/storage/journal_form.h"

namespace varpulis::cluster {
namespace {

constexpr std::int64_t object_request_patience = 20 * ns_per_s;  // longer than an election of JetStream takes

class JetStreamStore final : public journal::ObjectStore {
 public:
  JetStreamStore(JetStream& stream, Scheduler& scheduler, const std::string& state)
      : stream_(stream), scheduler_(scheduler), prefix_(fmt::format("checkpoint.{}.", state)) {}

  Result<void> write(const std::string& name, const Source& source) override {
    Result<void> written = write_parts(name, source);
    if (written || written.error().code() != ErrorCode::limit_exceeded) return written;
    VARPULIS_CHECK(remove(name));
    return Error(
        ErrorCode::limit_exceeded,
        "the checkpoint store in JetStream is full. Hint: increase --checkpoint-store-size on the coordinators");
  }

  Result<void> read(const std::string& name, const Sink& sink) override {
    VARPULIS_TRY(const ObjectHead head, whole_head(name));
    std::int64_t heard_at = scheduler_.now();
    for (std::uint64_t from = head.begun, next = 1; next <= head.parts;) {
      VARPULIS_TRY(const Messages messages, read_from(prefix_ + name + ".p", from));
      if (messages.empty()) {
        // It has been removed meanwhile, or the server that answers has fallen behind.
        VARPULIS_CHECK(whole_head(name));
        if (scheduler_.now() - heard_at > object_request_patience)
          return Error(ErrorCode::unavailable,
                       fmt::format("timed out reading chunk {} from JetStream. Hint: check with `varpulis cluster "
                                   "status` that a majority of the JetStream servers is running",
                                   next));
        scheduler_.pause(20 * ns_per_ms);
      }
      for (const Stream::Message& each : messages) {
        from = each.sequence + 1;
        heard_at = scheduler_.now();
        VARPULIS_TRY(const ObjectPart part, wire_value<ObjectPart>(each.bytes));
        if (part.number > next)
          return Error(ErrorCode::invalid_data,
                       fmt::format("chunk {} is missing from JetStream. Hint: restore the pipeline from another backup "
                                   "with `varpulis restore BACKUP --pipeline PIPELINE --replace`; without a backup, "
                                   "remove the pipeline and deploy it again, which loses its state",
                                   next));
        if (part.number < next || next > head.parts) continue;
        VARPULIS_CHECK(sink(part.bytes));
        ++next;
      }
    }
    return {};
  }

  Result<std::vector<std::string>> names() override {
    std::set<std::string> found;
    for (std::uint64_t from = 1;;) {
      VARPULIS_TRY(const Messages heads, read_from(prefix_ + "*.h", from));
      if (heads.empty()) return std::vector(found.begin(), found.end());
      for (const Stream::Message& each : heads)
        found.insert(each.subject.substr(prefix_.size(), each.subject.rfind('.') - prefix_.size()));
      from = heads.back().sequence + 1;
    }
  }

  Result<void> remove(const std::string& name) override {
    return patiently<void>([&](const auto& done) { stream_.purge(prefix_ + name + ".*", 0, done); });
  }

  [[nodiscard]] std::string place_of(const std::string& name) const override {
    return fmt::format("{}{} in JetStream", prefix_, name);
  }

 private:
  using Messages = std::vector<Stream::Message>;

  template <typename T, typename Ask>
  [[nodiscard]] Result<T> patiently(const Ask& ask) {
    for (const std::int64_t end = scheduler_.now() + object_request_patience;;) {
      Result<T> answer = scheduler_.awaited<T>(ask);
      if (answer || answer.error().code() != ErrorCode::unavailable || scheduler_.now() >= end) return answer;
    }
  }
  [[nodiscard]] Result<Messages> read_from(const std::string& subjects, std::uint64_t from) {
    return patiently<Messages>([&](const auto& done) { stream_.read_matching(subjects, from, done); });
  }
  [[nodiscard]] Result<std::optional<Stream::Message>> last_head(const std::string& name) {
    return patiently<std::optional<Stream::Message>>(
        [&](const auto& done) { stream_.last(prefix_ + name + ".h", done); });
  }

  [[nodiscard]] Result<ObjectHead> whole_head(const std::string& name) {
    VARPULIS_TRY(const std::optional<Stream::Message> last, last_head(name));
    VARPULIS_TRY(const ObjectHead head, last ? stored_value<ObjectHead>(last->bytes) : ObjectHead());
    if (head.begun == 0) return Error(ErrorCode::not_found, fmt::format("{} does not exist", place_of(name)));
    return head;
  }

  /// Each message compares the first head, so that nothing is added to an object that has been removed.
  [[nodiscard]] Result<void> write_parts(const std::string& name, const Source& source) {
    const std::string heads = prefix_ + name + ".h";
    VARPULIS_TRY(const std::optional<Stream::Message> before, last_head(name));
    if (before) VARPULIS_CHECK(remove(name));
    ObjectHead head;
    const auto publish = [&](const std::string& subject, std::string id, std::string bytes) {
      const Stream::Publication publication{.subject = subject,
                                            .id = std::move(id),
                                            .bytes = std::move(bytes),
                                            .expected = head.begun,
                                            .expected_subject = heads};
      return patiently<std::uint64_t>([&](const auto& done) { stream_.publish(publication, done); });
    };
    VARPULIS_TRY(head.begun, publish(heads, fmt::format("{}-{}", heads, scheduler_.date()), wire_bytes(head)));
    for (;;) {
      VARPULIS_TRY(const std::string bytes, source());
      if (bytes.empty()) break;
      for (std::size_t at = 0; at < bytes.size();) {
        const ObjectPart part{.number = ++head.parts, .bytes = bytes.substr(at, stream_.payload_bytes_max())};
        at += part.bytes.size();
        VARPULIS_CHECK(publish(prefix_ + name + ".p", fmt::format("{}-{}", head.begun, part.number), wire_bytes(part)));
      }
    }
    VARPULIS_CHECK(publish(heads, fmt::format("{}-whole", head.begun), wire_bytes(head)));
    return {};
  }

  JetStream& stream_;
  Scheduler& scheduler_;
  const std::string prefix_;
};

}  // namespace

std::unique_ptr<journal::ObjectStore> jetstream_store(JetStream& stream, Scheduler& scheduler,
                                                      const std::string& state) {
  return std::make_unique<JetStreamStore>(stream, scheduler, state);
}

}  // namespace varpulis::cluster
