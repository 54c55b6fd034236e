#include "report/time_markup.h"

namespace varpulis::report {

// Without `<` and `&`, so that it stands in XML as it is. A "wall" is what the reader's clock shows at a moment, as
// milliseconds of a day in UTC that looks the same. tickText() follows time_text() of axis.cpp.
std::string_view zone_script() {
  return R"script("use strict";
var localText = (function () {
  var minute = 60000, day = 86400000;
  var months = ["Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec"];
  var offsets = new Map();  // those of the times on the page, each with its earliest moment

  function all(selector, below) { return Array.from((below || document).querySelectorAll(selector)); }
  function offsetAt(moment) {
    var at = new Date(moment);
    return Date.UTC(at.getFullYear(), at.getMonth(), at.getDate(), at.getHours(), at.getMinutes(), at.getSeconds(),
                    at.getMilliseconds()) - moment;
  }
  function offsetText(offset) {
    var minutes = Math.round(Math.abs(offset) / minute), rest = minutes % 60;
    if (!minutes) return "UTC";
    return "UTC" + (offset > 0 ? "+" : "-") + Math.floor(minutes / 60) + (rest ? ":" + String(rest).padStart(2, "0") : "");
  }
  // None where clocks leap over it, two where they are put back.
  function momentsOf(wall) {
    return Array.from(new Set([wall - offsetAt(wall - day), wall - offsetAt(wall + day)]))
      .filter(function (moment) { return moment + offsetAt(moment) === wall; });
  }
  function partsAt(moment, fraction) {
    var offset = offsetAt(moment), text = new Date(moment + offset).toISOString();
    return {moment: moment, offset: offset, date: text.slice(0, 10), clock: text.slice(11, 19), fraction: fraction};
  }
  function partsOf(iso) { return partsAt(Date.parse(iso.slice(0, 19) + "Z"), iso.slice(19, -1)); }
  function textOf(parts, hasDate) {
    var comesTwice = momentsOf(parts.moment + parts.offset).length > 1;
    return (hasDate ? parts.date + " " : "") + parts.clock + parts.fraction +
           (comesTwice ? " (" + offsetText(parts.offset) + ")" : "");
  }

  function tickText(parts, step) {
    var month = months[parts.date.slice(5, 7) - 1], year = parts.date.slice(0, 4);
    if (step >= 91 * day) return month + " " + year;
    var beginsDay = year > 1970 ? parts.clock + parts.fraction === "00:00:00" : false;
    if (step >= day || beginsDay) return parts.date.slice(8) + " " + month;
    if (step >= minute) return parts.clock.slice(0, 5);
    return step >= 1000 ? parts.clock : parts.clock.slice(3) + (parts.fraction || ".000");
  }
  // Round times of the reader's clock.
  function tickMoments(from, to, step) {
    var moments = [], margin = Math.min(day, 180 * step);
    for (var wall = Math.ceil((from + offsetAt(from) - margin) / step) * step; to + offsetAt(to) + margin >= wall; wall += step) {
      var found = momentsOf(wall);
      // A day has one tick, also where its midnight is skipped or repeated.
      if (step >= day) found = [found.length ? found[0] : wall - offsetAt(wall - day)];
      moments = moments.concat(found);
    }
    return moments.filter(function (moment) { return moment >= from ? to >= moment : false; })
      .sort(function (a, b) { return a - b; });
  }
  function drawAxis(axis) {
    var [from, to, step, left, right] = axis.dataset.scale.split(" ").map(Number);
    var ticks = all("g", axis);
    if (minute > step) {
      ticks.forEach(function (tick) { tick.lastChild.textContent = tickText(partsOf(tick.dataset.at), step); });
    } else if (ticks.length) {
      axis.replaceChildren(...tickMoments(from, to, step).map(function (moment) {
        var tick = ticks[0].cloneNode(true), x = left + (moment - from) / (to - from) * (right - left);
        tick.dataset.at = new Date(moment).toISOString();
        tick.firstChild.setAttribute("d", tick.firstChild.getAttribute("d").replace(/^M\S+/, "M" + x.toFixed(2)));
        tick.lastChild.setAttribute("x", Math.min(x, right - 14).toFixed(2));
        tick.lastChild.textContent = tickText(partsAt(moment, ""), step);
        return tick;
      }));
    }
    all("g", axis).forEach(function (tick) { noteOffset(partsOf(tick.dataset.at)); });
  }
  function noteOffset(parts) {
    offsets.set(parts.offset, Math.min(parts.moment, offsets.has(parts.offset) ? offsets.get(parts.offset) : Infinity));
  }

  all("time").forEach(function (time) {
    var parts = partsOf(time.dateTime), hasDate = time.className !== "clock";
    if (time.className === "until") hasDate = partsOf(time.previousElementSibling.dateTime).date !== parts.date;
    time.textContent = textOf(parts, hasDate);
    noteOffset(parts);
  });
  all(".says").forEach(function (says) { says.parentNode.title = says.textContent; });
  all("[data-scale]").forEach(drawAxis);

  var zone = Intl.DateTimeFormat().resolvedOptions().timeZone;
  var used = Array.from(offsets.keys()).sort(function (a, b) { return offsets.get(a) - offsets.get(b); })
    .map(offsetText).join(" and ");
  document.getElementById("zone").textContent = "Times are in your time zone" + (zone ? ", " + zone : "") +
    (!used || used === zone ? "" : " (" + used + (offsets.size > 1 ? ": the clocks change" : "") + ")") + ".";

  return function (iso) { return textOf(partsOf(iso), true); };
}());
)script";
}

}  // namespace varpulis::report
