// web/simulator/commands.js - runs commands of `orrery`. Each has a worker to itself, whose end frees its memory.
import {unpack} from "./contents.js";

/** @typedef {Map<string, Uint8Array<ArrayBuffer>>} Files */
/**
 * @typedef {{kind: "output", stream: 1 | 2, text: string} | {kind: "progress" | "error", text: string} |
 *     {kind: "end", status: number, files: Files, removed: string[]}} Message What worker.js sends.
 */

/**
 * @typedef {object} Outcome
 * @property {number} status
 * @property {string} output Standard output.
 * @property {string} errors Standard error.
 * @property {Files} files The files that the command has written.
 * @property {string[]} removed The paths of the files that the command has removed.
 */

/**
 * @typedef {object} Watcher
 * @property {AbortSignal} signal
 * @property {(text: string) => void} [onProgress]
 * @property {(line: string) => void} [onLine] Takes each whole line of standard output, which the outcome then lacks.
 */

/** The exit status for wrong input, and for what the engine refuses. */
export const WRONG_INPUT = 2;

/** @type {Promise<[WebAssembly.Module, string]> | undefined} */
let engine;

function loadEngine() {
    engine = engine || Promise.all([
        unpack("engine").then(WebAssembly.compile),
        unpack("worker").then((code) => URL.createObjectURL(new Blob([code], {type: "text/javascript"}))),
    ]);
    return engine;
}

/**
 * Runs a command in a folder with these files. Rejects if the command crashes or is cancelled.
 * @param {string[]} args
 * @param {Map<string, string | Uint8Array>} contents
 * @param {Watcher} watcher
 * @returns {Promise<Outcome>}
 */
export async function orrery(args, contents, {signal, onProgress = () => {}, onLine}) {
    const [program, address] = await loadEngine();
    const encoder = new TextEncoder();
    const files = new Map(Array.from(contents, ([path, content]) =>
        [path, typeof content === "string" ? encoder.encode(content) : content]));
    const worker = new Worker(address);
    const streams = {1: "", 2: ""};

    /** @type {Promise<Outcome>} */
    const outcome = new Promise((resolve, reject) => {
        const cancel = () => reject(new Error("Cancelled."));
        signal.addEventListener("abort", cancel);
        if (signal.aborted) {
            cancel();
        }
        worker.onerror = (event) => reject(new Error(`The browser has stopped the simulation. ${event.message || ""}`));
        worker.onmessageerror = () => reject(new Error("The browser has too little memory for the result."));
        // As on a terminal, an unfinished line of standard error shows progress, until other progress erases it.
        worker.onmessage = (/** @type {MessageEvent<Message>} */ {data}) => {
            if (data.kind === "output" && data.stream === 1 && onLine !== undefined) {
                streams[1] += data.text;
                if (data.text.includes("\n") && !signal.aborted) {
                    const lines = streams[1].split("\n");
                    streams[1] = lines.pop() ?? "";
                    lines.forEach((line) => onLine(line));
                }
            } else if (data.kind === "output") {
                streams[data.stream] += data.text;
                onProgress(streams[2].slice(streams[2].lastIndexOf("\n") + 1));
            } else if (data.kind === "end") {
                resolve({...data, output: streams[1], errors: streams[2]});
            } else if (data.kind === "error") {
                reject(new Error(`${data.text}\n${streams[2]}`.trim()));
            } else {
                streams[2] = streams[2].slice(0, streams[2].lastIndexOf("\n") + 1);
                onProgress(data.text);
            }
        };
        worker.postMessage({program, args, files});
    });
    return outcome.finally(() => worker.terminate());
}

/**
 * Returns a file that a command has written, or "".
 * @param {Outcome} outcome
 * @param {string} path
 */
export function textOf(outcome, path) {
    return new TextDecoder().decode(outcome.files.get(path));
}
