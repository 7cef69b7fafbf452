// web/simulator/tasks.js - does one long task at a time, and shows its progress in the status line.
import {byId, button} from "./dom.js";
import {showText} from "./panes.js";
import * as project from "./project.js";

/** @type {AbortController | null} */
let running = null;
let said = {text: "", className: "", sources: new Map()};

/** Shows the last message. A verdict or an error loses its colour while its files differ from what it judged. */
export function renewStatus() {
    const {text, className, sources} = said;
    Object.assign(byId("status"), className === "" || project.isCurrent(sources)
        ? {textContent: text, className} : {textContent: `Before your edit: ${text}`, className: "dim"});
}

/**
 * @param {string} text
 * @param {string} [className]
 * @param {Map<string, string>} [sources] The files that the message is about.
 */
export function say(text, className = "", sources = project.snapshot()) {
    said = {text, className, sources};
    renewStatus();
}

/**
 * @typedef {{verdict?: string, headline?: string, caveats?: {text: string, accepted: boolean}[]}} Judged
 *     What the JSON of a run, a cell, a sweep or a validation says about its verdict.
 */

/** @param {Judged} judged */
export function openCaveats({caveats = []}) {
    return caveats.filter(({accepted}) => !accepted);
}

/**
 * Returns the class for the colour of a verdict. A pass with a caveat does not look clean.
 * @param {Judged} judged
 */
export function verdictClass(judged) {
    if (judged.verdict === "pass" || judged.verdict === "held") {
        return openCaveats(judged).length > 0 ? "unknown" : "pass";
    }
    return ["unknown", "warning", "skipped"].includes(judged.verdict || "unknown") ? "unknown" : "fail";
}

/**
 * Shows the first sentence of a report in the colour of its verdict.
 * @param {Judged} report
 * @param {Map<string, string>} sources
 */
export function sayVerdict(report, sources) {
    const hasCaveat = report.verdict === "pass" && openCaveats(report).length > 0;
    say(`${report.headline || ""}${hasCaveat ? " (with caveats)" : ""}`, verdictClass(report), sources);
}

/** @param {AbortController | null} task */
function setRunning(task) {
    running = task;
    byId("cancel").hidden = task === null;
    byId("progress").textContent = "";
    document.querySelectorAll("[data-task]").forEach((each) => each.toggleAttribute("disabled", task !== null));
}

export function isBusy() {
    return running !== null;
}

export function cancel() {
    if (running !== null) {
        running.abort();
    }
}

/**
 * Returns a button that is disabled during tasks.
 * @param {Parameters<typeof button>} options
 */
export function taskButton(...options) {
    const element = button(...options);
    element.dataset.task = "";
    element.disabled = isBusy();
    return element;
}

/**
 * Does a task unless another is running. If the task throws an error, the page shows its message.
 * @param {string} title
 * @param {(watcher: import("./commands.js").Watcher) => Promise<void>} work
 */
export async function perform(title, work) {
    if (running !== null) {
        say(`${title} is not possible while Orrery is working. Wait or cancel, and try again.`, "unknown");
        return;
    }
    const task = new AbortController();
    const began = performance.now();
    let reached = "";
    const clock = setInterval(() => {
        byId("progress").textContent = `for ${Math.round((performance.now() - began) / 1000)} s ${reached}`;
    }, 500);
    setRunning(task);
    say(`${title}…`);

    try {
        await work({signal: task.signal, onProgress: (text) => (reached = text && `· ${text}`)});
    } catch (error) {
        const message = error instanceof Error ? error.message : String(error);
        say(message.split("\n")[0], task.signal.aborted ? "" : "bad");
        if (!task.signal.aborted) {
            showText(`${title} has failed`, message);
        }
    } finally {
        clearInterval(clock);
        setRunning(null);
    }
}
