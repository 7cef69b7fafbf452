// web/simulator/cluster_pane.js - leads from an imported cluster to its change request.
//
// An import writes STEM-imported.yaml, STEM.yaml for corrections, and questions such as STEM-patch-night.yaml.
// The pane belongs to the inventory that the file in the editor extends, or else stays with the last one.
import {runFile, validateFile} from "./actions.js";
import {showAssessment} from "./assessing.js";
import {INVENTORY} from "./clusters.js";
import {correctionForm, fillFields, textField} from "./corrections.js";
import {button, byId, make} from "./dom.js";
import {onOpen, openFile, openPath} from "./editor.js";
import {fillPane, selectPane} from "./panes.js";
import {nameOf} from "./paths.js";
import * as project from "./project.js";
import {saveFiles} from "./saving.js";
import {showEditor} from "./screens.js";
import {taskButton} from "./tasks.js";

const PATCH_NIGHT = "-patch-night";
/** Matches the copies that the page and the import keep of the files that they replace. */
const COPY = /-before-\d+\.yaml$|\.bak$/;
/** Matches the warnings that the list of assumptions repeats. */
const ASSUMPTION = /^warning: (guess|left out):/;

const nightButtons = make("p", {className: "buttons"});
const questionButtons = make("p", {className: "buttons"});
/** @type {import("./schema.js").Schema} */
let schema = {};
let shownStem = "";
/** The user's files at the time when the buttons were made. */
let knownPaths = "";
/** @type {Map<string, import("./commands.js").Outcome>} What the last import of each stem has printed. */
const imports = new Map();

/** @param {string} path */
function ask(path) {
    openFile(path);
    runFile(path);
}

/**
 * Returns the lines of an import's standard error that are assumptions, and the others.
 * @param {import("./commands.js").Outcome} outcome
 */
function warningsOf({errors}) {
    const lines = errors.replace(/^orrery: /gm, "").split("\n").filter((line) => line !== "");
    return {assumed: lines.filter((line) => ASSUMPTION.test(line)),
            problems: lines.filter((line) => !ASSUMPTION.test(line))};
}

/** @param {string} stem */
function importNotes(stem) {
    const outcome = imports.get(stem);
    if (outcome === undefined) {
        return [];
    }
    const {assumed, problems} = warningsOf(outcome);
    const facts = outcome.output.replace(/^(next: .*|wrote .*, (a question about it|which extends .*))\n/gm, "");
    return [make("pre", {}, facts), make("pre", {id: "import-problems", className: "unknown"}, problems.join("\n")),
        ...assumed.length === 0 ? [] : [make("details", {},
            make("summary", {className: "unknown"}, `The import's warnings (${assumed.length})`),
            make("pre", {}, assumed.join("\n")))]];
}

/**
 * Returns the name that a scenario gives itself, or else that of its file.
 * @param {string} path
 */
function titleOf(path) {
    const [, name = nameOf(path)] = /^name: *["']?(.+?)["']?$/m.exec(project.read(path) || "") || [];
    return name;
}

/**
 * Returns the buttons for one of the cluster's patch nights.
 * @param {string} path
 */
function buttonsForNight(path) {
    const edit = () => {
        openFile(path);
        showEditor(true);
    };
    return make("span", {className: "buttons"}, taskButton(`Rehearse the ${titleOf(path)}`, () => ask(path), "main"),
                button("Edit its steps", edit));
}

/** Makes a button for each file that extends the corrections. */
function fillButtons() {
    const corrections = `${shownStem}.yaml`;
    const firstNight = `${shownStem}${PATCH_NIGHT}.yaml`;
    const questions = project.ownScenarios().filter((path) =>
        path !== corrections && !COPY.test(path) && project.withBases(path).has(corrections));
    const nights = [...questions.filter((path) => path === firstNight), ...questions.filter((path) =>
        path.startsWith(`${shownStem}${PATCH_NIGHT}-`) && !path.includes("-what-if-"))];

    knownPaths = project.ownScenarios().join("\n");
    nightButtons.replaceChildren(
        ...nights.length === 0 ? ["The import has written no patch night."] : nights.map(buttonsForNight));
    questionButtons.replaceChildren(
        ...questions.filter((path) => !nights.includes(path)).map((path) =>
            taskButton(`Run: ${titleOf(path)}`, () => ask(path))),
        button("Save all files", () => saveFiles(new Map([...project.withBases(corrections), ...project.allWork()]))));
}

/** @param {string} stem */
function fill(stem) {
    const path = `${stem}.yaml`;
    const {list, reboot} = correctionForm(path, project.read(stem + INVENTORY) || "", schema);

    shownStem = stem;
    fillButtons();
    fillPane("cluster",
        make("h2", {}, nameOf(stem)), ...importNotes(stem),
        make("h3", {}, "1. Correct what the import had to guess"),
        make("p", {}, "For a patch night, the rates of networks, the writes to memory and the boot times matter " +
            `most. Your values go into ${nameOf(path)}. The reports name the guesses that remain.`),
        make("details", {id: "assumptions"}, make("summary", {}, "Show the guesses, and enter your values"), ...list),
        make("h3", {}, "2. Validate the cluster"),
        make("p", {}, taskButton("Validate the cluster", () => validateFile(path)),
            " Each host, switch and path to the storage fails in turn."),
        make("h3", {}, "3. Rehearse the patch night, and get the change request"),
        make("p", {}, textField(path, "Organisation", "organisation", "text"),
            textField(path, "Date", "window-date", "date"), textField(path, "Start", "window-start", "time")),
        make("div", {id: "reboots"}, ...reboot),
        nightButtons,
        make("h3", {}, "4. Ask other questions, and keep your work"),
        questionButtons);
    fillFields(byId("pane-cluster"), path);
}

function followEditor() {
    const inventory = [...project.withBases(openPath()).keys()].find((path) => path.endsWith(INVENTORY));
    const stem = inventory === undefined ? shownStem : inventory.slice(0, -INVENTORY.length);
    if (project.read(stem + INVENTORY) === undefined || project.read(`${stem}.yaml`) === undefined) {
        shownStem = "";
        fillPane("cluster");
    } else if (stem !== shownStem) {
        fill(stem);
    }
    byId("open-assessment").hidden = shownStem === "";
}

/** Returns the stem of the cluster that the pane belongs to, or "". */
export function shownCluster() {
    return shownStem;
}

/**
 * Fills the pane after an import, and shows the assessment.
 * @param {string} stem
 * @param {import("./commands.js").Outcome} outcome
 * @param {string} unread A sentence on the files that the import was not given, or "".
 */
export function showImported(stem, outcome, unread) {
    const notes = [...warningsOf(outcome).problems, ...unread === "" ? [] : [unread]];
    const notice = make("details", {}, make("summary", {}, "The import has warnings"),
                        make("pre", {}, notes.join("\n")));
    imports.set(stem, outcome);
    openFile(`${stem}.yaml`);
    fill(stem);
    selectPane("cluster");
    showAssessment(stem, notes.length > 0 ? [notice] : []);
}

/** @param {import("./schema.js").Schema} scenarioSchema */
export function setUpClusterPane(scenarioSchema) {
    schema = scenarioSchema;
    onOpen(followEditor);
    project.onChange((path) => {
        if (path === shownStem + INVENTORY) {
            shownStem = "";
            followEditor();
        } else if (shownStem !== "" && knownPaths !== project.ownScenarios().join("\n")) {
            fillButtons();
            followEditor();
        } else if (path === `${shownStem}.yaml`) {
            fillFields(byId("pane-cluster"), path);
        }
    });
}
