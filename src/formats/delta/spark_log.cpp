#include "formats/delta/spark_log.h"

#include "codec/bad_record.h"
#include "codec/json_value.h"
#include "formats/delta/log_text.h"
#include "formats/delta/snapshot.h"

namespace varpulis::formats::delta {

Result<void> check_spark_version(std::string_view line) {
  if (!line.starts_with('v')) return corrupt_log("the batch does not begin with a version");
  if (line != "v1") return unsupported_feature(fmt::format("log version `{}`", codec::excerpt(line)));
  return {};
}

Result<void> apply_spark_entry(std::string_view line, std::set<std::string>& uris) {
  if (line.empty()) return {};
  const data::Value entry = codec::json_object_in(line);
  const std::string_view uri = text_member(entry, "path"), action = text_member(entry, "action");
  if (uri.empty() || (action != "add" && action != "delete"))
    return corrupt_log(fmt::format("the entry `{}` is invalid", codec::excerpt(line)));
  if (action == "delete") uris.erase(percent_decoded(uri));
  else if (!member_of(entry, "isDir").is_true()) uris.insert(percent_decoded(uri));
  return {};
}

}  // namespace varpulis::formats::delta
