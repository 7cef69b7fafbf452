// web/assessment/assessment_drawing.js - draws the sites with their networks, hosts, VMs and storage.
//
// The browser lays the parts out, and cables end at fractions of a row's width. So nothing is measured, and the drawing
// fits any screen and paper.
import {effectTone, el, having, labelsOf, pin, shape} from "./assessment_words.js";

/** Up to so many hosts stand in one row, and each has its own cables. */
const ROW_HOSTS_MAX = 8;
/** With more hosts than this, a host has only its name and small squares. */
const ROOMY_HOSTS_MAX = 16;
/** VMs are named if there are at most so many hosts, and none has more VMs. */
const NAMED_HOSTS_MAX = 4;
const NAMED_VMS_MAX = 8;
/** A finding whose VMs run on more hosts is pinned on their cluster. */
const PINNED_HOSTS_MAX = 2;

/**
 * @typedef {object} Drawing
 * @property {Layout} layout
 * @property {Map<string, string>} tones The tone of each marked VM.
 * @property {string | null} struck The part that fails in the shown event.
 * @property {Map<string, HTMLElement>} boards The element that takes the pins of each part.
 * @property {Map<string, Vm[]>} vmsOf The VMs of each host.
 * @property {boolean} namesVms
 */

/**
 * Makes the element of a part, and notes where the pins of that part and of others go.
 * @param {Drawing} drawing
 * @param {string} kind
 * @param {string[]} names
 * @param {import("./assessment_words.js").Child[]} children
 */
function partBox(drawing, kind, names, ...children) {
    const board = el("span.pins");
    names.forEach((name) => drawing.boards.set(name, board));
    return el(names.some((name) => name === drawing.struck) ? `${kind}.struck` : kind, ...children, board);
}

/** @param {string} text */
function partName(text, title = text) {
    return having(el("b.name", text), {title});
}

/**
 * Returns the cables between two rows of equally wide cells.
 * @template Upper, Lower
 * @param {Upper[]} upper
 * @param {Lower[]} lower
 * @param {(upper: Upper, lower: Lower) => boolean} areJoined
 */
function cables(upper, lower, areJoined) {
    const paths = upper.flatMap((one, i) => lower.flatMap((other, k) => {
        const [from, to] = [(i + 0.5) / upper.length, (k + 0.5) / lower.length];
        return areJoined(one, other) ? [`M${from} 0C${from} .5 ${to} .5 ${to} 1`] : [];
    }));
    return paths.length > 0 && shape("svg", {class: "cables", viewBox: "0 0 1 1", preserveAspectRatio: "none",
                                             "aria-hidden": "true"}, shape("path", {d: paths.join("")}));
}

/** @param {Element[]} cells */
function cellRow(cells) {
    return cells.length > 0 && el("div.cells", ...cells.map((each) => el("div", each)));
}

/**
 * Returns the start that the labels of all hosts share, such as "WEX-", which narrow boxes leave out.
 * @param {Host[]} hosts
 */
function sharedStart(hosts) {
    const starts = [...hosts[0].label.matchAll(/[-_.]/g)].map(({index}) => hosts[0].label.slice(0, index + 1));
    return starts.reverse().find((start) => hosts.every(({label}) =>
        label.startsWith(start) && label.length > start.length)) ?? "";
}

/**
 * @param {Drawing} drawing
 * @param {Vm} vm
 */
function vmSquare({tones, namesVms}, {name, label, memory, running, replica_at}) {
    const square = el(`i.vm.${tones.get(name) ?? "plain"}`);
    square.classList.toggle("replicated", replica_at !== null);
    square.classList.toggle("off", !running);
    return having(namesVms ? el("span", square, label) : square, {title: `${label}, ${memory}`});
}

/**
 * @param {Drawing} drawing
 * @param {Host} host
 * @param {string} leftOut The start of the label that is not shown.
 * @param {string | false} cluster The words for its cluster, if the hosts beside it have others.
 */
function hostBox(drawing, host, leftOut, cluster) {
    const vms = drawing.vmsOf.get(host.name) ?? [];
    const used = el("i");
    used.style.width = `${Math.min(host.used_percent, 100)}%`;
    return partBox(drawing, "div.box.host", [host.name, ...vms.map(({name}) => name)],
        partName(host.label.slice(leftOut.length), host.label), cluster && el("small", cluster),
        el("div.vms", ...vms.map((vm) => vmSquare(drawing, vm))),
        having(el("div.meter", used), {title: `${host.used_percent}% of ${host.memory}`}),
        el("small", host.memory, host.pooled_drives > 0 && el("span", ` · ${host.pooled_drives} OSD`)));
}

/**
 * Returns the hosts of a site, in one row or in a frame.
 * @param {Drawing} drawing
 * @param {Host[]} hosts
 * @param {(string | null)[]} clusters
 */
function hostRows(drawing, hosts, clusters) {
    const labelOf = labelsOf(drawing.layout.clusters);
    const leftOut = drawing.layout.hosts.length > NAMED_HOSTS_MAX && hosts.length > 1 ? sharedStart(hosts) : "";
    const wordsFor = (/** @type {string | null} */ cluster) =>
        clusters.length > 1 && (cluster === null ? "No cluster" : labelOf(cluster));
    const isRow = hosts.length <= ROW_HOSTS_MAX;
    const rows = (/** @type {Host[]} */ some) => el(isRow ? "div.hosts" : "div.hosts.many",
        ...some.map((host) => hostBox(drawing, host, leftOut, isRow && wordsFor(host.cluster))));
    if (isRow) {
        return rows(hosts);
    }
    return el("div.frame", ...clusters.flatMap((cluster) => [
        clusters.length > 1 && el("small", wordsFor(cluster)),
        rows(hosts.filter((host) => host.cluster === cluster))]));
}

/**
 * Returns the arrays, the Ceph pools and the witnesses of a site, each with the networks that lead to it.
 * @param {Drawing} drawing
 * @param {(part: Cabled) => boolean} isHere
 * @param {(string | null)[]} clusters
 */
function storesOf(drawing, isHere, clusters) {
    const {arrays, volumes, witnesses} = drawing.layout;
    const chips = (/** @type {Layout["volumes"]} */ some) => some.length > 0 && el("div.volumes",
        ...some.map(({name, label, short_name}) =>
            partBox(drawing, "span.volume", [name], partName(label === name ? short_name : label, label))));
    const stores = arrays.filter(isHere).map(({name, label, networks}) => ({
        networks,
        box: partBox(drawing, "div.box.store", [name], partName(label),
                     chips(volumes.filter(({array}) => array === name))),
    }));
    for (const isCeph of [true, false]) {
        const own = volumes.filter(({cluster, array, ceph}) => clusters.includes(cluster) && !array && ceph === isCeph);
        if (own.length > 0) {
            const title = isCeph ? "Ceph, on the hosts' drives" : "Shared volumes";
            stores.push({networks: [], box: el("div.box.store", partName(title), chips(own))});
        }
    }
    return [...stores, ...witnesses.filter(isHere).map(({name, label}) =>
        ({networks: [], box: partBox(drawing, "div.box.store", [name], partName("Witness", label))}))];
}

/**
 * @param {Drawing} drawing
 * @param {string | null} site
 * @param {(part: Cabled) => boolean} isHere
 */
function sitePanel(drawing, site, isHere) {
    const {layout} = drawing;
    const clusters = [...new Set(layout.hosts.filter(isHere).map(({cluster}) => cluster))];
    const hosts = clusters.flatMap((name) => layout.hosts.filter((host) => isHere(host) && host.cluster === name));
    const stores = storesOf(drawing, isHere, clusters);

    // The networks of the storage lie below the hosts, and each switch has its own box.
    const switches = layout.networks.filter(({name}) => hosts.some(({networks}) => networks.includes(name)))
        .flatMap((network) => Array.from({length: network.switches}, (_, index) => ({...network, index})));
    const lower = switches.filter(({name}) => stores.some(({networks}) => networks.includes(name)));
    const upper = switches.filter((each) => !lower.includes(each));
    const switchRow = (/** @type {typeof switches} */ some) => cellRow(some.map((each) => {
        const label = each.switches > 1 ? `${each.label} ${each.index + 1}` : each.label;
        const owner = layout.clusters.find((one) => clusters.includes(one.name) && label.startsWith(`${one.label}-`));
        return partBox(drawing, "div.box.switch", each.index === 0 ? [each.name] : [],
                       partName(label.slice(owner ? owner.label.length + 1 : 0), `${label}, ${each.rate}`));
    }));
    const ends = hosts.length > ROW_HOSTS_MAX ? [{networks: switches.map(({name}) => name)}] : hosts;
    const leadsTo = (/** @type {Part} */ {name}, /** @type {{networks: string[]}} */ {networks}) =>
        networks.includes(name);

    const titles = layout.clusters.filter(({name}) => clusters.includes(name)).map(({name, label}) =>
        partBox(drawing, "span.title", [name], partName(label)));
    const siteLabel = site !== null && labelsOf(layout.sites)(site);
    const panel = partBox(drawing, "div.site", [site ?? ""],
        el("div.titles", ...titles, titles.length === 0 && siteLabel && partName(siteLabel)),
        switchRow(upper), cables(upper, ends, leadsTo), hosts.length > 0 && hostRows(drawing, hosts, clusters),
        cables(ends, lower, (end, each) => leadsTo(each, end)), switchRow(lower),
        cables(lower, stores, leadsTo) || el("div.space"), cellRow(stores.map(({box}) => box)));
    const columns = Math.max(Math.min(hosts.length, ROW_HOSTS_MAX + 2), 2.6);
    panel.style.flex = `${columns} 1 ${columns * 62}px`;
    return panel;
}

/** @param {Drawing} drawing */
function linesBetween(drawing) {
    const {lines} = drawing.layout;
    const title = lines.map(({label, rate}) => `${label}, ${rate}`).join("\n");
    return lines.length > 0 && having(partBox(drawing, "div.line", lines.map(({name}) => name)), {title});
}

/**
 * Returns where a finding is pinned: on its part or that part's owner, or else on the hosts or the cluster of its VMs.
 * A host is more telling than its cluster.
 * @param {Drawing} drawing
 * @param {Finding} finding
 */
function boardsFor({layout, boards}, {part, vms}) {
    const names = new Set(vms);
    const used = new Set(layout.vms.filter(({name}) => names.has(name)).map(({host}) => host));
    const own = part === null ? undefined : boards.get(part) ?? boards.get(part.split("/")[0]);
    if (own !== undefined && !(used.size === 1 && layout.clusters.some(({name}) => name === part))) {
        return [own];
    }
    const hosts = layout.hosts.filter(({name}) => used.has(name) || used.size === 0);
    const places = used.size > 0 && used.size <= PINNED_HOSTS_MAX ? [...used] : hosts.slice(0, 1).map((host) =>
        host.cluster ?? host.site ?? "");
    return places.flatMap((name) => boards.get(name) ?? [...boards.values()].slice(0, 1));
}

/**
 * @param {Layout} layout
 * @param {[string, string][]} tones The tone and the meaning of each colour that the drawing may have.
 */
function drawingKey(layout, tones) {
    const key = (/** @type {string} */ classes, /** @type {string} */ words) =>
        el("span", el(`i.vm.${classes}`), words);
    return el("div.key", key("plain", "A VM"),
              layout.vms.some(({replica_at}) => replica_at !== null) && key("plain.replicated", "With a replica"),
              layout.vms.some(({running}) => !running) && key("plain.off", "Off"),
              ...tones.map(([tone, words]) => key(tone, words)), el("span.last", "Bars show the memory in use"));
}

/**
 * Draws the cluster with the numbers of all findings, or else with what one event does.
 * @param {Scene} scene
 * @param {{part: string | null, effects: Record<string, string>}} [event]
 */
export function clusterDrawing(scene, event) {
    const {layout, findings, events} = scene.report;
    const stranded = events.filter(({kind}) => kind === "host").flatMap(({harms}) => harms)
        .filter(({effect}) => effectTone(effect) === "person").map(({vm, effect}) => [vm ?? "", effect]);
    const effects = event === undefined ? stranded : Object.entries(event.effects);
    const vmsOf = new Map(layout.hosts.map(({name}) => [name, layout.vms.filter(({host}) => host === name)]));
    /** @type {Drawing} */
    const drawing = {
        layout, vmsOf, boards: new Map(), struck: event?.part ?? null,
        tones: new Map(effects.map(([vm, effect]) => [vm, effectTone(effect)])),
        namesVms: layout.hosts.length <= NAMED_HOSTS_MAX &&
            [...vmsOf.values()].every(({length}) => length <= NAMED_VMS_MAX),
    };

    // A part at a site without hosts, or at none, is drawn at the largest site, which comes first.
    const sizeOf = (/** @type {string | null} */ name) => layout.hosts.filter(({site}) => site === name).length;
    const sites = [...new Set(layout.hosts.map(({site}) => site))].sort((one, other) => sizeOf(other) - sizeOf(one));
    const panels = sites.map((site, index) =>
        sitePanel(drawing, site, (part) => part.site === site || (index === 0 && !sites.includes(part.site))));
    const picture = el("div.sites", panels[0], panels.length > 1 && linesBetween(drawing), ...panels.slice(1));
    picture.classList.toggle("crowded", layout.hosts.length > ROOMY_HOSTS_MAX);
    picture.classList.toggle("named", drawing.namesVms);
    for (const finding of event === undefined ? findings : []) {
        boardsFor(drawing, finding).forEach((board, index) => board.append(pin(scene, finding, `drawing${index}`)));
    }

    /** @type {[string, string][]} */
    const meanings = event === undefined ? [["person", "Needs a person if a host dies"]] :
        [["person", "Needs a person"], ["data", "Data at risk"], ["recovers", "Comes back by itself"]];
    const shown = new Set(drawing.tones.values());
    return having(el("div.drawing", picture, drawingKey(layout, meanings.filter(([tone]) => shown.has(tone)))),
                  {role: "group", "aria-label": "The hosts, networks and storage"});
}
