"use strict";

// The incident history: a lane for each node on a time axis, and below it the incidents with their evidence.

const planned = cause => ["join", "clean-stop", "daemon-exit", "admin-removal"].includes(cause);
const tone = x => planned(x.cause) ? "planned" : x.kind === "near-miss" ? "near" : "fault";
const dated = time => new Date(time).toLocaleString(undefined, { dateStyle: "medium", timeStyle: "medium" });
const involved = x => [...new Set([...x.nodes, ...x.joined, ...x.left.map(d => d.node)])];

function lanes(c) {
	const mostLanes = 8, row = 22, width = Math.max(at("timeline").clientWidth, 280), right = width - 8;
	const letters = Math.min(Math.max(7, ...c.nodes.map(n => n.name.length)), Math.floor(width / 30)), left = 8 * letters + 8;
	const ids = [...new Set(c.incidents.flatMap(involved))].slice(0, mostLanes).sort((a, b) => a - b);
	const shown = x => involved(x).filter(id => ids.includes(id));
	const rows = c.incidents.some(x => shown(x).length === 0) ? [...ids, 0] : ids;
	const now = Date.parse(c.time), first = Math.min(now - 60000, ...c.incidents.map(x => Date.parse(x.time)));
	const x = time => left + (right - left) * (Math.min(time, now) - first) / (now - first);
	const y = id => row * rows.indexOf(id) + row / 2;
	const bars = [], marks = [];
	for (const incident of [...c.incidents].reverse()) {
		const begin = x(Date.parse(incident.time)), about = () => make("title", {}, `${dated(incident.time)}: ${incident.summary}`);
		for (const d of incident.left.filter(d => ids.includes(d.node))) {
			const end = x(d.returned ? Date.parse(d.returned) : now);
			bars.push(make("line", { class: `absent ${planned(d.cause) ? "planned" : "fault"}`, x1: begin, x2: end, y1: y(d.node), y2: y(d.node) }, about()));
		}
		for (const id of shown(incident).length ? shown(incident) : [0]) marks.push(make("circle", { class: tone(incident), cx: begin, cy: y(id), r: 5 }, about()));
	}
	const height = row * rows.length + 18;
	return make("svg", { class: "lanes", viewBox: `0 0 ${width} ${height}`, role: "img", "aria-label": "When each node was absent; the list below has the same in words" },
		...rows.flatMap(id => [
			make("text", { x: 0, y: y(id) + 4 }, id ? short(nameOf(c, id), letters) : "ring"),
			make("line", { class: "axis", x1: left, x2: right, y1: y(id), y2: y(id) })]),
		...bars, ...marks,
		make("text", { x: left, y: height - 3 }, dated(first)), make("text", { x: right, y: height - 3, "text-anchor": "end" }, "now"));
}

// entry is one line, which expands to the evidence.
function entry(c, x) {
	const absence = d => Date.parse(d.returned) - Date.parse(x.time);
	const back = [...Map.groupBy(x.left.filter(d => absence(d) > 0), absence)]
		.map(([ms, list]) => `${names(c, list.map(d => d.node))} ${list.length > 1 ? "were" : "was"} back after ${duration(ms)}.`);
	const id = `incident-${x.id}`, evidence = [...x.evidence, ...back];
	return make("li", { class: tone(x) }, make("details", at(id)?.open ? { id, open: "" } : { id },
		make("summary", { "aria-label": `${dated(x.time)}: ${x.summary}` },
			make("span", { class: "soft" }, dated(x.time)), " ", make("span", { class: "summary" }, x.summary), " ",
			make("span", { class: "soft" }, `incident ${x.id}, outage ${duration(x.outage_ms)}${x.pending ? ", still probing" : ""}`)),
		make("ul", {}, ...(evidence.length ? evidence : ["No further details."]).map(line => make("li", {}, line)))));
}

function drawTimeline(c) {
	// A daemon without a history reports only its membership changes.
	at("changes").parentElement.hidden = c.incidents.length > 0;
	if (c.incidents.length === 0) return fill("timeline");
	const listed = 6, dot = kind => make("svg", { class: "lanes", viewBox: "0 0 10 10" }, make("circle", { class: kind, cx: 5, cy: 5, r: 5 }));
	fill("timeline", lanes(c),
		make("div", { class: "key" }, ...[["fault", "failure"], ["near", "near miss"], ["planned", "join or planned stop"]]
			.map(([kind, text]) => make("span", {}, dot(kind), ` ${text}`))),
		make("ol", {}, ...c.incidents.slice(0, listed).map(x => entry(c, x))),
		c.incidents.length > listed ? make("p", { class: "soft" }, "corosyncctl incidents prints the whole history.") : null);
}
