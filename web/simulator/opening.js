// web/simulator/opening.js - plays, opens or imports the files that the user drops or chooses.
import {showAssessment} from "./assessing.js";
import {shownCluster} from "./cluster_pane.js";
import {makeEarlier} from "./clusters.js";
import {sortFiles} from "./dropped.js";
import {openFile} from "./editor.js";
import {closeImport, offerImport, refuseImport} from "./import_dialog.js";
import {originBar, showPane} from "./panes.js";
import {withoutExtension} from "./paths.js";
import * as project from "./project.js";
import {showEditor, showScreen} from "./screens.js";
import {focusStage, showRecordings} from "./stage.js";
import {perform, say} from "./tasks.js";

/** @typedef {import("./dropped.js").Dropped} Dropped */

/**
 * Returns the text of a file in UTF-8, or in UTF-16 with a byte order mark. Like the command, it guesses no encoding.
 * @param {Dropped} file
 */
async function decoded({path, content}) {
    const bytes = new Uint8Array(await content.arrayBuffer());
    let encoding = "utf-8";
    if (bytes[0] === 0xff && bytes[1] === 0xfe) {
        encoding = "utf-16le";
    } else if (bytes[0] === 0xfe && bytes[1] === 0xff) {
        encoding = "utf-16be";
    }
    const refusal =
        `${path} is neither UTF-8 nor UTF-16 with a byte order mark, so nothing was opened. Save it as UTF-8.`;
    let text;
    try {
        text = new TextDecoder(encoding, {fatal: true}).decode(bytes);
    } catch (cause) {
        throw new Error(refusal, {cause});
    }
    if (text.includes("\0")) {
        throw new Error(refusal);
    }
    return text;
}

/**
 * Adds scenarios to the project, without the folder that they came in. A file that the user has
 * written, and that would be replaced, is kept under another name.
 * @param {Dropped[]} scenarios
 */
async function addScenarios(scenarios) {
    const [folder] = /^[^/]*\//.exec(scenarios[0].path) || [""];
    const skipped = scenarios.every(({path}) => path.startsWith(folder)) ? folder.length : 0;
    const files = new Map();
    for (const file of scenarios) {
        files.set(file.path.slice(skipped), await decoded(file));
    }

    let notes = "";
    for (const [path, text] of files) {
        const before = project.read(path);
        if (project.isWritten(path) && before !== undefined && before !== text) {
            const ending = path.endsWith(".json") ? ".json" : ".yaml";
            const copy = project.freeStem(`${withoutExtension(path)}-before`, [ending]) + ending;
            project.write(copy, before);
            notes += ` Your earlier ${path} is now ${copy}.`;
        }
        project.write(path, text);
    }

    // The file with the most bases is the one that the others were saved for.
    const depths = new Map(Array.from(files.keys(), (path) => [path, project.withBases(path).size]));
    const [[first]] = [...depths].sort((a, b) => b[1] - a[1]);
    openFile(first);
    showScreen("workbench");
    showEditor(true);
    return `Opened ${files.size === 1 ? first : `${files.size} scenarios`}.${notes}`;
}

/** @param {Dropped[]} recordings */
async function playRecordings(recordings) {
    const title = recordings.map(({path}) => path).join(" and ");
    showPane("player");
    const player = await showRecordings(recordings.map(({content}) => content), originBar({title, sources: new Map()}));
    focusStage(true);
    return player === null ? `${title} cannot be played.` : `Opened ${title}.`;
}

/**
 * Compares the shown cluster with an assessment that was saved earlier.
 * @param {string} text
 */
function compareWith(text) {
    if (shownCluster() === "") {
        throw new Error("This file is an assessment. Drop it together with the cluster's new export to compare them.");
    }
    makeEarlier(shownCluster(), text);
    showAssessment(shownCluster(), []);
    return "The dropped assessment is now the earlier one.";
}

/** @param {Promise<Dropped[]> | Dropped[]} files */
export function openFiles(files) {
    return perform("Reading the files", async (watcher) => {
        const sorted = await Promise.resolve(files).then(sortFiles).catch((error) => {
            refuseImport(error.message);
            throw error;
        });
        const {recordings, scenarios, assessments, sources, others} = sorted;
        if (assessments.length > 1) {
            throw new Error("These files have several assessments. Drop only the one to compare with.");
        }
        const earlier = assessments.length > 0 ? await decoded(assessments[0]) : undefined;
        const said = [];
        if (scenarios.length > 0) {
            said.push(await addScenarios(scenarios));
        }
        if (recordings.length > 0) {
            said.push(await playRecordings(recordings));
        }
        if (earlier !== undefined && sources.length === 0) {
            said.push(compareWith(earlier));
        }
        say(said.join(" "));
        if (sources.length > 0 || said.length === 0) {
            await offerImport({sources, others, earlier}, said.join(" "), watcher);
        } else {
            closeImport();
        }
    });
}
