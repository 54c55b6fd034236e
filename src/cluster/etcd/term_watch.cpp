#include "cluster/etcd/term_watch.h"

#include "cluster/etcd/directory_rows.h"

namespace varpulis::cluster {

bool TermWatch::is_over(std::int64_t now) {
  if (now < due_) return *is_over_;
  due_ = now + ns_per_s;
  keys_.read({.begin = std::string(head_key)}, [term = term_, is_over = is_over_](const Result<KeyValues::Page>& page) {
    if (!page || page->rows.empty()) return;
    if (const Result<Head> head = wire_value<Head>(page->rows.front().value); head && head->term > term)
      *is_over = true;
  });
  return *is_over_;
}

}  // namespace varpulis::cluster
