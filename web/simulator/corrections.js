// web/simulator/corrections.js - fields that write the user's values into the file of corrections.
import {isMap, isNode, parseDocument, stringify} from "yaml";
import {UNIT_CHOICES} from "../assessment/assessment_words.js";
import {orrery} from "./commands.js";
import {button, make} from "./dom.js";
import {openFile} from "./editor.js";
import {asArgument} from "./paths.js";
import * as project from "./project.js";
import {keysAt} from "./schema.js";
import {say} from "./tasks.js";

/**
 * @typedef {{note?: string, of?: string, key?: string, value?: string}} Case
 * @typedef {{guess?: string, "left-out"?: string, affects?: string, cases?: Case[]}} Assumption
 * @typedef {{path: string, inventory: Record<string, any>, schema: import("./schema.js").Schema}} Form
 *     `path` is that of the corrections.
 */

/** The guesses with these effects matter most for a patch night, and come first. */
const FIRST_EFFECTS = ["patches", "speed", "boots"];
const QUANTITY = /^(\d[\d.]*)(\D*)$/;
/** @type {WeakMap<Element, (file: import("yaml").Document) => void>} What shows the file's value in each field. */
const fillers = new WeakMap();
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

/** @param {string} path */
function parsed(path) {
    return parseDocument(project.read(path) || "", AS_WRITTEN);
}

/**
 * Returns a value on one line, or "" if the file lacks it.
 * @param {import("yaml").Document} file
 * @param {string[]} place
 */
function valueIn(file, place) {
    const value = file.getIn(place);
    return isNode(value) ? stringify(value, {...AS_WRITTEN, ...ON_ONE_LINE, collectionStyle: "flow"}).trim() :
        String(value === undefined ? "" : value);
}

/**
 * Returns the file's text with another value. Throws if the value or the file is no YAML.
 * @param {string} path
 * @param {string[]} place
 * @param {string} yaml With "", the value is removed.
 */
function textWith(path, place, yaml) {
    const {errors, contents} = parseDocument(yaml, AS_WRITTEN);
    if (errors.length > 0) {
        throw errors[0];
    }
    return corrected(project.read(path) || "", place, yaml === "" ? undefined : contents);
}

/**
 * Writes a value into the file, and returns the first error that Orrery then finds, or "". A removal is not checked.
 * @param {string} path
 * @param {string[]} place
 * @param {string} yaml
 */
async function write(path, place, yaml) {
    project.write(path, textWith(path, place, yaml));
    openFile(path);
    if (yaml === "") {
        return "";
    }
    const {signal} = new AbortController();
    const {status, errors} = await orrery(["check", asArgument(path)], project.withBases(path), {signal});
    const line = errors.split("\n").find((each) => /^\S/.test(each) && !each.includes("warning: ")) || errors;
    return status === 0 ? "" : line.replace(/^(orrery: )?(\S.*?:\d+:\d+: )?/, "") || "Orrery refuses it";
}

/**
 * Returns a labelled field for a text at the top of the file.
 * @param {string} path
 * @param {string} label
 * @param {string} key
 * @param {string} type
 */
export function textField(path, label, key, type) {
    const input = make("input", {spellcheck: false, type});
    const sign = make("span", {className: "pass"});
    fillers.set(input, (file) => {
        input.value = input === document.activeElement ? input.value : valueIn(file, [key]);
        sign.textContent = file.has(key) ? " ✓" : "";
    });
    input.onchange = () => {
        const typed = input.value.trim();
        try {
            // A text is always quoted, because Orrery refuses words such as 21:00, which YAML 1.1 reads otherwise.
            project.write(path, textWith(path, [key], typed && JSON.stringify(typed)));
        } catch {
            say(`${key} could not be set to ${typed}. Write it into ${path} yourself.`, "bad");
            input.value = "";
        }
        openFile(path);
    };
    return make("label", {}, `${label} `, input, sign);
}

/**
 * Returns the cells that show and correct one guess. A value is written at once, so that the next click can run it.
 * If Orrery then refuses it, the file gets its earlier value back.
 * @param {string} path
 * @param {string[]} place
 * @param {string} guessed
 * @param {string} label
 */
function correctionCells(path, place, guessed, label) {
    const input = make("input", {spellcheck: false, ariaLabel: label, placeholder: "not set"});
    const unit = make("select", {ariaLabel: `Unit of ${label}`});
    const sign = make("td", {role: "status"});
    const [confirm, undo] = [["Confirm", guessed], ["Undo", ""]].map(([words, yaml]) =>
        Object.assign(button(words, () => take(yaml).then(() => input.focus())), {ariaLabel: `${words} ${label}`}));
    let [own, turn, isChecking] = ["", 0, false];

    const fill = (/** @type {import("yaml").Document} */ file) => {
        own = valueIn(file, place);
        const [, number, suffix = ""] = QUANTITY.exec(own || guessed) ?? [];
        const units = UNIT_CHOICES.find((each) => each.includes(suffix)) ?? [suffix];
        Object.assign(input, {value: number ?? (own || guessed), className: number === undefined ? "" : "amount"});
        unit.replaceChildren(...units.map((each) => make("option", {selected: each === suffix}, each)));
        [unit.hidden, confirm.hidden, undo.hidden] = [suffix === "", own !== "" || guessed === "", own === ""];
        Object.assign(sign, own === "" ? {textContent: "A guess", className: "dim"} :
            {textContent: `✓ Your value${guessed && `; the guess was ${guessed}`}`, className: "pass"});
    };
    const take = async (/** @type {string} */ yaml) => {
        const ownTurn = ++turn;
        isChecking = true;
        Object.assign(sign, {textContent: "Checking…", className: "dim"});
        const error = await write(path, place, yaml).catch(({message}) => String(message).split("\n")[0]);
        if (ownTurn !== turn) {
            return;
        }
        if (error !== "" && valueIn(parsed(path), place) !== own) {
            project.write(path, textWith(path, place, own));
            openFile(path);
        }
        isChecking = false;
        fill(parsed(path));
        Object.assign(sign, error === "" ? {} : {textContent: `Not taken: ${error}`, className: "bad"});
    };

    input.onchange = unit.onchange = () => {
        const typed = input.value.trim().replace(/^([\d.]+) +/, "$1");
        take(/^[\d.]+$/.test(typed) ? typed + unit.value : typed);
    };
    // A change of another value leaves alone what is being typed here.
    fillers.set(input, (file) => isChecking || input === document.activeElement ? undefined : fill(file));
    return [make("td", {className: "value"}, input, " ", unit), sign, make("td", {}, confirm, undo)];
}

/**
 * Shows the values that the file has now in the fields below an element.
 * @param {Element} parent
 * @param {string} path
 */
export function fillFields(parent, path) {
    const file = parsed(path);
    parent.querySelectorAll("input").forEach((input) => fillers.get(input)?.(file));
}

/**
 * Returns the keys that lead to a part's value, or null. A value inside a list has none, because a correction
 * replaces the whole list.
 * @param {Form} form
 * @param {string} part
 * @param {string} key
 */
function placeOf({inventory}, part, key) {
    const sections = Object.keys(inventory).filter((section) =>
        section !== "assumptions" && Object.keys(inventory[section] || {}).includes(part));
    return sections.length !== 1 || /\.\d/.test(key) ? null : [sections[0], part, ...key.split(".")];
}

/**
 * Returns a table for each key of an assumption, with a row for each part. What has no field is named in a sentence.
 * @param {Form} form
 * @param {Assumption} assumption
 */
function tablesOf(form, {guess, "left-out": leftOut, cases = []}) {
    /** @type {Map<string, HTMLElement>} */
    const tables = new Map();
    /** @type {HTMLElement[]} */
    const sentences = [];
    for (const {note = "", of = "", key = "", value = ""} of cases) {
        const parts = of.split(" ").filter(Boolean);
        const hasFields = key !== "" && (guess !== undefined || value !== "");
        const places = parts.map((part) => hasFields ? placeOf(form, part, key) : null);
        const others = parts.filter((_, index) => places[index] === null);
        if (others.length > 0 || parts.length === 0) {
            const hint = key === "" ? "" : ` In the editor, that is the key ${key}${value && `, now ${value}`}.`;
            sentences.push(make("p", {}, `${note}${others.length > 0 ? ` (${others.join(", ")})` : ""}.`,
                                make("span", {className: "dim"}, hint)));
        }
        for (const place of places.flatMap((each) => each === null ? [] : [each])) {
            const [section, part] = place;
            const meaning = keysAt(form.schema, place.slice(0, -1)).get(place[place.length - 1]) ?? "";
            const table = tables.get(key) ?? make("table", {className: "corrections"},
                make("caption", {}, meaning.split(/(?<=\.) (?=[A-Z`])/)[0].replace(/`/g, ""),
                     make("span", {className: "dim"}, ` (${key})`)));
            const name = form.inventory[section][part]?.label ?? part;
            table.append(make("tr", {}, make("th", {scope: "row"}, name),
                              ...correctionCells(form.path, place, value, `${guess ?? leftOut}: ${name}, ${key}`),
                              make("td", {className: "dim"}, key.endsWith(note) ? "" : note)));
            tables.set(key, table);
        }
    }
    return [...tables.values(), ...sentences];
}

/**
 * Returns the list of an inventory's assumptions, whose rows are made when they are opened, and the table for the time
 * of a reboot.
 * @param {string} path The file of corrections.
 * @param {string} inventoryText
 * @param {import("./schema.js").Schema} schema
 */
export function correctionForm(path, inventoryText, schema) {
    const file = parseDocument(inventoryText, {schema: "failsafe"});
    const form = {path, schema, inventory: (file.errors.length === 0 && file.toJS()) || {}};
    const assumptions = /** @type {Assumption[]} */ (Object.values(form.inventory.assumptions || {})).filter(Boolean);
    const rank = (/** @type {Assumption} */ {guess, affects = ""}) =>
        guess === undefined ? 2 : Number(!FIRST_EFFECTS.includes(affects));
    const list = assumptions.sort((a, b) => rank(a) - rank(b)).map((assumption) => {
        const {guess, "left-out": leftOut} = assumption;
        const details = make("details", {}, make("summary", {}, guess ? `Guessed: ${guess}` : `Left out: ${leftOut}`));
        details.addEventListener("toggle", () => {
            details.append(...tablesOf(form, assumption));
            fillFields(details, path);
        }, {once: true});
        return details;
    });
    const reboot = assumptions.find(({cases}) => cases?.some(({key}) => key === "reboot"));
    return {list, reboot: reboot === undefined ? [] : tablesOf(form, reboot)};
}
