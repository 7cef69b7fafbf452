// web/simulator/editor.js - edits one file of the project at a time. Each file keeps its own history for Ctrl+Z.
import {autocompletion, closeBrackets, closeBracketsKeymap} from "@codemirror/autocomplete";
import {defaultKeymap, history, historyKeymap} from "@codemirror/commands";
import {yaml} from "@codemirror/lang-yaml";
import {bracketMatching, HighlightStyle, syntaxHighlighting} from "@codemirror/language";
import {lintGutter} from "@codemirror/lint";
import {searchKeymap} from "@codemirror/search";
import {EditorState} from "@codemirror/state";
import {EditorView, keymap, lineNumbers} from "@codemirror/view";
import {tags} from "@lezer/highlight";
import {completionFrom} from "./completion.js";
import {byId} from "./dom.js";
import {checkSoon} from "./problems.js";
import * as project from "./project.js";

const view = new EditorView({parent: byId("editor")});
/** @type {Map<string, EditorState>} */
const states = new Map();
/** @type {(() => void)[]} */
const listeners = [];
/** @type {import("@codemirror/state").Extension} */
let extensions = [];
let path = "";
/** The editor is taking a text from the project, which need not be written back. */
let isFollowing = false;

function followProject() {
    const text = view.state.toText(project.read(path) || "");
    if (!text.eq(view.state.doc)) {
        isFollowing = true;
        view.dispatch({changes: {from: 0, to: view.state.doc.length, insert: text}});
        isFollowing = false;
    }
    checkSoon(view, path);
}

/** Returns the path of the file in the editor. */
export function openPath() {
    return path;
}

/** @param {() => void} listener Is called after another file was opened. */
export function onOpen(listener) {
    listeners.push(listener);
}

/** @param {string} next */
export function openFile(next) {
    states.set(path, view.state);
    path = next;
    view.setState(states.get(path) || EditorState.create({doc: project.read(path), extensions}));
    view.scrollDOM.scrollTo(0, 0);
    byId("problems").textContent = "Checking…";
    followProject();
    project.remember("open", path);
    listeners.forEach((listener) => listener());
}

/** @param {import("./schema.js").Schema} schema */
export function setUpEditor(schema) {
    const colours = HighlightStyle.define([
        {tag: tags.propertyName, color: "var(--accent)"},
        {tag: tags.comment, color: "var(--dim)"},
        {tag: tags.string, color: "var(--good)"},
    ]);
    extensions = [
        yaml(), syntaxHighlighting(colours), EditorView.theme({}, {dark: true}), EditorView.lineWrapping,
        lineNumbers(), lintGutter(), history(), bracketMatching(), closeBrackets(),
        autocompletion({override: [completionFrom(schema)], icons: false}),
        keymap.of([...closeBracketsKeymap, ...defaultKeymap, ...historyKeymap, ...searchKeymap]),
        EditorView.contentAttributes.of({"aria-label": "Scenario"}),
        EditorView.updateListener.of((update) => {
            if (update.docChanged && !isFollowing) {
                project.write(path, update.state.doc.toString());
            }
        }),
    ];
    project.onChange(followProject);
}
