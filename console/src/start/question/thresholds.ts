// Round limits that only the unusual part of the data exceeds.

export const quantile = (values: number[], share: number): number =>
  Float64Array.from(values).sort()[Math.floor((values.length - 1) * share)] ?? 0;

/** The number with the fewest digits that is at least `low` and less than `high`. */
function roundestBetween(low: number, high: number): number {
  const top = Math.ceil(Math.log10(high - low));
  for (const factor of [10, 5, 1, 0.5, 0.1, 0.05]) {
    const step = factor * 10 ** top;
    const candidate = Number((Math.round((low + high) / 2 / step) * step).toPrecision(15));
    if (candidate > low && candidate < high) return candidate;
  }
  return low;
}

/** About `share` of the values exceed the limit, and at least one unless all are equal. */
export function upperLimit(values: number[], share = Math.min(0.01, 20 / values.length)): number {
  const sorted = Float64Array.from(values).sort().reverse();
  const least = sorted.at(-1) ?? 0;
  const aboveLeast = sorted.indexOf(least);
  if (aboveLeast <= 0) return least;
  // A wide gap near the top separates faults from normal operation better than any quantile.
  for (let rank = Math.ceil(sorted.length / 10); rank > 0; rank--) {
    if (sorted[rank - 1] - sorted[rank] > (sorted[0] - least) / 3)
      return roundestBetween(sorted[rank], sorted[rank - 1]);
  }
  const rank = Math.min(Math.ceil(sorted.length * share), aboveLeast);
  const high = sorted[rank - 1];
  return roundestBetween(sorted.subarray(2 * rank - 1).find((value) => value < high) ?? least, high);
}
