#include "report/alert_page.h"

namespace varpulis::report {

std::string_view alert_page_style() {
  return R"(.badge { padding: 1px 8px; border-radius: 9px; border: 1px solid currentColor; font-size: 12px; font-weight: 600; }
.card { --level: var(--strong); margin: 12px 0 0; background: var(--panel); border: 1px solid var(--line); border-left: 4px solid var(--level); border-radius: 8px; }
.level4, .level3 { --level: var(--loss); } .level2 { --level: var(--c1); } .near { --level: var(--c0); }
.card summary { padding: 10px 14px; cursor: pointer; border-radius: 8px; }
.card summary:hover { background: var(--page); }
.card summary:focus-visible, .scroll:focus-visible { outline: 3px solid var(--c0); outline-offset: 2px; }
.card h3 { display: block; margin: 2px 0 0; font-size: 16px; line-height: 1.35; overflow-wrap: anywhere; }
.card h4 { margin: 10px 0 2px; font-size: 14px; }
.when { color: var(--soft); font-size: 13.5px; font-variant-numeric: tabular-nums; }
.level4 .badge, .level3 .badge { color: var(--loss); }
.body { padding: 2px 14px 14px; }
.fields { display: flex; flex-wrap: wrap; gap: 4px 22px; margin: 4px 0 12px; }
.fields div { min-width: 0; }
.fields dt { display: inline; color: var(--soft); } .fields dt::after { content: " "; }
.fields dd { display: inline; margin: 0; font-weight: 600; overflow-wrap: anywhere; }
.reasons { margin: 0 0 12px; padding-left: 20px; } .reasons li { overflow-wrap: anywhere; }
.lanes { margin: 6px 0 12px; }
.lane { display: grid; grid-template-columns: minmax(90px, 230px) 1fr; gap: 14px; align-items: center; min-height: 28px; }
.step { line-height: 1.2; overflow-wrap: anywhere; } .step small { color: var(--soft); }
.track { position: relative; height: 20px; margin: 0 12px; background: linear-gradient(var(--line), var(--line)) center / 100% 1px no-repeat; }
.mark { position: absolute; top: 1px; display: block; min-width: 18px; height: 18px; padding: 0 4px; transform: translateX(-50%); border: 2px solid var(--panel); border-radius: 10px;
  background: var(--mark); color: var(--panel); font: 700 11px/14px system-ui, sans-serif; text-align: center; }
/* Numbers need more contrast than colours of lanes have. */
.mark.many { background: color-mix(in srgb, var(--mark) 65%, var(--ink)); }
.span { position: absolute; top: 8px; height: 4px; background: var(--mark); opacity: 0.35; }
.mark.end { min-width: 14px; width: 14px; height: 14px; top: 3px; padding: 0; transform: translateX(-50%) rotate(45deg); border: 2px solid var(--ink); border-radius: 2px; background: var(--panel); }
.lanes .f0 { --mark: var(--c0); } .lanes .f1 { --mark: var(--c1); } .lanes .f2 { --mark: var(--c2); } .lanes .f3 { --mark: var(--c3); }
.lanes .f4 { --mark: var(--c4); } .lanes .f5 { --mark: var(--c5); } .lanes .f6 { --mark: var(--c6); } .lanes .f7 { --mark: var(--c7); }
.axis { min-height: 20px; } .axis .track { display: flex; justify-content: space-between; margin: 0; background: none; color: var(--soft); font-size: 12.5px; font-variant-numeric: tabular-nums; }
.events { width: 100%; } .events td:first-child, .events td:nth-child(2) { white-space: nowrap; font-variant-numeric: tabular-nums; }
.events td:nth-child(4) { white-space: pre-wrap; width: 42%; }
.advice { margin: 0 0 4px; } .advice b { font-weight: 600; } .card + .note { margin-top: 10px; }
.ids { margin: 10px 0 0; overflow-wrap: anywhere; }
@media print { details::details-content { content-visibility: visible; block-size: auto; } }
@media (max-width: 640px) {
  .tiles { grid-template-columns: repeat(2, 1fr); }
  .lane { grid-template-columns: 1fr; gap: 0; margin-bottom: 6px; } .axis .step { display: none; }
  .events, .events tbody { display: block; } .events thead { display: none; }
  .events tr { display: flex; flex-wrap: wrap; gap: 0 10px; padding: 6px 0; border-bottom: 1px solid var(--line); }
  .events td { padding: 0; border: 0; } .events td:nth-child(4) { order: 9; flex: 1 0 100%; width: auto; } .events td.number { color: var(--soft); }
  .events td.number::before { content: "event "; } .events td:empty { display: none; }
}
)";
}

}  // namespace varpulis::report
