#pragma once
#include "sql/match_syntax.h"
#include "sql/relation.h"

namespace varpulis::sql {

struct TranslatedMatch {
  vpl::Call call;
  Relation output;
};

/// `columns` resolves the columns of `input`. The caller ensures that the first sort key is the event time, ascending.
[[nodiscard]] TranslatedMatch translate_match(const MatchRecognize& clause, const Relation& input, Resolver& columns,
                                              Diagnostics& diagnostics);

}  // namespace varpulis::sql
