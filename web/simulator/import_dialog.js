// web/simulator/import_dialog.js - collects the files of an inventory, and runs `orrery import` on them.
//
// The import sees the project's files, so its own rules protect the user's edits. The inventory is never stored.
// A dropped export of a new cluster is imported at once. One that would renew a known cluster waits for a click.
import {showImported} from "./cluster_pane.js";
import {clusterStems, INVENTORY, makeEarlier, setAside} from "./clusters.js";
import {orrery, textOf, WRONG_INPUT} from "./commands.js";
import {byId, inputById, make} from "./dom.js";
import {withoutExtension} from "./paths.js";
import * as project from "./project.js";
import {download} from "./saving.js";
import {cancel, perform, say} from "./tasks.js";

const FOLDER = "inventory/";
const NAME = /^[\p{L}\d][\p{L}\d_-]{0,59}$/u;
const STEM_ENDINGS = [".yaml", INVENTORY];
const NOTHING_FOUND = "These files are no inventory. Orrery reads JSON, CSV, .xlsx, and a copy of /etc/pve.";

const dialog = /** @type {HTMLDialogElement} */ (byId("import"));
const name = inputById("import-name");
/** @type {Map<string, {source: import("./dropped.js").Source, box: HTMLInputElement}>} */
const offered = new Map();
let isNameTyped = false;
/** Whether the import has said that the files describe another cluster than the one of that name. */
let isOtherCluster = false;
let unread = "";
/** @type {string | undefined} The text of an assessment that was dropped with the export. */
let earlierText;

/**
 * Names the scenario after the one file or folder that holds the inventory.
 * @param {string[]} paths
 */
function nameFor(paths) {
    const [top = "", ...others] = new Set(paths.map((path) => withoutExtension(path.split("/")[0])));
    return others.length === 0 && NAME.test(top) ? top : "cluster";
}

function explainName() {
    byId("import-again").textContent = project.read(`${name.value}.yaml`) === undefined ? "" :
        "This name exists: the import renews that cluster, keeps your answers and corrections, and says what has " +
        "changed. Another cluster needs another name.";
}

function show() {
    explainName();
    if (!dialog.open) {
        dialog.showModal();
    }
}

function forget() {
    offered.clear();
    [isNameTyped, isOtherCluster, unread, earlierText] = [false, false, "", undefined];
    byId("import-sources").replaceChildren();
    byId("import-error").textContent = "";
    byId("import-force-label").hidden = true;
    inputById("import-force").checked = false;
}

export function closeImport() {
    dialog.close();
    forget();
}

/** @param {string} reason Why files could not be read. */
export function refuseImport(reason) {
    byId("import-error").textContent = reason;
    show();
}

/**
 * Returns whether a source may replace an earlier one: the earlier has the same content, or has changed on the disk
 * since it was chosen, after which the browser cannot read it.
 * @param {import("./dropped.js").Source} source
 * @param {import("./dropped.js").Source} earlier
 */
async function replaces(source, earlier) {
    const [text, other] = await Promise.all([source, earlier].map(({files}) =>
        Promise.all(files.map(({content}) => content.text())).then(JSON.stringify, () => null)));
    return other === null || other === text;
}

/**
 * Adds a source. If a different one has its path, as two exports named inventory.json do, it gets a numbered folder.
 * @param {import("./dropped.js").Source} source
 */
async function offer(source) {
    for (let number = 1, folder = ""; ; folder = `${++number}/`) {
        const path = folder + source.path;
        const other = offered.get(path);
        if (other === undefined || await replaces(source, other.source)) {
            const files = source.files.map((file) => ({...file, path: folder + file.path}));
            offered.set(path, {source: {path, files}, box: make("input", {type: "checkbox", checked: true})});
            return;
        }
    }
}

/**
 * Runs the import of the chosen sources, and stores nothing.
 * @param {string} stem
 * @param {import("./commands.js").Watcher} watcher
 */
async function tryImport(stem, watcher) {
    const sources = [...offered.values()].filter(({box}) => box.checked).map(({source}) => source);
    if (sources.length === 0) {
        throw new Error("Add the files of your inventory first.");
    }
    /** @type {Map<string, string | Uint8Array>} */
    const files = project.snapshot();
    for (const {path, content} of sources.flatMap((source) => source.files)) {
        files.set(FOLDER + path, new Uint8Array(await content.arrayBuffer()));
    }
    const paths = sources.map(({path}) => FOLDER + path.replace(/\/$/, ""));
    const force = inputById("import-force").checked ? ["--force"] : [];
    return orrery(["import", ...force, `--output=${stem}.yaml`, ...paths], files, watcher);
}

/**
 * Returns the stem of the cluster that the sources would renew, or undefined.
 * @param {import("./commands.js").Watcher} watcher
 */
async function renewedStem(watcher) {
    const stems = clusterStems().filter((stem) => NAME.test(stem));
    for (const stem of new Set([...stems.filter((each) => each === name.value), ...stems])) {
        if ((await tryImport(stem, watcher)).status < WRONG_INPUT) {
            return stem;
        }
    }
    return undefined;
}

/**
 * Adds sources to the dialog. Imports them if that replaces nothing, and the user has not asked for the dialog.
 * @param {{sources: import("./dropped.js").Source[], others: import("./dropped.js").Dropped[], earlier?: string}} files
 *     `others` are not read.
 * @param {string} note What else the drop has done.
 * @param {import("./commands.js").Watcher} watcher
 */
export async function offerImport({sources, others, earlier}, note, watcher) {
    for (const source of sources) {
        await offer(source);
    }
    earlierText = earlier ?? earlierText;
    unread = others.length === 0 ? "" : `Not read: ${others.map(({path}) => path).join(", ")}. `;
    byId("import-sources").replaceChildren(
        ...Array.from(offered, ([path, {box}]) => make("li", {}, make("label", {}, box, ` ${path}`))),
        make("li", {className: "dim"}, unread + note));
    byId("import-error").textContent = sources.length === 0 ? NOTHING_FOUND : "";
    if (isNameTyped || sources.length === 0) {
        show();
        return;
    }

    name.value = nameFor([...offered.keys()]);
    const renewed = inputById("import-force").checked ? undefined : await renewedStem(watcher).catch(() => undefined);
    if (renewed !== undefined || dialog.open || note !== "") {
        name.value = renewed ?? name.value;
        show();
        return;
    }
    if (STEM_ENDINGS.some((ending) => project.read(name.value + ending) !== undefined)) {
        name.value = project.freeStem(name.value, STEM_ENDINGS);
    }
    await importSources(watcher).catch(showRefusal);
}

/** @param {import("./commands.js").Watcher} watcher */
async function importSources(watcher) {
    const stem = name.value;
    if (!NAME.test(stem)) {
        throw new Error("The name may have only letters, digits, - and _.");
    }
    const outcome = await tryImport(stem, watcher);
    if (outcome.status >= WRONG_INPUT) {
        byId("import-force-label").hidden = !outcome.errors.includes("--force");
        isOtherCluster = outcome.errors.includes("none of its hosts");
        throw new Error(outcome.errors + outcome.output);
    }

    const before = project.read(stem + INVENTORY);
    outcome.files.forEach((_, path) => project.write(path, textOf(outcome, path)));
    outcome.removed.forEach((path) => project.write(path, null));
    if (before === undefined || (isOtherCluster && inputById("import-force").checked)) {
        setAside(stem);
    }
    if (earlierText !== undefined || project.read(stem + INVENTORY) !== before) {
        makeEarlier(stem, earlierText);
    }
    const notRead = unread;
    closeImport();
    showImported(stem, outcome, notRead);
    say(outcome.status === 0 ? `Imported ${stem}.yaml.` : `Your corrections in ${stem}.yaml no longer fit.`,
        outcome.status === 0 ? "" : "bad");
}

/** @param {Error} error */
function showRefusal(error) {
    refuseImport(error.message);
    say("Nothing was imported.", "bad");
}

/**
 * Does a task, and shows its error in the dialog.
 * @param {(watcher: import("./commands.js").Watcher) => Promise<void>} work
 */
function performHere(work) {
    byId("import-error").textContent = "";
    perform("Importing", (watcher) => work(watcher).catch((error) =>
        dialog.open ? showRefusal(error) : say("Nothing was imported.", "bad")));
}

/** @param {import("./commands.js").Watcher} watcher */
async function saveTemplate(watcher) {
    const {files} = await orrery(["import", "--template"], new Map(), watcher);
    files.forEach((content, path) => download(path, content));
    say("");
}

/** @param {string} exportScript */
export function setUpImport(exportScript) {
    byId("open-import").onclick = show;
    byId("close-import").onclick = () => {
        cancel();
        closeImport();
    };
    byId("start-import").onclick = () => performHere(importSources);
    byId("save-template").onclick = () => performHere(saveTemplate);
    byId("save-script").onclick = () => download("Export-OrreryInventory.ps1", exportScript);
    name.oninput = () => {
        isNameTyped = true;
        explainName();
    };
    dialog.addEventListener("cancel", cancel);
    dialog.addEventListener("close", () => dialog.open || forget());
}
