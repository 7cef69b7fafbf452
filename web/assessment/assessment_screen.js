// web/assessment/assessment_screen.js - shows the JSON of `orrery assess`, in the page of --html and in the simulator.
//
// It computes no result: each sentence and figure about the cluster comes from the JSON.
import {clusterDrawing} from "./assessment_drawing.js";
import {findingView} from "./assessment_finding.js";
import {answerTiles, askedQuestions, changeTable, doubtBox, eventTable, findingList} from "./assessment_lists.js";
import {askedTitle, planTable, questionCard, sentenceList} from "./assessment_lists.js";
import {fillPaper} from "./assessment_paper.js";
import {capital, cardHead, control, el, having, isProvisional, shape, vmChips} from "./assessment_words.js";

const FIRST_QUESTIONS = 3;

/**
 * Returns the top of the first view. Provisional findings get no headline, which could reassure too early.
 * @param {Assessment} report
 */
function headlines(report) {
    if (isProvisional(report)) {
        return [el("h1", "These results are provisional, because not all events have been run."),
                el("p.basis", "Graver findings may follow, and these may still merge or change their numbers.")];
    }
    return [el("h1", capital(report, report.headline)), el("p.basis", report.basis), doubtBox(report, 1)];
}

/** @param {Scene} scene */
function findingsView(scene) {
    const {report, place} = scene;
    const opened = report.findings.find(({key}) => key === place.key);
    const asked = askedQuestions(report);
    const top = headlines(report);
    if (opened !== undefined) {
        return [...top, findingView(scene, opened)];
    }
    const more = control("link.last", "all-questions", () => scene.go({view: "questions"}, "tab/questions"),
                             "Show all");
    return [...top,
        report.changes !== null &&
            el("p.basis", control("link", "changes", () => scene.go({view: "changes"}, "tab/changes"), report.changes)),
        answerTiles(scene),
        el("div.columns", findingList(scene), el("div.stack", el("section.card", clusterDrawing(scene)),
           questionCard(scene, askedTitle(report), asked.slice(0, FIRST_QUESTIONS), more)))];
}

/** @param {Scene} scene */
function questionsView(scene) {
    const {questions} = scene.report;
    const asked = askedQuestions(scene.report);
    return [el("h1", questions.length > 0 ? "The export cannot tell these values." : "There are no questions."),
        questions.length > 0 && el("p.basis", scene.actions === undefined ?
            "To correct one, run orrery assess again with the option beside it." :
            "Enter what you know, and Orrery assesses the cluster again. Your answers also hold for later exports."),
        el("div.stack.narrow", questionCard(scene, askedTitle(scene.report), asked),
           questionCard(scene, "Guesses for which another value changed nothing",
                        questions.filter((each) => !asked.includes(each))))];
}

/** @param {Scene} scene */
function planView({report}) {
    if (report.plans.length === 0) {
        return [el("h1", "There is no recovery plan, because no loss of a site was run.")];
    }
    return report.plans.flatMap((plan, index) => {
        const table = planTable(report, plan);
        return [el(index === 0 ? "h1" : "h2.large", plan.headline),
            el("div.columns.plans", table && el("section.card.body", table), plan.stay_down.length > 0 &&
               el("section.card", cardHead("These stay down"), el("div.body", vmChips(report, plan.stay_down))))];
    });
}

/** @param {Scene} scene */
function changesView(scene) {
    const table = changeTable(scene);
    const hint = scene.actions === undefined ? "Keep the file of --json, and name it with --since next month." :
        "Drop next month's export on this page to see what is new, worse and gone.";
    return [el("h1", scene.report.changes ?? "There is no earlier assessment to compare with."),
            el("p.basis", scene.report.changes === null && hint), table && el("section.card.body", table)];
}

/** @param {Scene} scene */
function eventsView(scene) {
    return [el("h1", "All events, the gravest first"), el("p.basis", scene.report.basis),
            el("section.card.body", eventTable(scene))];
}

/** @param {Scene} scene */
function limitsView({report}) {
    const card = (/** @type {string} */ title, /** @type {string[]} */ sentences) =>
        sentences.length > 0 && el("section.card", cardHead(title), el("div.body", sentenceList(sentences)));
    return [el("h1", "What this report does not know"), el("p.basis", "A run shows what happens in Orrery's model."),
        el("div.stack.narrow", card("Could not be judged", report.doubts),
           card("Not tried, or guessed", report.limits))];
}

/**
 * @type {{view: string, label: string, draw: (scene: Scene) => import("./assessment_words.js").Child[],
 *     count?: (report: Assessment) => number, isEarly?: boolean}[]} Only the early ones show a provisional report.
 */
const TABS = [
    {view: "findings", label: "Findings", draw: findingsView, count: ({findings}) => findings.length, isEarly: true},
    {view: "questions", label: "Questions", draw: questionsView, count: (report) => askedQuestions(report).length,
     isEarly: true},
    {view: "plan", label: "Recovery plan", draw: planView},
    {view: "changes", label: "Changes", draw: changesView,
     count: ({findings, gone}) => gone.length + findings.filter(({change}) => change !== null).length},
    {view: "events", label: "Events", draw: eventsView, count: ({events}) => events.length},
    {view: "limits", label: "Limits", draw: limitsView},
];

function brand() {
    const circle = (/** @type {number} */ cx, /** @type {number} */ cy, /** @type {number} */ r) =>
        shape("circle", {cx, cy, r});
    return el("b.brand", shape("svg", {viewBox: "0 0 20 20", "aria-hidden": "true"}, circle(10, 10, 8),
                               circle(10, 10, 2), circle(16, 4.5, 2)), "Orrery");
}

export class AssessmentScreen {
    /**
     * @param {HTMLElement} root
     * @param {{title: Element, buttons?: Element[], exporters?: HTMLElement[], actions?: Actions}} options
     *     The elements go into the top bar. `exporters` hand the report on, and so wait for all its findings.
     */
    constructor(root, {title, buttons = [], exporters = [], actions}) {
        this.actions = actions;
        this.name = "";
        /** @type {Assessment | null} */
        this.report = null;
        /** @type {Place} */
        this.place = {view: "findings"};
        this.isWorking = false;
        this.isUnfinished = false;
        /** @type {Map<string, string>} */
        this.notes = new Map();
        /** @type {Map<string, string>} */
        this.drafts = new Map();

        this.root = root;
        this.tabs = having(el("nav"), {"aria-label": "Parts of the assessment"});
        this.banner = el("div.banner");
        this.main = el("main");
        this.exporters = [...exporters, control("button.main", "print", () => print(), "Print")];
        const paper = el("div.paper");
        root.replaceChildren(el("header", brand(), title, this.tabs,
                                el("span.buttons.last", ...buttons, ...this.exporters)),
                             this.banner, this.main, paper);
        addEventListener("beforeprint", () => {
            if (this.report === null || isProvisional(this.report)) {
                paper.replaceChildren(el("p", "There is nothing to print before all events have been run."));
            } else if (!root.hidden) {
                fillPaper(paper, this.scene(this.report), this.report.organisation ?? this.name);
            }
        });
        addEventListener("afterprint", () => paper.replaceChildren());
        root.addEventListener("keydown", ({key}) => {
            if (key === "Escape" && this.place.key !== undefined) {
                this.go({view: "findings"}, `finding/${this.place.key}`);
            }
        });
    }

    /**
     * @param {Assessment} report
     * @returns {Scene}
     */
    scene(report) {
        const {place, actions, isWorking, isUnfinished, notes, drafts} = this;
        return {report, place, actions, isWorking, isUnfinished, notes, drafts,
                go: (next, focus) => this.go(next, focus)};
    }

    /**
     * @param {Place} place
     * @param {string} [focus]
     */
    go(place, focus) {
        const opened = place.key === this.place.key ? undefined :
            this.report?.findings.find(({key}) => key === place.key);
        if (place.view !== this.place.view || place.key !== this.place.key) {
            this.root.scrollIntoView();
        }
        this.place = place;
        this.draw(focus);
        if (opened !== undefined) {
            this.actions?.open(opened);
        }
    }

    /**
     * Shows the cluster while there is no report yet.
     * @param {Layout} layout
     */
    outline(layout) {
        const report = /** @type {Assessment} */ (/** @type {unknown} */ ({layout, findings: [], events: []}));
        this.main.replaceChildren(el("div", el("h1", "Orrery lets each part of your cluster fail in turn."),
            el("p.basis", "The findings come first, and then their remedies are tried. Nothing leaves this browser."),
            el("section.card.narrow", clusterDrawing(this.scene(report)))));
    }

    /**
     * Shows a note beside a finding or a question.
     * @param {string} key
     * @param {string} text
     */
    note(key, text) {
        this.notes.set(key, text);
        for (const each of this.main.querySelectorAll("[data-note]")) {
            if (each.getAttribute("data-note") === key) {
                each.textContent = text;
            }
        }
    }

    /**
     * Draws the report again. The focus and what is being typed stay.
     * @param {string} [focus] The id of another element that is to get the focus.
     */
    draw(focus) {
        const {report} = this;
        const active = document.activeElement;
        const id = focus ?? active?.getAttribute("data-id");
        const isWhole = report !== null && !isProvisional(report);
        const tabs = TABS.filter(({isEarly}) => isWhole || isEarly);
        const shown = tabs.find(({view}) => view === this.place.view) ?? tabs[0];
        this.exporters.forEach((each) => (each.hidden = !isWhole));
        this.tabs.replaceChildren(...report === null ? [] : tabs.map(({view, label, count}) => having(
            control("tab", `tab/${view}`, () => this.go({view}), label,
                    Boolean(count?.(report)) && el("i", ` ${count?.(report)}`)),
            {"aria-current": view === shown.view})));
        this.main.replaceChildren(el("div", ...report === null ? [] : shown.draw(this.scene(report))));

        const next = [...this.root.querySelectorAll("[data-id]")].find((each) => each.getAttribute("data-id") === id);
        if (next instanceof HTMLElement) {
            next.focus({preventScroll: focus === undefined});
        }
        if (next instanceof HTMLInputElement && active instanceof HTMLInputElement) {
            next.setSelectionRange(active.selectionStart, active.selectionEnd);
        }
    }
}

/** Shows the assessment that search/assess/assess_html.c has put into the page. */
export function showStoredAssessment() {
    /** @type {Assessment} */
    const report = JSON.parse(document.getElementById("report")?.textContent ?? "");
    const name = report.organisation ?? report.name.replace(/.*\/(?=.)/, "");
    const root = /** @type {HTMLElement} */ (document.getElementById("assessment"));
    document.title = `${name}: what breaks, and what helps`;
    Object.assign(new AssessmentScreen(root, {title: el("span.firm", name)}), {report, name}).draw();
}
