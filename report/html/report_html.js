"use strict";
/* What the page adds for who points, drags or types. Without it the page says the same.
 *
 * A picture has a path of class "axis" where it has an axis of time: from data-from at its left end to data-until at its right, in
 * nanoseconds. Other paths of class "hint" have a title: what is said of the place. */
(function () {
  const LEAST_SPAN = 1000; /* ns: no axis zooms closer */

  function make(parent, name, className) {
    const element = document.createElement(name);
    element.className = className;
    parent.append(element);
    return element;
  }

  /* An element of the same sort as those of the picture that `like` is in. */
  function makeShape(like, name) {
    return document.createElementNS(like.namespaceURI, name);
  }

  /* An instant in seconds, with the decimals that steps of `step` need. */
  function seconds(ns, step) {
    const decimals = Math.min(9, Math.max(0, Math.ceil(9 - Math.log10(step) - 1e-9)));
    return (ns / 1e9).toFixed(decimals) + " s";
  }

  /* 1, 2 or 5 of a power of ten: the smallest that is at least `least`. */
  function roundStep(least) {
    const power = Math.pow(10, Math.floor(Math.log10(least)));
    return power * [1, 2, 5, 10].find((factor) => factor * power >= least);
  }

  /* ---- axes that zoom ---- */

  /* An axis shows `from` to `until`, at first all that it has. What lies above it is moved into layers that are stretched along it. */
  function Axis(path) {
    const box = path.getBBox();
    this.path = path;
    this.box = box;
    this.first = this.from = Number(path.dataset.from);
    this.last = this.until = Number(path.dataset.until);
    this.layers = null;
    this.ticks = null;
    this.hasTicks = false; /* instants are written below it */
  }

  Axis.prototype.at = function (clientX) {
    const shown = this.path.getBoundingClientRect();
    const share = Math.min(1, Math.max(0, (clientX - shown.left) / shown.width));
    return this.from + share * (this.until - this.from);
  };

  /* Whether an element of the picture stands along the axis, and not beside or above it. */
  Axis.prototype.holds = function (element) {
    if (element === this.path || !["path", "rect", "text"].includes(element.localName)) {
      return false;
    }
    const box = element.getBBox(), slack = 4;
    return box.x >= this.box.x - slack && box.y >= this.box.y - slack &&
      box.x + box.width <= this.box.x + this.box.width + 30;
  };

  /* The place that an element keeps its own size around; null for what is stretched. A plate belongs to the text that follows it. */
  function anchorOf(element) {
    const box = element.getBBox(), next = element.nextElementSibling;
    if (element.localName === "text") {
      return Number(element.getAttribute("x"));
    }
    if (element.localName === "rect" && element.classList.contains("panel") && next && next.localName === "text") {
      return Number(next.getAttribute("x"));
    }
    const isSign = !element.matches(".box, .line, .hint") && box.width <= 16;
    return isSign ? box.x + box.width / 2 : null;
  }

  Axis.prototype.makeLayers = function () {
    const picture = this.path.ownerSVGElement;
    this.layers = [];
    for (const parent of [picture, ...picture.querySelectorAll("svg")]) {
      const children = [...parent.children].filter((child) => this.holds(child));
      for (const isHint of [false, true]) {
        const members = children.filter((child) => child.classList.contains("hint") === isHint);
        if (members.length > 0) {
          this.layers.push(this.makeLayer(members));
        }
      }
    }
    this.ticks = makeShape(picture, "g");
    picture.insertBefore(this.ticks, this.path);
  };

  Axis.prototype.makeLayer = function (members) {
    const clip = makeShape(this.path, "svg"), layer = makeShape(this.path, "g");
    const height = this.path.ownerSVGElement.viewBox.baseVal.height;
    const place = { x: this.box.x, y: 0, width: this.box.width, height: height };
    for (const name in place) {
      clip.setAttribute(name, place[name]);
    }
    clip.setAttribute("viewBox", Object.values(place).join(" "));
    const anchors = members.map(anchorOf);
    members[0].before(clip);
    clip.append(layer);
    layer.append(...members);
    layer.setAttribute("class", "stretched");
    members.forEach((member) => {
      const isLabel = member.localName === "text" && / s$/.test(member.textContent) &&
        member.getBBox().y >= this.box.y + this.box.height - 6;
      this.hasTicks = this.hasTicks || isLabel;
      member.classList.toggle("tick", isLabel || member.matches(".grid"));
    });
    return { element: layer, members: members, anchors: anchors };
  };

  Axis.prototype.show = function (from, until) {
    const middle = (from + until) / 2, half = Math.max(until - from, LEAST_SPAN) / 2;
    this.from = Math.max(this.first, middle - half);
    this.until = Math.min(this.last, middle + half);
    if (this.layers === null) {
      this.makeLayers();
    }
    const scale = (this.last - this.first) / (this.until - this.from);
    const left = this.box.x + (this.from - this.first) / (this.last - this.first) * this.box.width;
    for (const layer of this.layers) {
      layer.element.setAttribute("transform", `translate(${this.box.x - left * scale} 0) scale(${scale} 1)`);
      layer.members.forEach((member, i) => {
        const x = layer.anchors[i];
        if (x !== null) {
          member.setAttribute("transform", `translate(${x} 0) scale(${1 / scale} 1) translate(${-x} 0)`);
        }
      });
    }
    this.path.ownerSVGElement.classList.toggle("is-zoomed", this.hasTicks && scale > 1);
    this.showTicks(this.hasTicks && scale > 1);
  };

  /* Round instants in place of those that were drawn for the whole axis. */
  Axis.prototype.showTicks = function (zoomed) {
    this.ticks.replaceChildren();
    const span = this.until - this.from, step = roundStep(span / (this.box.width / 90));
    const bottom = this.box.y + this.box.height;
    for (let at = Math.ceil(this.from / step) * step; zoomed && at <= this.until; at += step) {
      const x = this.box.x + (at - this.from) / span * this.box.width;
      const line = makeShape(this.path, "path"), label = makeShape(this.path, "text");
      line.setAttribute("class", "grid line");
      line.setAttribute("d", `M${x} ${this.box.y}V${bottom}`);
      label.setAttribute("class", "text-dim middle");
      label.setAttribute("font-size", 11);
      label.setAttribute("x", x);
      label.setAttribute("y", bottom + 11);
      label.textContent = seconds(at, step);
      this.ticks.append(line, label);
    }
  };

  /* ---- pictures ---- */

  const tip = make(document.body, "div", "tip");
  tip.hidden = true;

  function showTip(event, text) {
    tip.hidden = text === "";
    tip.textContent = text;
    const room = document.documentElement.clientWidth - tip.offsetWidth - 8;
    tip.style.left = Math.max(8, Math.min(event.clientX + 14, room)) + "px";
    const above = event.clientY - tip.offsetHeight - 14;
    tip.style.top = (above > 0 ? above : event.clientY + 18) + "px";
  }

  /* A line across the picture at the pointer; while it is dragged, the span that it will zoom to. */
  function placeCursor(cursor, frame, from, until) {
    const left = frame.getBoundingClientRect().left;
    cursor.hidden = false;
    cursor.style.left = Math.min(from, until) - left + "px";
    cursor.style.width = Math.max(1, Math.abs(until - from)) + "px";
  }

  function watch(picture) {
    const frame = picture.parentElement;
    const axes = [...picture.querySelectorAll(".axis")].map((path) => ({ path: path, axis: null }));
    const cursor = make(frame, "div", "cursor"), back = make(frame, "button", "zoomed");
    let pressed = null;
    cursor.hidden = back.hidden = true;
    back.textContent = "Zoom out";

    function axisAt(event) {
      const found = axes.find(({ path }) => {
        const box = path.getBoundingClientRect();
        return event.clientX >= box.left && event.clientX <= box.right && event.clientY >= box.top && event.clientY <= box.bottom;
      });
      if (found && found.axis === null) {
        found.axis = new Axis(found.path);
      }
      return found ? found.axis : null;
    }
    function zoom(axis, from, until) {
      axis.show(from, until);
      back.hidden = axis.from === axis.first && axis.until === axis.last;
    }

    picture.addEventListener("pointerdown", (event) => {
      const axis = axisAt(event);
      pressed = axis && event.button === 0 ? { axis: axis, x: event.clientX } : null;
      if (pressed) {
        picture.setPointerCapture(event.pointerId);
        event.preventDefault();
      }
    });
    picture.addEventListener("pointermove", (event) => {
      const axis = pressed ? pressed.axis : axisAt(event);
      const hint = event.target.closest(".hint"), lines = [];
      if (hint && hint.dataset.hint && !pressed) {
        lines.push(hint.dataset.hint);
      }
      cursor.hidden = true;
      if (axis) {
        lines.push(seconds(axis.at(event.clientX), (axis.until - axis.from) / 1000));
        placeCursor(cursor, frame, pressed ? pressed.x : event.clientX, event.clientX);
      }
      showTip(event, lines.join("\n"));
    });
    picture.addEventListener("pointerup", (event) => {
      if (pressed && Math.abs(event.clientX - pressed.x) > 6) {
        const ends = [pressed.axis.at(pressed.x), pressed.axis.at(event.clientX)].sort((a, b) => a - b);
        zoom(pressed.axis, ends[0], ends[1]);
      }
      pressed = null;
      cursor.hidden = true;
    });
    picture.addEventListener("pointerleave", () => {
      cursor.hidden = tip.hidden = true;
    });
    back.addEventListener("click", () => {
      axes.filter(({ axis }) => axis).forEach(({ axis }) => zoom(axis, axis.first, axis.last));
    });
  }

  /* Hints come at once, and not after a while. */
  document.querySelectorAll(".hint > title").forEach((title) => {
    title.parentElement.dataset.hint = title.textContent;
    title.remove();
  });
  document.querySelectorAll("main div > svg").forEach(watch);

  /* ---- events ---- */

  document.querySelectorAll(".events").forEach((events) => {
    const rows = [...events.querySelectorAll("tbody tr")].map((row) => ({ row: row, text: row.textContent.toLowerCase() }));
    const filter = document.createElement("input");
    filter.type = "search";
    filter.placeholder = "Filter: ping, node2, lost ...";
    filter.setAttribute("aria-label", "Filter");
    events.querySelector("summary").after(filter);
    filter.addEventListener("input", () => {
      const words = filter.value.toLowerCase().split(" ").filter((word) => word !== "");
      rows.forEach(({ row, text }) => {
        row.hidden = !words.every((word) => text.includes(word));
      });
    });
  });
})();
