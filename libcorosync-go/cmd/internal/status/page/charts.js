"use strict";

// Plots of the last ten minutes, with one curve for each node.

const colours = ["#3b82c4", "#d97706", "#2a9d6a", "#b4518f", "#7a6ad8", "#8a7a1f"], grey = "#8c969e";
const keptSamples = 600, longestGap = 5000;
let samples = [];

// addSamples takes a response that starts with the latest known sample, or else is the whole history.
function addSamples(list) {
	if (!list) return;
	samples = (list[0]?.time === samples.at(-1)?.time ? [...samples, ...list.slice(1)] : list).slice(-keptSamples);
}

// curves gives the nodes with the highest peaks a colour each, and combines the others.
function curves(field) {
	const peaks = new Map();
	for (const s of samples) for (const [name, v] of Object.entries(s[field])) peaks.set(name, Math.max(peaks.get(name) || 0, v));
	const all = [...peaks.keys()].sort((a, b) => peaks.get(b) - peaks.get(a));
	const others = all.length > colours.length ? all.splice(3) : [];
	const list = all.sort((a, b) => a.localeCompare(b, undefined, { numeric: true })).map((name, i) => ({ name, colour: colours[i], value: s => s[field][name] }));
	if (others.length) list.push({ name: `highest of ${others.length} others`, colour: grey, value: s => Math.max(...others.map(name => s[field][name] ?? -Infinity)) });
	return [list, Math.max(0, ...peaks.values())];
}

// An axis has ticks, and maps a value to its share of the height.
function linear(peak) {
	const power = 10 ** Math.floor(Math.log10(Math.max(peak, 1))), top = power * [1, 2, 3, 4, 6, 8, 10].find(n => n * power >= peak);
	return { ticks: [0, top / 2, top], share: v => v / top };
}

// logarithmic keeps one spike from flattening all curves.
function logarithmic(peak, field) {
	const least = Math.max(Math.min(...samples.map(s => Math.min(...Object.values(s[field])))), 0.01);
	const low = Math.floor(Math.log10(least)), decades = Math.max(Math.ceil(Math.log10(peak)) - low, 1);
	return { ticks: Array.from({ length: decades + 1 }, (_, i) => 10 ** (low + i)), share: v => Math.max(Math.log10(v) - low, 0) / decades };
}

function chart(c, width, title, field, axis = linear) {
	const [list, peak] = curves(field);
	if (list.length === 0) return null;
	const height = 130, left = 44, bottom = height - 20, top = 8;
	const { ticks, share } = axis(peak, field);
	const first = samples[0].time, span = Math.max(samples.at(-1).time - first, 1);
	const x = time => (left + (width - left) * (time - first) / span).toFixed(1), y = v => bottom - (bottom - top) * share(v);
	// A curve is interrupted while its node does not respond.
	const path = value => samples.map((s, i) => {
		const joined = i > 0 && Number.isFinite(value(samples[i - 1])) && s.time - samples[i - 1].time < longestGap;
		return Number.isFinite(value(s)) ? `${joined ? "L" : "M"}${x(s.time)} ${y(value(s)).toFixed(1)}` : "";
	}).join("");
	const failures = c.incidents.filter(i => tone(i) === "fault" && Date.parse(i.time) >= first).map(i =>
		make("line", { class: "marker", x1: x(Date.parse(i.time)), x2: x(Date.parse(i.time)), y1: top, y2: bottom }, make("title", {}, i.summary)));
	return make("div", {}, make("h3", {}, title),
		make("svg", { viewBox: `0 0 ${width} ${height}`, role: "img", "aria-label": title },
			...ticks.flatMap(v => [
				make("line", { class: "axis", x1: left, x2: width, y1: y(v), y2: y(v) }),
				make("text", { x: left - 6, y: y(v) + 4, "text-anchor": "end" }, v.toLocaleString("en", { notation: "compact" }))]),
			make("text", { x: left, y: height - 3 }, clock(first)),
			make("text", { x: width, y: height - 3, "text-anchor": "end" }, clock(first + span)),
			...failures, ...list.toReversed().map(k => make("path", { class: "curve", d: path(k.value), stroke: k.colour }))),
		make("div", { class: "key" }, ...list.map(k =>
			make("span", {}, make("svg", { viewBox: "0 0 10 10" }, make("circle", { cx: 5, cy: 5, r: 5, fill: k.colour })), ` ${k.name}`))));
}

function drawCharts(c) {
	if (samples.length < 2) return;
	const width = parseFloat(getComputedStyle(at("charts")).gridTemplateColumns);
	fill("charts", chart(c, width, "Latency, ms (log scale)", "mean_latency", logarithmic),
		chart(c, width, "Heartbeat loss, %", "loss"), chart(c, width, "Frames sent per second", "sent"));
}
