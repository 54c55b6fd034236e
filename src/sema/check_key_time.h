#pragma once
#include "sema/analysis.h"

namespace varpulis::sema {

/// Rejects what cannot run with `.watermark(per_key:)`, in such a stream and in the streams that read it.
void check_key_time(Analysis& analysis);

}  // namespace varpulis::sema
