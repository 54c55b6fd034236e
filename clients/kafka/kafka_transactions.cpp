#include "clients/kafka/kafka_transactions.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <random>

#include "clients/kafka/kafka_sink.h"

namespace varpulis::clients::kafka {
namespace {

std::string random_name() {
  std::random_device random;
  return std::to_string(random()) + "-" + std::to_string(random());
}

bool is_fenced(rd_kafka_resp_err_t error) {
  return error == RD_KAFKA_RESP_ERR__FENCED || error == RD_KAFKA_RESP_ERR_PRODUCER_FENCED || error == RD_KAFKA_RESP_ERR_INVALID_PRODUCER_EPOCH;
}

/// No broker has answered.
bool is_silence(rd_kafka_resp_err_t error) {
  return error == RD_KAFKA_RESP_ERR__MSG_TIMED_OUT || error == RD_KAFKA_RESP_ERR__TIMED_OUT || error == RD_KAFKA_RESP_ERR__TRANSPORT || error == RD_KAFKA_RESP_ERR__QUEUE_FULL;
}

}  // namespace

std::unique_ptr<TransactionalSink> TransactionalSink::open(const Settings& settings, const Host& host, std::string& cause) {
  std::unique_ptr<TransactionalSink> sink(new TransactionalSink(settings, host));
  if (!read_sink_settings(settings, sink->partition_, cause)) return nullptr;
  const std::string time = settings.get("message_timeout_ms", "30000");
  int milliseconds = 0;
  std::from_chars(time.data(), time.data() + time.size(), milliseconds);
  sink->timeout_ = std::chrono::milliseconds(milliseconds);
  sink->writer_ = random_name() + (host.generation == 0 ? "" : "/" + std::to_string(host.generation));
  // What is wrong with the settings is told before anything is connected.
  return sink->connect("varpulis", cause) == nullptr ? nullptr : std::move(sink);
}

std::unique_ptr<Client> TransactionalSink::connect(const std::string& id, std::string& cause) const {
  const Client::Reports note = [](rd_kafka_t*, const rd_kafka_message_t* record, void*) {
    Answers& answers = *static_cast<Answers*>(record->_private);
    --answers.missing;
    if (answers.error == RD_KAFKA_RESP_ERR_NO_ERROR) answers.error = record->err;
  };
  return Client::open(settings_, host_, Client::Use::sink, {{"transactional.id", id}, {"transaction.timeout.ms", std::to_string(timeout_.count())}}, cause, note);
}

Outcome TransactionalSink::check_writer(const std::string& writer) const {
  if (host_.generation == 0) return {};
  std::uint64_t generation = 0;
  if (const std::size_t mark = writer.find('/'); mark != std::string::npos)
    std::from_chars(writer.data() + mark + 1, writer.data() + writer.size(), generation);
  return generation > host_.generation ? superseded() : Outcome();
}

Outcome TransactionalSink::taken_over() const {
  // Also a machine that wakes up shuts others out. The next look at the number says which of the two has to end.
  if (host_.generation > 0)
    return not_now("another node started a transaction with transactional ID `" + id_ +
                   "`. Hint: no action is needed after a failover or move, because the outdated node stops by itself; "
                   "if this repeats, check that no other Kafka producer uses this ID");
  return never("another process took over this pipeline and its transactional ID `" + id_ +
               "`; this process is stopping. Hint: run only one "
               "process per state directory");
}

Outcome TransactionalSink::last_number(std::string_view run, std::uint64_t& last) {
  const std::string id = settings_.get("transactional_id", "varpulis-" + host_.connector) + "-" + std::string(run);
  if (client_ == nullptr || id != id_) {
    std::string cause;
    client_ = connect(id, cause);
    if (client_ == nullptr) return never(cause);
    id_ = id;
    is_ready_ = false;
  }
  std::string writer;
  if (!is_ready_) {
    if (Outcome outcome = begin_run(); outcome.result != varpulis_fine) return outcome;
  }
  Outcome outcome = read_number(last, writer);
  return outcome.result == varpulis_fine ? check_writer(writer) : outcome;
}

Outcome TransactionalSink::begin_run() {
  is_ready_ = false;
  answers_ = {};
  // The broker shuts out a slow producer as it does after another process has begun; that one must not be shut out in
  // turn.
  if (has_written_) {
    std::uint64_t last = 0;
    std::string writer;
    if (Outcome outcome = read_number(last, writer); outcome.result != varpulis_fine) return outcome;
    if (Outcome outcome = check_writer(writer); outcome.result != varpulis_fine) return outcome;
    if (writer != writer_ && host_.generation == 0) return taken_over();
  }
  const Owned<rd_kafka_error_t> error(rd_kafka_init_transactions(client_->get(), 2 * answer_ms));
  if (error == nullptr) {
    is_ready_ = true;
    client_->forget_trouble();
    return {};
  }
  if (rd_kafka_error_code(error.get()) == RD_KAFKA_RESP_ERR_INVALID_TRANSACTION_TIMEOUT) {
    return never(
        "`message_timeout_ms`, which is also the transaction timeout, exceeds the broker's "
        "`transaction.max.timeout.ms`. Hint: lower "
        "`message_timeout_ms` or raise the broker's limit");
  }
  Outcome outcome = not_now(client_->why(*error));
  if (!rd_kafka_error_is_retriable(error.get())) client_ = nullptr;
  return outcome;
}

Owned<rd_kafka_topic_partition_list_t> TransactionalSink::place(std::uint64_t number) const {
  Owned<rd_kafka_topic_partition_list_t> list(rd_kafka_topic_partition_list_new(1));
  rd_kafka_topic_partition_t* const place = rd_kafka_topic_partition_list_add(list.get(), settings_.get("topic").c_str(), std::max(partition_, 0));
  place->offset = static_cast<std::int64_t>(number);
  place->metadata = rd_kafka_mem_calloc(nullptr, writer_.size() + 1, 1);  // freed with the list
  writer_.copy(static_cast<char*>(place->metadata), writer_.size());
  place->metadata_size = writer_.size();
  return list;
}

/// By a consumer of the group: requests of administrators, which could ask the same, end the process in librdkafka up to 2.16 at least if they time out
/// while the broker is away.
Outcome TransactionalSink::read_number(std::uint64_t& last, std::string& writer) const {
  std::string cause;
  const std::unique_ptr<Client> reader = Client::open(settings_, host_, Client::Use::source, {{"group.id", id_}, {"enable.auto.commit", "false"}, {"isolation.level", "read_committed"}}, cause);
  if (reader == nullptr) return never(cause);
  const Owned<rd_kafka_topic_partition_list_t> asked = place(0);
  // Read committed: not while the last transaction is being written.
  if (const rd_kafka_resp_err_t error = rd_kafka_committed(reader->get(), asked.get(), 3 * answer_ms); error != RD_KAFKA_RESP_ERR_NO_ERROR) return not_now(reader->why(error));
  const rd_kafka_topic_partition_t& found = asked->elems[0];
  if (found.err != RD_KAFKA_RESP_ERR_NO_ERROR) return not_now(reader->why(found.err));
  last = found.offset < 0 ? 0 : static_cast<std::uint64_t>(found.offset);
  writer.assign(static_cast<const char*>(found.metadata), found.metadata == nullptr ? 0 : found.metadata_size);
  return {};
}

Outcome TransactionalSink::send(std::span<const varpulis_record> records, std::uint64_t first, std::size_t& taken) {
  // A record that the broker refuses takes its transaction with it: halves of halves find it.
  std::size_t count_max = records.size();
  while (taken < records.size()) {
    const std::size_t count = std::min(count_max, records.size() - taken);
    Outcome outcome;
    const Verdict verdict = commit(records.subspan(taken, count), first + taken + count - 1, outcome);
    // The number of a rejected record is not committed: recovery would skip it before its dead letter is stored.
    if (verdict == Verdict::failed || (verdict == Verdict::refused && count == 1)) return outcome;
    if (verdict == Verdict::committed) taken += count;
    count_max = verdict == Verdict::committed ? records.size() : count / 2;
  }
  return {};
}

TransactionalSink::Verdict TransactionalSink::commit(std::span<const varpulis_record> records, std::uint64_t last, Outcome& outcome) {
  begin_ = std::chrono::steady_clock::now();
  if (const Owned<rd_kafka_error_t> error(rd_kafka_begin_transaction(client_->get())); error != nullptr) return fail(*error, outcome);
  const rd_kafka_resp_err_t answer = hand_over(records);
  // A producer that was shut out, or reaches no broker, learns it with the next request.
  const bool is_cut_off = is_fenced(answer) || is_silence(answer) || rd_kafka_fatal_error(client_->get(), nullptr, 0) != RD_KAFKA_RESP_ERR_NO_ERROR;
  if (answer != RD_KAFKA_RESP_ERR_NO_ERROR && !is_cut_off) return take_back(answer, records, last, outcome);
  const Owned<rd_kafka_topic_partition_list_t> number = place(last);
  const Owned<rd_kafka_consumer_group_metadata_t> group(rd_kafka_consumer_group_metadata_new(id_.c_str()));
  // Tells also what went wrong with the records.
  if (const Owned<rd_kafka_error_t> error(rd_kafka_send_offsets_to_transaction(client_->get(), number.get(), group.get(), static_cast<int>(timeout_.count()))); error != nullptr) return fail(*error, outcome);
  if (const Owned<rd_kafka_error_t> error(rd_kafka_commit_transaction(client_->get(), -1)); error != nullptr) return fail(*error, outcome);
  has_written_ = true;
  return Verdict::committed;
}

/// Until all are answered, or one is not taken.
rd_kafka_resp_err_t TransactionalSink::hand_over(std::span<const varpulis_record> records) {
  answers_ = {};
  for (const varpulis_record& record : records) {
    rd_kafka_resp_err_t error = produce(*client_, record, partition_, &answers_);
    for (; error == RD_KAFKA_RESP_ERR__QUEUE_FULL && has_time(); error = produce(*client_, record, partition_, &answers_)) rd_kafka_poll(client_->get(), 10);
    if (error != RD_KAFKA_RESP_ERR_NO_ERROR) return error;
    ++answers_.missing;
  }
  while (answers_.missing > 0 && answers_.error == RD_KAFKA_RESP_ERR_NO_ERROR && has_time()) rd_kafka_poll(client_->get(), 50);
  return answers_.error;
}

/// Leaves the transaction to a new producer, for which the broker takes it back. The old one could do so itself, but then waits for ever for records that
/// were behind the refused one: the broker misses their predecessor.
TransactionalSink::Verdict TransactionalSink::take_back(rd_kafka_resp_err_t why, std::span<const varpulis_record> records, std::uint64_t last, Outcome& outcome) {
  const Outcome refused = is_refusal(why) ? Outcome{.text = refusal(why, records.back())} : not_now(client_->why(why));
  std::string cause;
  client_ = connect(id_, cause);
  outcome = client_ == nullptr ? never(cause) : begin_run();
  std::uint64_t there = 0;
  std::string writer;
  if (outcome.result == varpulis_fine) outcome = read_number(there, writer);
  // Before there was a new producer, another process can have sent what comes next.
  if (outcome.result == varpulis_fine && there > last - records.size())
    outcome = not_now("another process is sending rows with transactional ID `" + id_ +
                      "`. Hint: no action is needed after a failover or move, because the outdated node stops by "
                      "itself; if this repeats, check that no other Kafka producer uses this ID");
  if (outcome.result != varpulis_fine) return Verdict::failed;
  outcome = refused;
  return records.size() > 1 || is_refusal(why) ? Verdict::refused : Verdict::failed;
}

/// Nothing of the transaction is there, or all: the number tells it to a new producer.
TransactionalSink::Verdict TransactionalSink::fail(const rd_kafka_error_t& error, Outcome& outcome) {
  std::array<char, 256> said{};
  const bool is_over = is_fenced(rd_kafka_error_code(&error)) || is_fenced(rd_kafka_fatal_error(client_->get(), said.data(), said.size()));
  outcome = is_over && has_time() ? taken_over() : not_now(client_->why(error));
  client_ = nullptr;
  return Verdict::failed;
}

}  // namespace varpulis::clients::kafka
