#include "server/trials.h"

#include "os/process.h"
#include "tenancy/confined.h"

namespace varpulis::server {

bool Trials::take_place(const std::string& owner, std::size_t bytes) {
  const MutexLock lock(mutex_);
  const auto known = waiting_.find(owner);
  const Waiting own = known == waiting_.end() ? Waiting() : known->second;
  if (own.requests >= waiting_max || own.bytes + bytes > owner_bytes_max || bytes_ + bytes > bytes_max) return false;
  waiting_[owner] = {.requests = own.requests + 1, .bytes = own.bytes + bytes};
  bytes_ += bytes;
  return true;
}

void Trials::leave_place(const std::string& owner, std::size_t bytes) {
  const MutexLock lock(mutex_);
  Waiting& own = waiting_[owner];
  own.bytes -= bytes;
  bytes_ -= bytes;
  if (--own.requests == 0) waiting_.erase(owner);
}

bool Trials::ask(const std::string& owner, std::string request, std::function<void(const Result<std::string>&)> done) {
  if (!take_place(owner, request.size())) return false;
  runs_.add(owner, [this, owner, request = std::move(request), done = std::move(done)] {
    constexpr std::size_t answer_bytes_max = std::size_t{80} << 20U;
    const std::int64_t end = clock_.now() + time_max;
    const Result<std::string> answer = os::output_of({.program = program_,
                                                      .arguments = {argument_},
                                                      .input = request,
                                                      .output_bytes_max = answer_bytes_max,
                                                      .may_go_on = [&] { return clock_.now() < end && !ends_; }});
    leave_place(owner, request.size());
    done(answer);
  });
  return true;
}

bool Trials::take_turn(const std::string& owner, std::size_t bytes,
                       std::function<void(const std::function<bool()>& may_go_on)> work) {
  if (!take_place(owner, bytes)) return false;
  runs_.add(owner, [this, owner, bytes, work = std::move(work)] {
    const std::int64_t end = clock_.now() + time_max;
    work([&] { return clock_.now() < end && !ends_; });
    leave_place(owner, bytes);
  });
  return true;
}

void Trials::close() {
  ends_ = true;
  runs_.drain();
}

sema::Outside outside_of_trial(std::string files) {
  const auto no_credentials = [](std::string_view /*name*/) {
    return Error(ErrorCode::permission_denied,
                 "credentials and connectors are not available in the sandbox. Hint: deploy the program to use them");
  };
  sema::Outside outside;
  outside.credential = no_credentials;
  outside.profile = no_credentials;
  outside.file = [files = std::move(files)](std::string_view path) -> Result<std::string> {
    if (!files.empty()) return tenancy::confined_path(files, path);
    return Error(
        ErrorCode::permission_denied,
        "files are not available in this sandbox. Hint: file access requires a tenant on a server with --state-dir");
  };
  return outside;
}

}  // namespace varpulis::server
