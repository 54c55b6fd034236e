#include <system_error>
#include <thread>

#include <boost/asio/io_context.hpp>
#include <boost/asio/post.hpp>

#include "base/mutex.h"
#include "net/egress.h"
#include "net/resolver_asio.h"

namespace varpulis::net {

/// Lives with the io_context. Each question has a thread of its own, which may outlive both, and then finds no handler
/// to call.
class Resolver::Service final : public boost::asio::execution_context::service {
 public:
  static inline boost::asio::execution_context::id id;

  explicit Service(boost::asio::io_context& context) : service(context), desk_(std::make_shared<Desk>()) {
    desk_->context = &context;
  }

  std::uint64_t ask(std::string host, std::string port, boost::asio::ip::resolver_base::flags flags, Handler handler) {
    const std::uint64_t question = desk_->add(std::move(handler));
    boost::system::error_code failure;
    // Numbers need no name service.
    const Places places = find(host, port, flags | boost::asio::ip::resolver_base::numeric_host, failure);
    if (!failure) return desk_->answer(question, failure, places), question;
    try {
      std::thread([desk = desk_, question, host = std::move(host), port = std::move(port), flags] {
        boost::system::error_code unknown;
        const Places found = find(host, port, flags, unknown);
        desk->answer(question, unknown, found);
      }).detach();
    } catch (const std::system_error&) { desk_->answer(question, boost::asio::error::no_memory, {}); }
    return question;
  }
  void forget(std::uint64_t question) { desk_->answer(question, boost::asio::error::operation_aborted, {}); }

 private:
  struct Desk {
    Mutex mutex;
    boost::asio::io_context* context VARPULIS_GUARDED_BY(mutex) = nullptr;  // null: it is gone
    std::uint64_t last VARPULIS_GUARDED_BY(mutex) = 0;
    std::map<std::uint64_t, Handler> handlers VARPULIS_GUARDED_BY(mutex);

    std::uint64_t add(Handler handler) {
      const MutexLock lock(mutex);
      handlers.emplace(++last, std::move(handler));
      return last;
    }
    void answer(std::uint64_t question, const boost::system::error_code& failure, const Places& places) {
      const MutexLock lock(mutex);
      const auto handler = handlers.find(question);
      if (handler == handlers.end()) return;
      boost::asio::post(*context, [call = std::move(handler->second), failure, places] { call(failure, places); });
      handlers.erase(handler);
    }
  };

  static Places find(const std::string& host, const std::string& port, boost::asio::ip::resolver_base::flags flags,
                     boost::system::error_code& failure) {
    boost::asio::io_context own;
    return boost::asio::ip::tcp::resolver(own).resolve(host, port, flags, failure);
  }
  void shutdown() noexcept override {
    std::map<std::uint64_t, Handler> dropped;  // outside the lock: a handler may own a Resolver
    const MutexLock lock(desk_->mutex);
    dropped.swap(desk_->handlers);
    desk_->context = nullptr;
  }

  std::shared_ptr<Desk> desk_;
};

Resolver::Resolver(boost::asio::io_context& context) : service_(boost::asio::use_service<Service>(context)) {}

void Resolver::async_resolve(const std::string& host, const std::string& port,
                             boost::asio::ip::resolver_base::flags flags, Handler handler) {
  question_ = service_.ask(host, port, flags, std::move(handler));
}

void Resolver::cancel() { service_.forget(question_); }

Resolver::Places allowed_places(const Resolver::Places& places, const Address& address, std::string& cause) {
  if (address.egress == nullptr) return places;
  std::vector<boost::asio::ip::tcp::endpoint> allowed;
  std::string refusal;
  for (const auto& place : places) {
    const std::string number = place.endpoint().address().to_string();
    if (address.egress->refuses(number).empty()) allowed.push_back(place.endpoint());
    else if (refusal.empty()) refusal = address.egress->refusal(address.host, number);
  }
  if (allowed.empty()) cause = refusal;
  return Resolver::Places::create(allowed.begin(), allowed.end(), address.host, std::to_string(address.port));
}

}  // namespace varpulis::net
