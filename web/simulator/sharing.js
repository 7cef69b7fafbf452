// web/simulator/sharing.js - spreads the jobs of one command over several workers, as web/engine/jobs.c describes.
import {orrery} from "./commands.js";

const FOLDER = ".jobs/";
/** The status of a worker that has done its share of a round, and lacks the results of the others. */
const AWAITS_OTHERS = 75;
/** Each worker has a whole engine in its memory. */
const WORKERS_MAX = 4;

/** @typedef {Map<string, Uint8Array>} Results The files with the results of jobs, by their paths. */

/**
 * @typedef {object} Listener
 * @property {AbortSignal} signal
 * @property {(value: any, round: number) => void} onValue Takes each line of standard output as JSON, and the number of
 *     rounds before it. Each worker prints the lines, and does so again after each round.
 * @property {(done: number, count: number, stage: string) => void} onJob
 */

/**
 * Returns the results of the first rounds.
 * @param {Results} results
 * @param {number} rounds
 */
export function firstRounds(results, rounds) {
    return new Map([...results].filter(([path]) => parseInt(path.slice(FOLDER.length)) <= rounds));
}

/**
 * Runs a command that prints lines of JSON.
 * @param {string[]} args
 * @param {Map<string, string>} files
 * @param {Results} results Those that are known already. It gains the others.
 * @param {Listener} listener
 */
export async function shared(args, files, results, {signal, onValue, onJob}) {
    const workers = Math.min(navigator.hardwareConcurrency || 1, WORKERS_MAX);
    /** @type {Map<number, number>} */
    const doneOf = new Map();
    // A crash of one worker ends the others.
    const all = new AbortController();
    signal.addEventListener("abort", () => all.abort());

    const runShare = async (/** @type {number} */ share) => {
        let [round, count, stage] = [0, 0, ""];
        const onLine = (/** @type {string} */ line) => {
            const value = JSON.parse(line);
            if (value.round !== undefined) {
                ({round, count} = value);
                if (!doneOf.has(round)) {
                    doneOf.set(round, 0);
                    onJob(0, count, stage);
                }
            } else if (value.job !== undefined) {
                doneOf.set(round, (doneOf.get(round) ?? 0) + 1);
                onJob(doneOf.get(round) ?? 0, count, stage);
            } else if (value.progress !== undefined) {
                stage = value.progress;
            } else {
                onValue(value, round);
            }
        };
        /** @type {Map<string, string | Uint8Array>} */
        const given = new Map(files);
        results.forEach((bytes, path) => given.set(path, bytes));
        given.set(`${FOLDER}share`, `${share} ${workers}`);
        const outcome = await orrery(args, given, {signal: all.signal, onLine});
        [...outcome.files].filter(([path]) => path.startsWith(FOLDER)).forEach((entry) => results.set(...entry));
        return outcome;
    };

    try {
        for (let known = -1; results.size > known && !signal.aborted;) {
            known = results.size;
            const outcomes = await Promise.all(Array.from({length: workers}, (_, share) => runShare(share)));
            const last = outcomes.find(({status}) => status !== AWAITS_OTHERS);
            if (last !== undefined) {
                return last;
            }
        }
        throw new Error(signal.aborted ? "Cancelled." : "The workers disagree about their jobs.");
    } finally {
        all.abort();
    }
}
