#include "server/partitions/source_tasks.h"

#include "hosting/unknown_count.h"
#include "server/partitions/gather.h"
#include "server/partitions/task_answers.h"

namespace varpulis::server {
namespace {

/// A partial total would look like a complete one, so any error fails the request.
template <typename Answer, typename Combine>
auto gather_total(std::size_t count, hosting::Runner::Done<Answer> done, Combine combine) {
  return gather<Result<Answer>>(
      count, [done = std::move(done), combine = std::move(combine)](std::vector<Result<Answer>> answers) {
        if (const Result<void> all = first_error(answers); !all) return done(all.error());
        std::vector<Answer> parts;
        parts.reserve(answers.size());
        for (Result<Answer>& each : answers) parts.push_back(std::move(*each));
        done(combine(std::move(parts)));
      });
}

template <typename Answer>
Answer sum_of_parts(std::vector<Answer> parts) {
  for (std::size_t i = 1; i < parts.size(); ++i) add_task_answer(parts.front(), parts[i]);
  return std::move(parts.front());
}

/// For messages about what a mode lacks.
struct TaskModeText {
  std::string_view pipeline, setting;
};

TaskModeText task_mode_text(const tenancy::Program& pipeline) {
  if (!pipeline.partitioning.is_independent)
    return {"a pipeline whose tasks read their own input partitions", "`partitioned_by`"};
  return {"a pipeline with independent tasks", pipeline.partitioning.is_hashed
                                                   ? "`--partition-mode independent`"
                                                   : "`--partition-mode independent` and `partitioned_by`"};
}

class SourceTasks final : public hosting::Worker {
 public:
  SourceTasks(hosting::Worker& inner, const tenancy::Directory& directory) : inner_(inner), directory_(directory) {}

  [[nodiscard]] std::optional<hosting::Status> status(std::string_view id) const override {
    std::optional<hosting::Status> total = inner_.status(id);
    if (!total) return total;
    auto tasks = directory_.source_tasks(id);
    if (tasks.empty()) return total;
    // Readers come first, because their trouble explains that of the tasks.
    const std::size_t readers = tasks.size() - std::min<std::size_t>(tasks.front()->partitioning.count, tasks.size());
    std::ranges::rotate(tasks, tasks.end() - static_cast<std::ptrdiff_t>(readers));
    for (std::size_t i = 0; i < tasks.size(); ++i) {
      hosting::Status own =
          inner_.status(tasks[i]->id).value_or(hosting::Status{.state = hosting::Status::State::stopped});
      if (readers > 0) omit_internal_status(own, i < readers);
      add_task_status(*total, own, tasks[i]->name);
    }
    return total;
  }

  void start(hosting::Assignment program, Start how, Done<void> opened, Done<hosting::Recovery> started) override {
    if (!has_tasks(program)) return inner_.start(std::move(program), how, std::move(opened), std::move(started));
    if (how == Start::as_stored || is_in_cluster(program))
      return start_all(program, how, std::move(opened), std::move(started));
    // An attempt may bring another version, which is taken back if it fails. Cluster workers follow the stored version;
    // on a single server, no task may stay on the other one.
    for (const std::string& id : ids_of(program.id)) {
      // The worker does not order the end of a pipeline that it does not know before the start.
      if (inner_.status(id)) inner_.end(id, [] {});
    }
    const auto ending_on_error = [&inner = inner_, ids = ids_of(program.id)](const auto& done) {
      return [&inner, ids, done](const auto& result) {
        for (std::size_t i = 1; !result && i < ids.size(); ++i) {
          if (const auto task = inner.status(ids[i]); task && task->is_active()) inner.end(ids[i], [] {});
        }
        done(result);
      };
    };
    start_all(program, how, ending_on_error(opened), ending_on_error(started));
  }

  /// A two-phase commit: the version is stored once, when every task has prepared it.
  void reload(hosting::Assignment program, Keep keep, Done<void> done) override {
    if (!has_tasks(program)) return inner_.reload(std::move(program), std::move(keep), std::move(done));
    using Vote = Result<Done<void>>;  // how to pass on the decision, or why the task is not prepared
    const std::vector<hosting::Assignment> parts = parts_of(program);
    const auto vote = gather<Vote>(parts.size(), [keep = std::move(keep)](const std::vector<Vote>& votes) {
      const auto decide = [votes](const Result<void>& decision) {
        for (const Vote& each : votes) {
          if (each) (*each)(decision);
        }
      };
      if (const Result<void> prepared = first_error(votes); prepared && keep) keep(decide);
      else decide(prepared);
    });
    const auto finish = gather_errors(parts.size(), std::move(done));
    for (std::size_t i = 0; i < parts.size(); ++i) {
      inner_.reload(parts[i], vote[i], [veto = vote[i], finished = finish[i]](const Result<void>& result) {
        if (!result) veto(result.error());
        finished(result);
      });
    }
  }

  void pause(const std::string& id, std::function<void(std::vector<std::string>)> done) override {
    const std::vector<std::string> ids = ids_of(id);
    const auto paused = gather<std::vector<std::string>>(ids.size(), [done = std::move(done)](const auto& lists) {
      std::vector<std::string> notes;
      for (const auto& each : lists) std::ranges::copy(each, std::back_inserter(notes));
      done(std::move(notes));
    });
    for (std::size_t i = 0; i < ids.size(); ++i) inner_.pause(ids[i], paused[i]);
  }

  void end(const std::string& id, std::function<void()> done) override {
    const std::vector<std::string> ids = ids_of(id);
    const auto ended = gather_errors(ids.size(), [done = std::move(done)](const Result<void>& /*success*/) { done(); });
    for (std::size_t i = 0; i < ids.size(); ++i) inner_.end(ids[i], [then = ended[i]] { then({}); });
  }

  void check(hosting::Assignment program, Done<void> done) override {
    if (has_tasks(program)) program.task = 0;  // the pipeline itself opens no source
    inner_.check(std::move(program), std::move(done));
  }

  void count_letters(std::vector<std::string> ids, std::function<void(std::vector<std::uint64_t>)> done) override {
    std::vector<std::string> parts;
    std::vector<std::size_t> pipelines;  // for each part, the index in `ids`
    for (std::size_t i = 0; i < ids.size(); ++i) {
      std::ranges::move(ids_of(ids[i]), std::back_inserter(parts));
      pipelines.resize(parts.size(), i);
    }
    inner_.count_letters(std::move(parts), [pipelines, size = ids.size(), done = std::move(done)](const auto& counts) {
      std::vector<std::uint64_t> sums(size);
      for (std::size_t i = 0; i < counts.size(); ++i) {
        std::uint64_t& sum = sums[pipelines[i]];
        sum = std::max(sum, counts[i]) == hosting::unknown_count ? hosting::unknown_count : sum + counts[i];
      }
      done(std::move(sums));
    });
  }

  [[nodiscard]] std::vector<hosting::Reported> report() const override { return inner_.report(); }
  [[nodiscard]] hosting::WorkerNumbers own_numbers() const override { return inner_.own_numbers(); }
  [[nodiscard]] hosting::Shortage shortage() const override { return inner_.shortage(); }
  [[nodiscard]] bool keeps_state() const override { return inner_.keeps_state(); }
  std::uint64_t drain() override { return inner_.drain(); }
  void remove(const std::string& id, std::uint32_t number, Done<void> done) override {
    inner_.remove(id, number, std::move(done));
  }
  void take(std::string_view id, const std::vector<std::string_view>& events, const live::RequestKeys& keys,
            Done<hosting::Taken> done, const hosting::Lend& lend) override {
    inner_.take(id, events, keys, std::move(done), lend);
  }
  /// Tasks publish their results under the id of the pipeline.
  hosting::ResultFeed::Subscription follow(std::string_view owner, std::string id,
                                           hosting::ResultFeed::Listener listener) override {
    return inner_.follow(owner, std::move(id), std::move(listener));
  }
  Result<std::unique_ptr<hosting::StateExport>> export_state(const hosting::Assignment& program,
                                                             hosting::StateExport::Purpose purpose) override {
    return inner_.export_state(program, purpose);
  }
  Result<std::unique_ptr<hosting::StateImport>> import_state(hosting::Assignment program,
                                                             hosting::StateImport::Purpose purpose) override {
    return inner_.import_state(std::move(program), purpose);
  }
  Result<void> renew_row_numbers(const std::string& id) override { return inner_.renew_row_numbers(id); }

 private:
  struct Parts {
    std::shared_ptr<const tenancy::Program> pipeline;
    std::vector<std::string> ids;  // as ids_of()

    /// For calls about events, which pass through a reader and then a task.
    [[nodiscard]] std::span<const std::string> without_readers() const {
      return std::span(ids).first(std::min(ids.size(), std::size_t{1} + pipeline->partitioning.count));
    }
  };

  [[nodiscard]] static bool has_tasks(const hosting::Assignment& program) {
    return program.has_stateful_tasks && !program.task;
  }

  [[nodiscard]] bool is_in_cluster(const hosting::Assignment& program) const {
    bool is_placed = false;
    directory_.read([&](const tenancy::Contents& contents) {
      is_placed = contents.placements.find(tenancy::placement_id(program.id, program.number)) != nullptr;
    });
    return is_placed;
  }

  /// The pipeline, then its tasks, then its readers.
  [[nodiscard]] std::vector<std::string> ids_of(const std::string& id) const {
    std::vector<std::string> ids{id};
    for (const auto& task : directory_.source_tasks(id)) ids.push_back(task->id);
    return ids;
  }

  [[nodiscard]] std::vector<hosting::Assignment> parts_of(const hosting::Assignment& program) const {
    std::vector<hosting::Assignment> parts{program};
    for (const auto& task : directory_.source_tasks(program.id)) {
      hosting::Assignment& part = parts.emplace_back(program);
      part.id = task->id;
      part.name = task->name;
      part.number = task->number;
      part.task = tenancy::task_index(task->id);
      part.plan = nullptr;  // pipelines on different threads do not share a plan
    }
    return parts;
  }

  /// A part that fails to open never starts, so `started` is not called then.
  void start_all(const hosting::Assignment& program, Start how, Done<void> opened, Done<hosting::Recovery> started) {
    const std::vector<hosting::Assignment> parts = parts_of(program);
    const auto each_opened = gather_errors(parts.size(), std::move(opened));
    const auto each_started = gather_total<hosting::Recovery>(
        parts.size(), std::move(started), [tasks = program.partitions](std::vector<hosting::Recovery> all) {
          for (std::size_t reader = std::size_t{1} + tasks; reader < all.size(); ++reader)
            all[reader].saved_events = all[reader].journalled_events = 0;
          return sum_of_parts(std::move(all));
        });
    for (std::size_t i = 0; i < parts.size(); ++i) inner_.start(parts[i], how, each_opened[i], each_started[i]);
  }

  void dispatch(hosting::Calls::Pending pending) override {
    std::visit(
        [this](auto& each) {
          const Parts parts{.pipeline = directory_.program(each.first.program), .ids = ids_of(each.first.program)};
          if (!parts.pipeline || parts.ids.size() == 1) inner_.call(std::move(each.first), std::move(each.second));
          else this->call_all(parts, each.first, each.second);
        },
        pending);
  }

  template <typename Request, typename... Supported>
  static constexpr bool is_one_of = (std::same_as<Request, Supported> || ...);

  template <typename Request, typename Combine>
  void call_each(std::span<const std::string> ids, const Request& request, const Done<typename Request::Answer>& done,
                 Combine combine) {
    const auto answered = gather_total<typename Request::Answer>(ids.size(), done, std::move(combine));
    for (std::size_t i = 0; i < ids.size(); ++i) {
      Request own = request;
      own.program = ids[i];
      inner_.call(std::move(own), answered[i]);
    }
  }

  template <typename Request>
  void call_all(const Parts& parts, const Request& request, const Done<typename Request::Answer>& done) {
    if constexpr (is_one_of<Request, hosting::RecentCall, hosting::ListCheckpointsCall, hosting::ReadLettersCall,
                            hosting::RemoveLettersCall, hosting::ReplayLettersCall>) {
      call_each(parts.ids, request, done, &sum_of_parts<typename Request::Answer>);
    } else {
      const TaskModeText mode = task_mode_text(*parts.pipeline);
      done(Error(
          ErrorCode::invalid_argument,
          fmt::format(
              "`{}` is not available for {}. Hint: use `varpulis backup` and `varpulis restore`, or deploy without {}",
              Request::name, mode.pipeline, mode.setting)));
    }
  }

  void call_all(const Parts& parts, const hosting::NumbersCall& request, const Done<hosting::Numbers>& done) {
    call_each(parts.ids, request, done, [pipeline = parts.pipeline](std::vector<hosting::Numbers> all) {
      return total_numbers(*pipeline, std::move(all));
    });
  }

  /// All tasks hold the same version. Each is asked, because its worker may run another release.
  void call_all(const Parts& parts, const hosting::StatePartsCall& request,
                const Done<hosting::StatePartsCall::Answer>& done) {
    call_each(parts.without_readers().subspan(1), request, done,
              [](const std::vector<hosting::StatePartsCall::Answer>& all) {
                return *std::ranges::max_element(all, {}, [](const auto& each) { return each.size(); });
              });
  }

  /// A task that cannot own the key of the query answers without reading its state.
  void call_all(const Parts& parts, hosting::InspectCall request, const Done<engine::StatePage>& done) {
    const std::span<const std::string> tasks = parts.without_readers().subspan(1);
    const auto answered = gather_total<engine::StatePage>(
        tasks.size(), done, [limit = request.query.limit](std::vector<engine::StatePage> pages) {
          for (const engine::StatePage& each : std::span(pages).subspan(1)) pages.front().merge(each, limit);
          return std::move(pages.front());
        });
    for (std::uint32_t task = 0; task < tasks.size(); ++task) {
      request.program = tasks[task];
      request.share = {.task = tenancy::task_index(tasks[task]).value_or(task),
                       .tasks = static_cast<std::uint32_t>(tasks.size()),
                       .is_hashed = parts.pipeline->partitioning.is_hashed};
      inner_.call(request, answered[task]);
    }
  }

  void call_all(const Parts& parts, const hosting::SampleCall& request, const Done<hosting::Sample>& done) {
    call_each(parts.without_readers(), request, done, &sum_of_parts<hosting::Sample>);
  }

  void call_all(const Parts& parts, hosting::RecentEventsCall request, const Done<live::RecentEvents>& done) {
    const live::Stretch whole = request.stretch;
    const std::size_t tasks = parts.pipeline->partitioning.count;
    if (parts.pipeline->partitioning.is_independent) {
      // With many tasks, equal shares would cut off a busy key long before the limit is reached.
      constexpr std::size_t shares_max = 4;
      request.stretch.bytes_max /= (tasks + shares_max - 1) / shares_max;
    } else {
      request.stretch.events_max /= tasks;
      request.stretch.bytes_max /= tasks;
    }
    call_each(parts.without_readers(), request, done, [whole](const std::vector<live::RecentEvents>& all) {
      live::RecentEvents total = all.front();
      for (const live::RecentEvents& task : std::span(all).subspan(1)) {
        add_task_answer(total, task);
        keep_latest(total, whole);
      }
      return total;
    });
  }

  static void call_all(const Parts& parts, const hosting::RecordedInputCall& /*request*/,
                       const Done<live::RecordedInput>& done) {
    const TaskModeText mode = task_mode_text(*parts.pipeline);
    done(Error(ErrorCode::invalid_argument, fmt::format("{} has no single recording. Hint: verify a deployment without "
                                                        "{}, or a recording of `varpulis run --record`",
                                                        mode.pipeline, mode.setting)));
  }

  /// Any task may hold the whole page and all that precedes it.
  void call_all(const Parts& parts, hosting::ReadLettersCall request, const Done<letters::Letters::Page>& done) {
    const std::size_t first = std::exchange(request.offset, 0);
    request.letters_max += std::min(first, SIZE_MAX - request.letters_max);
    call_all<hosting::ReadLettersCall>(
        parts, request, [first, last = request.letters_max, done](Result<letters::Letters::Page> page) {
          if (page) {
            std::vector<letters::Letter>& all = page->letters;
            all.resize(std::min(all.size(), last));
            all.erase(all.begin(), all.begin() + static_cast<std::ptrdiff_t>(std::min(all.size(), first)));
          }
          done(std::move(page));
        });
  }

  hosting::Worker& inner_;
  const tenancy::Directory& directory_;
};

}  // namespace

std::unique_ptr<hosting::Worker> with_source_tasks(hosting::Worker& worker, const tenancy::Directory& directory) {
  return std::make_unique<SourceTasks>(worker, directory);
}

}  // namespace varpulis::server
