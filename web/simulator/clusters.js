// web/simulator/clusters.js - the files that the page keeps for each imported cluster.
//
//     STEM-imported.yaml, STEM.yaml    what the import has written, and the user's corrections
//     STEM-assessment.json             the last assessment, as `orrery assess --json` writes it
//     STEM-earlier.json                the assessment of the export before, for `--since`
//     STEM-choices.json                the user's answers and acceptances
import * as project from "./project.js";

export const INVENTORY = "-imported.yaml";
export const ASSESSMENT = "-assessment.json";
export const EARLIER = "-earlier.json";
export const CHOICES = "-choices.json";

/**
 * @typedef {object} Choices
 * @property {Record<string, string | null>} answers By the question's key. With null, an earlier answer is taken back.
 * @property {Record<string, boolean>} accepted By the finding's key. They override those of the earlier assessment.
 * @property {string} [judged] The digest of the inputs from which the stored assessment was made to its end.
 */

/** Returns the stem of each cluster that has both of its scenarios. */
export function clusterStems() {
    return project.ownPaths().filter((path) => path.endsWith(INVENTORY)).map((path) => path.slice(0, -INVENTORY.length))
        .filter((stem) => project.read(`${stem}.yaml`) !== undefined);
}

/**
 * Returns the value in a file, or null if it is missing or damaged.
 * @param {string} path
 */
export function storedJson(path) {
    try {
        return JSON.parse(project.read(path) ?? "null");
    } catch {
        return null;
    }
}

/**
 * @param {string} stem
 * @returns {Choices}
 */
export function choicesOf(stem) {
    const stored = storedJson(stem + CHOICES);
    return {answers: {...stored?.answers}, accepted: {...stored?.accepted}, judged: stored?.judged};
}

/**
 * @param {string} stem
 * @param {(choices: Choices) => unknown} change
 */
export function changeChoices(stem, change) {
    const choices = choicesOf(stem);
    change(choices);
    project.write(stem + CHOICES, JSON.stringify({version: 1, ...choices}));
}

/**
 * Makes an assessment the one that later ones are compared with. It has the acceptances, which end if a finding
 * gets worse.
 * @param {string} stem
 * @param {string | undefined} [text] By default, it is the cluster's last assessment.
 */
export function makeEarlier(stem, text = project.read(stem + ASSESSMENT)) {
    if (text !== undefined) {
        project.write(stem + ASSESSMENT, null);
        project.write(stem + EARLIER, text);
        changeChoices(stem, (choices) => (choices.accepted = {}));
    }
}

/**
 * Renames the assessments and choices of a cluster that another has replaced.
 * @param {string} stem
 */
export function setAside(stem) {
    const copy = project.freeStem(`${stem}-before`, [ASSESSMENT, EARLIER, CHOICES]);
    for (const end of [ASSESSMENT, EARLIER, CHOICES]) {
        const text = project.read(stem + end) ?? null;
        project.write(stem + end, null);
        project.write(copy + end, text);
    }
}
