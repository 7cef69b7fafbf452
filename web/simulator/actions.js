// web/simulator/actions.js - what the buttons Run and Validate do.
import {make} from "./dom.js";
import {fillPane, fillReport, fillText, originBar, showPane} from "./panes.js";
import {nameOf, withoutExtension} from "./paths.js";
import {showFuture} from "./playback.js";
import {requestFor, run, validate} from "./runs.js";
import {focusStage} from "./stage.js";
import {tableOf} from "./table.js";
import {perform, say, sayVerdict} from "./tasks.js";

/** @param {import("./runs.js").Run} result */
function showTable(result) {
    const table = tableOf(result.report, (choice) => runRequest({...result, ...choice}));
    fillText(result, result.text);
    fillPane("table", originBar(result), make("div", {className: "scrolls"}, table, make("pre", {}, result.text)));
    showPane("table");
    if (result.report.cells === undefined) {
        sayVerdict(result.report, result.sources);
    } else {
        say(`${result.title} has ${result.report.cells.length} cells. Choose one to play.`);
    }
}

/** @param {import("./runs.js").Request} request */
function runRequest(request) {
    return perform(`Running ${request.path}`, async (watcher) => {
        const result = await run(request, watcher);
        if (result.recording === null) {
            showTable(result);
            return;
        }
        if (request.cell === undefined && request.point === undefined) {
            fillPane("table");
        }
        const isChangeRequest = Boolean(result.report.window);
        await showFuture({run: result, branch: null, earlier: null}, isChangeRequest ? null : 0);
        showPane(isChangeRequest ? "report" : "player");
        focusStage();
    });
}

/** @param {string} path */
export function runFile(path) {
    return runRequest(requestFor(path));
}

/** @param {string} path */
export function validateFile(path) {
    const request = requestFor(path);
    return perform(`Validating ${path}`, async (watcher) => {
        const {text, html, report} = await validate(request, watcher);
        const origin = {title: `Validation of ${path}`, sources: request.sources};
        const fileName = `${withoutExtension(nameOf(path))}-validation.html`;
        fillText(origin, text);
        fillReport("validation", origin, {html, label: "Save report", fileName});
        showPane("validation");
        sayVerdict({...report, verdict: report.result}, request.sources);
    });
}
