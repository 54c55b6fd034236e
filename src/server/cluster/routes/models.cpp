// `/api/v1/cluster/models`: files for `.score`. They lie among the tenant's files at the coordinator, and workers fetch them.
#include <filesystem>

#include <nlohmann/json.hpp>

#include "base/base64.h"
#include "codec/bad_record.h"
#include "data/fingerprint.h"
#include "os/text_file.h"
#include "server/cluster/handlers.h"
#include "server/cluster/json_members.h"
#include "server/list_answer.h"
#include "server/overview_json.h"

namespace varpulis::server {
namespace {

/// Null: there is none, and the call was refused.
std::shared_ptr<const tenancy::Model> model_of(Services& services, const Call& call) {
  auto model = services.cluster->record<tenancy::Model>(tenancy::named_id(call.caller.tenant, call.parameters.front()));
  if (!model)
    call.refuse(
        404, "model_not_found",
        fmt::format("Model not found: {}. Hint: GET /api/v1/cluster/models lists the models", call.parameters.front()));
  return model;
}

Result<void> store_model(Services& services, const Json& body, tenancy::Model& model) {
  const auto is_plain = [](char c) {
    return (c >= '0' && c <= '9') || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || c == '-' || c == '_';
  };
  if (model.name.empty() || !std::ranges::all_of(model.name, is_plain))
    return Error(
        ErrorCode::invalid_argument,
        fmt::format("invalid model name `{}`. Hint: use letters, digits, `-` and `_`", codec::excerpt(model.name)));
  const std::optional<std::string> bytes = from_base64(text_member(body, "data_base64"));
  if (!bytes)
    return Error(ErrorCode::invalid_argument,
                 "`data_base64` is not valid base64. Hint: encode the model file with `base64 -w0`");
  if (const auto before = services.cluster->record<tenancy::Model>(model.id))
    std::tie(model.size, model.hash) = std::tie(before->size, before->hash);
  if (!bytes->empty()) {
    model.size = bytes->size();
    model.hash = data::fingerprint(*bytes);
    VARPULIS_CHECK(keep_model(services, model, *bytes));
  }
  return services.directory.apply_and_wait(tenancy::Put<tenancy::Model>{.record = model});
}

}  // namespace

JsonObject model_json(const tenancy::Model& model) {
  JsonObject text;
  text.set("name", model.name)
      .set("s3_key", model.file())
      .set("format", model.format)
      .set_json("inputs", model.inputs)
      .set_json("outputs", model.outputs);
  return text.set("size_bytes", model.size)
      .set("uploaded_at", date_text(model.uploaded_at))
      .set("description", model.description);
}

Result<void> keep_model(Services& services, const tenancy::Model& model, const std::string& bytes) {
  VARPULIS_TRY(const std::string path, services.cluster->parts().files.place_of(model.tenant, model.file()));
  if (services.history != nullptr) VARPULIS_CHECK(services.history->models().put(model, bytes));
  return os::write_file(path, bytes);
}

Result<std::string> bytes_of(const Cluster& cluster, const tenancy::Model& model) {
  if (model.hash.empty())
    return Error(ErrorCode::not_found,
                 fmt::format("model {} has no file. Hint: upload the model again with `data_base64`", model.name));
  VARPULIS_TRY(const std::string path, cluster.parts().files.place_of(model.tenant, model.file()));
  return os::read_file(path);
}

Result<std::string> verified_bytes_of(const Cluster& cluster, const tenancy::Model& model) {
  Result<std::string> bytes = bytes_of(cluster, model);
  if (bytes && data::fingerprint(*bytes) == model.hash) return bytes;
  return Error(ErrorCode::unavailable,
               fmt::format("cannot copy model {}: {}", model.name,
                           bytes ? "the model is being replaced. Hint: retry" : bytes.error().message()));
}

void list_models(Services& services, const CallPtr& call) {
  answer_list(*call, "models", services.cluster->records<tenancy::Model>(call->caller.tenant), model_json);
}

void add_model(Services& services, const CallPtr& call) {
  const Json body = json_in(call->body);
  const std::string name = text_member(body, "name"), format = text_member(body, "format");
  tenancy::Model model{.id = tenancy::named_id(call->caller.tenant, name),
                       .tenant = call->caller.tenant,
                       .name = name,
                       .created_at = services.clock.date(),
                       .uploaded_at = services.clock.date(),
                       .format = format.empty() ? "onnx" : format,
                       .inputs = json_text(list_member(body, "inputs")),
                       .outputs = json_text(list_member(body, "outputs")),
                       .description = text_member(body, "description")};
  if (const Result<void> stored = store_model(services, body, model); !stored) return call->refuse(stored.error());
  call->answer(201, model_json(model));
}

void remove_model(Services& services, const CallPtr& call) {
  const auto model = model_of(services, *call);
  if (!model) return;
  // Such a pipeline could not start on another machine any more.
  for (const auto& program : services.directory.programs(model->tenant)) {
    if (program->source.find(model->file()) != std::string::npos)
      return call->refuse(
          409, "model_in_use",
          fmt::format("the model is in use by pipeline {}. Hint: remove or update that pipeline first", program->name));
  }
  const Result<std::string> path = services.cluster->parts().files.place_of(model->tenant, model->file());
  std::error_code error;
  if (path) std::filesystem::remove(*path, error);
  if (error)
    return call->refuse(Error(
        ErrorCode::io, fmt::format("cannot remove the model file: {}. Hint: check the permissions of the coordinator's "
                                   "--state-dir",
                                   error.message())));
  services.change(call, tenancy::Remove<tenancy::Model>{.id = model->id},
                  [call, name = model->name] { call->answer(200, JsonObject().set("deleted", name)); });
}

void download_model(Services& services, const CallPtr& call) {
  const auto model = model_of(services, *call);
  if (!model) return;
  const Result<std::string> bytes = model->hash.empty() ? std::string() : bytes_of(*services.cluster, *model);
  if (!bytes) return call->refuse(bytes.error());
  call->answer(200, model_json(*model).set("data_base64", to_base64(*bytes)));
}

}  // namespace varpulis::server
