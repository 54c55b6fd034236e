// Encodes tagged rows as Avro or Protobuf on their way into the connector's own sink.
#include "base/base64.h"
#include "base/hinted_message.h"
#include "base/json_writer.h"
#include "connect/addressed_rows.h"
#include "connect/http_settings.h"
#include "connect/loaded_lookup.h"
#include "connect/row_format.h"
#include "connect/schemas/row_encoder.h"
#include "connect/schemas/schema_formats.h"
#include "connect/schemas/tagged_rows.h"
#include "formats/shared/schema/document.h"
#include "formats/shared/schema/logical_types.h"

namespace varpulis::connect {
namespace {

/// The only member in the dead letter of a message that the broker rejected, which `dlq replay` sends as it is.
constexpr std::string_view encoded_member = "$encoded";
constexpr std::size_t encoded_piece_bytes = 64U << 10U;

class SchemaSink final : public catalog::Sink {
 public:
  SchemaSink(const catalog::ConnectorSettings& settings, std::unique_ptr<catalog::Sink> inner,
             std::unique_ptr<RowEncoder> encoder, const catalog::SinkHost& host)
      : connector_(settings.connector),
        subject_(text_of(settings, "schema_subject")),
        addresses_(settings, nullptr),
        inner_(std::move(inner)),
        encoder_(std::move(encoder)),
        tell_(host.tell) {}

  Result<catalog::SinkAnswer> write(const catalog::SinkRecords& records) override {
    using Outcome = catalog::SinkAnswer::Outcome;
    std::size_t taken = 0;
    for (std::string_view rest = records.lines; !rest.empty();) {
      Piece piece = encode_piece(rest);
      report_rejection();
      catalog::SinkAnswer answer;
      if (piece.count > 0) { VARPULIS_TRY(answer, inner_->write({.lines = piece.lines, .count = piece.count})); }
      if (answer.outcome == Outcome::done) answer.taken = piece.count;
      passed_on_ += answer.taken;
      answer.taken = taken += answer.taken;
      if (answer.outcome != Outcome::done) return answer;
      if (!piece.error) continue;
      const ErrorCode code = piece.error->code();
      if (code == ErrorCode::unavailable) return catalog::SinkAnswer{Outcome::try_again, taken, piece.error->message()};
      if (code != ErrorCode::invalid_data && code != ErrorCode::limit_exceeded)
        return Error(code, fmt::format("connector {}: {}", connector_, piece.error->message()));
      if (misfits_.size() >= misfits_max)
        return catalog::SinkAnswer{Outcome::try_again, taken, "earlier rows are not stored yet"};
      misfits_.push_back({passed_on_, {std::move(piece.row), misfit_cause(*piece.error)}});
      ++taken;
    }
    return catalog::SinkAnswer{.taken = taken};
  }

  Result<std::uint64_t> make_durable() override {
    VARPULIS_TRY(const std::uint64_t durable, inner_->make_durable());
    for (; !misfits_.empty() && misfits_.front().after <= durable; misfits_.pop_front(), ++rejected_)
      refusals_.push_back(std::move(misfits_.front().refusal));
    return durable + rejected_;
  }
  [[nodiscard]] std::vector<catalog::Refusal> take_refusals() override {
    for (const catalog::Refusal& each : inner_->take_refusals()) {
      std::deque<std::string> unescaped;
      AddressedRows::Record record = addresses_.from_dead_letter(each.record, unescaped);
      const std::string encoded = JsonObject().set(encoded_member, to_base64(record.text)).text();
      record.text = encoded;
      refusals_.push_back({addresses_.dead_letter(record), each.cause});
    }
    return std::exchange(refusals_, {});
  }
  [[nodiscard]] std::string state() const override {
    return encoder_->outage().empty() ? inner_->state() : encoder_->outage();
  }
  [[nodiscard]] catalog::SinkHealth health() const override {
    catalog::SinkHealth health = inner_->health();
    health.failures += encoder_->failures();
    return health;
  }

  void encode(const data::Rows& rows, std::size_t begin, std::size_t count, std::string& lines) override {
    inner_->encode(rows, begin, count, lines);
  }
  [[nodiscard]] bool delivers_later() const override { return true; }
  void confirm_refusals() override { inner_->confirm_refusals(); }
  void hurry() override { inner_->hurry(); }
  Result<std::string> place() override { return inner_->place(); }
  Result<void> go_back(std::string_view place) override { return inner_->go_back(place); }
  bool still_has(std::string_view place) override { return inner_->still_has(place); }
  Result<void> commit(std::string_view place) override { return inner_->commit(place); }

 private:
  static constexpr std::size_t misfits_max = 10'000;
  /// Encoded records, and the row after them if it could not be encoded.
  struct Piece {
    std::string lines, row;
    std::size_t count = 0;
    std::optional<Error> error;
  };
  /// It counts as durable after the records before it, so that receipts stay in order.
  struct Misfit {
    std::uint64_t after;
    catalog::Refusal refusal;
  };

  static std::string misfit_cause(const Error& error) {
    return fmt::format("the row does not fit the schema: {}. Hint: change `.emit`, or set a `schema` that fits",
                       error.message());
  }

  void report_rejection() {
    const std::string cause = encoder_->take_rejection();
    if (cause.empty() || !tell_) return;
    tell_(with_default_hint(fmt::format("{}: rows that need a new schema become dead letters: {}", connector_, cause),
                            "change `.emit`, or the compatibility level of the subject"));
  }

  Result<std::string> payload_for(const AddressedRows::Record& record) {
    if (record.text.starts_with("{\"$")) {
      if (auto bytes = schema::bytes_in(schema::member_of(schema::parse_document(record.text), encoded_member)))
        return *bytes;
    }
    VARPULIS_TRY(const data::Value row, read_tagged_row(record.text));
    if (!subject_.empty()) return encoder_->encode(subject_, row);
    return encoder_->encode(fmt::format("{}-value", record.topic.empty() ? connector_ : record.topic), row);
  }

  Piece encode_piece(std::string_view& rest) {
    Piece piece;
    std::deque<std::string> unescaped;
    for (; !rest.empty() && piece.lines.size() < encoded_piece_bytes; ++piece.count) {
      const std::string_view line = rest.substr(0, rest.find('\n'));
      rest.remove_prefix(line.size() + 1);
      const AddressedRows::Record record = addresses_.read(line, unescaped);
      const Result<std::string> payload = payload_for(record);
      if (!payload) {
        piece.error = payload.error();
        piece.row = addresses_.dead_letter(record);
        break;
      }
      AddressedRows::append({.topic = record.topic, .key = record.key, .text = *payload, .headers = record.headers},
                            piece.lines);
    }
    return piece;
  }

  const std::string connector_, subject_;
  AddressedRows addresses_;
  std::unique_ptr<catalog::Sink> inner_;
  std::unique_ptr<RowEncoder> encoder_;
  std::function<void(std::string_view text)> tell_;
  std::uint64_t passed_on_ = 0, rejected_ = 0;
  std::deque<Misfit> misfits_;
  std::vector<catalog::Refusal> refusals_;
};

}  // namespace

Result<std::unique_ptr<catalog::Sink>> open_schema_sink(const catalog::SinkSupport& inner,
                                                        const catalog::ConnectorSettings& settings,
                                                        const catalog::SinkHost& host) {
  VARPULIS_TRY(const catalog::ConnectorSettings own, inner_sink_settings(settings));
  const codec::FormatDescriptor* const format = row_format(settings);
  if (format == nullptr || format->schemas == nullptr) return inner.open(own, host);
  VARPULIS_TRY(auto encoder, RowEncoder::open(settings, *format->schemas, host.permissions));
  VARPULIS_TRY(auto sink, inner.open(own, host));
  return std::unique_ptr<catalog::Sink>(
      std::make_unique<SchemaSink>(settings, std::move(sink), std::move(encoder), host));
}

}  // namespace varpulis::connect
