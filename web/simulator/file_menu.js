// web/simulator/file_menu.js - the menu of the user's scenarios, and the line above the editor.
import {byId, inputById, make} from "./dom.js";
import {onOpen, openFile, openPath} from "./editor.js";
import {nameOf} from "./paths.js";
import * as project from "./project.js";
import {isBusy, say} from "./tasks.js";

/** @param {string} path */
function optionFor(path) {
    if (!project.isExample(path)) {
        return make("option", {value: path}, path);
    }
    const [, title] = /^name: *["']?(.*?)["']?$/m.exec(project.read(path) || "") || [];
    const label = title === undefined ? nameOf(path) : `${nameOf(path)}: ${title}`;
    return make("option", {value: path}, project.isWritten(path) ? `(edited) ${label}` : label);
}

function discard() {
    const path = openPath();
    if (confirm(project.isExample(path) ? `Discard your changes to ${path}?` : `Delete ${path}?`)) {
        project.write(path, null);
    }
}

/** @param {import("./contents.js").Contents} contents */
export function setUpFileMenu({opening}) {
    const menu = inputById("files");
    const renew = () => {
        const path = openPath();
        if (project.read(path) === undefined) {
            openFile(opening.path);
            return;
        }
        const examples = new Set([path, ...project.editedExamples()].filter(project.isExample));
        const filled = [{title: "Your files", paths: project.ownScenarios()}, {title: "Examples", paths: [...examples]}]
            .filter(({paths}) => paths.length > 0);
        menu.replaceChildren(...filled.map(({title, paths}) =>
            make("optgroup", {label: title}, ...paths.map(optionFor))));
        menu.value = path;
        byId("file-name").textContent = path;
        byId("discard").textContent = project.isExample(path) ? "Discard changes" : "Delete";
        inputById("discard").disabled = !project.isWritten(path);
    };
    menu.onchange = () => {
        openFile(menu.value);
        if (!isBusy()) {
            say(`Press Run to run ${nameOf(menu.value)}.`);
        }
    };
    byId("discard").onclick = discard;
    onOpen(renew);
    project.onChange(renew);
}
