#include "server/moves/messages.h"

#include "cluster/releases.h"
#include "codec/utf8.h"
#include "transfer/record_bytes.h"

namespace varpulis::server {

std::string Offer::bytes() const {
  return transfer::record_bytes(transfer::transfer_form, release, source, ticket, generation, program, versions,
                                accounts, own_tenant) +
         transfer::trailing_bytes(program);
}

Result<Offer> Offer::of(std::string_view bytes, std::string_view release) {
  const Error none(ErrorCode::invalid_data,
                   "the request body is not a valid pipeline offer. Hint: this route is internal; use `varpulis move`");
  Offer offer;
  std::uint64_t form = 0;
  state::SnapshotReader from(bytes);
  if (!transfer::read_records(from, form, offer.release) || !codec::is_utf8(offer.release)) return none;
  if (form > transfer::transfer_form || cluster::is_later_release(offer.release, release)) {
    return Error(
        ErrorCode::invalid_argument,
        fmt::format(
            "the target server runs an older release ({}) than the source server ({}). Hint: upgrade the target first",
            release, offer.release));
  }
  if (!transfer::read_records(from, offer.source, offer.ticket, offer.generation, offer.program, offer.versions,
                              offer.accounts, offer.own_tenant) ||
      !transfer::read_trailing(from, offer.program))
    return none;
  const auto is_text = [](const auto& each) { return codec::is_utf8(each.source); };
  if (!is_text(offer) || !is_text(offer.program) || !codec::is_utf8(offer.program.reason) ||
      !std::ranges::all_of(offer.versions, is_text))
    return none;
  return offer;
}

void append_request(std::string& message, const ForwardedRequest& request) {
  message += transfer::record_bytes(request.key, request.events, request.ids);
}

Result<std::vector<ForwardedRequest>> requests_of(std::string_view message) {
  std::vector<ForwardedRequest> all;
  for (state::SnapshotReader from(message); !from.at_end();) {
    ForwardedRequest& request = all.emplace_back();
    VARPULIS_CHECK(transfer::read_records(from, request.key, request.events, request.ids));
    // As the routes for events give them to a pipeline.
    const auto is_event = [](const std::string& text) { return text.starts_with('{') && codec::is_utf8(text); };
    if (request.events.empty() || !std::ranges::all_of(request.events, is_event))
      return Error(
          ErrorCode::invalid_data,
          "the forwarded request contains invalid events or none. Hint: this route is internal; send events to "
          "the pipeline's /events route");
  }
  return all;
}

std::string answers_bytes(const std::vector<Result<hosting::Taken>>& answers) {
  std::string bytes;
  for (const Result<hosting::Taken>& each : answers) {
    bytes += each ? transfer::record_bytes(true, each->results, each->bad_records, each->repeated, each->is_conflict)
                  : transfer::record_bytes(false, std::string(name(each.error().code())), each.error().message());
  }
  return bytes;
}

Result<std::vector<Result<hosting::Taken>>> answers_of(std::string_view bytes) {
  std::vector<Result<hosting::Taken>> answers;
  for (state::SnapshotReader from(bytes); !from.at_end();) {
    bool is_taken = false;
    VARPULIS_CHECK(from.get(is_taken));
    if (hosting::Taken taken; is_taken) {
      VARPULIS_CHECK(transfer::read_records(from, taken.results, taken.bad_records, taken.repeated, taken.is_conflict));
      answers.emplace_back(std::move(taken));
      continue;
    }
    std::string word, message;
    VARPULIS_CHECK(transfer::read_records(from, word, message));
    ErrorCode code = ErrorCode::unavailable;
    for (const ErrorCode known : {ErrorCode::limit_exceeded, ErrorCode::not_found, ErrorCode::cancelled}) {
      if (word == name(known)) code = known;
    }
    answers.emplace_back(Error(code, std::move(message)));
  }
  return answers;
}

}  // namespace varpulis::server
