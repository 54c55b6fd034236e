/** A rule for display. The server names a SQL query without a view `Query`, `Query2` and so on. */
export function ruleTitle({ rule, pipeline }: { rule: string; pipeline: string }): string {
  const unnamed = /^Query(\d*)$/.exec(rule);
  if (!unnamed) return rule;
  return unnamed[1] ? `${pipeline} (${unnamed[1]})` : pipeline;
}
