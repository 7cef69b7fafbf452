// web/simulator/runs.js - runs and validates scenarios with the engine, and collects what the commands write.
import {orrery, textOf} from "./commands.js";
import {asArgument} from "./paths.js";
import * as project from "./project.js";

/** The states of memory pages make a recording large, so they are recorded only for so many VMs. */
const PAGE_MAP_VMS_MAX = 4;

/**
 * @typedef {object} Request
 * @property {string} path
 * @property {Map<string, string>} sources The texts of the scenario and its bases.
 * @property {string} [cell]
 * @property {number} [point]
 */

/**
 * @typedef {object} Outputs
 * @property {string} title
 * @property {string} text
 * @property {string} html Is "" if the run has no page.
 * @property {Blob | null} recording
 * @property {import("./table.js").Report} report
 */

/** @typedef {Request & Outputs} Run */

/**
 * Returns the request to run a file as it is now.
 * @param {string} path
 * @returns {Request}
 */
export function requestFor(path) {
    return {path, sources: project.withBases(path)};
}

/**
 * Runs a command on a scenario. Throws its errors if a file is `needed`, and the command has not written it.
 * @param {string[]} args
 * @param {string} needed
 * @param {Request} request
 * @param {import("./commands.js").Watcher} watcher
 */
async function command([name, ...options], needed, {path, sources}, watcher) {
    const files = new Map([...project.snapshot(), ...sources]);
    const outcome = await orrery([name, asArgument(path), ...options], files, watcher);
    if (needed !== "" && !outcome.files.has(needed)) {
        throw new Error(outcome.errors + outcome.output || `Orrery has ended with status ${outcome.status}.`);
    }
    return outcome;
}

/**
 * Makes a single run with its recording and its page, or else the table of all cells or points.
 * @param {Request} request
 * @param {import("./commands.js").Watcher} watcher
 * @returns {Promise<Run>}
 */
export async function run(request, watcher) {
    const {path, sources, cell, point} = request;
    const choice = [...cell === undefined ? [] : [`--cell=${cell}`], ...point ? [`--point=${point}`] : []];
    // The options depend on what the scenario holds. If the check fails, the run repeats its errors.
    const {output} = await command(["check", "--json"], "", request, watcher);
    const {cells = 0, sweeps = false, vms = 0} = JSON.parse(output || "{}");
    const hasCells = cell === undefined && cells > 0;
    const hasPoints = !point && sweeps;

    const args = ["run", ...choice, "--json=report.json"];
    if (!hasCells && !hasPoints) {
        args.push("--html=report.html", "--record=run.orr");
        args.push(...vms >= 1 && vms <= PAGE_MAP_VMS_MAX ? ["--record-pages=all"] : []);
    }
    const outcome = await command(args, "report.json", request, watcher);
    const recording = outcome.files.get("run.orr");
    return {
        path, sources, cell, point,
        title: [path, ...choice].join(" "),
        text: outcome.output + outcome.errors,
        html: textOf(outcome, "report.html"),
        recording: recording === undefined ? null : new Blob([recording]),
        report: JSON.parse(textOf(outcome, "report.json")),
    };
}

/**
 * @param {Request} request
 * @param {import("./commands.js").Watcher} watcher
 */
export async function validate(request, watcher) {
    const words = ["validate", "--html=report.html", "--json=report.json"];
    const outcome = await command(words, "report.html", request, watcher);
    const report = JSON.parse(textOf(outcome, "report.json"));
    return {text: outcome.output + outcome.errors, html: textOf(outcome, "report.html"), report};
}
