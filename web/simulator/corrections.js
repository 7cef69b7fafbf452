// web/simulator/corrections.js - fields that write the user's values into the file of corrections.
import {isMap, isNode, parseDocument, stringify} from "yaml";
import {make} from "./dom.js";
import {openFile} from "./editor.js";
import * as project from "./project.js";
import {say} from "./tasks.js";

/**
 * @typedef {{note?: string, of?: string, key?: string, value?: string}} Case
 * @typedef {{guess?: string, "left-out"?: string, cases?: Case[]}} Assumption
 */

/** @type {WeakMap<Element, string[]>} The keys that lead to the value of each field. */
const places = new WeakMap();
const ON_ONE_LINE = {lineWidth: 0, flowCollectionPadding: false};
/**
 * Reads numbers as text, so that they are written back as they were. JavaScript would round a long seed.
 * @type {import("yaml").SchemaOptions}
 */
const AS_WRITTEN = {
    customTags: (tags) => tags.filter((each) => typeof each === "string" || !/:(int|float)$/.test(each.tag)),
};

/**
 * Sets a value, or removes it together with the maps that it leaves empty. Comments stay.
 * @param {string} text
 * @param {string[]} place
 * @param {unknown} value
 */
function corrected(text, place, value) {
    const file = parseDocument(text, AS_WRITTEN);
    if (value !== undefined) {
        file.setIn(place, value);
        return file.toString(ON_ONE_LINE);
    }
    for (let keys = place; keys.length > 0 && file.hasIn(keys); keys = keys.slice(0, -1)) {
        const node = file.getIn(keys);
        if (keys === place || (isMap(node) && node.items.length === 0)) {
            file.deleteIn(keys);
        }
    }
    return file.toString(ON_ONE_LINE);
}

/**
 * Returns a field for a value of the file. An empty field leaves the value to the inventory.
 * @param {string} path
 * @param {string[]} place
 * @param {Partial<HTMLInputElement>} properties
 * @param {boolean} isText Otherwise the field holds YAML, such as a list.
 */
export function field(path, place, properties, isText) {
    const input = make("input", {spellcheck: false, ...properties});
    places.set(input, place);
    input.onchange = () => {
        const typed = input.value.trim();
        try {
            // A text is always quoted, because Orrery refuses words such as 21:00, which YAML 1.1 reads otherwise.
            const {errors, contents: value} = parseDocument(isText ? JSON.stringify(typed) : typed, AS_WRITTEN);
            if (errors.length > 0) {
                throw errors[0];
            }
            project.write(path, corrected(project.read(path) || "", place, typed === "" ? undefined : value));
        } catch {
            say(`${place.join(".")} could not be set to ${typed}. Write it into ${path} yourself.`, "bad");
            input.value = "";
        }
        openFile(path);
    };
    return input;
}

/**
 * Shows the values that the file has now in the fields below an element.
 * @param {Element} parent
 * @param {string} path
 */
export function fillFields(parent, path) {
    const file = parseDocument(project.read(path) || "", AS_WRITTEN);
    for (const input of parent.querySelectorAll("input")) {
        const value = file.getIn(places.get(input) || []);
        if (input !== document.activeElement) {
            input.value = isNode(value) ? stringify(value, {...AS_WRITTEN, ...ON_ONE_LINE, collectionStyle: "flow"})
                : String(value === undefined ? "" : value);
        }
    }
}

/**
 * Returns a row for each part of a case. A value inside a list gets no field, because a correction
 * replaces the whole list.
 * @param {string} path
 * @param {Record<string, object>} inventory
 * @param {Case} assumed
 */
function rowsOf(path, inventory, {note = "", of = "", key, value = ""}) {
    const row = (/** @type {(Node | string)[]} */ ...fields) =>
        make("tr", {}, ...fields.map((each) => make("td", {}, each)));
    if (key === undefined) {
        return [row(of, note, "")];
    }
    return of.split(" ").map((part) => {
        const sections = Object.keys(inventory).filter((section) =>
            section !== "assumptions" && Object.keys(inventory[section] || {}).includes(part));
        if (sections.length !== 1 || /\.\d/.test(key)) {
            return row(part, note, `${key}: ${value}`);
        }
        const input = field(path, [sections[0], part, ...key.split(".")], {placeholder: value || " "}, false);
        return row(part, note, make("label", {}, `${key}, guessed as ${value} `, input,
                                    make("span", {className: "taken pass"}, " ✓ Your value")));
    });
}

/**
 * Returns the assumptions of an inventory. Their rows are made when they are opened.
 * @param {string} path The file of corrections.
 * @param {string} inventoryText
 */
export function assumptionList(path, inventoryText) {
    const file = parseDocument(inventoryText, {schema: "failsafe"});
    const inventory = (file.errors.length === 0 && file.toJS()) || {};
    const assumptions = /** @type {Assumption[]} */ (Object.values(inventory.assumptions || {})).filter(Boolean);
    assumptions.sort((a, b) => Number(a.guess === undefined) - Number(b.guess === undefined));
    return assumptions.map(({guess, "left-out": leftOut, cases = []}) => {
        const details = make("details", {}, make("summary", {}, guess ? `Guessed: ${guess}` : `Left out: ${leftOut}`));
        details.addEventListener("toggle", () => {
            details.append(make("table", {}, ...cases.flatMap((each) => rowsOf(path, inventory, each))));
            fillFields(details, path);
        }, {once: true});
        return details;
    });
}
