#pragma once
// Finds the records in the lists of a JSON document: of a file (json_list.h), or of a message.
#include <string>
#include <string_view>

#include "codec/json_member.h"
#include "codec/record_path.h"

namespace varpulis::codec {

class RecordLists {
 public:
  /// Receives the parts of a document, in their order. The views point into the document.
  class Receiver {
   public:
    /// `around` holds the members on the way to the record, if they were requested.
    virtual void add_record(std::string_view object, const std::string& around) = 0;
    /// False: stop.
    virtual bool add_bad(std::string_view part, std::string_view cause) = 0;

   protected:
    ~Receiver() = default;
  };
  struct Options {
    bool reads_parent = false;
    bool accepts_not_finite = true;  // see JsonScanner
  };

  RecordLists(RecordPath path, Options options) : path_(std::move(path)), options_(options) {
    members_.set_accepts_not_finite(options.accepts_not_finite);
  }
  [[nodiscard]] const RecordPath& path() const { return path_; }

  /// `document` is an object on one line, followed by a line feed and padding.
  void collect(std::string_view document, Receiver& receiver);

 private:
  bool collect(const char* object, const char* end, std::size_t level, const std::string& around, Receiver& receiver);
  [[nodiscard]] std::string members_around(const char* object, std::string_view list);

  RecordPath path_;
  Options options_;
  EventLimits limits_;
  ReadCounts counts_;
  JsonMembers members_;
};

/// The record with the field `_parent` in front, which has the members `around` it.
[[nodiscard]] std::string with_parent(std::string_view record, std::string_view around);

}  // namespace varpulis::codec
