#include "cluster/worker/move.h"

#include "data/fingerprint.h"

namespace varpulis::cluster {
namespace {

constexpr std::size_t pulled_bytes_max = std::size_t{1} << 20U;
/// A round that takes no longer leaves so little that the program may wait for it.
constexpr std::int64_t short_round = 25 * ns_per_ms;
constexpr std::int64_t source_patience = 5 * ns_per_s;  // until it has heard of the move, too
constexpr std::int64_t standstill_max = 10 * ns_per_s;

class Pull {
 public:
  Pull(Link& link, Scheduler& scheduler, const Task& task, hosting::StateImport& into,
       const std::function<bool()>& is_wanted)
      : link_(link),
        scheduler_(scheduler),
        source_(*task.comes_from),
        into_(into),
        is_wanted_(is_wanted),
        call_{.program = task.program, .move = task.number, .version = data::fingerprint(task.source)} {}

  [[nodiscard]] Result<void> all() {
    VARPULIS_CHECK(round(PullCall::Step::begin, INT64_MAX));
    // Each round brings what came during the one before. Where they get no shorter, more of them gain nothing.
    for (std::int64_t before = INT64_MAX;;) {
      const std::int64_t begun = scheduler_.now();
      VARPULIS_CHECK(round(PullCall::Step::catch_up, INT64_MAX));
      const std::int64_t took = scheduler_.now() - begun;
      if (took <= short_round || took > before - before / 8) break;
      before = took;
    }
    VARPULIS_TRY(const Progress progress, round(PullCall::Step::hand_over, scheduler_.now() + standstill_max));
    return progress == Progress::complete ? Result<void>() : Error(ErrorCode::io, "not all of its state has come");
  }

 private:
  using Progress = hosting::StateImport::Progress;

  [[nodiscard]] Result<PullCall::Answer> ask() {
    for (const std::int64_t end = scheduler_.now() + source_patience; is_wanted_(); scheduler_.pause(10 * ns_per_ms)) {
      Result<PullCall::Answer> answer =
          scheduler_.awaited<PullCall::Answer>([this](const auto& done) { link_.call(source_, call_, done); });
      if (answer || answer.error().code() != ErrorCode::not_found || call_.count > 0 || scheduler_.now() >= end)
        return answer;
    }
    return Error(ErrorCode::cancelled, "the move was called off");
  }

  [[nodiscard]] Result<Progress> round(PullCall::Step step, std::int64_t end) {
    for (call_.step = step;; call_.step = PullCall::Step::more) {
      VARPULIS_TRY(const PullCall::Answer answer, ask());
      ++call_.count;
      for (const hosting::Piece& piece : answer.pieces) VARPULIS_CHECK(into_.add(piece.kind, piece.bytes));
      if (!answer.has_more) break;
    }
    while (is_wanted_() && scheduler_.now() < end) {
      VARPULIS_TRY(const Progress progress, into_.wait(100 * ns_per_ms));
      if (progress != Progress::behind) return progress;
    }
    return Error(ErrorCode::unavailable, "its standby does not keep up");
  }

  Link& link_;
  Scheduler& scheduler_;
  const Endpoint source_;
  hosting::StateImport& into_;
  const std::function<bool()>& is_wanted_;
  PullCall call_;
};

}  // namespace

Result<PullCall::Answer> next_pieces(hosting::StateExport& from) {
  PullCall::Answer answer{.has_more = true};
  for (std::size_t bytes = 0; answer.has_more && bytes < pulled_bytes_max;) {
    VARPULIS_TRY(std::optional<hosting::Piece> piece, from.next());
    answer.has_more = piece.has_value();
    if (piece) bytes += answer.pieces.emplace_back(std::move(*piece)).bytes.size() + sizeof(hosting::Piece);
  }
  return answer;
}

Result<void> pull_state(Link& link, Scheduler& scheduler, const Task& task, hosting::StateImport& into,
                        const std::function<bool()>& is_wanted) {
  return Pull(link, scheduler, task, into, is_wanted).all();
}

}  // namespace varpulis::cluster
