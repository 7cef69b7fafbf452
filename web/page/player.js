// web/page/player.js - plays recordings on a canvas, with the program of web/wasm/player.c.
//
//     const program = await loadProgram(code, fonts);
//     const player = await openPlayer(canvas, program, {recordings: [bytes], onStop});
//     player.close();
//
// The page sets the size of the canvas with CSS. The player takes keys while the canvas has the
// focus, except for Tab. The message of each error that this module throws is meant for the user.

/**
 * @typedef {object} Exports The functions of player.c. Texts are addresses in `memory`.
 * @property {WebAssembly.Memory} memory
 * @property {() => void} _initialize
 * @property {() => number} bytesMax
 * @property {(bytes: number) => number} allocate
 * @property {(address: number) => void} free
 * @property {(bytes: number, length: number, failure: number) => number} open
 * @property {(bytes: number, length: number) => number} openEarlier
 * @property {(...options: number[]) => number} begin
 * @property {() => void} takeOrders
 * @property {(fromNs: number) => void} play
 * @property {() => number} instant
 * @property {(name: number, shift: boolean, control: boolean) => number} key
 * @property {(what: number, x: number, y: number) => void} mouse
 * @property {(notches: number) => void} wheel
 * @property {(words: number) => void} say
 * @property {(nowMs: number) => number} step
 * @property {() => number} isPlaying
 * @property {(width: number, height: number, scalePermille: number) => number} paint
 * @property {() => number} name
 * @property {() => number} sentence
 * @property {() => number} digest
 * @property {() => number} displayList
 */

/**
 * @typedef {object} Options
 * @property {Blob[]} recordings One recording, or two to show side by side.
 * @property {Blob} [earlier] The run from before the last order, for a single recording.
 * @property {string} [failure] The message of the failure to tell, instead of the first one.
 * @property {(error: Error) => void} onStop Is called if the player cannot go on.
 * @property {(line: string) => void} [onOrder] Takes a line of records/order_lines.h. Without this
 *     function, the player refuses orders.
 */

/** @typedef {{at?: string, view?: string, vm?: string, zoom?: string, theme?: string}} Start */

/** The values of enum viewer_mouse. */
const Mouse = {MOVE: 0, PRESS: 1, RELEASE: 2, MENU: 3, LEAVE: 4};
/** The fonts in the order of enum display_face. The browser draws what DejaVu lacks. */
const FACES = [
    {family: "Orrery Plain", weight: "normal", fallback: "sans-serif"},
    {family: "Orrery Bold", weight: "bold", fallback: "sans-serif"},
    {family: "Orrery Mono", weight: "normal", fallback: "monospace"},
];
const SIDE_PIXELS_MAX = 8192;
/** A touchpad scrolls by a few pixels at a time. So many of them count as one notch of a wheel. */
const NOTCH_PIXELS = 50;
const WASI_BAD_FILE = 8;
/** The status with which sim_out_of_memory exits. */
const EXIT_NO_MEMORY = 2;

/**
 * Compiles the program and registers its fonts. Any number of players can share the result.
 * @param {ArrayBuffer} code
 * @param {ArrayBuffer[]} fonts The plain, the bold and the monospaced face.
 * @returns {Promise<WebAssembly.Module>}
 */
export async function loadProgram(code, fonts) {
    for (const [index, {family, weight}] of FACES.entries()) {
        document.fonts.add(await new FontFace(family, fonts[index], {weight}).load());
    }
    return WebAssembly.compile(code);
}

/**
 * Shows recordings at their most important instant.
 * @param {HTMLCanvasElement} canvas
 * @param {WebAssembly.Module} program
 * @param {Options} options
 * @returns {Promise<Player>}
 */
export async function openPlayer(canvas, program, options) {
    const instance = new Instance();
    await instance.start(program, {
        savePicture: (/** @type {number} */ name) => savePicture(canvas, instance.text(name)),
        toggleFullScreen: () => toggleFullScreen(canvas),
        // The page gets the order after the program has returned, so that it can call the program.
        sendOrder: (/** @type {number} */ line) => Promise.resolve(instance.text(line)).then(options.onOrder),
    });
    await instance.open(options.recordings, options.failure || "");
    if (options.earlier !== undefined) {
        await instance.openEarlier(options.earlier, options.recordings[0]);
    }
    if (options.onOrder !== undefined) {
        instance.exports.takeOrders();
    }
    return new Player(canvas, instance, options.onStop);
}

/**
 * @param {HTMLCanvasElement} canvas
 * @param {CanvasRenderingContext2DSettings} settings
 */
function contextOf(canvas, settings) {
    const context = canvas.getContext("2d", settings);
    if (context === null) {
        throw new Error("This browser cannot paint on a canvas.");
    }
    return context;
}

/**
 * @param {HTMLCanvasElement} canvas
 * @param {string} name
 */
function savePicture(canvas, name) {
    canvas.toBlob((picture) => {
        if (picture !== null) {
            const link = document.createElement("a");
            link.href = URL.createObjectURL(picture);
            link.download = name;
            link.click();
            URL.revokeObjectURL(link.href);
        }
    });
}

/** @param {HTMLCanvasElement} canvas */
function toggleFullScreen(canvas) {
    if (document.fullscreenElement) {
        document.exitFullscreen();
    } else if (document.fullscreenEnabled) {
        canvas.requestFullscreen();
    }
}

/** One instance of the program, with its memory. */
class Instance {
    constructor() {
        this.exports = /** @type {Exports} */ ({});
        this.pen = contextOf(document.createElement("canvas"), {willReadFrequently: true});
        /** What the program has written to standard error. */
        this.complaints = "";
    }

    /**
     * @param {WebAssembly.Module} program
     * @param {WebAssembly.ModuleImports} page
     */
    async start(program, page) {
        // The C library may ask for files, and there are none.
        /** @type {WebAssembly.ModuleImports} */
        const system = {};
        for (const {name} of WebAssembly.Module.imports(program)) {
            system[name] = () => WASI_BAD_FILE;
        }
        system.fd_write = this.write.bind(this);
        system.proc_exit = this.exit.bind(this);

        const {exports} = await WebAssembly.instantiate(program, {
            page: {...page, drawGlyph: this.drawGlyph.bind(this)},
            wasi_snapshot_preview1: system,
        });
        this.exports = /** @type {Exports} */ (exports);
        this.exports._initialize();
    }

    /**
     * @param {Blob[]} recordings
     * @param {string} failure
     */
    async open(recordings, failure) {
        const bytesMax = this.exports.bytesMax();
        if (recordings.length < 1 || recordings.length > 2) {
            throw new Error("The player shows one recording, or two side by side.");
        }
        if (recordings.reduce((sum, recording) => sum + recording.size, 0) > bytesMax) {
            throw new Error(`The player takes at most ${bytesMax >> 20} MiB of recordings. ` +
                            "Open larger ones with orrery viz.");
        }
        for (const recording of recordings) {
            const bytes = new Uint8Array(await recording.arrayBuffer());
            const address = this.copy(bytes);
            const why = this.withTexts([failure], (text) => this.exports.open(address, bytes.length, text));
            if (why !== 0) {
                throw new Error(`This file cannot be played: ${this.text(why)}.`);
            }
        }
    }

    /**
     * Opens the earlier run, unless both runs together are too large.
     * @param {Blob} earlier
     * @param {Blob} shown
     */
    async openEarlier(earlier, shown) {
        if (earlier.size + shown.size <= this.exports.bytesMax()) {
            const bytes = new Uint8Array(await earlier.arrayBuffer());
            this.exports.openEarlier(this.copy(bytes), bytes.length);
        }
    }

    /**
     * The result is valid only until the memory grows.
     * @param {number} address
     * @param {number} [length]
     */
    bytes(address, length) {
        return new Uint8Array(this.exports.memory.buffer, address, length);
    }

    /** @param {number} address */
    text(address) {
        return new TextDecoder().decode(this.bytes(address, this.bytes(address).indexOf(0)));
    }

    /**
     * Copies bytes into the program's memory, with a zero behind them, and returns their address.
     * @param {Uint8Array | Uint8ClampedArray} bytes
     */
    copy(bytes) {
        const address = this.exports.allocate(bytes.length + 1);
        this.bytes(address).set(bytes);
        this.bytes(address)[bytes.length] = 0;
        return address;
    }

    /**
     * Calls a function with the addresses of texts. A text that is undefined becomes NULL.
     * @template Result
     * @param {(string | undefined)[]} texts
     * @param {(...addresses: number[]) => Result} call
     */
    withTexts(texts, call) {
        const addresses = texts.map((text) => text === undefined ? 0 : this.copy(new TextEncoder().encode(text)));
        const result = call(...addresses);
        addresses.forEach((address) => this.exports.free(address));
        return result;
    }

    /**
     * Is page_draw_glyph of player.c.
     * @param {number} character
     * @param {number} face
     * @param {number} size
     * @param {number} stretch
     * @param {number} shape
     */
    drawGlyph(character, face, size, stretch, shape) {
        const {pen} = this;
        const {family, weight, fallback} = FACES[face];
        const font = `${weight} ${size}px "${family}", ${fallback}`;
        const letter = String.fromCodePoint(character);
        pen.font = font;
        const box = pen.measureText(letter);
        const left = stretch * Math.ceil(box.actualBoundingBoxLeft + 1);
        const top = Math.ceil(box.actualBoundingBoxAscent + 1);
        const width = Math.max(1, left + stretch * Math.ceil(box.actualBoundingBoxRight + 1));
        const height = Math.max(1, top + Math.ceil(box.actualBoundingBoxDescent + 1));

        // A new size clears the canvas, and resets its font and its transform.
        pen.canvas.width = width;
        pen.canvas.height = height;
        pen.font = font;
        pen.fillStyle = "white";
        pen.setTransform(stretch, 0, 0, 1, left, top);
        pen.fillText(letter, 0, 0);

        new Int32Array(this.exports.memory.buffer, shape, 4).set([width, height, -left, top]);
        return this.copy(pen.getImageData(0, 0, width, height).data.filter((_, index) => index % 4 === 3));
    }

    /**
     * Is fd_write of WASI. The program writes only when it fails.
     * @param {number} _file
     * @param {number} parts The address of pairs of an address and a length.
     * @param {number} count
     * @param {number} written The address for the number of bytes.
     */
    write(_file, parts, count, written) {
        const words = new Uint32Array(this.exports.memory.buffer, parts, 2 * count);
        let total = 0;
        for (let i = 0; i < words.length; i += 2) {
            this.complaints += new TextDecoder().decode(this.bytes(words[i], words[i + 1]));
            total += words[i + 1];
        }
        new Uint32Array(this.exports.memory.buffer, written, 1)[0] = total;
        return 0;
    }

    /**
     * Is proc_exit of WASI.
     * @param {number} status
     */
    exit(status) {
        if (status === EXIT_NO_MEMORY) {
            throw new Error("The browser has too little memory for this recording. Open it with orrery viz.");
        }
        throw new Error(`The player has met a defect of Orrery. ${this.complaints}`);
    }
}

/** Passes the inputs of a canvas to the program, and paints when something has changed. */
export class Player {
    /**
     * @param {HTMLCanvasElement} canvas
     * @param {Instance} instance
     * @param {(error: Error) => void} onStop
     */
    constructor(canvas, instance, onStop) {
        /** The name of the scenario. */
        this.name = instance.text(instance.exports.name());
        /** @private */ this.canvas = canvas;
        /** @private */ this.instance = instance;
        /** @private */ this.onStop = onStop;
        /** @private */ this.screen = contextOf(canvas, {alpha: false});
        /** @private */ this.listeners = new AbortController();
        /** @private */ this.sizeObserver = new ResizeObserver(() => this.guard(() => this.showFrame()));
        /** @private The request for the next frame, or 0. */ this.frame = 0;
        /** @private The pixels in a point at the last painting. */ this.scale = 0;
        /** @private The pixels of scrolling that have not made a notch yet. */ this.scrolled = 0;
        /** @private */ this.isPressed = false;

        canvas.tabIndex = 0;
        this.listen("keydown", this.takeKey);
        this.listen("pointerdown", this.takePointer);
        this.listen("pointermove", this.takePointer);
        this.listen("pointerup", this.takePointer);
        this.listen("pointercancel", this.takePointer);
        this.listen("pointerleave", (event) => this.takeMouse(Mouse.LEAVE, event));
        this.listen("contextmenu", this.takeMenu);
        this.listen("wheel", this.takeWheel);
        this.sizeObserver.observe(canvas);
        this.watchDensity();
        this.begin({});
    }

    /**
     * Starts again with these options of orrery viz. The picture says if one of them is wrong.
     * @param {Start} start
     */
    begin({at, view, vm, zoom, theme}) {
        const {instance} = this;
        this.guard(() => {
            const why = instance.withTexts([at, view, vm, zoom, theme], instance.exports.begin);
            if (why !== 0) {
                instance.exports.say(why);
            }
            this.requestFrame();
        });
    }

    /**
     * Plays from an instant on, or from the first action if that comes later.
     * @param {number} fromNs
     */
    play(fromNs) {
        this.guard(() => {
            this.instance.exports.play(fromNs);
            this.requestFrame();
        });
    }

    /** Returns the instant that is shown, in nanoseconds. */
    instant() {
        return this.instance.exports.instant();
    }

    /**
     * Shows a message until the next key or click.
     * @param {string} words
     */
    say(words) {
        this.guard(() => {
            this.instance.withTexts([words], this.instance.exports.say);
            this.requestFrame();
        });
    }

    /** Returns the digest of the picture, which orrery viz --png writes into its file too. */
    digest() {
        return this.instance.text(this.instance.exports.digest());
    }

    /** Returns the shapes, texts and clickable zones of the picture, one on a line. */
    displayList() {
        const address = this.instance.exports.displayList();
        const list = this.instance.text(address);
        this.instance.exports.free(address);
        return list;
    }

    /** Leaves the canvas to the page, or to another player. */
    close() {
        this.listeners.abort();
        this.sizeObserver.disconnect();
        cancelAnimationFrame(this.frame);
    }

    /**
     * Does some work with the program, unless the player is closed. A failure closes the player.
     * @private
     * @param {() => void} work
     */
    guard(work) {
        try {
            if (!this.listeners.signal.aborted) {
                work();
            }
        } catch (error) {
            this.close();
            this.onStop(error instanceof Error ? error : new Error(String(error)));
        }
    }

    /**
     * @private
     * @template {keyof HTMLElementEventMap} Type
     * @param {Type} type
     * @param {(this: Player, event: HTMLElementEventMap[Type]) => void} take
     */
    listen(type, take) {
        this.canvas.addEventListener(type, (event) => this.guard(() => {
            take.call(this, event);
            this.requestFrame();
        }), {signal: this.listeners.signal, passive: false});
    }

    /**
     * Paints again when the page moves to a screen of another density.
     * @private
     */
    watchDensity() {
        matchMedia(`(resolution: ${devicePixelRatio}dppx)`).addEventListener("change", () => {
            this.watchDensity();
            this.requestFrame();
        }, {signal: this.listeners.signal, once: true});
    }

    /**
     * @private
     * @param {KeyboardEvent} event
     */
    takeKey(event) {
        // Ctrl with Alt is AltGr, which writes characters. Alt with a named key is the browser's.
        const control = (event.ctrlKey || event.metaKey) && !event.altKey;
        if (event.altKey && event.key.length > 1) {
            return;
        }
        const name = control && event.key.length === 1 ? event.key.toLowerCase() : event.key;
        if (this.instance.withTexts([name], (text) => this.instance.exports.key(text, event.shiftKey, control))) {
            event.preventDefault();
        }
    }

    /**
     * @private
     * @param {number} what
     * @param {MouseEvent} event
     */
    takeMouse(what, event) {
        const {canvas} = this;
        const box = canvas.getBoundingClientRect();
        this.instance.exports.mouse(what, Math.floor((event.clientX - box.left) * canvas.width / box.width),
                                    Math.floor((event.clientY - box.top) * canvas.height / box.height));
    }

    /**
     * Follows the state of the left button, because a browser reports the change of a second
     * button as a move.
     * @private
     * @param {PointerEvent} event
     */
    takePointer(event) {
        const isDown = (event.buttons & 1) !== 0;
        if (!event.isPrimary) {
            return;
        }
        if (isDown && event.type === "pointerdown") {
            this.isPressed = true;
            this.canvas.setPointerCapture(event.pointerId);
            this.takeMouse(Mouse.PRESS, event);
        } else if (!isDown && this.isPressed) {
            this.isPressed = false;
            this.takeMouse(Mouse.RELEASE, event);
        } else {
            this.takeMouse(Mouse.MOVE, event);
        }
    }

    /**
     * @private
     * @param {MouseEvent} event
     */
    takeMenu(event) {
        event.preventDefault();
        this.takeMouse(Mouse.MENU, event);
    }

    /**
     * @private
     * @param {WheelEvent} event
     */
    takeWheel(event) {
        if (event.ctrlKey) {
            return; // The browser zooms.
        }
        event.preventDefault();
        const isPixels = event.deltaMode === WheelEvent.DOM_DELTA_PIXEL;
        this.scrolled += isPixels ? event.deltaY : event.deltaY * NOTCH_PIXELS;
        if (Math.abs(this.scrolled) >= NOTCH_PIXELS) {
            this.takeMouse(Mouse.MOVE, event);
            this.instance.exports.wheel(-Math.sign(this.scrolled));
            this.scrolled = 0;
        }
    }

    /** @private */
    requestFrame() {
        if (this.frame === 0) {
            this.frame = requestAnimationFrame(() => {
                this.frame = 0;
                this.guard(() => this.showFrame());
            });
        }
    }

    /** @private */
    showFrame() {
        const {canvas, instance} = this;
        const box = canvas.getBoundingClientRect();
        const scale = Math.min(devicePixelRatio, SIDE_PIXELS_MAX / Math.max(box.width, box.height));
        const width = Math.round(box.width * scale);
        const height = Math.round(box.height * scale);
        const isResized = width !== canvas.width || height !== canvas.height || scale !== this.scale;

        if ((instance.exports.step(performance.now()) || isResized) && width > 0 && height > 0) {
            if (isResized) {
                canvas.width = width;
                canvas.height = height;
                this.scale = scale;
            }
            const address = instance.exports.paint(width, height, Math.round(scale * 1000));
            const pixels = new Uint8ClampedArray(instance.exports.memory.buffer, address, 4 * width * height);
            this.screen.putImageData(new ImageData(pixels, width), 0, 0);
            canvas.setAttribute("aria-label", instance.text(instance.exports.sentence()));
        }
        if (instance.exports.isPlaying()) {
            this.requestFrame();
        }
    }
}
