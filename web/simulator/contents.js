// web/simulator/contents.js - what assemble.py has packed into the page.
import {embedded, gunzip} from "../page/embedded.js";

/** @typedef {{path: string, title: string, about: string}} Example For a lesson, `about` is its question. */

/**
 * @typedef {object} Contents
 * @property {{title: string, examples: Example[]}[]} groups The lessons, and the examples by subject.
 * @property {Record<string, string>} examples The text of each example, by its path.
 * @property {{path: string, text: string}} opening The run that plays first.
 * @property {import("./schema.js").Schema} schema
 * @property {string} exportScript
 */

/** @param {"contents" | "opening" | "engine" | "worker"} name */
export async function unpack(name) {
    try {
        return await gunzip(embedded(name)[0]);
    } catch (cause) {
        throw new Error("This page is damaged or incomplete. Copy it again.", {cause});
    }
}

/** @returns {Promise<Contents>} */
export async function loadContents() {
    return JSON.parse(new TextDecoder().decode(await unpack("contents")));
}
