#pragma once
// Loads a Protobuf schema and its imports into a descriptor pool.
#include <map>
#include <string>
#include <vector>

#include <google/protobuf/descriptor.h>
#include <google/protobuf/descriptor.pb.h>

#include "client/protobuf_abi.h"

namespace varpulis::clients::protobuf {

namespace pb = google::protobuf;

class ProtoFiles {
 public:
  explicit ProtoFiles(const varpulis_protobuf_host& host) : host_(host) {}

  /// The message with this full or short name, or else the first of the file. Null: see error().
  [[nodiscard]] const pb::Descriptor* load(const std::string& name, const std::string& text,
                                           const std::string& message);
  /// Passes the file and its imports to the host.
  void report(const pb::FileDescriptor& file);
  [[nodiscard]] const std::string& error() const { return error_; }

 private:
  [[nodiscard]] bool parse(const std::string& name, const std::string& text, pb::FileDescriptorProto& proto);
  [[nodiscard]] bool find_import(const std::string& name, pb::FileDescriptorProto& proto);
  [[nodiscard]] bool build(const std::string& name);

  const varpulis_protobuf_host& host_;
  pb::DescriptorPool pool_;
  std::map<std::string, pb::FileDescriptorProto> given_;
  std::map<std::string, std::string> sources_;  // of files still to report; empty for a descriptor
  std::vector<const pb::FileDescriptor*> built_;
  int started_ = 0;
  std::string error_;
};

}  // namespace varpulis::clients::protobuf
