#pragma once
#include "catalog/operator.h"

namespace varpulis::ops {

/// The operator that `.watermark` puts before the first one that needs order: it keeps rows until stream time, which is the watermark there,
/// reaches their timestamps and hands them on in (timestamp, arrival) order. A row that the watermark has reached before passes at once.
[[nodiscard]] catalog::OperatorSpecPtr reorder();
/// The same as a catalog::StepwiseOperator, which is faster before another one. It may split lists, which SQL does not have.
[[nodiscard]] catalog::OperatorSpecPtr stepwise_reorder();

}  // namespace varpulis::ops
