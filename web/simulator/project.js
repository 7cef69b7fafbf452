// web/simulator/project.js - the scenario files: the examples, and above them what the user has written.
//
// Each change goes into the browser's storage at once, under a key for its file. So a crash loses
// nothing, and two tabs overwrite each other only in the file that both edit, where each sees the other's text.
import {parseDocument} from "yaml";
import {byId} from "./dom.js";
import {folderOf, normalised} from "./paths.js";

const FILE_KEY = "orrery/file/";
const SETTING_KEY = "orrery/";
/** Spares the parser the large files that extend nothing. */
const MAY_EXTEND = /^(?! *#).*\bextends\b/m;

/** @type {Map<string, string>} */
let examples = new Map();
/** @type {Map<string, string>} */
const written = new Map();
/** The paths whose last change the browser has not stored. */
const unstored = new Set();
/** @type {((path: string) => void)[]} */
const listeners = [];

/** @param {string} text */
function showTrouble(text) {
    Object.assign(byId("storage-trouble"), {textContent: text, hidden: text === ""});
}

/** Stores what is not stored yet, and says if that fails. */
function store() {
    for (const path of unstored) {
        const text = written.get(path);
        try {
            if (text === undefined) {
                localStorage.removeItem(FILE_KEY + path);
            } else {
                localStorage.setItem(FILE_KEY + path, text);
            }
            unstored.delete(path);
        } catch {
            continue; // A smaller file may still fit.
        }
    }
    showTrouble(unstored.size === 0 ? "" : "The browser's storage is full or switched off, so a reload would lose " +
        `your changes to ${[...unstored].join(", ")}. Use "Save scenario".`);
}

/**
 * @param {string} path
 * @param {string | null} text
 */
function change(path, text) {
    if (text === null || text === examples.get(path)) {
        written.delete(path);
    } else {
        written.set(path, text);
    }
    listeners.forEach((listener) => listener(path));
}

/**
 * Reads the storage.
 * @param {Record<string, string>} shipped The examples.
 */
export function load(shipped) {
    examples = new Map(Object.entries(shipped));
    addEventListener("beforeunload", (event) => {
        if (unstored.size > 0) {
            event.preventDefault();
        }
    });
    addEventListener("storage", ({key, newValue}) => {
        if (key === null) {
            // Another page has cleared the storage that it shares with this one.
            written.forEach((_, path) => unstored.add(path));
            store();
        } else if (key.startsWith(FILE_KEY) && !unstored.has(key.slice(FILE_KEY.length))) {
            change(key.slice(FILE_KEY.length), newValue);
        }
    });
    try {
        for (const key of Object.keys(localStorage).filter((each) => each.startsWith(FILE_KEY))) {
            written.set(key.slice(FILE_KEY.length), localStorage.getItem(key) || "");
        }
    } catch {
        showTrouble("The browser's storage is switched off, so a reload loses your changes. Use \"Save scenario\".");
    }
}

/** @typedef {"open" | "screen" | "editor"} Setting The open file, the shown screen, and whether the editor is shown. */

/**
 * @param {Setting} name
 * @param {string} value
 */
export function remember(name, value) {
    try {
        localStorage.setItem(SETTING_KEY + name, value);
    } catch {
        return; // The next visit begins like the first.
    }
}

/** @param {Setting} name */
export function recall(name) {
    try {
        return localStorage.getItem(SETTING_KEY + name);
    } catch {
        return null;
    }
}

/** @param {(path: string) => void} listener Is called after a file has changed, come or gone. */
export function onChange(listener) {
    listeners.push(listener);
}

/** @param {string} path */
export function read(path) {
    return written.has(path) ? written.get(path) : examples.get(path);
}

/**
 * @param {string} path
 * @param {string | null} text With null, an example gets its first text back, and another file is deleted.
 */
export function write(path, text) {
    unstored.add(path);
    change(path, text);
    store();
}

/** @param {string} path */
export function isExample(path) {
    return examples.has(path);
}

/** @param {string} path */
export function isWritten(path) {
    return written.has(path);
}

/** Returns the paths of the files that are no examples. */
export function ownPaths() {
    return [...written.keys()].filter((path) => !examples.has(path)).sort();
}

export function editedExamples() {
    return [...written.keys()].filter(isExample).sort();
}

/** Returns the text of each file that the user has written or edited, and of the files that it extends. */
export function allWork() {
    const files = snapshot();
    return new Map([...written.keys()].sort().flatMap((path) => [...withBases(path, files)]));
}

/** Returns the text of every file as it is now. */
export function snapshot() {
    return new Map([...examples, ...written]);
}

/**
 * Returns the first of STEM-1, STEM-2 and so on that no file has with one of these endings.
 * @param {string} stem
 * @param {string[]} endings
 */
export function freeStem(stem, endings) {
    let number = 1;
    while (endings.some((ending) => read(`${stem}-${number}${ending}`) !== undefined)) {
        number++;
    }
    return `${stem}-${number}`;
}

/**
 * Returns the first of STEM-1.yaml, STEM-2.yaml and so on that does not exist.
 * @param {string} stem
 */
export function freePath(stem) {
    return `${freeStem(stem, [".yaml"])}.yaml`;
}

/** Returns the paths of the user's files without the assessments and choices. */
export function ownScenarios() {
    return ownPaths().filter((path) => !path.endsWith(".json"));
}

/**
 * Returns the text of a scenario, and of the files that it extends.
 * @param {string} path
 * @param {Map<string, string>} [files]
 */
export function withBases(path, files = snapshot()) {
    /** @type {Map<string, string>} */
    const found = new Map();
    const paths = new Set([path]);
    for (const each of paths) {
        const text = files.get(each);
        if (text !== undefined) {
            found.set(each, text);
            const bases = !each.endsWith(".json") && MAY_EXTEND.test(text) ?
                parseDocument(text).get("extends") : undefined;
            for (const base of bases === undefined ? [] : [JSON.parse(JSON.stringify(bases))].flat()) {
                paths.add(normalised(folderOf(each) + (base?.file ?? base)));
            }
        }
    }
    return found;
}

/**
 * Returns whether all these files still have these texts.
 * @param {Map<string, string>} files
 */
export function isCurrent(files) {
    return [...files].every(([path, text]) => read(path) === text);
}
