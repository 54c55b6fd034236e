// .enrich(Connector, key: e, fields: [a, b]): adds what a connector answers about the key. All keys of an epoch that the cache does not
// hold are asked for at once; the rows then pass in their order, as if each had been asked for by itself.
#include <algorithm>

#include "base/hinted_message.h"
#include "catalog/known_secrets.h"
#include "catalog/local_source.h"
#include "data/amount.h"
#include "data/column_builder.h"
#include "data/text.h"
#include "ops/lookups/added_fields.h"
#include "ops/lookups/answer_cache.h"
#include "ops/lookups/logged_answers.h"
#include "ops/rows/derived_rows.h"
#include "ops/rows/evaluate.h"

namespace varpulis::ops {
namespace {

using namespace catalog;

constexpr std::size_t answers_max = 100'000;
constexpr std::uint64_t ttl_default = 300'000'000'000, timeout_default = 5'000'000'000;

struct EnrichPlan {
  std::shared_ptr<const BoundLookup> lookup;
  ExpressionPtr key;
  std::string key_name;  // empty: it is no plain field
  bool is_local = false;  // its source is a LocalSource
  std::vector<std::string> fields;
  std::vector<std::string> added;  // fields, enrich_status, enrich_latency_ms
  std::uint64_t ttl = ttl_default, timeout = timeout_default;  // ns
  std::optional<data::Value> fallback;
  std::string description;
  std::string asker;  // in the log of answers
};

/// Answers of one epoch by key, as they came.
struct Asked {
  data::KeyTable keys{1};
  std::vector<LookupAnswer> answers;  // by key id
  /// How the log of answers knows each; by key id, none until a row has got it.
  struct Logged {
    std::uint64_t hash = 0;
    std::uint32_t answer = 0;
  };
  std::vector<std::optional<Logged>> logged;
};

std::string question_text(const data::Value& key) {
  state::SnapshotWriter to;
  // Rows with 1 and 1.0 share an answer.
  to.put(key.is_number() ? data::Value::real(key.as_double() + 0.0) : data::without_number(key));
  return to.take();
}

/// Without the cause of a failure: the other side may repeat a secret in it.
std::string answer_text(const LookupAnswer& answer, std::span<const std::string> fields) {
  state::SnapshotWriter to;
  to.put(static_cast<std::uint64_t>(answer.outcome));
  to.put(answer.latency_ms);
  for (const std::string& field : fields) {
    const data::Value* const value = answer.fields.find(field);
    to.put(value == nullptr ? data::Value() : *value);
  }
  return to.take();
}

Result<LookupAnswer> answer_of(std::string_view text, std::span<const std::string> fields) {
  LookupAnswer answer{.fields = {}, .cause = "the failure was recorded before the pipeline restarted"};
  state::SnapshotReader from(text);
  std::uint64_t outcome = 0;
  VARPULIS_CHECK(from.get(outcome));
  answer.outcome = static_cast<LookupAnswer::Outcome>(outcome);
  VARPULIS_CHECK(from.get(answer.latency_ms));
  for (const std::string& field : fields) {
    data::Value value;
    VARPULIS_CHECK(from.get(value));
    if (!value.is_missing()) answer.fields.set(field, std::move(value));
  }
  return answer;
}

/// The columns that the operator adds, filled row by row.
class AddedColumns {
 public:
  explicit AddedColumns(const EnrichPlan& plan) : plan_(plan), fields_(plan.fields.size()) {}

  void cached(const data::Value* values) {
    for (std::size_t f = 0; f < fields_.size(); ++f) fields_[f].value(rows_, values[f]);
    finish_row("cached", 0);
  }
  void found(std::span<const data::Value> values, std::int64_t latency_ms) {
    for (std::size_t f = 0; f < fields_.size(); ++f) fields_[f].value(rows_, values[f]);
    finish_row("ok", latency_ms);
  }
  void fallback(std::string_view status, std::int64_t latency_ms) {
    for (data::ColumnBuilder& field : fields_) field.value(rows_, *plan_.fallback);
    finish_row(status, latency_ms);
  }
  [[nodiscard]] std::size_t rows() const { return rows_; }
  [[nodiscard]] std::vector<data::ColumnPtr> finish() {
    std::vector<data::ColumnPtr> columns;
    for (data::ColumnBuilder& field : fields_) columns.push_back(field.finish(rows_));
    columns.push_back(status_.finish(rows_));
    columns.push_back(latency_.finish(rows_));
    return columns;
  }

 private:
  void finish_row(std::string_view status, std::int64_t latency_ms) {
    status_.text(rows_, status);
    latency_.integer(rows_, latency_ms);
    ++rows_;
  }
  const EnrichPlan& plan_;
  std::vector<data::ColumnBuilder> fields_;
  data::ColumnBuilder status_, latency_;
  std::size_t rows_ = 0;
};

class Enrich final : public Operator {
 public:
  explicit Enrich(std::shared_ptr<const EnrichPlan> plan) : plan_(std::move(plan)), cache_(plan_->fields.size(), answers_max) {}

  void process(const data::Rows& rows, OperatorContext& context, Emitter& out) override {
    const data::ColumnPtr key = evaluate(*plan_->key, rows, context);
    report_missing(*plan_->key, *key, rows, context, Counter::lookup_without_key, fmt::format("key `{}` of .enrich", plan_->key->text()));
    if (plan_->is_local && !plan_->lookup->recorded) follow_the_world(rows, context);
    if (!key->no_nulls()) context.effects.count(Counter::lookup_without_key, key->nulls.count());
    const std::span<const data::ColumnPtr> keys(&key, 1);
    const data::Buffer<std::uint64_t> hashes = cache_.hashes(keys, rows.size());
    LoggedAnswers log(context, plan_->asker);
    Asked asked = ask_for_all(rows, keys, hashes, log, context);

    AddedColumns added(*plan_);
    data::Bitmap keep(rows.size(), false);
    for (std::size_t i = 0; i < rows.size(); ++i) {
      const std::size_t before = added.rows();
      if (!key->is_absent(i)) enrich_row(rows, i, keys, hashes[i], asked, log, added, context);
      else if (plan_->fallback) added.fallback("error", 0);
      if (added.rows() > before) keep.set(i);
    }
    log.keep();
    if (added.rows() == 0) return;
    const data::Rows kept = data::compact(rows.where(keep));
    out.emit(with_events(kept, with_fields(*kept.batch, plan_->added, added.finish())));
  }

  [[nodiscard]] StateUsage usage() const override { return {.keys = cache_.size(), .rows = 0, .bytes = cache_.bytes()}; }
  void save(state::SnapshotWriter& to) const override { cache_.save(to); }
  Result<void> load(state::SnapshotReader& from) override { return cache_.load(from); }

 private:
  static EventTime now(const data::Rows& rows, std::size_t i, const OperatorContext& context) {
    const auto& clock = context.epoch.clock;
    return rows.position(i) < clock.size() ? EventTime{clock[rows.position(i)]} : rows.time(i);
  }

  [[nodiscard]] LookupSource& source() {
    if (source_) return *source_;
    if (!plan_->is_local) secrets_.add(nullptr, plan_->lookup->settings);
    source_ = plan_->lookup->support->open(plan_->lookup->settings, plan_->lookup->permissions);
    return *source_;
  }

  /// The other side may repeat a secret in the cause of a failure.
  [[nodiscard]] std::vector<LookupAnswer> request(std::span<const data::Value> keys) {
    std::vector<LookupAnswer> answers = source().request(keys, plan_->timeout);
    for (LookupAnswer& each : answers) {
      if (!each.cause.empty()) each.cause = secrets_.hidden(each.cause);
    }
    return answers;
  }

  void follow_the_world(const data::Rows& rows, OperatorContext& context) {
    if (local_ == nullptr) {
      local_ = dynamic_cast<LocalSource*>(&source());
      VARPULIS_ASSERT(local_ != nullptr);
      const Result<void> known = local_->set_question(plan_->key_name, plan_->fields);
      VARPULIS_ASSERT(known.ok());  // as when it was bound
    }
    for (LocalSource::News& news : local_->begin_epoch(context.evaluation.globals, context.epoch.first_position))
      context.effects.warn_once(rows, 0, news.topic, std::move(news.text));
  }

  /// Asks for every key that the cache does not hold for each of its rows.
  Asked ask_for_all(const data::Rows& rows, std::span<const data::ColumnPtr> keys,
                    const data::Buffer<std::uint64_t>& hashes, const LoggedAnswers& log,
                    const OperatorContext& context) {
    Asked asked;
    if (plan_->lookup->recorded) return asked;
    std::vector<data::Value> values;
    for (std::size_t i = 0; i < rows.size(); ++i) {
      if (keys[0]->is_absent(i) || cache_.find(keys, i, hashes[i], now(rows, i, context)) != nullptr) continue;
      if (log.has_earlier() && log.has(rows, i, log.hash_of(question_text(keys[0]->value(i))))) continue;
      if (asked.keys.find_or_add(keys, i, hashes[i]).added) values.push_back(keys[0]->value(i));
    }
    if (!values.empty()) asked.answers = request(values);
    return asked;
  }

  void enrich_row(const data::Rows& rows, std::size_t i, std::span<const data::ColumnPtr> keys, std::uint64_t hash,
                  Asked& asked, LoggedAnswers& log, AddedColumns& added, OperatorContext& context) {
    const EventTime time = now(rows, i, context);
    if (const data::Value* values = cache_.find(keys, i, hash, time); values != nullptr) {
      added.cached(values);
      return;
    }
    const data::Value key = keys[0]->value(i);
    const BoundLookup& lookup = *plan_->lookup;
    const std::uint64_t position = rows.keys->first_position + rows.position(i);
    const std::optional<LookupAnswer> known =
        lookup.recorded ? lookup.recorded->find(lookup.number, position, key) : earlier(log, rows, i, key);
    if (known) {
      if (lookup.listener != nullptr) tell(*lookup.listener, position, key, *known);
      use(rows, i, key, *known, added, context);
      return;
    }
    const auto [id, is_new] = asked.keys.find_or_add(keys, i, hash);
    if (is_new) {
      // The cache held it when the epoch began, and forgot it for others since.
      asked.answers.push_back(request({&key, 1}).front());
    }
    if (lookup.listener != nullptr) tell(*lookup.listener, position, key, asked.answers[id]);
    if (log.are_kept()) {
      asked.logged.resize(asked.answers.size());
      std::optional<Asked::Logged>& logged = asked.logged[id];
      if (!logged)
        logged = {.hash = log.hash_of(question_text(key)),
                  .answer = log.add_answer(answer_text(asked.answers[id], plan_->fields))};
      log.add_row(rows, i, logged->hash, logged->answer);
    }
    use(rows, i, key, asked.answers[id], added, context);
  }

  /// What the i-th row got before a crash.
  [[nodiscard]] std::optional<LookupAnswer> earlier(const LoggedAnswers& log, const data::Rows& rows, std::size_t i,
                                                    const data::Value& key) const {
    if (!log.has_earlier()) return std::nullopt;
    const std::optional<std::string> text = log.take(rows, i, log.hash_of(question_text(key)));
    if (!text) return std::nullopt;
    Result<LookupAnswer> answer = answer_of(*text, plan_->fields);
    VARPULIS_ASSERT(answer.ok());  // the hash of the question covers the fields, and the journal has checksums
    return std::move(*answer);
  }

  /// Only of the fields that were asked for: others must not be recorded.
  void tell(AnswerListener& listener, std::uint64_t position, const data::Value& key, const LookupAnswer& answer) const {
    LookupAnswer told{.outcome = answer.outcome, .fields = {}, .cause = answer.cause, .latency_ms = answer.latency_ms};
    for (const std::string& field : plan_->fields) {
      if (const data::Value* const value = answer.fields.find(field); value != nullptr) told.fields.set(field, *value);
    }
    listener.answered(plan_->lookup->number, position, key, told);
  }

  void use(const data::Rows& rows, std::size_t i, const data::Value& key, const LookupAnswer& answer, AddedColumns& added, OperatorContext& context) {
    if (answer.outcome == LookupAnswer::Outcome::found) {
      std::vector<data::Value> values;
      for (const std::string& field : plan_->fields) {
        const data::Value* value = answer.fields.find(field);
        values.push_back(value == nullptr ? data::Value() : *value);
      }
      added.found(values, answer.latency_ms);
      if (plan_->ttl > 0) {
        const std::size_t forgotten = cache_.add(key, values, time_after(now(rows, i, context), plan_->ttl));
        if (forgotten > 0) context.effects.count(Counter::answer_forgotten, forgotten);
      }
    } else {
      failed(rows, i, answer, added, context);
    }
  }

  void failed(const data::Rows& rows, std::size_t i, const LookupAnswer& answer, AddedColumns& added, OperatorContext& context) {
    const std::string_view status = answer.outcome == LookupAnswer::Outcome::timed_out ? "timeout" : "error";
    context.effects.failed(rows, i);
    const std::string& connector = plan_->lookup->settings.connector;
    std::string warning = before_hint(fmt::format("a lookup in `{}` failed: {}", connector, answer.cause),
                                      plan_->fallback ? "; such events get the fallback" : "; such events are dropped");
    warning = with_default_hint(
        std::move(warning), answer.outcome == LookupAnswer::Outcome::timed_out
                                ? "check that the source is reachable, or raise `timeout:` in `.enrich`"
                                : "check that the source is available and returns a record for this event's `key:`");
    if (!plan_->fallback)
      warning = add_to_hint(std::move(warning), "to keep such events, set `fallback:` in `.enrich`");
    context.effects.warn_once(rows, i, fmt::format("enrich: {} {}", connector, status), std::move(warning));
    if (plan_->fallback) {
      context.effects.count(Counter::lookup_replaced);
      added.fallback(status, answer.latency_ms);
    } else {
      context.effects.count(Counter::lookup_failed);
      if (plan_->is_local) context.effects.count(Counter::lookup_missed);
    }
  }

  static EventTime time_after(EventTime time, std::uint64_t ns) {
    const auto left = static_cast<std::uint64_t>(EventTime::max().ns) - static_cast<std::uint64_t>(std::max<std::int64_t>(time.ns, 0));
    return {ns >= left ? EventTime::max().ns : time.ns + static_cast<std::int64_t>(ns)};
  }

  std::shared_ptr<const EnrichPlan> plan_;
  AnswerCache cache_;
  catalog::KnownSecrets secrets_;
  std::unique_ptr<LookupSource> source_;  // opened by the first question
  LocalSource* local_ = nullptr;          // the same, where the plan says that it is one
};

class EnrichSpec final : public OperatorSpec {
 public:
  explicit EnrichSpec(EnrichPlan plan) : plan_(std::make_shared<const EnrichPlan>(std::move(plan))) {}
  [[nodiscard]] std::unique_ptr<Operator> make() const override { return std::make_unique<Enrich>(plan_); }
  [[nodiscard]] std::string describe() const override { return plan_->description; }
  void collect_fields(FieldUse& use) const override { plan_->key->collect_fields(use); }
  [[nodiscard]] std::vector<std::string> fields_added() const override { return plan_->added; }
  [[nodiscard]] std::optional<CarriedField> carried(std::string_view field) const override {
    if (std::ranges::find(plan_->added, field) != plan_->added.end()) return std::nullopt;
    return OperatorSpec::carried(field);
  }
  [[nodiscard]] std::string state_bound() const override {
    return plan_->is_local ? "none" : "at most 100,000 cached lookup results";
  }

 private:
  std::shared_ptr<const EnrichPlan> plan_;
};

/// `card` of the keys `card` and `order.card`; empty where something is computed.
std::string name_of_key(const BoundArgument& key) {
  if (!key.bare_name.empty()) return key.bare_name;
  const std::string text = key.expression->text();
  const auto is_digit = [](char c) { return c >= '0' && c <= '9'; };
  const auto belongs_to_name = [&](char c) {
    return c == '_' || c == '.' || is_digit(c) || ((c | 32) >= 'a' && (c | 32) <= 'z') || (static_cast<unsigned char>(c) & 0x80U) != 0;
  };
  const std::string name = text.substr(text.rfind('.') + 1);
  return std::ranges::all_of(text, belongs_to_name) && !name.empty() && !is_digit(name[0]) ? name : std::string();
}

/// Before a run: whether there is a source to ask. Of tables also what is wrong with the question, which takes no more
/// than the program.
bool check_source(const BoundCall& call, EnrichPlan& plan, Diagnostics& diagnostics) {
  const LookupSupport& support = *plan.lookup->support;
  const bool will_ask = call.will_run && !plan.lookup->recorded;
  if (!will_ask && !support.package.empty()) return true;  // `check` loads nothing
  const std::unique_ptr<LookupSource> source = support.open(plan.lookup->settings, plan.lookup->permissions);
  auto* const local = dynamic_cast<LocalSource*>(source.get());
  if (local == nullptr) return true;
  const BoundArgument& connector = *call.find("connector");
  const std::string& name = plan.lookup->settings.connector;
  if (const Result<void> known = local->set_question(plan.key_name, plan.fields); !known.ok()) {
    diagnostics
        .error("E240", call.find("key")->at,
               fmt::format("cannot determine the key column of `{}`, because the key expression has no name", name))
        .help = known.error().message();
    return false;
  }
  if (const Result<void> tried = will_ask ? local->try_out() : Result<void>(); !tried.ok()) {
    if (tried.error().code() == ErrorCode::invalid_data) {
      diagnostics
          .error("E241", connector.at,
                 fmt::format("cannot use the lookup table `{}`: {}", name, without_hint(tried.error().message())))
          .help =
          "use a readable CSV or JSON Lines file that has the key column; its path is relative to the working "
          "directory. On a server, upload it with the program";
    } else {
      const std::string message = with_default_hint(tried.error().message(), support.package),
                        fault = without_hint(message);
      diagnostics
          .error("E181", connector.at,
                 fmt::format("lookups in {} connectors are not available in this installation: {}",
                             plan.lookup->settings.type, fault))
          .help = message.substr(fault.size() + hint_marker.size());
    }
    return false;
  }
  for (const std::string_view parameter : {"cache_ttl", "timeout"}) {
    if (const BoundArgument* idle = call.find(parameter); idle != nullptr) {
      diagnostics.warning("W208", idle->at, fmt::format("`{}` has no effect: the table `{}` is in memory", parameter, name)).help =
          fmt::format("remove `{}`", parameter);
    }
  }
  plan.is_local = true;
  plan.ttl = 0;
  return true;
}

OperatorSpecPtr bind(const BoundCall& call, Diagnostics& diagnostics) {
  EnrichPlan plan;
  const BoundArgument* connector = call.find("connector");
  plan.lookup = connector->lookup;
  if (plan.lookup == nullptr) return nullptr;  // a connector of an unknown type, which `check` only warns about
  plan.key = call.find("key")->expression;
  plan.key_name = name_of_key(*call.find("key"));
  if (const BoundArgument* fields = call.find("fields")) {
    for (const std::string& name : fields->names) {
      if (name == "enrich_status" || name == "enrich_latency_ms") {
        diagnostics
            .error("E154", fields->at,
                   fmt::format("`{}` is not allowed in `fields`, because .enrich adds this field to every event", name))
            .help = "remove the name from `fields`, or rename the field in the lookup source";
        return nullptr;
      }
      if (std::ranges::find(plan.fields, name) == plan.fields.end()) plan.fields.push_back(name);
    }
  }
  plan.asker = fmt::format("enrich {} {}", plan.lookup->settings.connector, fmt::join(plan.fields, "\n"));
  plan.added = plan.fields;
  plan.added.insert(plan.added.end(), {"enrich_status", "enrich_latency_ms"});
  if (const BoundArgument* ttl = call.find("cache_ttl")) plan.ttl = ttl->constant.as_duration();
  if (const BoundArgument* timeout = call.find("timeout")) {
    plan.timeout = timeout->constant.as_duration();
    if (plan.timeout == 0) {
      diagnostics.error("E154", timeout->at, "`timeout` of .enrich must be greater than 0").help =
          "specify the maximum time to wait for a lookup, as in `timeout: 5s`";
      return nullptr;
    }
  } else if (const data::Value* usual = plan.lookup->settings.find("timeout");
             usual != nullptr && usual->kind() == data::Kind::duration && usual->as_duration() > 0) {
    plan.timeout = usual->as_duration();
  }
  if (const BoundArgument* fallback = call.find("fallback")) {
    if (fallback->expression->constant() == nullptr) {
      diagnostics.error("E157", fallback->at, "`fallback` of .enrich must be a constant").help =
          "write `fallback: \"unknown\"` or `fallback: null`";
      return nullptr;
    }
    plan.fallback = *fallback->expression->constant();
  }
  if (!check_source(call, plan, diagnostics)) return nullptr;
  std::vector<std::string> arguments;
  for (const BoundArgument& argument : call.arguments)
    arguments.push_back(&argument == connector ? argument.bare_name : describe_argument(argument));
  plan.description = fmt::format("enrich({})", fmt::join(arguments, ", "));
  return std::make_shared<EnrichSpec>(std::move(plan));
}

}  // namespace

OperatorDescriptor enrich_operator() {
  return {
      .name = "enrich",
      .topic = OperatorTopic::change_events,
      .parameters =
          {{.name = "connector",
            .kind = ParameterKind::connector,
            .summary = "An http, database, redis or file connector, declared or "
                       "inline: `file(\"customers.csv\")`."},
           {.name = "key", .kind = ParameterKind::expression, .named = true, .summary = "The value to look up."},
           {.name = "fields",
            .kind = ParameterKind::names,
            .required = false,
            .named = true,
            .summary = "The fields of the lookup result to add."},
           {.name = "cache_ttl",
            .kind = ParameterKind::duration,
            .required = false,
            .named = true,
            .summary = "How long lookup results are cached; 0s disables the cache. Default: 5 minutes."},
           {.name = "timeout",
            .kind = ParameterKind::duration,
            .required = false,
            .named = true,
            .summary = "The lookup timeout. Default: the connector's timeout, or 5 seconds if it has none."},
           {.name = "fallback",
            .kind = ParameterKind::expression,
            .required = false,
            .named = true,
            .summary = "A constant to use for every field when the lookup returns no result. Default: such events are "
                       "dropped."}},
      .summary = "Looks up a key in a connector and adds the resulting fields to the event.",
      .details =
          "Also adds `enrich_status` (ok, cached, error, timeout) and `enrich_latency_ms`. Event order is preserved. "
          "Results are cached by "
          "key and expire by the engine's clock; failures are not cached. A file is reloaded when it changes.",
      .example =
          "stream Named = Order"
          " .enrich(file(\"examples/shop/customers.csv\"), key: user, fields: [name, city])"
          " .emit(name: name, city: city, sum: sum)",
      .example_input = R"(@0s Order {user: "ada", sum: 40})",
      .traits = {.stateful = true, .before_arrow = BeforeArrow::applies_to_first_step},
      .bind = &bind,
  };
}

}  // namespace varpulis::ops
