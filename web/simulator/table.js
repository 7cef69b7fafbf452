// web/simulator/table.js - the table of a scenario with `vary` or `sweep`, whose rows can be played.
import {make} from "./dom.js";
import {openCaveats, taskButton, verdictClass} from "./tasks.js";

/**
 * @typedef {import("./tasks.js").Judged} Judged
 * @typedef {Judged & {cell: string, message: string, figures: {text: string}[]}} Cell
 * @typedef {{struck: string, outcome: string, failed?: string, points: number, first_point: number}} Group
 * @typedef {Judged & {cells?: Cell[], headings?: string[], best?: string | null,
 *     sweep?: {points: number, groups: Group[]}, window?: object}} Report
 *     The part of docs/report.schema.json that the page reads.
 * @typedef {(choice: {cell?: string, point?: number}) => unknown} Choose
 */

/** @param {Judged} judged */
function verdict(judged) {
    return make("b", {className: verdictClass(judged)}, judged.verdict || "");
}

/**
 * @param {string[]} headings
 * @param {(Node | string)[][]} rows
 */
function table(headings, rows) {
    const element = make("table", {}, make("tr", {}, ...headings.map((heading) => make("th", {}, heading))));
    rows.forEach((row) => element.append(make("tr", {}, ...row.map((field) => make("td", {}, field)))));
    return element;
}

/**
 * @param {Report} report
 * @param {Choose} choose
 */
function cellTable({cells = [], headings = [], best}, choose) {
    return table(["", "cell", ...headings, "verdict", "", ""], cells.map((each) => [
        taskButton("Play", () => choose({cell: each.cell})), each.cell, ...each.figures.map(({text}) => text),
        verdict(each), each.cell === best ? make("b", {}, "best") : "",
        each.message || openCaveats(each).map(({text}) => `Caveat: ${text}.`).join(" ")]));
}

/**
 * @param {{points: number, groups: Group[]}} sweep
 * @param {Choose} choose
 */
function pointTable({points, groups}, choose) {
    const number = make("input", {type: "number", min: "1", max: String(points), value: "1", required: true});
    const rows = groups.map((group) => [
        taskButton(`Play point ${group.first_point}`, () => choose({point: group.first_point})),
        group.struck, String(group.points), verdict({verdict: group.outcome}), group.failed || ""]);
    return make("div", {}, table(["", "struck", "points", "outcome", ""], rows),
                make("p", {}, make("label", {}, `Any point from 1 to ${points} `, number), " ",
                     taskButton("Play", () => number.reportValidity() && choose({point: number.valueAsNumber}))));
}

/**
 * Returns the table of a report, or "" if the report has none.
 * @param {Report} report
 * @param {Choose} choose
 */
export function tableOf(report, choose) {
    if (report.cells !== undefined) {
        return cellTable(report, choose);
    }
    return report.sweep === undefined ? "" : pointTable(report.sweep, choose);
}
