// web/simulator/playback.js - shows a single run in the panes, and answers the orders that the player takes for it.
import {button} from "./dom.js";
import {openFile} from "./editor.js";
import {scenarioOf, withOrder} from "./orders.js";
import {fillPane, fillReport, fillText, originBar} from "./panes.js";
import {nameOf, withoutExtension} from "./paths.js";
import * as project from "./project.js";
import {run} from "./runs.js";
import {download, saveFiles} from "./saving.js";
import {clearStage, focusStage, showRecordings, stage} from "./stage.js";
import {isBusy, perform, sayVerdict} from "./tasks.js";

/**
 * @typedef {object} Future A run, and the orders that have led to it.
 * @property {import("./runs.js").Run} run
 * @property {import("./orders.js").Branch | null} branch
 * @property {Future | null} earlier The run without the last order.
 */

/** @param {string} words */
function sayInPlayer(words) {
    if (stage.player !== null) {
        stage.player.say(words);
    }
}

/**
 * Returns whether orders may write the scenario's file. Says why not otherwise.
 * @param {Future} future
 */
function takesOrders(future) {
    if (isBusy()) {
        sayInPlayer("One moment: Orrery is still running");
    } else if (!project.isCurrent(future.run.sources)) {
        sayInPlayer("The scenario was edited since this run. Press Run first");
    } else {
        return true;
    }
    return false;
}

/**
 * Runs the scenario again with one more order. The order is kept only if that run comes to an end.
 * @param {Future} future
 * @param {string} line
 */
function giveOrder(future, line) {
    const branch = withOrder(future.run, future.branch, line);
    const text = scenarioOf(branch);
    const before = project.read(branch.path);
    const request = {...future.run, path: branch.path, sources: new Map([...future.run.sources, [branch.path, text]])};
    sayInPlayer("Running again with your order");
    perform("Running again with your order", async (watcher) => {
        const next = await run(request, watcher).finally(() => sayInPlayer(""));
        if (project.read(branch.path) === before) {
            project.write(branch.path, text);
            openFile(branch.path);
        }
        await showFuture({run: next, branch, earlier: future}, branch.orders[branch.orders.length - 1].atNs);
    });
}

/** @param {Future} future */
function undo({run: {path}, earlier}) {
    if (earlier === null) {
        sayInPlayer("There is no order to take back");
        return;
    }
    openFile(earlier.run.path);
    project.write(path, earlier.run.sources.get(path) || null);
    showFuture(earlier, stage.player === null ? 0 : stage.player.instant());
}

/**
 * @param {Future} future
 * @param {string} line A line of records/order_lines.h.
 */
function answer(future, line) {
    if (line === "save") {
        saveFiles(project.withBases(future.run.path, future.run.sources));
    } else if (line === "next" || line === "previous") {
        sayInPlayer(future.run.cell === undefined ? "This run has no other cell" : "Choose a cell in the tab Table");
    } else if (takesOrders(future)) {
        (line === "undo" ? undo : giveOrder)(future, line);
    }
}

/**
 * @param {Future} future
 * @param {number | null} fromNs With null, the player waits at the most important instant.
 */
async function play(future, fromNs) {
    const {run: {recording, path}, earlier} = future;
    if (recording === null) {
        clearStage("This run has no recording.");
        return;
    }
    const buttons = [button("Save recording", () => download(`${withoutExtension(nameOf(path))}.orr`, recording))];
    if (earlier !== null) {
        buttons.unshift(button("Undo order", () => answer(future, "undo")));
    }

    const player = await showRecordings([recording], originBar(future.run, ...buttons), {
        onOrder: (line) => answer(future, line),
        earlier: earlier !== null && earlier.run.recording !== null ? earlier.run.recording : undefined,
    });
    if (player !== null && fromNs !== null) {
        player.play(fromNs);
    }
    focusStage();
}

/**
 * Puts a run's text, page and recording into their panes.
 * @param {Future} future
 * @param {number | null} fromNs
 */
export async function showFuture(future, fromNs) {
    const {path, sources, text, html, report} = future.run;
    const what = report.window ? "change request" : "report";
    const fileName = `${withoutExtension(nameOf(path))}-${what.replace(" ", "-")}.html`;
    sayVerdict(report, sources);
    fillText(future.run, text);
    if (html === "") {
        fillPane("report");
    } else {
        fillReport("report", future.run, {html, label: `Save ${what}`, fileName});
    }
    await play(future, fromNs);
}
