#pragma once
#include <string>
#include <vector>

#include "plan/field_checks.h"
#include "runtime/effect_buffer.h"
#include "runtime/raw_rows.h"

namespace varpulis::runtime {

/// Says once of fields of the input what the program should know of them (catalog/notice.h). Costs an epoch a look at each field that has not come
/// yet, and nothing where there are none.
class Notices {
 public:
  Notices(const plan::Plan& plan, const RawTypes& types, const plan::FieldChecks& checks);
  void look(const data::Epoch& epoch, const RawRows& raw, EffectBuffer& effects);

 private:
  struct Awaited {
    std::uint32_t type = 0;   // as RawTypes numbers it
    std::uint32_t stage = 0;  // that says it
    bool is_text = false;     // only a text matters
    std::string field;
    std::string message;
  };
  std::vector<Awaited> awaited_;
};

}  // namespace varpulis::runtime
