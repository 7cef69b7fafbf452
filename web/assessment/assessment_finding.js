// web/assessment/assessment_finding.js - one finding with its cause, its remedy, and its events before and after.
import {clusterDrawing} from "./assessment_drawing.js";
import {badge, capital, cardHead, control, el, grid, gridRow, having, marks} from "./assessment_words.js";
import {isProvisional, remedyTag, remedyTone, resultWords, vmChips} from "./assessment_words.js";

/** In these events, the part is what is worked on, and does not fail. */
const KINDS_WITHOUT_FAULT = ["nothing", "patch", "busy-patch", "narrow-drain"];

/**
 * Returns a row for each of the finding's events. With `choose`, its title is a button.
 * @param {Scene} scene
 * @param {Finding} finding
 * @param {Row[]} rows
 * @param {(row: number) => unknown} [choose]
 */
export function beforeAndAfter({report, place}, finding, rows, choose) {
    const hasRemedy = finding.results.some(({with_remedy}) => with_remedy !== null);
    const headings = hasRemedy ? ["Event", "Today", "With the remedy"] : ["Event", "Today"];
    return rows.length > 0 && grid("results", headings, rows.map((row, index) => {
        const title = capital(report, row.title);
        const first = choose === undefined ? title : having(control("link", `row/${index}`, () => choose(index), title),
                                                            {"aria-pressed": index === (place.row ?? 0)});
        return gridRow(first, resultWords(report, row.today),
                       ...hasRemedy ? [resultWords(report, row.with_remedy)] : []);
    }));
}

/**
 * Returns commands that wrap only at blanks, because a line that ends with the dash in a word misleads.
 * @param {string[]} commands
 */
export function commandLines(commands) {
    return el("pre", ...commands.join("\n").split(/(\S*-\S+)/).map((text, index) =>
        index % 2 === 0 ? text : el("span", text)));
}

/** @param {string[]} commands */
function commandBox(commands) {
    const code = having(commandLines(commands), {tabindex: 0, role: "group", "aria-label": "Commands"});
    const copy = control("button", "copy", async () => {
        getSelection()?.selectAllChildren(code);
        try {
            await navigator.clipboard.writeText(commands.join("\n"));
            copy.textContent = "Copied";
        } catch {
            copy.textContent = "Press Ctrl+C";
        }
    }, "Copy");
    return el("div.commands", code, copy,
              el("small.dim", "Orrery has not run these commands. Replace any word in capitals that is no name."));
}

/**
 * Returns the clauses of what a remedy has done in the runs.
 * @param {Remedy} remedy
 */
export function remedyOutcome({result_words, after, side_effects}) {
    return result_words + (after === null ? "" : `: ${after}`) + side_effects.map((each) => `; but ${each}`).join("");
}

/**
 * @param {Scene} scene
 * @param {Finding} finding
 */
function findingNotes({report, notes}, finding) {
    const {remedy} = finding;
    const hasRun = remedy !== null && remedy.result !== "not-run";
    const noEffects = remedy?.all_events ? "None." : "None in the finding's own events.";
    /** @type {[string, string | false | null | undefined][]} */
    const entries = [
        ["Today", finding.results.length === 0 && finding.before],
        ["With the remedy", !finding.results.some(({with_remedy}) => with_remedy !== null) && remedy?.after],
        ["Side effects", hasRun && (remedy.side_effects.join("; ") || noEffects)],
        ...finding.also_tried.map((other) =>
            /** @type {[string, string]} */ (["Also tried", `${other.sentence} (${remedyOutcome(other)})`])),
        ["Holds only", finding.rests_on],
        ["Last time", finding.earlier_title],
        ["Evidence", remedy?.evidence],
    ];
    return [el("dl", ...entries.flatMap(([term, text]) =>
                    text ? [el("dt", term), el("dd", capital(report, text))] : [])),
            having(el("p.note", notes.get(finding.key)), {"data-note": finding.key})];
}

/**
 * @param {Scene} scene
 * @param {Finding} finding
 */
function findingButtons({actions, report}, finding) {
    const watched = finding.remedy?.repeat ? "Watch both runs" : "Watch the run";
    return actions !== undefined && !isProvisional(report) && el("p.buttons",
        finding.repeat !== null && control("button", "watch", () => actions.watch(finding), watched),
        (finding.needs_person || finding.accepted) &&
            control("button", "accept", () => actions.accept(finding, !finding.accepted),
                    finding.accepted ? "Stop accepting it" : "Accept this risk"));
}

/**
 * @param {Scene} scene
 * @param {Finding} finding
 */
function findingCard(scene, finding) {
    const {report, place} = scene;
    const {remedy} = finding;
    const next = report.findings[finding.number % report.findings.length];
    return el("section.card.finding",
        el("div.head",
           control("link", "back", () => scene.go({view: "findings"}, `finding/${finding.key}`), "← All findings"),
           el("span.dim.last", `${finding.number} of ${report.findings.length}`),
           control("link", "next", () => scene.go({view: "finding", key: next.key}, "next"), "Next →")),
        el("div.body",
           having(el("h2", badge(finding), el("span", capital(report, finding.title), ...marks(finding))),
                  {"data-id": "title", tabindex: -1}),
           finding.why && el("p", capital(report, finding.why)),
           remedy && el(`div.remedy.${remedyTone(remedy)}`,
                        el("div.sentence", el("b", remedy.sentence), remedyTag(scene, remedy)),
                        remedy.commands.length > 0 && commandBox(remedy.commands)),
           beforeAndAfter(scene, finding, finding.results, (row) => scene.go({...place, row})),
           ...findingNotes(scene, finding), findingButtons(scene, finding)));
}

/**
 * Returns the drawing of the chosen event, today or with the remedy.
 * @param {Scene} scene
 * @param {Row} row
 */
function eventCard(scene, row) {
    const withRemedy = Boolean(scene.place.withRemedy && row.with_remedy);
    const side = (/** @type {string} */ label, /** @type {boolean} */ is) =>
        having(control("side", label, () => scene.go({...scene.place, withRemedy: is}), label),
               {"aria-pressed": is === withRemedy});
    return el("section.card",
        cardHead(capital(scene.report, row.title),
                 row.with_remedy && el("span.sides.last", side("Today", false), side("With the remedy", true))),
        clusterDrawing(scene, {part: KINDS_WITHOUT_FAULT.includes(row.kind) ? null : row.part,
                               effects: (withRemedy ? row.with_remedy : row.today)?.effects ?? {}}));
}

/**
 * @param {Scene} scene
 * @param {Finding} finding
 */
export function findingView(scene, finding) {
    const row = finding.results[scene.place.row ?? 0];
    const picture = row === undefined ? el("section.card", clusterDrawing(scene, {part: finding.part, effects: {}})) :
        eventCard(scene, row);
    return el("div.columns", findingCard(scene, finding), el("div.stack", picture, finding.vms.length > 0 &&
        el("section.card", cardHead("The VMs of this finding"), el("div.body", vmChips(scene.report, finding.vms)))));
}
