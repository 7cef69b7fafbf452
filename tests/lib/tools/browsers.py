"""Drives headless Chromium and Firefox with real key and mouse input, for the tests of pages.

Chromium speaks its DevTools protocol over two pipes, and Firefox speaks Marionette on loopback.
Both start with a new profile, and without their updates, telemetry and other traffic of their own.
"""
import base64
import json
import os
import socket
import subprocess
import time
from abc import ABC, abstractmethod
from pathlib import Path
from typing import Any, ClassVar

# For each named key: its code in Windows, which Chromium wants, and its character in WebDriver.
NAMED_KEYS = {
    "Backspace": (8, "\ue003"), "Tab": (9, "\ue004"), "Enter": (13, "\ue006"), "Escape": (27, "\ue00c"),
    "PageUp": (33, "\ue00e"), "PageDown": (34, "\ue00f"), "End": (35, "\ue010"), "Home": (36, "\ue011"),
    "ArrowLeft": (37, "\ue012"), "ArrowRight": (39, "\ue014"), "ArrowDown": (40, "\ue015"), "F1": (112, "\ue031"),
}
LEFT, RIGHT = 0, 2


class Browser(ABC):
    """Positions are in CSS pixels. Downloads go into `folder`."""

    process: subprocess.Popen[bytes]

    @abstractmethod
    def open(self, url: str) -> None:
        """Loads a new document, and waits for it."""

    @abstractmethod
    def evaluate(self, expression: str) -> Any:
        """Returns the value of an expression, after awaiting it."""

    @abstractmethod
    def resize(self, width: int, height: int) -> None: ...

    @abstractmethod
    def press(self, key: str, control: bool = False, shift: bool = False) -> None: ...

    @abstractmethod
    def drag(self, path: list[tuple[int, int]], button: int = LEFT) -> None:
        """Holds a button from the first point of the path to the last."""

    @abstractmethod
    def scroll(self, x: int, y: int, pixels: int) -> None: ...

    @abstractmethod
    def choose_files(self, selector: str, paths: list[Path]) -> None: ...

    @abstractmethod
    def screenshot(self) -> bytes: ...

    @abstractmethod
    def close(self) -> None: ...


class Chromium(Browser):
    def __init__(self, folder: Path) -> None:
        self.events: list[dict[str, Any]] = []
        self.count, self.session, self.unread = 0, "", b""
        arguments = [
            "--headless", "--disable-gpu", "--disable-quic", "--no-first-run", "--disable-background-networking",
            "--disable-component-update", "--disable-sync", "--disable-breakpad", "--remote-debugging-pipe",
            f"--user-data-dir={folder}/profile", *(["--no-sandbox"] if os.geteuid() == 0 else []), "about:blank"]
        # Chromium reads commands from descriptor 3, and answers on descriptor 4.
        self.process = subprocess.Popen(
            ["bash", "-c", 'exec nice chromium "$@" 3<&0 4>&1 </dev/null >/dev/null 2>&1', "-", *arguments],
            stdin=subprocess.PIPE, stdout=subprocess.PIPE, bufsize=0)
        self.call("Browser.setDownloadBehavior", behavior="allow", downloadPath=str(folder))
        target = self.call("Target.createTarget", url="about:blank")["targetId"]
        self.session = self.call("Target.attachToTarget", targetId=target, flatten=True)["sessionId"]
        for domain in ("Page", "Network", "Log", "Runtime"):
            self.call(f"{domain}.enable")

    def receive(self) -> dict[str, Any]:
        assert self.process.stdout is not None
        while b"\0" not in self.unread:
            more = self.process.stdout.read(1 << 20)
            if not more:
                raise RuntimeError("Chromium has ended")
            self.unread += more
        message, self.unread = self.unread.split(b"\0", 1)
        return dict(json.loads(message))

    def call(self, method: str, **parameters: Any) -> Any:
        assert self.process.stdin is not None
        self.count += 1
        command = {"id": self.count, "method": method, "params": parameters}
        self.process.stdin.write(json.dumps(command | ({"sessionId": self.session} if self.session else {})).encode() + b"\0")
        while (message := self.receive()).get("id") != self.count:
            self.events.append(message)
        if "error" in message:
            raise RuntimeError(f"{method}: {message['error']}")
        return message["result"]

    def events_of(self, method: str) -> list[Any]:
        return [event["params"] for event in self.events if event.get("method") == method]

    def open(self, url: str) -> None:
        loads = len(self.events_of("Page.loadEventFired"))
        if "loaderId" not in self.call("Page.navigate", url=url):  # Only the part behind "#" has changed.
            self.call("Page.reload")
        while len(self.events_of("Page.loadEventFired")) == loads:
            self.events.append(self.receive())

    def evaluate(self, expression: str) -> Any:
        answer = self.call("Runtime.evaluate", expression=expression, awaitPromise=True, returnByValue=True)
        if "exceptionDetails" in answer:
            raise RuntimeError(f"{expression}: {answer['result'].get('description')}")
        return answer["result"].get("value")

    def resize(self, width: int, height: int, density: float = 1) -> None:
        self.call("Emulation.setDeviceMetricsOverride", width=width, height=height, deviceScaleFactor=density, mobile=False)

    def press(self, key: str, control: bool = False, shift: bool = False) -> None:
        code = NAMED_KEYS[key][0] if key in NAMED_KEYS else 0
        text = "" if control or key in NAMED_KEYS else key
        if key == "Enter" and not control:
            text = "\r"  # Only with its character does the key press a button or send a form.
        for kind in ("keyDown", "keyUp"):
            self.call("Input.dispatchKeyEvent", type=kind, key=key, text=text, windowsVirtualKeyCode=code,
                      modifiers=2 * control + 8 * shift)

    def drag(self, path: list[tuple[int, int]], button: int = LEFT) -> None:
        name = "left" if button == LEFT else "right"
        self.call("Input.dispatchMouseEvent", type="mouseMoved", x=path[0][0], y=path[0][1])
        steps = [("mousePressed", path[0]), *(("mouseMoved", point) for point in path[1:]), ("mouseReleased", path[-1])]
        for kind, (x, y) in steps:
            self.call("Input.dispatchMouseEvent", type=kind, x=x, y=y, button=name, clickCount=1)

    def scroll(self, x: int, y: int, pixels: int) -> None:
        self.call("Input.dispatchMouseEvent", type="mouseWheel", x=x, y=y, deltaX=0, deltaY=pixels)

    def choose_files(self, selector: str, paths: list[Path]) -> None:
        element = self.call("Runtime.evaluate", expression=f"document.querySelector({json.dumps(selector)})")
        self.call("DOM.setFileInputFiles", objectId=element["result"]["objectId"], files=list(map(str, paths)))

    def drop_files(self, paths: list[Path]) -> None:
        data = {"items": [], "files": list(map(str, paths)), "dragOperationsMask": 1}
        for kind in ("dragEnter", "dragOver", "drop"):
            self.call("Input.dispatchDragEvent", type=kind, x=50, y=50, data=data)

    def screenshot(self) -> bytes:
        return base64.b64decode(self.call("Page.captureScreenshot")["data"])

    def close(self) -> None:
        self.process.communicate()  # Chromium ends when its pipe is closed.


class Firefox(Browser):
    QUIET: ClassVar = {
        "app.normandy.enabled": False, "app.update.disabledForTesting": True, "browser.newtabpage.enabled": False,
        "browser.region.network.url": "", "browser.safebrowsing.blockedURIs.enabled": False,
        "browser.safebrowsing.downloads.enabled": False, "browser.safebrowsing.malware.enabled": False,
        "browser.safebrowsing.phishing.enabled": False, "browser.search.update": False, "browser.startup.page": 0,
        "datareporting.healthreport.uploadEnabled": False, "datareporting.policy.dataSubmissionEnabled": False,
        "datareporting.usage.uploadEnabled": False, "dom.push.connection.enabled": False,
        "extensions.getAddons.cache.enabled": False, "extensions.systemAddon.update.enabled": False,
        "extensions.update.enabled": False, "media.gmp-manager.updateEnabled": False,
        "network.captive-portal-service.enabled": False, "network.connectivity-service.enabled": False,
        "network.dns.disabled": True, "network.trr.mode": 5, "services.settings.server": "data:,",
        "toolkit.telemetry.enabled": False, "toolkit.telemetry.unified": False,
    }

    def __init__(self, folder: Path) -> None:
        self.count = 0
        profile = folder / "profile"
        profile.mkdir()
        settings = self.QUIET | {"marionette.port": 0, "browser.download.folderList": 2, "browser.download.dir": str(folder),
                                 "browser.download.alwaysOpenPanel": False}
        (profile / "user.js").write_text("".join(f"user_pref({json.dumps(name)}, {json.dumps(value)});\n"
                                                 for name, value in settings.items()))
        self.process = subprocess.Popen(
            ["nice", "firefox-esr", "--headless", "--marionette", "--no-remote", "--profile", str(profile)],
            env=os.environ | {"HOME": str(folder), "MOZ_REMOTE_SETTINGS_DEVTOOLS": "1", "MOZ_CRASHREPORTER_DISABLE": "1"},
            stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)

        port = profile / "MarionetteActivePort"
        while not (port.exists() and port.read_text().strip()):
            if self.process.poll() is not None:
                raise RuntimeError("Firefox has ended")
            time.sleep(0.1)
        self.stream = socket.create_connection(("127.0.0.1", int(port.read_text()))).makefile("rwb")
        self.receive()
        self.call("WebDriver:NewSession", timeouts={"script": 600_000})

    def receive(self) -> Any:
        length = b""
        while (digit := self.stream.read(1)) not in (b":", b""):
            length += digit
        return json.loads(self.stream.read(int(length)))

    def call(self, command: str, **parameters: Any) -> Any:
        self.count += 1
        message = json.dumps([0, self.count, command, parameters]).encode()
        self.stream.write(b"%d:%s" % (len(message), message))
        self.stream.flush()
        _, _, error, result = self.receive()
        if error is not None:
            raise RuntimeError(f"{command}: {error['message']}")
        return result.get("value", result) if isinstance(result, dict) else result

    def act(self, kind: str, actions: list[dict[str, Any]]) -> None:
        self.call("WebDriver:PerformActions", actions=[{"type": kind, "id": kind, "actions": actions}])

    def open(self, url: str) -> None:
        self.call("WebDriver:Navigate", url="about:blank")
        self.call("WebDriver:Navigate", url=url)

    def evaluate(self, expression: str) -> Any:
        return self.call("WebDriver:ExecuteScript", script=f"return {expression};", args=[])

    def resize(self, width: int, height: int) -> None:
        more_width, more_height = self.evaluate("[outerWidth - innerWidth, outerHeight - innerHeight]")
        self.call("WebDriver:SetWindowRect", width=width + more_width, height=height + more_height)

    def press(self, key: str, control: bool = False, shift: bool = False) -> None:
        keys = ["\ue009"] * control + ["\ue008"] * shift + [NAMED_KEYS[key][1] if key in NAMED_KEYS else key]
        self.act("key", [*({"type": "keyDown", "value": each} for each in keys),
                         *({"type": "keyUp", "value": each} for each in reversed(keys))])

    def drag(self, path: list[tuple[int, int]], button: int = LEFT) -> None:
        moves: list[dict[str, Any]] = [{"type": "pointerMove", "x": x, "y": y} for x, y in path]
        self.act("pointer", [moves[0], {"type": "pointerDown", "button": button}, *moves[1:], {"type": "pointerUp", "button": button}])

    def scroll(self, x: int, y: int, pixels: int) -> None:
        self.act("wheel", [{"type": "scroll", "x": x, "y": y, "deltaX": 0, "deltaY": pixels}])

    def choose_files(self, selector: str, paths: list[Path]) -> None:
        element, = self.call("WebDriver:FindElement", using="css selector", value=selector).values()
        self.call("WebDriver:ElementSendKeys", id=element, text="\n".join(map(str, paths)))

    def screenshot(self) -> bytes:
        return base64.b64decode(self.call("WebDriver:TakeScreenshot", full=False))

    def close(self) -> None:
        self.process.terminate()
        self.process.wait()
