// OVER and the WINDOW clause.
#include "sql/parser.h"

namespace varpulis::sql {

void parse_over(TokenCursor& in, Expression& /*call*/) {
  in.reject_any(
      {"OVER", "IGNORE NULLS", "RESPECT NULLS"},
      "use PREV or a running aggregate in MATCH_RECOGNIZE; in VPL, use `prev(x)`, a sliding `.window` or `.top`");
}

}  // namespace varpulis::sql
