#include "cluster/worker/call_service.h"

#include "cluster/routes/route_network.h"
#include "cluster/tasks/task_service.h"
#include "cluster/wire_numbers.h"
#include "cluster/worker/result_exchange.h"

namespace varpulis::cluster {
namespace {

/// The calls of hosting/calls.h.
template <typename Call>
void answer_call(const CallService& service, Call call, const Done<typename Call::Answer>& done) {
  constexpr bool needs_letters = A<Call, hosting::ReadLettersCall> || A<Call, hosting::RemoveLettersCall>;
  const std::shared_ptr<Holding> holding = needs_letters ? service.agent.holding_of(call.program) : nullptr;
  if (needs_letters && (!holding || !holding->serves_letters()))
    return done(Error(ErrorCode::unavailable,
                      "the worker has not loaded the pipeline's dead letters. Hint: retry in a few seconds"));
  service.worker.call(std::move(call), done);
}

void answer_call(const CallService& service, const TakeCall& call, const Done<TakeCall::Answer>& done) {
  if (!service.agent.takes_events(call.program))
    return done(
        Error(ErrorCode::unavailable, "the pipeline is migrating to another worker. Hint: retry in a few seconds"));
  if (call.requests.empty()) return done(TakeCall::Answer());
  if (!call.followed.empty()) {
    if (call.sender && service.exchange != nullptr) service.exchange->subscribe_soon(*call.sender, call.followed);
    else service.relay.follow_soon(call.followed);
  }
  const auto answers = std::make_shared<TakeCall::Answer>(call.requests.size());
  const auto left = std::make_shared<std::atomic<std::size_t>>(answers->size());
  for (std::size_t i = 0; i < call.requests.size(); ++i) {
    const std::string delivery = i < call.deliveries.size() ? call.deliveries[i] : std::string();
    const auto note = [answers, left, i, done, delivery, responses = service.responses](Result<hosting::Taken> taken) {
      if (taken && !delivery.empty()) *taken = responses->response_for(delivery, std::move(*taken));
      (*answers)[i] = Outcome<hosting::Taken>::of(std::move(taken));
      if (--*left == 0) done(std::move(*answers));
    };
    service.worker.take(call.program, call.requests[i].event_views(), call.requests[i].keys(), note, nullptr);
  }
}

void answer_call(const CallService& service, hosting::StatePartsCall call,
                 const Done<hosting::StatePartsCall::Answer>& done) {
  // After a failover, the checkpoint arrives together with the dead letters.
  const std::shared_ptr<Holding> holding = service.agent.holding_of(call.program);
  if (holding && holding->serves_letters()) return service.worker.call(std::move(call), done);
  done(Error(ErrorCode::unavailable, "the worker has not loaded the pipeline's state. Hint: retry in a few seconds"));
}

void answer_call(const CallService& service, const CountLettersCall& call, const Done<CountLettersCall::Answer>& done) {
  service.worker.count_letters(call.programs, done);
}
void answer_call(const CallService& service, PullCall call, const Done<PullCall::Answer>& done) {
  service.agent.pull(std::move(call), done);
}
void answer_call(const CallService& service, PushCall call, const Done<PushCall::Answer>& done) {
  if (const auto holding = service.agent.holding_of(call.program)) return holding->push(std::move(call), done);
  done(Error(ErrorCode::unavailable,
             fmt::format("pipeline {} was reassigned or removed while its worker was receiving the state. Hint: wait "
                         "until `varpulis cluster status` shows stable workers, then repeat the {}",
                         call.program, call.is_restore ? "restore" : "move")));
}
void answer_call(const CallService& service, const RenewRowNumbersCall& call, const Done<Nothing>& done) {
  const Result<void> renewed = service.worker.renew_row_numbers(call.program);
  done(renewed ? Result<Nothing>(Nothing()) : renewed.error());
}
void answer_call(const CallService& service, const ProbeCall& call, const Done<ProbeCall::Answer>& done) {
  service.agent.note_probe(call);
  done(Nothing());
}
void answer_call(const CallService& service, ForwardCall call, const Done<ForwardCall::Answer>& done) {
  service.agent.link().send(call.target, call.call, std::move(call.bytes), done);
}
void answer_call(const CallService& service, const SubscribeCall& call, const Done<Nothing>& done) {
  service.exchange->subscribe(call);
  done(Nothing());
}
void answer_call(const CallService& service, ResultsCall call, const Done<Nothing>& done) {
  service.exchange->receive(std::move(call));
  done(Nothing());
}
void answer_call(const CallService& service, RouteCall call, const Done<Nothing>& done) {
  service.routes->deliver(std::move(call));
  done(Nothing());
}

void answer_call(const CallService& service, const RestartCall& call, const Done<RestartCall::Answer>& done) {
  const Result<void> asked = service.restart(call);
  done(asked ? Result<Nothing>(Nothing()) : asked.error());
}

template <typename... Calls>
bool serve_one_of(hosting::CallList<Calls...> /*calls*/, const CallService& service, std::string_view name,
                  std::string_view bytes, const std::function<void(std::string)>& reply) {
  const auto answer = [&service](auto&& call, const auto& done) {
    answer_call(service, std::forward<decltype(call)>(call), done);
  };
  return ((name == Calls::name && (serve_call<Calls>(bytes, reply, answer), true)) || ...);
}

}  // namespace

bool CallService::serve(std::string_view name, std::string_view bytes,
                        const std::function<void(std::string)>& reply) const {
  using ClusterCalls =
      hosting::CallList<TakeCall, CountLettersCall, PullCall, PushCall, RenewRowNumbersCall, ProbeCall, ForwardCall>;
  return serve_one_of(ClusterCalls(), *this, name, bytes, reply) ||
         serve_one_of(hosting::Calls(), *this, name, bytes, reply) ||
         (tasks != nullptr && tasks->serve(name, bytes, reply)) ||
         (exchange != nullptr &&
          serve_one_of(hosting::CallList<SubscribeCall, ResultsCall>(), *this, name, bytes, reply)) ||
         (routes != nullptr && serve_one_of(hosting::CallList<RouteCall>(), *this, name, bytes, reply)) ||
         (restart && serve_one_of(hosting::CallList<RestartCall>(), *this, name, bytes, reply));
}

}  // namespace varpulis::cluster
