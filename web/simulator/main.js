// web/simulator/main.js - connects the parts of the simulator's page, and plays its first run.
import {runFile, validateFile} from "./actions.js";
import {setUpAssessing, showAssessment} from "./assessing.js";
import {setUpClusterPane, shownCluster} from "./cluster_pane.js";
import {loadContents, unpack} from "./contents.js";
import {byId, onChosen} from "./dom.js";
import {openFile, openPath, setUpEditor} from "./editor.js";
import {setUpExamples} from "./examples_dialog.js";
import {setUpFileMenu} from "./file_menu.js";
import {setUpImport} from "./import_dialog.js";
import {chosenFiles, droppedFiles} from "./listing.js";
import {openFiles} from "./opening.js";
import {selectPane, setUpPanes} from "./panes.js";
import {showFuture} from "./playback.js";
import * as project from "./project.js";
import {saveFiles} from "./saving.js";
import {showEditor} from "./screens.js";
import {stage} from "./stage.js";
import {cancel, renewStatus, say} from "./tasks.js";

/** Writes what the user is typing into a field to its file, which a field does when it loses the focus. */
function finishField() {
    if (document.activeElement instanceof HTMLInputElement) {
        document.activeElement.blur();
    }
}

function setUpButtons() {
    const about = /** @type {HTMLDialogElement} */ (byId("about"));
    byId("run").onclick = () => runFile(openPath());
    byId("validate").onclick = () => validateFile(openPath());
    byId("save").onclick = () => saveFiles(project.withBases(openPath()));
    byId("cancel").onclick = cancel;
    byId("open-about").onclick = () => about.showModal();
    byId("close-about").onclick = () => about.close();
    byId("toggle-editor").onclick = () => showEditor(Boolean(byId("source").hidden));
    byId("open-assessment").onclick = () => showAssessment(shownCluster());
    addEventListener("keydown", (event) => {
        const id = new Map([["Enter", "run"], ["s", "save"]]).get(event.key);
        if ((event.ctrlKey || event.metaKey) && !event.altKey && id !== undefined && !byId("workbench").hidden) {
            event.preventDefault();
            event.stopPropagation();
            finishField();
            byId(id).click();
        }
    }, {capture: true});
}

function setUpFileInput() {
    for (const [buttonId, inputId] of [["open", "open-files"], ["add-files", "import-files"],
                                       ["add-folder", "import-folder"]]) {
        onChosen(buttonId, inputId, (files) => openFiles(chosenFiles(files)));
    }
    // A report's frame would take a drop for itself, so it ignores the mouse during a drag.
    addEventListener("dragenter", () => document.body.classList.add("dragging"));
    addEventListener("pointermove", () => document.body.classList.remove("dragging"));
    addEventListener("dragover", (event) => event.preventDefault());
    addEventListener("drop", (event) => {
        if (event.dataTransfer !== null && event.dataTransfer.types.includes("Files")) {
            event.preventDefault();
            event.stopPropagation();
            openFiles(droppedFiles(event.dataTransfer));
        }
    }, {capture: true});
}

async function start() {
    if (!("WebAssembly" in window && "DecompressionStream" in window)) {
        throw new Error("This browser is too old for Orrery, or has WebAssembly switched off.");
    }
    const [contents, recording] = await Promise.all([loadContents(), unpack("opening")]);
    const {path, text} = contents.opening;
    addEventListener("beforeunload", finishField);
    project.load(contents.examples);
    const lastPath = project.recall("open");
    showEditor(project.recall("editor") === "shown");
    project.onChange(renewStatus);
    setUpPanes();
    setUpEditor(contents.schema);
    setUpFileMenu(contents);
    setUpExamples(contents);
    setUpAssessing();
    setUpClusterPane(contents.schema);
    setUpImport(contents.exportScript);
    setUpButtons();
    setUpFileInput();
    openFile(lastPath !== null && project.read(lastPath) !== undefined ? lastPath : path);

    const sources = new Map([[path, contents.examples[path]]]);
    const run = {path, sources, title: path, text, html: "", recording: new Blob([recording]), report: {}};
    const hasCluster = shownCluster() !== "";
    await showFuture({run, branch: null, earlier: null}, hasCluster ? null : 0);
    say("Drop your cluster's export on this page to learn what will break. Or pick a lesson or an example.");
    if (hasCluster) {
        selectPane("cluster");
    }
    if (hasCluster && project.recall("screen") !== "workbench") {
        showAssessment(shownCluster());
    }
}

Object.assign(window, {orrery: stage});
start().catch((error) => say(error.message, "bad"));
