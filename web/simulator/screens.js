// web/simulator/screens.js - the page shows either the assessment of a cluster, or the workbench for scenarios.
import {byId} from "./dom.js";
import * as project from "./project.js";

/** @param {"assessment" | "workbench"} name */
export function showScreen(name) {
    byId("assessment").hidden = name !== "assessment";
    byId("workbench").hidden = name !== "workbench";
    project.remember("screen", name);
}

/** @param {boolean} isShown */
export function showEditor(isShown) {
    byId("source").hidden = !isShown;
    byId("toggle-editor").textContent = isShown ? "Hide editor" : "Show editor";
    project.remember("editor", isShown ? "shown" : "hidden");
}
