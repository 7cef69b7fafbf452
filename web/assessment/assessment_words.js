// web/assessment/assessment_words.js - the small elements of an assessment. A string always becomes text.
//
// search/assess/assess_html.c joins the modules of this folder into one script. So each import has one line, and no
// two modules declare the same name.

/** @typedef {Node | string | false | null | undefined} Child */

/** The units among which the user can choose for a value. */
export const UNIT_CHOICES = [["s", "min", "h"], ["Mbit/s", "Gbit/s"], ["kB/s", "MB/s", "GB/s"], ["MiB", "GiB", "TiB"]];

/**
 * Makes an element from a tag and its classes, such as "p.dim".
 * @param {string} kind
 * @param {Child[]} children
 */
export function el(kind, ...children) {
    const [tag, ...classes] = kind.split(".");
    const element = document.createElement(tag);
    element.classList.add(...classes);
    for (const child of children) {
        if (child) {
            element.append(child);
        }
    }
    return element;
}

/**
 * @template {Element} Kind
 * @param {Kind} element
 * @param {Record<string, string | number | boolean>} attributes
 */
export function having(element, attributes) {
    Object.entries(attributes).forEach(([name, value]) => element.setAttribute(name, String(value)));
    return element;
}

/**
 * @param {string} tag
 * @param {Record<string, string | number>} attributes
 * @param {Element[]} children
 */
export function shape(tag, attributes, ...children) {
    const element = having(document.createElementNS("http://www.w3.org/2000/svg", tag), attributes);
    element.append(...children);
    return element;
}

/**
 * Makes a button. By its id, it gets the focus back when the page is drawn again.
 * @param {string} classes
 * @param {string} id
 * @param {() => unknown} onclick
 * @param {Child[]} children
 */
export function control(classes, id, onclick, ...children) {
    return Object.assign(having(el(`button.${classes}`, ...children), {type: "button", "data-id": id}), {onclick});
}

/**
 * @param {Child} title
 * @param {Child[]} more
 */
export function cardHead(title, ...more) {
    return el("div.head", el("h2", title), ...more);
}

/**
 * @param {string} classes
 * @param {Child[]} headings
 * @param {Element[]} rows
 */
export function grid(classes, headings, rows) {
    return el(`table.${classes}`, el("thead", el("tr", ...headings.map((each) => el("th", each)))),
              el("tbody", ...rows));
}

/** @param {Child[]} cells */
export function gridRow(...cells) {
    return el("tr", ...cells.map((each) => el("td", each)));
}

/**
 * Lets a clause begin with a capital, unless it begins with a name, whose case matters.
 * @param {Assessment} report
 * @param {string} clause
 */
export function capital({layout}, clause) {
    const isName = Object.values(layout).some((parts) => parts.some((/** @type {Part} */ {label}) =>
        clause.startsWith(label) && !/\p{L}/u.test(clause.charAt(label.length))));
    return isName || /^\S*[^\s\p{Ll},;:]/u.test(clause) ? clause : clause.charAt(0).toUpperCase() + clause.slice(1);
}

/**
 * Returns a function that gives the label of a part's name.
 * @param {Part[]} parts
 */
export function labelsOf(parts) {
    const labels = new Map(parts.map(({name, label}) => [name, label]));
    return (/** @type {string} */ name) => labels.get(name) ?? name;
}

/**
 * @param {Assessment} report
 * @param {string[]} vms
 */
export function vmChips(report, vms) {
    const labelOf = labelsOf(report.layout.vms);
    return el("ul.chips", ...vms.map((name) => el("li", labelOf(name))));
}

/**
 * Returns whether events are still to be run, so that findings may appear, merge and change their numbers.
 * @param {Assessment} report
 */
export function isProvisional({stage}) {
    return stage === "events";
}

// ---- tones: a class that gives an element its colour ----

export const TONE_WORDS = {person: "Needs a person", data: "Data at risk", recovers: "Recovers", latent: "Advice"};
const GRADE_TONES = {"good": "good", "passing-harm": "recovers", "unknown": "data", "lasting-harm": "person"};
const GRADE_MARKS = {"good": "M4 7.2l2 2 4-4.3", "passing-harm": "M7 3.5V7l2.3 1.5", "unknown": "M7 3.5v4m0 2.8v.1",
                     "lasting-harm": "M4.5 4.5l5 5m0-5l-5 5"};
const FIGURE_GAP = /(\d) (?=(s|min|h)\b)/g;
const RESULT_TONES = new Map([["cures", "good"], ["reduces", "recovers"], ["harms", "person"]]);
const CHANGE_WORDS = {new: "new", worse: "worse", mended: "partly mended"};

/**
 * Keeps each figure on the line of its unit.
 * @param {string} words
 */
export function unbroken(words) {
    return words.replace(FIGURE_GAP, "$1\u00a0");
}

/** @param {string} effect */
export function effectTone(effect) {
    if (effect === "returns") {
        return "recovers";
    }
    return ["stops-replica", "unprotected", "loses-writes"].includes(effect) ? "data" : "person";
}

/** @param {Finding} finding */
export function findingTone({needs_person, accepted, measure}) {
    if (needs_person && !accepted) {
        return "person";
    }
    return accepted || measure.effect === null ? "latent" : effectTone(measure.effect);
}

/** @param {Remedy} remedy */
export function remedyTone({result}) {
    return RESULT_TONES.get(result) ?? "latent";
}

/**
 * Returns words in the colour of their grade, after a sign that tells the grade without colour.
 * @param {Grade} grade
 * @param {string} words
 * @param {Child} [more]
 */
export function graded(grade, words, more) {
    const sign = shape("svg", {viewBox: "0 0 14 14", "aria-hidden": "true"}, shape("circle", {cx: 7, cy: 7, r: 7}),
                       shape("path", {d: GRADE_MARKS[grade]}));
    return el(`span.graded.${GRADE_TONES[grade]}`, sign, el("span", unbroken(words), more));
}

/**
 * @param {Assessment} report
 * @param {Result | null} result
 */
export function resultWords(report, result) {
    return result === null ? el("span.dim", "Not run") : graded(result.grade, capital(report, result.words));
}

/** @param {Finding} finding */
export function badge(finding) {
    return el(`span.number.${findingTone(finding)}`, String(finding.number));
}

/**
 * Returns a finding's number as a button that opens it.
 * @param {Scene} scene
 * @param {Finding} finding
 * @param {string} where It tells this button from the finding's others.
 */
export function pin(scene, finding, where) {
    const title = `Finding ${finding.number}: ${finding.title}`;
    return having(control(`number.${findingTone(finding)}`, `pin/${where}/${finding.key}`,
                          () => scene.go({view: "finding", key: finding.key}, "title"), String(finding.number)),
                  {title, "aria-label": title});
}

/** @param {Finding} finding */
export function marks({change, accepted}) {
    return [change !== null && el("span.mark", CHANGE_WORDS[change]), accepted && el("span.mark", "accepted")];
}

/**
 * @param {Scene} scene
 * @param {Remedy | null} remedy
 */
export function remedyTag({isWorking, report}, remedy) {
    if (isProvisional(report)) {
        return el("span.tag.data", "Provisional");
    }
    if (remedy === null) {
        return el("span.tag.latent", "No remedy");
    }
    const waits = isWorking && report.stage === "findings" && remedy.result === "not-run" && remedy.sets.length > 0;
    return el(`span.tag.${remedyTone(remedy)}`, waits ? "Being tried…" : capital(report, remedy.result_words));
}
