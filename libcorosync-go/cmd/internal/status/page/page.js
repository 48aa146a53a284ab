"use strict";

// The page asks the program that serves it, once a second, and draws what it gets. Texts of the cluster
// are only ever set as text, never as HTML.

const svgSpace = "http://www.w3.org/2000/svg";
const at = id => document.getElementById(id);

function make(name, attributes = {}, ...children) {
	const svg = ["svg", "g", "circle", "line", "path", "text", "title"].includes(name);
	const e = svg ? document.createElementNS(svgSpace, name) : document.createElement(name);
	for (const [key, value] of Object.entries(attributes)) e.setAttribute(key, value);
	e.append(...children.filter(c => c !== null));
	return e;
}

// fill gives a part of the page its content. What stays the same is not touched: focus, selection and scrolling stay too.
function fill(id, ...children) { become(at(id), make("div", {}, ...children).childNodes); }

function become(part, next) {
	const nodes = [...next];
	while (part.childNodes.length > nodes.length) part.lastChild.remove();
	nodes.forEach((n, i) => {
		const old = part.childNodes[i];
		if (!old) part.append(n);
		else if (old.nodeName !== n.nodeName) old.replaceWith(n);
		else if (old.nodeType === Node.TEXT_NODE) { if (old.data !== n.data) old.data = n.data; }
		else {
			for (const name of old.getAttributeNames()) if (!n.hasAttribute(name)) old.removeAttribute(name);
			for (const name of n.getAttributeNames()) if (old.getAttribute(name) !== n.getAttribute(name)) old.setAttribute(name, n.getAttribute(name));
			become(old, n.childNodes);
		}
	});
}

function table(id, heads, rows) {
	const cell = c => c instanceof Node ? c : make("td", {}, String(c));
	fill(id,
		make("thead", {}, make("tr", {}, ...heads.map(h => make("th", { scope: "col" }, h)))),
		make("tbody", {}, ...rows.map(r => make("tr", {}, ...r.map(cell)))));
}

const marked = (text, kind) => make("td", { class: kind }, text);
const short = (name, most) => name.length > most ? `${name.slice(0, most - 1)}\u2026` : name;
const clock = time => new Date(time).toLocaleTimeString();
const nameOf = (c, id) => (c.nodes.find(n => n.id === id) || {}).name || `node ${id}`;
const duration = ms => ms < 1000 ? `${ms} ms` : ms < 120000 ? `${(ms / 1000).toFixed(1)} s`
	: ms < 7200000 ? `${Math.round(ms / 60000)} min` : `${(ms / 3600000).toFixed(1)} h`;
const names = (c, ids) => ids.map(id => nameOf(c, id)).join(", ");

// memberList abbreviates a long list that has most members once each.
function memberList(c, ids) {
	const members = c.nodes.filter(n => n.member).map(n => n.id), others = members.filter(id => !ids.includes(id));
	if (ids.length <= 12 || ids.length + others.length !== members.length || ids.length <= 3 * others.length) return names(c, ids);
	return others.length ? `all members except ${names(c, others)}` : "all members";
}

function drawState(c) {
	const members = c.nodes.filter(n => n.member).length;
	at("name").textContent = c.name || "Corosync";
	// Green means that nothing is missing or failing, muted or not.
	const complete = members === c.nodes.length && !c.findings.some(f => f.muted && f.severity !== "info");
	const [word, kind] = !c.quorate ? ["NO QUORUM", "bad"] : c.health === "critical" ? ["CRITICAL", "bad"]
		: c.health === "warning" ? ["WARNING", "warn"] : complete ? ["Healthy", "good"] : ["Maintenance", "planned"];
	document.title = `${kind === "good" ? "" : `${word} `}${c.name || "Corosync"}`;
	const votes = c.votes_expected ? `, ${c.votes} of ${c.votes_expected} votes` : "";
	at("state").className = kind;
	at("state").textContent = `${word}: ${c.quorate ? "quorate, " : ""}${members} of ${c.nodes.length} nodes${votes}${c.still ? "; ring stalled" : ""}`;
}

let drawnAt = null; // the time of the data on the page

function drawStale(why) {
	document.body.classList.add("stale");
	document.title = `STALE ${at("name").textContent}`;
	at("state").className = "bad";
	at("state").textContent = drawnAt ? `STALE: the data below is from ${dated(drawnAt)}. ${why}` : why;
}

// worst is the state of all links between two nodes, in both directions.
function worst(c, a, b) {
	const links = [a, b].flatMap(n => n.links.filter(l => l.to === (n === a ? b : a).id));
	if (!a.member || !b.member) return "broken";
	if (links.some(l => !l.up)) return links.every(l => !l.up) ? "broken" : "lossy";
	return links.some(l => l.lost > 0.02) ? "lossy" : "";
}

function drawRing(c) {
	const n = c.nodes.length, few = n <= 12, size = few ? 14 : n <= 24 ? 6 : 3;
	const radius = n > 1 ? 100 : 0, middle = [180, 150];
	const place = i => {
		const angle = 2 * Math.PI * i / n - Math.PI / 2;
		return [middle[0] + radius * Math.cos(angle), middle[1] + radius * Math.sin(angle), angle];
	};
	// Names of a few nodes stand above or below them, where there is room. Those of more stand outside the ring.
	const label = (name, x, y, angle) => {
		const right = Math.cos(angle), down = Math.sin(angle);
		if (few) return make("text", { x, y: y + (down < -0.1 ? -size - 6 : size + 15), "text-anchor": "middle" }, short(name, 22));
		const anchor = Math.abs(right) < 0.1 ? "middle" : right > 0 ? "start" : "end";
		return make("text", { x: x + 12 * right, y: y + 16 * down + 4, "text-anchor": anchor }, short(name, 9));
	};
	const edges = [], chords = [], nodes = [];
	c.nodes.forEach((a, i) => {
		const [x, y, angle] = place(i);
		c.nodes.forEach((b, j) => {
			const kind = worst(c, a, b), near = j === (i + 1) % n;
			// All ways of a small cluster, and of a large one the ring with what is wrong.
			if (j <= i && !(near && n > 2)) return;
			const chord = n > 8 && !near;
			if (chord && !(kind && a.member && b.member)) return;
			if (!a.member && !b.member) return; // nobody here knows
			const [u, v] = place(j);
			(chord ? chords : edges).push(make("line", { class: `edge ${kind}`, x1: x, y1: y, x2: u, y2: v }));
		});
		const kind = !a.member ? "out" : a.answers && !a.quorate ? "inquorate" : "";
		const about = `${nameOf(c, a.id)}: ${a.member ? "member" : "missing"}${a.answers ? (a.quorate ? ", quorate" : ", no quorum") : ""}`;
		nodes.push(make("g", {},
			make("title", {}, about),
			make("circle", { class: `node ${kind}`, cx: x, cy: y, r: size }),
			n <= 24 ? label(nameOf(c, a.id), x, y, angle) : null));
	});
	if (n > 12 && chords.length > 2 * n) chords.length = 0; // they would fill the ring; the maps of the links show them
	// The table of nodes says the same in words.
	fill("ring", make("svg", { viewBox: "0 0 360 300", role: "img", "aria-label": "The nodes and the links between them" }, ...chords, ...edges, ...nodes));
}

function drawNodes(c) {
	// A long table scrolls, so it starts with the missing nodes.
	const nodes = c.nodes.length > 12 ? c.nodes.toSorted((a, b) => a.member - b.member) : c.nodes;
	const sites = c.nodes.some(n => n.site), place = n => sites ? [make("td", { class: "long" }, n.site || "-")] : [];
	table("nodes", ["Node", ...sites ? ["Site"] : [], "State", "Quorum", "Ring", "Token", "Sent/s", "Retransmits/s", "Version", "Clients"], nodes.map(n => {
		const state = n.member ? marked("member", "good") : planned(n.left_cause) ? marked("stopped", "planned") : marked("missing", "bad");
		if (!n.answers) return [nameOf(c, n.id), ...place(n), state, ...Array(7).fill("-")];
		const programs = {};
		for (const p of n.clients) programs[p.program] = (programs[p.program] || 0) + 1;
		const clients = Object.entries(programs).map(([name, count]) => count > 1 ? `${name} x${count}` : name).join(", ");
		return [nameOf(c, n.id), ...place(n), state, marked(n.quorate ? "yes" : "no", n.quorate ? "good" : "bad"), n.ring, `${n.rotation_ms} ms`,
			Math.round(n.sent_per_second), Math.round(n.sent_again_per_second), n.version || "-", make("td", { class: "long" }, clients || "none")];
	}));
}

function describeDevice(c, d) {
	const name = `${d.witness ? "Witness" : `Quorum device ${d.model}`} ${d.host}${d.site ? `, site ${d.site}` : ""}`;
	if (d.standby) return `${name}: no vote${c.nodes.length % 2 ? " with an odd number of nodes" : ""}`;
	const states = Object.entries(Object.groupBy(c.nodes.filter(n => n.quorum_device), n => n.quorum_device));
	return `${name}, ${d.votes} vote(s): ${states.map(([s, on]) => `${s} on ${memberList(c, on.map(n => n.id))}`).join("; ")}`;
}

function drawQuorum(c) {
	fill("device", c.quorum_device && describeDevice(c, c.quorum_device));
	for (const id of ["survives", "fails"]) {
		const text = c.failure_tolerance?.[id];
		at(id).hidden = !text;
		fill(id, text ? `${text[0].toUpperCase()}${text.slice(1)}.` : null);
	}
}

// map shows a link of a large cluster without words: a row for each node, a column for each other one.
function map(c, number) {
	const links = c.nodes.flatMap((n, y) => n.links.filter(l => l.link === number).map(l => ({ ...l, y, x: c.nodes.findIndex(o => o.id === l.to) })));
	const times = links.filter(l => l.up).map(l => l.latency_us).sort((a, b) => a - b);
	const usual = times[Math.floor(times.length / 2)] || 0;
	const kinds = {
		"quick": ["normal", l => l.latency_us <= 2 * usual],
		"slow": ["over twice the median", () => true],
		"lossy": ["packet loss", l => l.lost > 0.02],
		"broken": ["down", l => !l.up],
	};
	const order = ["broken", "lossy", "quick", "slow"];
	const found = Object.groupBy(links, l => order.find(k => kinds[k][1](l)));
	const about = Object.keys(kinds).filter(k => found[k]).map(k => [k, `${kinds[k][0]}: ${found[k].length}`]);
	return make("div", {},
		make("h3", {}, `Link ${number}, ${times.length ? `median latency ${(usual / 1000).toFixed(2)} ms` : "down"}`),
		make("svg", { class: "map", "data-link": number, viewBox: `0 0 ${c.nodes.length} ${c.nodes.length}`, role: "img", "aria-label": `Link ${number}: ${about.map(a => a[1]).join(", ")}` },
			...about.map(([k]) => make("path", { class: k, d: found[k].map(l => `M${l.x} ${l.y}h.9v.9h-.9z`).join("") }))),
		make("div", { class: "key" }, ...about.map(([k, text]) =>
			make("span", {}, make("svg", { class: "map", viewBox: "0 0 10 10" }, make("circle", { class: k, cx: 5, cy: 5, r: 5 })), ` ${text}`))));
}

// describePath names the cell of a map that the pointer is at.
function describePath(c, event) {
	const svg = event.target.closest("[data-link]");
	if (!svg) return;
	const box = svg.getBoundingClientRect(), node = share => c.nodes[Math.floor(share * c.nodes.length)];
	const from = node((event.clientY - box.top) / box.height), to = node((event.clientX - box.left) / box.width);
	if (!from || !to) return;
	const l = from.links.find(l => l.to === to.id && l.link === Number(svg.dataset.link));
	const state = !l ? "not reported" : l.up ? `${(l.latency_us / 1000).toFixed(2)} ms, ${Math.round(100 * l.lost)}% loss` : "down";
	fill("path", `Link ${svg.dataset.link} from ${nameOf(c, from.id)} to ${nameOf(c, to.id)}: ${state}`);
}

function drawLinks(c) {
	const numbers = [...new Set(c.nodes.flatMap(n => n.links.map(l => l.link)))].sort((a, b) => a - b);
	at("path").hidden = c.nodes.length <= 16 || numbers.length === 0;
	at("links").onpointermove = at("links").onpointerdown = event => describePath(c, event);
	if (numbers.length === 0) return fill("links", make("p", { class: "soft" }, "Link statistics require the knet transport."));
	if (c.nodes.length > 16) return fill("links", ...numbers.map(number => map(c, number)));
	fill("links", ...numbers.map(number => make("div", {},
		make("h3", {}, `Link ${number}, long-term mean latency in ms`),
		make("div", { class: "scroll", tabindex: 0, role: "region", "aria-label": `Link ${number}` },
			make("table", { class: "matrix" },
				make("thead", {}, make("tr", {}, make("th", {}, "from \\ to"),
					...c.nodes.map(n => make("th", { scope: "col" }, nameOf(c, n.id))))),
				make("tbody", {}, ...c.nodes.filter(n => n.answers).map(n => make("tr", {},
					make("th", { scope: "row" }, nameOf(c, n.id)),
					...c.nodes.map(to => {
						const l = n.links.find(l => l.to === to.id && l.link === number);
						if (!l) return marked("", "soft");
						if (!l.up) return marked("down", "bad");
						const latency = (l.latency_us / 1000).toFixed(2);
						return l.lost > 0.02 ? marked(`${Math.round(100 * l.lost)}% loss`, "warn") : marked(latency, "");
					}))))))),
	));
}

function drawFindings(c) {
	if (c.findings.length === 0) return fill("findings", make("p", { class: "good" }, "All health checks passed."));
	fill("findings", make("dl", {}, ...c.findings.flatMap(f => [
		make("dt", {}, make("span", { class: `badge ${f.muted ? "soft" : { critical: "bad", warning: "warn" }[f.severity] || "planned"}` },
			f.muted ? `muted${f.muted_until ? ` until ${dated(f.muted_until)}` : ""}` : f.severity), ` ${f.what}`),
		make("dd", {}, f.why, make("br"), f.do, make("span", { class: "soft" }, ` (${f.id})`)),
	])));
}

function drawChanges(c) {
	table("changes", ["Time", "Ring", "Outage", "Change", "Reason"], c.changes.map(x => {
		const what = [x.joined.length ? `+ ${names(c, x.joined)}` : "", x.left.length ? `- ${names(c, x.left)}` : ""].filter(Boolean).join("  ");
		return [dated(x.time), x.ring, duration(x.took_ms), what || "same members", make("td", { class: "long" }, x.reason)];
	}));
}

// groupLabel drops a terminating NUL, like its namesake in labels.go.
function groupLabel(c, name) {
	const bare = name.replace(/([^\0])\0$/, "$1");
	return (c.groups.some(g => g.name === bare) ? name : bare).replaceAll("\0", "\\x00");
}

function drawGroups(c) {
	table("groups", ["Group", "Member nodes"], c.groups.map(g => [groupLabel(c, g.name), make("td", { class: "long" }, memberList(c, g.members.map(m => m.node)))]));
}

function drawComponents(c) {
	const shown = (value, format = String) => value === null ? "-" : format(value);
	at("loaded").hidden = !c.components?.length;
	if (at("loaded").hidden) return;
	table("components", ["Service", "Node", "State", "Restarts", "Durable", "Bytes", "Commit time", "Lag", "Lease"], c.components.map(x => [
		x.name, nameOf(c, x.node), marked(x.state, x.state === "running" ? "good" : "bad"), x.restarts, shown(x.durable, yes => yes ? "yes" : "no"),
		shown(x.bytes), shown(x.commit_us, us => `${(us / 1000).toFixed(1)} ms`), shown(x.lag), shown(x.lease_ms, duration)]));
}

function drawServices(c) {
	const s = c.services;
	const wants = list => make("td", { class: "long" }, list.map(w => (w.node ? nameOf(c, w.node) : "orphaned") + (w.exclusive ? "" : " (shared)")).join(", ") || "-");
	at("services").hidden = !s || s.checkpoints.length + s.locks.length + s.queues.length + s.work.length === 0;
	if (at("services").hidden) return;
	table("checkpoints", ["Checkpoint", "Open", "Sections", "Bytes"], s.checkpoints.map(x => [x.name, x.open, x.sections, x.bytes]));
	table("locks", ["Lock", "Held by", "Waiting"], s.locks.map(x => [x.name, wants(x.held), wants(x.waiting)]));
	const on = node => node ? nameOf(c, node) : "-";
	table("queues", ["Queue", "Open on", "Messages", "Bytes"], s.queues.map(x => [x.name, on(x.node), x.messages, x.bytes]));
	table("work", ["Assignment", "Active", "Standby"], s.work.map(x => [x.name, on(x.active), on(x.standby)]));
}

async function look() {
	let status, history;
	try {
		const get = async path => (await fetch(path, { signal: AbortSignal.timeout(3000) })).json();
		[status, history] = await Promise.all([get("status.json"), get(`history.json?from=${samples.at(-1)?.time ?? 0}`)]);
	} catch (e) {
		drawStale("Lost the connection to corosync-status.");
	}
	setTimeout(look, 1000);
	if (!status) return;
	const { problem, cluster } = status;
	if (cluster) {
		cluster.findings = status.condensed_findings ?? cluster.findings;
		drawnAt = cluster.time;
		if (!problem) {
			document.body.classList.remove("stale");
			drawState(cluster);
		}
		for (const draw of [drawRing, drawFindings, drawTimeline, drawNodes, drawQuorum, drawLinks, drawChanges, drawGroups, drawComponents, drawServices]) draw(cluster);
		addSamples(history);
		drawCharts(cluster);
	}
	if (problem) drawStale(`Cannot query the daemon: ${problem}`);
}
look();
