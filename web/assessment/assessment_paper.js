// web/assessment/assessment_paper.js - the assessment on three sheets of A4.
//
// It gives up one detail after another until the sheets suffice, and says so. It never leaves a finding out.
import {clusterDrawing} from "./assessment_drawing.js";
import {beforeAndAfter, commandLines, remedyOutcome} from "./assessment_finding.js";
import {answerTiles, askedQuestions, changeTable, doubtBox, findingRow, planGroups} from "./assessment_lists.js";
import {askedTitle, planTable, questionRow, sentenceList} from "./assessment_lists.js";
import {badge, capital, el, labelsOf, remedyTone} from "./assessment_words.js";

const SHEETS = 3;
/** What the margins of `@page` leave of A4, less a little for rounding. */
const SHEET_PIXELS = 268 / 25.4 * 96;
const PRINTED_COMMANDS = 2;
const PRINTED_LIMITS = 3;
const PRINTED_NAMES = 60;

/**
 * @typedef {object} Extent
 * @property {boolean} hasAllLimits
 * @property {boolean} hasAllCommands
 * @property {boolean} hasPlanTables
 * @property {number} details The number of findings that are printed with their cause, events and commands.
 */

/**
 * @param {Scene} scene
 * @param {Extent} extent
 * @param {Finding} finding
 */
function printedFinding(scene, {hasAllCommands}, finding) {
    const {remedy, title, why} = finding;
    const commands = remedy?.commands ?? [];
    const shown = hasAllCommands ? commands : commands.slice(0, PRINTED_COMMANDS);
    return el("div.item", badge(finding), el("div",
        why?.startsWith(title) ? el("p", el("b", capital(scene.report, why))) :
            el("p", el("b", `${capital(scene.report, title)}. `), why && capital(scene.report, why)),
        remedy && el("p", el(`b.inked.${remedyTone(remedy)}`, remedy.sentence), ` (${remedyOutcome(remedy)})`),
        beforeAndAfter(scene, finding, finding.results.slice(0, 2)),
        shown.length > 0 && commandLines(shown),
        shown.length < commands.length &&
            el("small.dim", `The screen has all ${commands.length} lines.`)));
}

/**
 * @param {Assessment} report
 * @param {Extent} extent
 * @param {Plan} plan
 */
function printedPlan(report, {hasPlanTables}, plan) {
    const labelOf = labelsOf(report.layout.vms);
    const names = (/** @type {string[]} */ vms) => vms.slice(0, PRINTED_NAMES).map(labelOf).join(", ") +
        (vms.length > PRINTED_NAMES ? `, and ${vms.length - PRINTED_NAMES} more` : "");
    const steps = hasPlanTables ? [planTable(report, plan)] : planGroups(plan).map((group) =>
        el("p", el("b", `At ${group[0].began}, fail over: `), names(group.map(({vm}) => vm))));
    return el("div", el("h2", plan.headline), ...steps,
              plan.stay_down.length > 0 && el("p", el("b", "These stay down: "), names(plan.stay_down)));
}

/**
 * Returns the blocks of the paper, none of which is divided between two sheets.
 * @param {Scene} scene
 * @param {Extent} extent
 * @param {string} name
 */
function printedBlocks(scene, extent, name) {
    const {report} = scene;
    const headed = (/** @type {string} */ title, /** @type {Element[]} */ [first, ...rest]) =>
        first === undefined ? [] : [el("div", el("h2", title), first), ...rest];
    const limits = extent.hasAllLimits ? report.limits : report.limits.slice(0, PRINTED_LIMITS);
    const omitted = [
        extent.details < report.findings.length && `the details of the findings from ${extent.details + 1} on`,
        limits.length < report.limits.length && `${report.limits.length - limits.length} more limits`].filter(Boolean);
    return [
        el("div.running", el("b", `${name}: what breaks, and what helps`), el("span.dim", `Orrery ${report.orrery}`)),
        el("h1", capital(report, report.headline)), el("p.basis", report.basis),
        scene.isUnfinished && el("p.doubts.data", "This was printed before all runs had ended."),
        doubtBox(report, PRINTED_LIMITS), answerTiles(scene), clusterDrawing(scene),
        ...headed("Findings, the gravest first", report.findings.map((each) => findingRow(scene, each))),
        ...headed("Each finding, today and with its remedy",
                  report.findings.slice(0, extent.details).map((each) => printedFinding(scene, extent, each))),
        ...report.plans.map((plan) => printedPlan(report, extent, plan)),
        report.changes !== null && el("div", el("h2", report.changes), changeTable(scene)),
        ...headed(askedTitle(report), askedQuestions(report).map((each) => questionRow(scene, each))),
        el("div", el("h2", "Limits"), sentenceList(limits),
           el("p.dim", "Orrery has not run the commands.",
              omitted.length > 0 && ` The screen has ${omitted.join(", and ")}.`)),
    ].filter(Boolean).map((block) => el("div.block", block));
}

/** @param {Element[]} blocks */
function sheetCount(blocks) {
    let sheets = 1;
    let used = 0;
    for (const height of blocks.map((each) => each.getBoundingClientRect().height)) {
        if (used > 0 && used + height > SHEET_PIXELS) {
            sheets++;
            used = 0;
        }
        sheets += Math.floor(height / SHEET_PIXELS);
        used += height % SHEET_PIXELS;
    }
    return sheets;
}

/**
 * Returns the extents from the fullest to the shortest.
 * @param {Finding[]} findings
 * @returns {Generator<Extent>}
 */
function* extentsFor(findings) {
    const extent = {hasAllLimits: true, hasAllCommands: true, hasPlanTables: true, details: findings.length};
    yield extent;
    yield Object.assign(extent, {hasAllCommands: false});
    yield Object.assign(extent, {hasAllLimits: false});
    while (extent.details > 0) {
        if (extent.hasPlanTables && findings[extent.details - 1].needs_person) {
            extent.hasPlanTables = false;
        } else {
            extent.details--;
        }
        yield extent;
    }
    yield Object.assign(extent, {hasPlanTables: false});
}

/**
 * Fills the element that is printed instead of the screen.
 * @param {HTMLElement} paper
 * @param {Scene} scene
 * @param {string} name
 */
export function fillPaper(paper, scene, name) {
    paper.classList.add("measured");
    for (const extent of extentsFor(scene.report.findings)) {
        const blocks = printedBlocks({...scene, actions: undefined}, extent, name);
        paper.replaceChildren(...blocks);
        if (sheetCount(blocks) <= SHEETS) {
            break;
        }
    }
    paper.classList.remove("measured");
}
