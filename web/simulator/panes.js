// web/simulator/panes.js - the tabs on the right. Each result says what it is of, and whether that has changed since.
import {byId, button, make} from "./dom.js";
import * as project from "./project.js";
import {download} from "./saving.js";
import {showScreen} from "./screens.js";

const NAMES = /** @type {const} */ (["cluster", "table", "player", "report", "validation", "output"]);
/** @typedef {typeof NAMES[number]} Name */

/**
 * @typedef {object} Origin
 * @property {string} title
 * @property {Map<string, string>} sources The texts of the scenario and its bases at the time of the run.
 */

/** @type {WeakMap<Element, Origin>} */
const origins = new WeakMap();

/** Loads the report in the visible pane. A report measures its charts when it loads, which needs a visible frame. */
function loadVisibleReport() {
    for (const frame of document.querySelectorAll("iframe")) {
        if (frame.src === "" && frame.closest("[hidden]") === null) {
            frame.src = frame.dataset.address || "";
        }
    }
}

/** @param {Name} name */
export function selectPane(name) {
    for (const each of NAMES) {
        byId(`pane-${each}`).hidden = each !== name;
        byId(`tab-${each}`).setAttribute("aria-pressed", String(each === name));
    }
    loadVisibleReport();
}

/**
 * Selects a pane, and leaves the assessment for it.
 * @param {Name} name
 */
export function showPane(name) {
    showScreen("workbench");
    selectPane(name);
}

/**
 * @param {Name} name
 * @param {Node[]} children Without any, the tab is hidden.
 */
export function fillPane(name, ...children) {
    const pane = byId(`pane-${name}`);
    pane.querySelectorAll("iframe").forEach((frame) => URL.revokeObjectURL(frame.dataset.address || ""));
    pane.replaceChildren(...children);
    byId(`tab-${name}`).hidden = children.length === 0;
    if (children.length === 0 && !pane.hidden) {
        selectPane("player");
    }
}

/** @param {Element} note */
function renewNote(note) {
    const origin = origins.get(note);
    note.textContent = origin === undefined || project.isCurrent(origin.sources) ? "" : "Edited since this run";
}

/**
 * Returns the line above a result.
 * @param {Origin} origin
 * @param {Node[]} buttons
 */
export function originBar(origin, ...buttons) {
    const note = make("span", {className: "stale"});
    origins.set(note, origin);
    renewNote(note);
    return make("div", {className: "bar"}, make("span", {className: "gap dim"}, origin.title), note, ...buttons);
}

/**
 * Puts an HTML report into a pane. Its frame inherits the page's policy, and cannot reach the page or its storage.
 * @param {Name} name
 * @param {Origin} origin
 * @param {{html: string, label: string, fileName: string}} report `label` is that of the button that saves it.
 */
export function fillReport(name, origin, {html, label, fileName}) {
    const page = new Blob([html], {type: "text/html"});
    const frame = make("iframe", {title: origin.title});
    frame.setAttribute("sandbox", "allow-scripts");
    frame.dataset.address = URL.createObjectURL(page);
    fillPane(name, originBar(origin, button(label, () => download(fileName, page), "main")), frame);
    loadVisibleReport();
}

/**
 * @param {Origin} origin
 * @param {string} text
 */
export function fillText(origin, text) {
    fillPane("output", originBar(origin, button("Save text", () => download("report.txt", text))),
             make("pre", {className: "scrolls"}, text));
}

/**
 * Shows a message that belongs to no run.
 * @param {string} title
 * @param {string} text
 */
export function showText(title, text) {
    fillText({title, sources: new Map()}, text);
    showPane("output");
}

export function setUpPanes() {
    for (const name of NAMES) {
        byId(`tab-${name}`).onclick = () => showPane(name);
    }
    project.onChange(() => document.querySelectorAll(".stale").forEach(renewNote));
    selectPane("player");
}
