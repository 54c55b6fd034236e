#include "server/page/page.h"

namespace varpulis::server {

// What programs and events say goes into the page as text alone: make() knows no markup.
std::string_view page_script() {
  return R"script("use strict";
(() => {
  const interval = 1500, patience = 10000, programsAtOnce = 50, streamsMax = 200, alertsMax = 10;
  const find = (id) => document.getElementById(id);
  const place = "varpulis-key";
  let key = sessionStorage.getItem(place) || "", isSignedIn = document.body.dataset.key === "session", programsMax = programsAtOnce, timer = 0, last = "", opened = "";

  // Elements
  function make(name, properties, ...children) {
    const element = document.createElement(name);
    for (const [property, value] of Object.entries(properties)) {
      if (property in element) element[property] = value;
      else element.setAttribute(property, value);
    }
    element.append(...children.flat().filter((child) => child !== null));
    return element;
  }
  /// Names stand in `these`.
  const words = (text) => text.split("`").map((part, i) => (i % 2 ? make("code", {}, part) : part));
  /// Builds what an element holds only where it has changed: whoever reads, selects or scrolls there is not disturbed.
  const contents = new WeakMap();
  function fill(element, value, build) {
    const text = JSON.stringify(value);
    if (contents.get(element) === text) return;
    contents.set(element, text);
    element.replaceChildren(...[build(value)].flat());
  }

  // Numbers and times for people
  const count = (number) => number.toLocaleString("en-US");
  const counted = (number, what, many) => count(number) + " " + (number === 1 ? what : many || what + "s");
  const rate = (number) => (number === null ? "–" : number.toLocaleString("en-US", {maximumFractionDigits: number < 10 ? 1 : 0}));
  function time(text) {
    const today = new Date().toISOString().slice(0, 10), [day, clock] = text.replace(/(\.\d+)?Z$/, "").split("T");
    return make("time", {dateTime: text, title: text, className: "when"}, day === today ? clock : day + " " + clock);
  }
  const sumsBefore = new Map();
  /// Events and results a second since the numbers before these.
  function rates(id, sums, moment) {
    const now = Date.parse(moment), before = sumsBefore.get(id);
    if (before && before.now === now) return before.rates;
    const since = (name) => (before && now > before.now && sums[name] >= before.sums[name] ? ((sums[name] - before.sums[name]) * 1000) / (now - before.now) : null);
    const found = {events: since("events"), results: since("results")};
    sumsBefore.set(id, {now, sums, rates: found});
    return found;
  }

  // All programs
  function tile(value, what, isLoss) {
    return make("div", {className: isLoss ? "tile loss" : "tile"}, make("b", {}, value), make("span", {}, what));
  }
  function showSums(sums, moment) {
    const now = rates("", sums, moment), lost = sums.dead_letters;
    fill(find("sums"), [sums, now], () => [
      tile(rate(now.events), "events a second"), tile(rate(now.results), "results a second"), tile(count(sums.events), "events so far"),
      tile(count(sums.open_matches), "open matches"), tile(count(sums.waiting_events + sums.waiting_rows), "waiting"), tile(count(lost), "dead letters", lost > 0)]);
  }
  function factsOf(program) {
    const sums = program.sums, now = rates(program.id, sums, program.numbers_of || ""), facts = [];
    const add = (children, isLoss) => facts.push(make("li", isLoss ? {className: "loss"} : {}, children));
    add(counted(sums.events, "event") + (now.events ? ", " + rate(now.events) + " a second" : ""));
    add(counted(sums.results, "result") + (now.results ? ", " + rate(now.results) + " a second" : ""));
    if (sums.open_matches) add(counted(sums.open_matches, "open match", "open matches"));
    if (sums.waiting_events) add(counted(sums.waiting_events, "event") + " to be read");
    if (sums.waiting_rows) add(counted(sums.waiting_rows, "row") + " on the way to connectors");
    if (sums.dead_letters) add(counted(sums.dead_letters, "dead letter"), true);
    if (program.survives) add((program.worker_id ? "on " + program.worker_id + ", " : "") + "survives " + program.survives);
    if (program.event_time) add(["event time ", time(program.event_time)]);
    const held = program.held_back;
    if (held) add([...words("`" + held.stream + "`" + (held.time ? " is at " : " has not begun")), held.time ? time(held.time) : null, ...words(": `" + held.by + "` holds it back")]);
    return facts;
  }

  const cards = new Map();
  function newCard(id) {
    const card = {name: make("h3", {}), badge: make("span", {className: "badge"}), status: make("p", {className: "status"}), facts: make("ul", {className: "facts"}), body: make("div", {className: "body"})};
    card.element = make("details", {className: "card"}, make("summary", {}, card.badge, " ", card.name, card.status, card.facts), card.body);
    card.element.addEventListener("toggle", () => {
      if (card.element.open) {
        if (opened && opened !== id && cards.has(opened)) cards.get(opened).element.open = false;
        opened = id;
        look();
      } else if (opened === id) {
        opened = "";
      }
      history.replaceState(null, "", opened ? "#" + opened : location.pathname);
    });
    return card;
  }
  function showPrograms(programs) {
    const list = find("programs");
    for (const [id, card] of cards) {
      if (programs.some((program) => program.id === id)) continue;
      card.element.remove();
      cards.delete(id);
      sumsBefore.delete(id);
      if (opened === id) opened = "";
    }
    for (const program of programs) {
      if (!cards.has(program.id)) {
        cards.set(program.id, newCard(program.id));
        list.append(cards.get(program.id).element);
        if (location.hash === "#" + program.id) cards.get(program.id).element.open = true;
      }
      const card = cards.get(program.id);
      card.element.className = "card " + program.health;
      fill(card.name, program.name, (name) => name);
      fill(card.badge, program.health, (health) => (health === "failed" ? "error" : health));
      fill(card.status, program.status, words);
      fill(card.facts, [program.sums, program.numbers_of, program.event_time, program.held_back, program.worker_id], () => factsOf(program));
    }
    // The worst stand first, but nothing moves away from under somebody's hands.
    const order = programs.map((program) => cards.get(program.id).element);
    if (!list.contains(document.activeElement) && order.some((element, i) => element !== list.children[i])) list.append(...order);
  }

  function fieldsOf(fields) {
    const shown = Object.entries(fields || {}).map(([name, value]) => make("div", {}, make("dt", {}, name), make("dd", {}, typeof value === "string" ? value : JSON.stringify(value))));
    return shown.length ? make("dl", {className: "fields"}, shown) : null;
  }
  function alertsOf(alerts) {
    if (!alerts.length) return make("li", {className: "note"}, "None so far.");
    return alerts.map((alert) => make("li", {}, make("p", {}, time(alert.timestamp), " ", make("code", {}, alert.stream), alert.program ? " of " + alert.program : ""), make("p", {}, make("b", {}, alert.message)), fieldsOf(alert.fields)));
  }
  function showAlerts(programs) {
    const alerts = programs.flatMap((program) => program.alerts.map((alert) => ({...alert, program: program.name})));
    alerts.sort((a, b) => Date.parse(b.timestamp) - Date.parse(a.timestamp));
    fill(find("alerts"), alerts.slice(0, alertsMax), alertsOf);
  }

  // One program
  function table(name, columns, rows) {
    const used = columns.filter((column) => column.isAlways || rows.some((row) => column.of(row)));
    const cell = (kind, column, content) => make(kind, column.isNumber ? {className: "number"} : {}, content);
    return make("div", {className: "scroll", tabIndex: 0, role: "region", "aria-label": name}, make("table", {},
      make("thead", {}, make("tr", {}, used.map((column) => cell("th", column, column.name)))),
      make("tbody", {}, rows.map((row) => make("tr", {}, used.map((column) => cell("td", column, column.of(row) || (column.isNumber ? "0" : ""))))))));
  }
  const text = (name, of) => ({name, of});
  const first = (name, of) => ({name, of, isAlways: true});
  const number = (name, member) => ({name, of: (row) => (row[member] ? count(row[member]) : ""), isNumber: true});
  const moment = (name, member) => ({name, of: (row) => (row[member] ? time(row[member]) : "")});
  const lostIn = (stream) => Object.entries(stream.counters).map(([name, amount]) => name.replaceAll("_", " ") + ": " + count(amount)).join(", ");
  const streamColumns = [first("stream", (row) => row.name), number("rows in", "rows_in"), number("rows out", "rows_out"), number("results", "outputs"), number("rows kept", "state_rows"),
    moment("time", "stream_time"), text("held back by", (row) => row.held_back_by), text("counted", lostIn)];
  const sourceColumns = [first("from", (row) => row.connector || "the API"), number("messages", "messages"), number("waiting", "waiting"), moment("last message", "last_message"),
    text("state", (row) => (row.since ? [row.state + " since ", time(row.since)] : row.state))];
  const sinkColumns = [first("to", (row) => row.connector), number("rows sent", "rows_sent"), number("waiting", "rows_waiting"), number("refused", "rows_refused"), number("retries", "retries"),
    text("state", (row) => row.trouble || row.state)];
  const resultColumns = [moment("time", "timestamp"), first("event", (row) => row.event_type), first("fields", (row) => fieldsOf(row.data))];

  const isHere = (rows) => rows.length > 0;
  const parts = [
    ["Alerts", (all) => all.program.alerts, isHere, (alerts) => make("ul", {className: "told"}, alertsOf(alerts))],
    ["Streams", (all) => [all.streams, all.pagination.total], ([streams]) => isHere(streams), ([streams, total]) => [table("Streams", streamColumns, streams),
      total > streams.length ? make("p", {className: "note"}, "The first " + count(streams.length) + " of " + count(total) + ".") : ""]],
    ["Input", (all) => all.sources, isHere, (sources) => table("Input", sourceColumns, sources)],
    ["Output", (all) => all.sinks, isHere, (sinks) => table("Output", sinkColumns, sinks)],
    ["Last results", (all) => all.program.results, isHere, (results) => table("Last results", resultColumns, results)],
    ["Dead letters", (all) => (all.program.sums.dead_letters > 0 ? all.program.id : ""), (id) => id !== "", (id) => [
      make("p", {className: "note"}, "Records that were no events, and rows that a connector refused. This lists them, and replay gives them away once more:"),
      make("pre", {className: "command", tabIndex: 0}, "varpulis dlq list --program " + id)]],
    ["What it told", (all) => all.notes, isHere, (notes) => make("ul", {className: "findings"}, notes.map((note) => make("li", {}, words(note))))],
    ["Send it an event", (all) => (all.program.sums.events || all.program.health === "failed" ? "" : all.program.id), (id) => id !== "", (id) => make("pre", {className: "command", tabIndex: 0},
      "curl " + location.origin + "/api/v1/pipelines/" + id + "/events" + (key ? " -H \"x-api-key: $VARPULIS_API_KEY\"" : "") + " -d '{\"event_type\": \"Reading\", \"machine\": \"press\", \"celsius\": 95}'")],
    ["Program", (all) => all.source, () => true, (source) => make("pre", {tabIndex: 0}, source)],
  ];
  function showProgram(card, all) {
    if (!card.parts) {
      card.parts = parts.map(([title]) => make("div", {}));
      card.body.replaceChildren(...card.parts);
    }
    parts.forEach(([title, choose, isShown, build], i) => {
      const value = choose(all);
      card.parts[i].hidden = !isShown(value);
      if (isShown(value)) fill(card.parts[i], value, () => [make("h4", {}, title), build(value)].flat());
    });
  }

  // Asking
  async function ask(path) {
    const answer = await fetch("api/v1/" + path, {headers: key ? {"x-api-key": key} : {}, cache: "no-store", signal: AbortSignal.timeout(patience)});
    const json = await answer.json();
    if (!answer.ok) throw Object.assign(new Error(json.error), {status: answer.status});
    return json;
  }
  function say(summary) {
    fill(find("summary"), summary, words);
    document.title = summary.replaceAll("`", "") + " · Varpulis";
  }
  function tell(trouble) {
    find("trouble").hidden = !trouble;
    if (find("trouble").textContent !== trouble) find("trouble").textContent = trouble;
    document.body.classList.toggle("is-old", trouble !== "");
  }
  function askForKey(trouble) {
    key = "";
    isSignedIn = false;
    sessionStorage.removeItem(place);
    for (const id of ["overview", "first", "forget"]) find(id).hidden = true;
    say("A key is needed");
    tell("");
    find("door").hidden = false;
    find("key-trouble").textContent = trouble;
    find("key").focus();
  }
  function show(overview) {
    say(overview.summary);
    last = overview.time;
    find("door").hidden = true;
    find("forget").hidden = !key && !isSignedIn;
    find("forget").textContent = key ? "Forget the key" : "Sign out";
    find("first").hidden = overview.total > 0;
    find("overview").hidden = overview.total === 0;
    showSums(overview.sums, overview.time);
    showPrograms(overview.programs);
    showAlerts(overview.programs);
    find("more").hidden = !overview.pagination.has_more;
  }
  let turn = 0;
  async function look() {
    const own = ++turn;
    clearTimeout(timer);
    try {
      const overview = await ask("overview?limit=" + programsMax);
      if (own !== turn) return;
      show(overview);
      const id = opened;
      if (id) {
        const all = await ask("overview/" + encodeURIComponent(id) + "?limit=" + streamsMax);
        if (own !== turn) return;
        if (cards.has(id)) showProgram(cards.get(id), all);
      }
      tell("");
    } catch (error) {
      if (own !== turn) return;
      if (error.status === 401) return askForKey(key ? "The server does not know this key." : isSignedIn ? "You are not signed in any more." : "");
      // A program that was removed in between is gone the next time.
      if (error.status) tell(error.status === 404 ? "" : "The server refuses: " + error.message);
      else tell("The server cannot be reached." + (last ? " What stands here is of " + last.slice(11, 19) + "." : "") + " Trying again.");
    }
    if (!document.hidden) timer = setTimeout(look, interval);
  }

  find("key-form").addEventListener("submit", (event) => {
    event.preventDefault();
    const given = find("key").value.trim();
    find("key").value = "";
    if (!/^[\x21-\x7e]+$/.test(given)) return askForKey("A key has letters, digits and signs, and no blanks.");
    key = given;
    sessionStorage.setItem(place, key);
    look();
  });
  find("sign-in-form").addEventListener("submit", async (event) => {
    event.preventDefault();
    const body = JSON.stringify({username: find("user").value, password: find("password").value});
    find("password").value = "";
    find("sign-in-trouble").textContent = "";
    try {
      // The answer has a cookie, which the browser keeps and no script sees.
      const answer = await fetch("auth/login", {method: "POST", headers: {"content-type": "application/json"}, body, signal: AbortSignal.timeout(patience)});
      if (!answer.ok) throw new Error((await answer.json()).error);
      isSignedIn = true;
      look();
    } catch (error) {
      find("sign-in-trouble").textContent = error.message;
    }
  });
  find("forget").addEventListener("click", async () => {
    if (!key) await fetch("auth/logout", {method: "POST"}).catch(() => null);
    askForKey("");
  });
  find("more").addEventListener("click", () => {
    programsMax = Math.min(programsMax + programsAtOnce, 1000);
    look();
  });
  document.addEventListener("visibilitychange", () => {
    if (!document.hidden && find("door").hidden) look();
  });
  if (document.body.dataset.key === "needed" && !key) askForKey("");
  else look();
})();
)script";
}

}  // namespace varpulis::server
