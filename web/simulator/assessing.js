// web/simulator/assessing.js - runs `orrery assess` on an imported cluster, and shows each stage as it arrives.
//
// Some workers make the assessment, and others prove the remedy of the opened finding. Neither is a task of
// tasks.js, so the rest of the page can be used meanwhile.
import {AssessmentScreen} from "../assessment/assessment_screen.js";
import {isProvisional} from "../assessment/assessment_words.js";
import {ASSESSMENT, changeChoices, choicesOf, clusterStems, EARLIER, storedJson} from "./clusters.js";
import {orrery, textOf, WRONG_INPUT} from "./commands.js";
import {button, byId, make} from "./dom.js";
import {openFile} from "./editor.js";
import {originBar, showPane} from "./panes.js";
import {asArgument} from "./paths.js";
import * as project from "./project.js";
import {download} from "./saving.js";
import {showScreen} from "./screens.js";
import {firstRounds, shared} from "./sharing.js";
import {focusStage, showRecordings} from "./stage.js";
import {perform, say} from "./tasks.js";

/** Matches the refusal of one option, and captures the option and the key that it names. */
const REFUSED_CHOICE = /^orrery: --(answer|accept) (.*?)(=.*)?: /m;
const APPLYING = "Your answer is being applied…";

const menu = make("select", {id: "clusters", className: "firm", ariaLabel: "Cluster"});
const screen = new AssessmentScreen(byId("assessment"), {
    title: menu,
    buttons: [button("Open an export", () => byId("open-import").click(), "button"),
              button("Scenarios", () => showScreen("workbench"), "button")],
    exporters: [button("Save JSON", save, "button")],
    actions: {answer, accept, open: prove, watch},
});
const state = make("span", {id: "assessing", role: "status"});
const bar = make("progress", {ariaLabel: "Progress of this stage"});

let stem = "";
let work = new AbortController();
let proof = {key: "", work: new AbortController()};
/** The digest of the inputs of the assessment that is running or has run last. */
let begun = "";
let isRenewingVerdict = false;
/** @type {Map<string, Partial<Finding>>} What the proofs have added to the findings, by their keys. */
const proofs = new Map();
/** The results of the runs up to the findings, which are the same for all commands with these inputs. */
let found = {inputs: "", results: new Map()};
/** @type {HTMLElement[]} What the user should know about the last import, or about a refused choice. */
let notices = [];

// ---- running ----

function hasWholeReport() {
    return screen.report !== null && !isProvisional(screen.report);
}

/** Returns the options and the files of the command. */
function inputs() {
    const {answers, accepted} = choicesOf(stem);
    const files = project.withBases(`${stem}.yaml`);
    const options = Object.entries(answers).flatMap(([key, value]) =>
        value === null ? [] : [`--answer=${key}=${value}`]);
    /** @type {Partial<Assessment> | null} */
    const earlier = storedJson(stem + EARLIER);
    if (earlier !== null) {
        // No option takes back what the earlier assessment hands on, so its copy loses that.
        files.set("earlier.json", JSON.stringify({
            ...earlier,
            questions: earlier.questions?.filter(({key}) => answers[key] === undefined),
            findings: earlier.findings?.map((each) =>
                accepted[each.key] === false ? {...each, accepted_as: null} : each),
        }));
        options.push("--since=earlier.json");
    }
    const acceptances = Object.keys(accepted).filter((key) => accepted[key]).map((key) => `--accept=${key}`);
    return {files, options, acceptances};
}

/** Returns a text that differs if the inputs or the release of Orrery do. */
function digest() {
    const {files, options, acceptances} = inputs();
    const text = JSON.stringify([byId("version").textContent, [...files], options, acceptances]);
    let sum = 0;
    for (let i = 0; i < text.length; i++) {
        sum = (Math.imul(sum, 1000003) + text.charCodeAt(i)) | 0;
    }
    return `${text.length}/${sum}`;
}

/**
 * Runs the command. The screen shows the layout and provisional findings, unless it has a whole report. Those are
 * never stored, because next month's export would be compared with them.
 * @param {string[]} more
 * @param {AbortSignal} signal
 * @param {(report: Assessment) => void} onStage
 * @param {(words: string, done: number, count: number) => void} onProgress
 */
function runAssess(more, signal, onStage, onProgress) {
    const {files, options} = inputs();
    const given = JSON.stringify([[...files], options]);
    const results = new Map(found.inputs === given ? found.results : []);
    const stages = new Set();
    let foundRounds = 0;
    const keepFound = () => {
        if (foundRounds > 0) {
            found = {inputs: given, results: firstRounds(results, foundRounds)};
        }
    };
    return shared(["assess", asArgument(`${stem}.yaml`), "--stages", ...options, ...more], files, results, {
        signal,
        onJob: (done, count, stage) => onProgress(`${stage}, ${Math.floor(100 * done / count)}%`, done, count),
        onValue(report, round) {
            const stage = `${report.stage} after ${round}`;
            if (stages.has(stage)) {
                return;
            }
            stages.add(stage);
            foundRounds = report.stage === "findings" ? round : foundRounds;
            keepFound();
            if (report.stage !== "layout" && !isProvisional(report)) {
                onStage(report);
            } else if (isProvisional(report) && !hasWholeReport()) {
                screen.report = report;
                screen.draw();
            } else if (screen.report === null) {
                screen.outline(report.layout);
            }
        },
    }).finally(keepFound);
}

/** @param {Assessment} report */
function showReport(report) {
    screen.report = {...report, findings: report.findings.map((each) => ({...each, ...proofs.get(each.key)}))};
    project.write(stem + ASSESSMENT, JSON.stringify(screen.report));
    screen.draw();
}

/**
 * @param {string} words With "", the line has only the notices.
 * @param {"working" | "failed" | "ended"} phase
 */
function showState(words, phase) {
    const tones = {working: "recovers", failed: "person", ended: "data"};
    const own = {working: [bar, state, button("Stop", () => work.abort(), "link")],
                 failed: [state, button("Assess again", () => assess(), "link")], ended: []};
    state.textContent = words;
    bar.removeAttribute("value");
    screen.isWorking = phase === "working";
    screen.isUnfinished = phase !== "ended";
    screen.banner.className = `banner ${tones[phase]}`;
    screen.banner.replaceChildren(...own[phase], ...notices);
}

/**
 * Drops the answer or acceptance that the command has refused, and says so. Returns false if it was something else.
 * @param {string} errors
 */
function dropRefusedChoice(errors) {
    const [, option, key] = REFUSED_CHOICE.exec(errors) ?? [];
    const list = option === "answer" ? "answers" : "accepted";
    const value = key === undefined ? undefined : choicesOf(stem)[list][key];
    if (!value) {
        return false;
    }
    const words = `Not taken: ${errors.replace(/^[^]*?orrery: --/, "").split("\n")[0]}`;
    changeChoices(stem, (choices) => delete choices[list][key]);
    screen.note(key, words);
    notices.push(make("span", {}, words));
    return true;
}

/**
 * Assesses the cluster. What is shown stays until the first stage has ended.
 * @param {boolean} [isVerdictOnly] The findings are known, and only an acceptance has changed.
 */
async function assess(isVerdictOnly = false) {
    work.abort();
    const own = work = new AbortController();
    begun = digest();
    isRenewingVerdict = isVerdictOnly;
    if (!isVerdictOnly) {
        proof.work.abort();
        proofs.clear();
    }
    let doing = hasWholeReport() ? "Assessing again; the results below are the old ones" : "Looking for what breaks";
    doing = isVerdictOnly ? "Renewing the verdict" : doing;
    showState(`${doing}…`, "working");
    screen.draw();

    const take = (/** @type {Assessment} */ report) => {
        const {verdict, headline} = report;
        doing = isVerdictOnly ? doing : "The findings are complete, and more is to come";
        report.questions.filter(({key}) => screen.notes.get(key) === APPLYING).forEach(({key}) => screen.note(key, ""));
        showReport(isVerdictOnly && screen.report !== null ? {...screen.report, verdict, headline} : report);
        proveOpened();
    };
    try {
        const more = [...inputs().acceptances, "--json=report.json", ...isVerdictOnly ? ["--quick"] : []];
        const outcome = await runAssess(more, own.signal, take, (words, done, count) => {
            state.textContent = `${doing} (${words})`;
            Object.assign(bar, {max: Math.max(count, 1), value: done});
        });
        if (outcome.status === WRONG_INPUT && dropRefusedChoice(outcome.errors)) {
            await assess();
            return;
        }
        if (!outcome.files.has("report.json")) {
            throw new Error(outcome.errors || `Orrery has ended with status ${outcome.status}.`);
        }
        showState("", "ended");
        take(JSON.parse(textOf(outcome, "report.json")));
        changeChoices(stem, (choices) => (choices.judged = begun));
    } catch (error) {
        if (work === own) {
            const reason = own.signal.aborted ? "It was stopped." : /** @type {Error} */ (error).message.trim();
            showState(`The assessment is ${screen.report === null ? "missing" : "unfinished or old"}. ${reason}`,
                      "failed");
            screen.draw();
        }
    }
}

// ---- what the user can do ----

/** @type {Actions["answer"]} */
function answer({key}, value) {
    changeChoices(stem, ({answers}) => (answers[key] = value));
    notices = [];
    screen.note(key, APPLYING);
    assess();
}

/** @type {Actions["accept"]} */
function accept(finding, isAccepted) {
    const isWhole = choicesOf(stem).judged === digest() || (screen.isWorking && isRenewingVerdict);
    changeChoices(stem, ({accepted}) => (accepted[finding.key] = isAccepted));
    Object.assign(finding, {accepted: isAccepted, accepted_as: isAccepted ? finding.measure : null});
    project.write(stem + ASSESSMENT, JSON.stringify(screen.report));
    assess(isWhole);
}

/**
 * Runs a finding's remedy on all events and at full size.
 * @param {Finding} finding
 */
async function prove({key, remedy}) {
    const isRunning = proof.key === key && !proof.work.signal.aborted;
    if (!hasWholeReport() || remedy === null || remedy.sets.length === 0 || remedy.all_events || isRunning) {
        return;
    }
    proof.work.abort();
    const own = proof = {key, work: new AbortController()};
    own.work.signal.addEventListener("abort", () => screen.note(key, ""));
    const doing = "Orrery is running the remedy on all events and at full size";
    const take = (/** @type {Assessment} */ {stage, findings}) => {
        const proved = findings.find((each) => each.key === key);
        if (stage !== "findings" && proved !== undefined && screen.report !== null) {
            proofs.set(key, {remedy: proved.remedy, also_tried: proved.also_tried, results: proved.results});
            showReport(screen.report);
        }
    };

    screen.note(key, `${doing}…`);
    const {status, errors} = await runAssess(["--quick", `--finding=${key}`], own.work.signal, take,
                                             (words) => screen.note(key, `${doing} (${words}).`))
        .catch((error) => ({status: WRONG_INPUT, errors: error.message}));
    if (!own.work.signal.aborted) {
        screen.note(key, status === WRONG_INPUT ? `The remedy could not be run on all events. ${errors}` : "");
    }
}

function proveOpened() {
    const opened = screen.report?.findings.find(({key}) => key === screen.place.key);
    if (opened !== undefined) {
        prove(opened);
    }
}

/**
 * Plays a finding's worst event, and beside it the same event with the remedy.
 * @param {Finding} finding
 */
function watch({number, title, repeat, remedy}) {
    const sources = project.withBases(`${stem}.yaml`);
    const runs = [repeat, remedy?.repeat].flatMap((sets) => sets ? [sets.map((each) => `--set=${each}`)] : []);
    showPane("player");
    return perform(`Running the event of finding ${number}`, async (watcher) => {
        const recordings = await Promise.all(runs.map(async (sets) => {
            const args = ["run", asArgument(`${stem}.yaml`), "--record=run.orr", ...sets];
            const {files, errors} = await orrery(args, sources, watcher);
            const recording = files.get("run.orr");
            if (recording === undefined) {
                throw new Error(errors);
            }
            return new Blob([recording]);
        }));
        await showRecordings(recordings, originBar({title: `Finding ${number}: ${title}`, sources},
                                                   button("Back to the finding", () => showAssessment(stem))));
        say(runs.length > 1 ? "A is today's run, and B has the remedy. Space plays them." : "Space plays the run.");
        focusStage(true);
    });
}

function save() {
    if (screen.report !== null) {
        download(stem + ASSESSMENT, JSON.stringify(screen.report, null, 1));
    }
}

// ---- the screen ----

/**
 * Returns the stored assessment of a cluster if the screen can draw it.
 * @param {string} name
 * @returns {Assessment | null}
 */
function storedReport(name) {
    const report = storedJson(name + ASSESSMENT);
    return report?.version === 1 && report.changes !== undefined ? report : null;
}

/**
 * Shows a cluster's assessment, and makes it anew unless the stored one has the same inputs.
 * @param {string} name
 * @param {HTMLElement[]} [importNotices] They are given after an import, which may have changed everything.
 */
export function showAssessment(name, importNotices) {
    if (name !== stem || importNotices !== undefined) {
        work.abort();
        proof.work.abort();
        work = new AbortController();
        [stem, begun, notices] = [name, "", importNotices ?? []];
        [proofs, screen.notes, screen.drafts].forEach((each) => each.clear());
        Object.assign(screen, {name, report: storedReport(name), place: {view: "findings"}});
        showState("", "ended");
    }
    menu.replaceChildren(...clusterStems().map((each) => make("option", {selected: each === stem}, each)));
    showScreen("assessment");

    const now = digest();
    if (now !== begun && (now !== choicesOf(stem).judged || !hasWholeReport())) {
        assess();
    } else {
        screen.draw();
    }
}

export function setUpAssessing() {
    menu.onchange = () => {
        openFile(`${menu.value}.yaml`);
        showAssessment(menu.value);
    };
}
