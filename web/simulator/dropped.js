// web/simulator/dropped.js - sorts the files that the user drops or chooses by what they are for.
import {unzipSync} from "fflate";
import {folderOf, nameOf, normalised, withoutExtension} from "./paths.js";

const BYTES_MAX = 256 << 20;
/** Matches what is never read: the secrets of Proxmox VE, hidden files, and the lock files of Excel. */
export const UNREAD = /(^|\/)(priv\/|\.|~\$|__MACOSX\/)|\.(key|pem)$/;
/** Matches a file by which a copy of /etc/pve is known, and captures the folder of that copy. */
export const PROXMOX =
    /^(.*?\/)((corosync\.conf|storage\.cfg|datacenter\.cfg)|nodes\/[^/]+\/(qemu-server|lxc)\/\d+\.conf)$/;
const ARCHIVE = /^[^/]*\.zip$/i;
/** Matches the start of what `orrery assess --json` writes. */
const ASSESSMENT_START = /^\s*\{\s*"format":\s*"orrery-assessment"/;
/** Matches the other files of clusters.js, which "Save all files" puts beside the scenarios. */
const KEPT = /-(assessment|earlier|choices)\.json$/;
const SCENARIO = /\.ya?ml$/i;
const TABLE = /\.(json|csv|xlsx)$/i;

/** @typedef {{path: string, content: Blob}} Dropped */
/** @typedef {{path: string, files: Dropped[]}} Source A file or a folder that becomes an argument of the import. */

/** @param {number} bytes */
function checkSize(bytes) {
    if (bytes > BYTES_MAX) {
        throw new Error(`These files have more than ${BYTES_MAX >> 20} MiB. Drop only the inventory.`);
    }
}

/**
 * Returns the files of a ZIP archive, as if they were in a folder of its name.
 * @param {Dropped} archive
 */
async function unzipped({path, content}) {
    let bytes = 0;
    checkSize(content.size);
    const entries = unzipSync(new Uint8Array(await content.arrayBuffer()), {filter: ({name, originalSize}) => {
        checkSize(bytes += originalSize);
        return !/[/\\]$/.test(name);
    }});
    return Object.entries(entries).map(([name, data]) =>
        ({path: `${withoutExtension(path)}/${normalised(name.replace(/\\/g, "/"))}`, content: new Blob([data])}));
}

/**
 * Sorts files into recordings, scenarios, earlier assessments, the sources of an import, and the rest.
 * @param {Dropped[]} dropped
 */
export async function sortFiles(dropped) {
    const unpacked = await Promise.all(dropped.map((each) => ARCHIVE.test(each.path) ? unzipped(each) : [each]));
    const files = unpacked.flat().filter(({path}) => !UNREAD.test(path)).sort((a, b) => a.path < b.path ? -1 : 1);
    const folders = new Set(files.flatMap(({path}) => (PROXMOX.exec(path) || []).slice(1, 2)));
    const sorted = {
        recordings: /** @type {Dropped[]} */ ([]),
        scenarios: /** @type {Dropped[]} */ ([]),
        assessments: /** @type {Dropped[]} */ ([]),
        sources: Array.from(folders, (path) => /** @type {Source} */ ({path, files: []})),
        others: /** @type {Dropped[]} */ ([]),
    };

    const hasScenarios = files.some(({path}) => SCENARIO.test(path));
    for (const file of files) {
        const folder = sorted.sources.find(({path}) => path.endsWith("/") && file.path.startsWith(path));
        if (/\.orr$/i.test(file.path)) {
            sorted.recordings.push(file);
        } else if (SCENARIO.test(file.path) || (hasScenarios && KEPT.test(file.path))) {
            sorted.scenarios.push(file);
        } else if (TABLE.test(file.path) && ASSESSMENT_START.test(await file.content.slice(0, 100).text())) {
            sorted.assessments.push(file);
        } else if (folder !== undefined && !(TABLE.test(file.path) && folderOf(file.path) === folder.path)) {
            folder.files.push(file);
        } else if (TABLE.test(file.path) || folderOf(file.path) === "" || nameOf(file.path) === "interfaces") {
            sorted.sources.push({path: file.path, files: [file]});
        } else {
            sorted.others.push(file);
        }
    }
    checkSize([...sorted.scenarios, ...sorted.assessments, ...sorted.sources.flatMap((source) => source.files)]
        .reduce((sum, {content}) => sum + content.size, 0));
    return sorted;
}
