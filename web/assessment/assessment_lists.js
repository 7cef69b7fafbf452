// web/assessment/assessment_lists.js - the answers, findings, questions, plans, changes, events and limits.
import {badge, capital, cardHead, control, el, findingTone, graded, grid, gridRow} from "./assessment_words.js";
import {having, isProvisional, labelsOf, marks, pin, remedyTag, resultWords} from "./assessment_words.js";
import {TONE_WORDS, unbroken, UNIT_CHOICES} from "./assessment_words.js";

const TILED_KINDS = ["patch", "host", "site"];
const GRADE_ORDER = ["lasting-harm", "unknown", "passing-harm", "good"];

/**
 * Returns a tile for each event that everybody asks about, or that does lasting harm. The others share a line.
 * A provisional report leaves out the events that it has not judged.
 * @param {Scene} scene
 */
export function answerTiles({report}) {
    const answers = report.answers.filter(({grade}) => grade !== "unknown" || !isProvisional(report));
    const tiled = answers.filter(({grade, kind}) =>
        TILED_KINDS.includes(kind) || grade === "lasting-harm" || grade === "unknown");
    const tiles = tiled.map(({question, answer, grade, rests_on}) => {
        const [first, ...rest] = answer.split("; ");
        return el("li", el("small", unbroken(capital(report, question))), graded(grade, capital(report, first)),
                  el("small", unbroken([...rest, ...rests_on === null ? [] : [rests_on]].join("; "))));
    });

    const others = answers.filter((each) => !tiled.includes(each));
    const clauses = [...new Set(others.map(({answer}) => answer))].map((answer) => {
        const same = others.filter((each) => each.answer === answer);
        const events = same.map(({question, rests_on}) => rests_on === null ? question : `${question} (${rests_on})`);
        return graded(same[0].grade, capital(report, answer), el("span.dim", ` if ${events.join(", or ")}`));
    });
    return having(el("ul.card.answers", ...tiles, clauses.length > 0 && el("li.others", ...clauses)),
                  {"aria-label": "What happens in each event"});
}

/**
 * @param {Scene} scene
 * @param {Finding} finding
 */
export function findingRow(scene, finding) {
    const {report} = scene;
    const harm = finding.before !== finding.title && finding.before;
    return control("row", `finding/${finding.key}`, () => scene.go({view: "finding", key: finding.key}, "title"),
        badge(finding), el("span.unseen", ` ${TONE_WORDS[findingTone(finding)]}: `),
        el("span.text", el("b", capital(report, finding.title), ...marks(finding)),
           harm && el("small.dim", capital(report, harm)),
           finding.rests_on && el("small.dim", `Only ${finding.rests_on}`),
           finding.remedy && el("small.advice", `→ ${finding.remedy.sentence}`)),
        remedyTag(scene, finding.remedy));
}

/** @param {Scene} scene */
export function findingList(scene) {
    const {findings} = scene.report;
    const tones = new Set(findings.map(findingTone));
    const key = Object.entries(TONE_WORDS).filter(([tone]) => tones.has(/** @type {"data"} */ (tone)));
    const title = findings.length === 0 ? "No findings" : "Findings, the gravest first";
    return el("section.card",
        cardHead(isProvisional(scene.report) ? `Findings so far: ${findings.length}` : title,
                 el("span.key.last", ...key.map(([tone, words]) => el("span", el(`i.vm.round.${tone}`), words)))),
        ...findings.map((finding) => findingRow(scene, finding)));
}

// ---- questions ----

/** @param {Assessment} report */
function areGuessesVaried({stage}) {
    return !["events", "findings", "remedies"].includes(stage);
}

/**
 * Returns the guesses that change the report or may do so, and those that the user has answered.
 * @param {Assessment} report
 */
export function askedQuestions(report) {
    return report.questions.filter(({consequence, answered}) =>
        consequence !== null || answered || !areGuessesVaried(report));
}

/** @param {Assessment} report */
export function askedTitle(report) {
    return `Guesses that ${areGuessesVaried(report) ? "change" : "may change"} this report`;
}

/**
 * @param {Scene} scene
 * @param {Actions} actions
 * @param {Question} question
 */
function answerForm({drafts}, actions, question) {
    const [, number = "", unit = ""] = /^([\d.]+)(.*)$/.exec(question.value) ?? [];
    const units = UNIT_CHOICES.find((each) => each.includes(unit)) ?? [unit];
    const field = (/** @type {HTMLElement} */ element, /** @type {string} */ what, /** @type {string} */ value) => {
        const id = `${what}/${question.key}`;
        const input = /** @type {HTMLInputElement} */ (element);
        input.value = drafts.get(id) ?? value;
        input.oninput = () => drafts.set(id, input.value);
        return having(input,
                      {"data-id": id, "aria-label": `${what} for guess ${question.letter}: ${question.statement}`});
    };
    const amount = field(having(el("input"), {required: "", inputmode: "decimal", autocomplete: "off"}),
                         "Value", number);
    const chosen = field(el("select", ...units.map((each) => el("option", each))), "Unit", unit);

    const undo = () => {
        ["Value", "Unit"].forEach((what) => drafts.delete(`${what}/${question.key}`));
        actions.answer(question, null);
    };
    const form = el("form", amount, unit !== "" && chosen,
        having(el("button.button", "Apply"), {"data-id": `apply/${question.key}`}),
        question.answered && control("link", `undo/${question.key}`, undo, "Undo"));
    form.onsubmit = (event) => {
        event.preventDefault();
        actions.answer(question, amount.value.trim() + chosen.value);
    };
    return form;
}

/**
 * @param {Scene} scene
 * @param {Question} question
 */
export function questionRow(scene, question) {
    const {report, actions, notes} = scene;
    const {letter, statement, answered, consequence, key} = question;
    return el("div.question",
        el("div", el("b", `${letter}. ${capital(report, statement)}`),
           answered ? el("span.tag.good", "✓ Your answer") : el("span.tag.latent", "A guess"),
           consequence && el("small.dim", `${capital(report, consequence)}.`),
           having(el("p.note", notes.get(key)), {"data-note": key, role: "status"})),
        actions === undefined ? el("code.dim", `--answer ${letter}=${question.value}`) :
            answerForm(scene, actions, question));
}

/**
 * @param {Scene} scene
 * @param {string} title
 * @param {Question[]} questions
 * @param {import("./assessment_words.js").Child} [more]
 */
export function questionCard(scene, title, questions, more) {
    return questions.length > 0 &&
        el("section.card", cardHead(title, more), ...questions.map((each) => questionRow(scene, each)));
}

// ---- the recovery plan ----

/**
 * Returns the steps that are ordered at the same time.
 * @param {Plan} plan
 */
export function planGroups({steps}) {
    return [...new Set(steps.map(({began}) => began))].map((time) => steps.filter(({began}) => began === time));
}

/**
 * @param {Assessment} report
 * @param {Plan} plan
 */
export function planTable({layout}, plan) {
    const labelOf = labelsOf([...layout.vms, ...layout.hosts]);
    const mostLost = Math.max(...plan.steps.map(({lost_ns}) => lost_ns));
    const span = mostLost + Math.max(1, ...plan.steps.map(({back_ns}) => back_ns ?? 0));
    const bar = (/** @type {string} */ tone, /** @type {number} */ ns) => {
        const element = el(`i.${tone}`);
        element.style.width = `${100 * ns / span}%`;
        return element;
    };
    const key = el("span", el("span.inked.data", "Lost writes"), " and ", el("span.inked.recovers", "downtime"));
    return plan.steps.length > 0 && grid("plan", ["VM", "Starts on", "Writes lost", key, "Back after"],
        planGroups(plan).flatMap((steps, index) => [
            el("tr.step", having(el("td", `Step ${index + 1}, at ${steps[0].began}: fail over`), {colspan: 5})),
            ...steps.map(({vm, host, lost, lost_ns, back, back_ns}) => gridRow(
                labelOf(vm), labelOf(host), back === null ? "" : lost,
                back_ns !== null &&
                    el("div.span", bar("blank", mostLost - lost_ns), bar("data", lost_ns), bar("recovers", back_ns)),
                back ?? graded("lasting-harm", "Never")))]));
}

// ---- changes, events and limits ----

/** @param {Scene} scene */
export function changeTable(scene) {
    const {report} = scene;
    const rows = [
        ...report.findings.filter(({change}) => change !== null).map((finding) => gridRow(
            marks(finding)[0], el("span.numbered", pin(scene, finding, "changes"), capital(report, finding.title)),
            finding.earlier_title && capital(report, finding.earlier_title))),
        ...report.gone.map(({title}) => gridRow(el("span.tag.good", "gone"), "", capital(report, title)))];
    return rows.length > 0 && grid("changes", ["Change", "Now", "Before"], rows);
}

/** @param {Scene} scene */
export function eventTable(scene) {
    const {report} = scene;
    const rank = (/** @type {AssessedEvent} */ {result}) => GRADE_ORDER.indexOf(result?.grade ?? "unknown");
    return grid("events", ["Event", "Result", "Findings", "Also stands for"],
        [...report.events].sort((one, other) => rank(one) - rank(other)).map((event, index) => {
            const keys = new Set(event.harms.map(({finding}) => finding));
            const pins = report.findings.filter(({key}) => keys.has(key))
                .map((each) => pin(scene, each, `event${index}`));
            return gridRow(capital(report, event.title), resultWords(report, event.result),
                           el("span.numbered", ...pins),
                           event.stands_for > 1 && `${event.stands_for - 1} more like it`);
        }));
}

/**
 * Returns what could not be judged. No view leaves it out, because the report may lack findings.
 * @param {Assessment} report
 * @param {number} most
 */
export function doubtBox({doubts}, most) {
    return doubts.length > 0 &&
        el("div.doubts.data", el("b", "Not all could be judged. "), doubts.slice(0, most).join(" "),
           doubts.length > most && ` The limits name ${doubts.length - most} more.`);
}

/** @param {string[]} sentences */
export function sentenceList(sentences) {
    return el("ul.sentences", ...sentences.map((each) => el("li", each)));
}
