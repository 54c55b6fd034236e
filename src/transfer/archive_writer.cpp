#include "transfer/archive_writer.h"

#include <filesystem>
#include <set>

#include "tenancy/tasks.h"

namespace varpulis::transfer {
namespace {

constexpr std::size_t backup_chunk_bytes = std::size_t{4} << 20U, backup_file_bytes = std::size_t{256} << 10U;

ClusterRecords cluster_records(const std::string& id, const tenancy::Contents& records,
                               const std::vector<std::string>& tenants) {
  ClusterRecords cluster{.id = id, .next_program = records.next_program};
  const auto append = [](auto& to, const auto& from) {
    for (const auto& each : from) to.push_back(*each);
  };
  append(cluster.machines, records.machines.all());
  for (const std::string& tenant : tenants) {
    append(cluster.groups, records.groups.of(tenant));
    append(cluster.connectors, records.connectors.of(tenant));
    append(cluster.models, records.models.of(tenant));
    for (const auto& program : records.programs.of(tenant)) {
      if (const auto placement = records.placements.find(tenancy::placement_id(program->id, program->number)))
        cluster.placements.push_back(*placement);
    }
  }
  return cluster;
}

bool has_independent_tasks(const tenancy::Contents& records, const std::vector<std::string>& tenants) {
  return std::ranges::any_of(records.partitioned, [&](const std::string& id) {
    const auto program = records.programs.find(id);
    return program->partitioning.is_independent && std::ranges::count(tenants, program->tenant) > 0;
  });
}

}  // namespace

ArchiveWriter::ArchiveWriter(ArchiveSource source, const tenancy::Contents& records, std::string_view tenant)
    : source_(std::move(source)) {
  // A tenant precedes its sub-tenants, which a restore can make older than it. Global pipelines follow their copies.
  std::vector<std::string> tenants;
  for (const auto& each : records.tenants.all()) {
    if (tenant.empty() || each->id == tenant || tenancy::family_of(each->id) == tenant) tenants.push_back(each->id);
  }
  std::ranges::stable_partition(tenants, [](const std::string& id) { return tenancy::family_of(id) == id; });
  if (std::erase(tenants, tenancy::administration) > 0) tenants.emplace_back(tenancy::administration);
  if (tenant.empty()) tenants.emplace_back();
  add_frame(ArchiveKind::head, record_bytes(source_.head));
  if (!source_.cluster.empty() || !records.groups.all().empty())
    add_frame(ArchiveKind::cluster, record_bytes(cluster_records(source_.cluster, records, tenants)));
  if (has_independent_tasks(records, tenants)) add_frame(ArchiveKind::independent_tasks, {});
  for (const std::string& each : tenants) add_tenant(records, each);
  add_frame(ArchiveKind::end, {});
}

void ArchiveWriter::add_frame(ArchiveKind kind, std::string bytes) {
  steps_.emplace_back([this, kind, payload = std::move(bytes)] { return write(kind, payload); });
}

void ArchiveWriter::add_pipelines(const tenancy::Contents& records, const std::string& tenant) {
  const auto listed = [&records](const std::shared_ptr<const tenancy::Program>& program) {
    ArchiveSource::Pipeline pipeline{.record = program, .versions = {}};
    for (const auto& version : records.versions_of(program->id)) pipeline.versions.push_back(*version);
    return pipeline;
  };
  std::set<std::string> routed;
  // Readers have the highest indexes, so they follow the tasks that they send to.
  const auto add_with_tasks = [&](Cut& cut, const std::shared_ptr<const tenancy::Program>& program) {
    cut.push_back(listed(program));
    if (!program->partitioning.is_independent) return;
    for (const auto& task : tenancy::tasks_in(records.programs, program->id)) {
      routed.insert(task->id);
      cut.push_back(listed(task));
    }
  };
  for (const auto& group : records.groups.of(tenant)) {
    if (!source_.routed_pipelines || group->tenant != tenant) continue;
    Cut cut;
    for (const std::string& id : source_.routed_pipelines(*group)) {
      const auto program = records.programs.find(id);
      if (program && program->tenant == tenant && routed.insert(id).second) add_with_tasks(cut, program);
    }
    add_cut(std::move(cut));
  }
  for (const auto& program : records.programs.of(tenant)) {
    if (routed.contains(program->id)) continue;
    Cut cut;
    if (program->partitioning.readers == 0) cut.push_back(listed(program));
    else if (!tenancy::is_task(program->id)) add_with_tasks(cut, program);
    add_cut(std::move(cut));
  }
}

void ArchiveWriter::add_cut(Cut pipelines) {
  const auto cut = std::make_shared<Cut>(std::move(pipelines));
  steps_.emplace_back([this, cut] { return capture(*cut); });
  for (std::size_t i = 0; i < cut->size(); ++i) {
    steps_.emplace_back([this, cut, i] { return write_program((*cut)[i]); });
    steps_.emplace_back([this, cut, i] { return write_state((*cut)[i]); });
  }
}

void ArchiveWriter::add_tenant(const tenancy::Contents& records, const std::string& tenant) {
  add_frame(ArchiveKind::account, record_bytes(records.account_of(tenant)));
  add_pipelines(records, tenant);
  for (const auto& model : records.models.of(tenant)) {
    if (!source_.cluster.empty() && !model->hash.empty())
      steps_.emplace_back([this, model] { return write_model(*model); });
  }
  // After the states, so that no alert is missing from both the journal and these frames.
  if (source_.open_alerts && !tenant.empty()) {
    steps_.emplace_back([this, next_batch = source_.open_alerts(tenant)]() -> Result<Step> {
      VARPULIS_TRY(const std::string batch, next_batch());
      if (batch.empty()) return Step::done;
      VARPULIS_CHECK(write(ArchiveKind::alerts, batch));
      return Step::goes_on;
    });
  }
  // After the checkpoints, which record where the files ended.
  steps_.emplace_back([this, tenant] { return find_files(tenant); });
  steps_.emplace_back([this, tenant] { return write_files(tenant); });
}

Result<std::string> ArchiveWriter::next(const std::function<bool()>& has_time) {
  while (!steps_.empty() && bytes_.size() < backup_chunk_bytes && has_time()) {
    VARPULIS_TRY(const Step step, steps_.front()());
    if (step == Step::waits) break;
    if (step == Step::done) steps_.pop_front();
  }
  return std::exchange(bytes_, {});
}

Result<ArchiveWriter::Step> ArchiveWriter::write(ArchiveKind kind, std::string_view bytes) {
  VARPULIS_CHECK(frames_.append(bytes_, {.kind = static_cast<std::uint8_t>(kind), .bytes = bytes}));
  return Step::done;
}

/// All checkpoints precede all ends of journals, and the end of a receiver's journal precedes that of its senders.
Result<ArchiveWriter::Step> ArchiveWriter::capture(Cut& cut) const {
  constexpr int capture_attempts_max = 5;
  for (int attempt = 1;; ++attempt) {
    Cut opened = cut;
    for (ArchiveSource::Pipeline& pipeline : opened) {
      VARPULIS_TRY(const bool is_open, source_.open_pipeline(pipeline));
      if (!is_open) return Step::waits;
    }
    Result<void> ended;
    for (ArchiveSource::Pipeline& pipeline : opened) {
      if (ended && pipeline.catch_up) ended = std::exchange(pipeline.catch_up, nullptr)();
    }
    if (ended) {
      cut = std::move(opened);
      return Step::done;
    }
    if (ended.error().code() != ErrorCode::unavailable || attempt == capture_attempts_max) return ended.error();
  }
}

Result<ArchiveWriter::Step> ArchiveWriter::write_program(const ArchiveSource::Pipeline& pipeline) {
  if (!pipeline.record) return Step::done;
  return write(ArchiveKind::program,
               record_bytes(*pipeline.record, pipeline.versions) + trailing_bytes(*pipeline.record));
}

Result<ArchiveWriter::Step> ArchiveWriter::write_state(ArchiveSource::Pipeline& pipeline) {
  if (!pipeline.state) return Step::done;
  VARPULIS_TRY(const std::optional<hosting::Piece> piece, pipeline.state());
  if (!piece) {
    pipeline.state = nullptr;  // releases its journal
    return Step::done;
  }
  VARPULIS_CHECK(frames_.append(bytes_, {.kind = static_cast<std::uint8_t>(piece->kind), .bytes = piece->bytes}));
  return Step::goes_on;
}

Result<ArchiveWriter::Step> ArchiveWriter::write_model(const tenancy::Model& model) {
  VARPULIS_TRY(const std::string bytes, source_.read_model(model));
  VARPULIS_CHECK(write(ArchiveKind::file, record_bytes(model.tenant, model.file())));
  return write(ArchiveKind::file_bytes, bytes);
}

Result<ArchiveWriter::Step> ArchiveWriter::find_files(const std::string& tenant) {
  namespace fs = std::filesystem;
  VARPULIS_TRY(folder_, source_.open_files(tenant));
  std::error_code error;
  if (!fs::exists(folder_, error)) return Step::done;
  for (fs::recursive_directory_iterator at(folder_, error); !error && at != fs::end(at); at.increment(error)) {
    if (std::error_code gone; at->is_regular_file(gone))
      files_.push_back(at->path().lexically_relative(folder_).generic_string());
  }
  if (error)
    return Error(ErrorCode::io, fmt::format("cannot read the files in {}: {}. Hint: check that the server can read the "
                                            "directory, then repeat the backup",
                                            folder_, error.message()));
  std::ranges::sort(files_, std::greater<>());
  return Step::done;
}

Result<ArchiveWriter::Step> ArchiveWriter::write_files(const std::string& tenant) {
  if (file_at_ < file_end_) {
    std::string bytes(std::min<std::uint64_t>(file_end_ - file_at_, backup_file_bytes), '\0');
    VARPULIS_TRY(const std::size_t size, file_->read(file_at_, bytes));
    file_at_ = size == bytes.size() ? file_at_ + size : file_end_;
    VARPULIS_CHECK(write(ArchiveKind::file_bytes, std::string_view(bytes).substr(0, size)));
    return Step::goes_on;
  }
  file_.reset();
  if (files_.empty()) return Step::done;
  const std::string path = std::move(files_.back());
  files_.pop_back();
  Result<std::unique_ptr<journal::File>> file = journal::open_to_read(fmt::format("{}/{}", folder_, path));
  // The audit log has removed its oldest one.
  if (!file) return file.error().code() == ErrorCode::not_found ? Result<Step>(Step::goes_on) : file.error();
  file_ = std::move(*file);
  file_at_ = 0;
  VARPULIS_TRY(file_end_, file_->size());
  VARPULIS_CHECK(tenant.empty() ? write(ArchiveKind::audit_file, record_bytes(path))
                                : write(ArchiveKind::file, record_bytes(tenant, path)));
  return Step::goes_on;
}

}  // namespace varpulis::transfer
