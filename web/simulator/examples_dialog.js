// web/simulator/examples_dialog.js - offers the lessons in their order, and the examples by subject, with a search.
import {runFile} from "./actions.js";
import {button, byId, inputById, make} from "./dom.js";
import {openFile} from "./editor.js";
import {nameOf} from "./paths.js";
import {isBusy, say} from "./tasks.js";

const dialog = /** @type {HTMLDialogElement} */ (byId("examples"));
const search = inputById("example-search");

/**
 * Without the editor nothing would show the choice, so the example runs at once.
 * @param {string} path
 */
function choose(path) {
    dialog.close();
    openFile(path);
    if (byId("source").hidden) {
        runFile(path);
    } else if (!isBusy()) {
        say(`Press Run to run ${nameOf(path)}.`);
    }
}

/** @param {import("./contents.js").Example} example */
function exampleButton({path, title, about}) {
    const element = button("", () => choose(path));
    element.append(make("b", {}, title), make("span", {className: "dim"}, about));
    return Object.assign(element, {value: path, title: path});
}

/** @param {import("./contents.js").Contents["groups"]} groups */
function fill(groups) {
    const words = search.value.toLowerCase().split(/\s+/).filter(Boolean);
    const lists = groups.flatMap(({title, examples}, index) => {
        const found = examples.filter((each) =>
            words.every((word) => [title, ...Object.values(each)].join(" ").toLowerCase().includes(word)));
        return found.length === 0 ? [] : [make("details", {open: index === 0 || words.length > 0},
            make("summary", {}, `${title} (${found.length})`), ...found.map(exampleButton))];
    });
    byId("example-list").replaceChildren(...lists.length > 0 ? lists : ["No example has these words."]);
}

/** @param {import("./contents.js").Contents} contents */
export function setUpExamples({groups}) {
    search.oninput = () => fill(groups);
    byId("close-examples").onclick = () => dialog.close();
    byId("open-examples").onclick = () => {
        search.value = "";
        fill(groups);
        dialog.showModal();
    };
}
