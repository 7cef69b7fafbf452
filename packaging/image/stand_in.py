"""Stands in for the Internet within one host of a preparation. It answers DNS, HTTP and HTTPS on loopback.

Each public name resolves to ADDRESS. A BPF program hands the connections for that address to one socket,
so the host's own servers can still listen on ports 53, 80 and 443. The files come from `orrery image`.
The program prints the certificate of its authority, and goes into the background when it is ready.
"""

from __future__ import annotations

import _thread
import ctypes
import os
import socket
import struct

import orrery_certificates as certificates
from orrery_questions import ask

ADDRESS = "127.79.82.1"  # prepare.sh makes it the name server.
OWN_PORT, DNS_PORT = 2220, 53
WEB_PORTS = (80, 443, 11371)  # The last is that of key servers.
PRIVATE_DOMAINS = ("arpa", "consul", "corp", "home", "internal", "invalid", "lan", "local", "localdomain", "localhost")
INDEX_HOST, INDEX_FILE = "packages.orrery.invalid", "/var/lib/orrery-prepare/Packages"  # See offer_packages.py.
TLS_HANDSHAKE = b"\x16"

# ---- steering; see Linux's include/uapi/linux/bpf.h ----

SYS_BPF = 321
MAP_CREATE, MAP_UPDATE_ELEM, PROG_LOAD, LINK_CREATE = 0, 2, 5, 28
MAP_TYPE_SOCKHASH, PROG_TYPE_SK_LOOKUP, ATTACH_SK_LOOKUP = 18, 30, 36
PORTS_MAX = 256


def bpf(command: int, layout: str, *fields: int | bytes) -> int:
    """Makes the system call. A field of bytes is passed by its address."""
    values = [ctypes.cast(ctypes.c_char_p(each), ctypes.c_void_p).value if isinstance(each, bytes) else each for each in fields]
    attributes = struct.pack(layout, *values)
    result: int = ctypes.CDLL(None, use_errno=True).syscall(SYS_BPF, command, attributes, len(attributes))
    if result < 0:
        raise OSError(ctypes.get_errno(), f"the command {command} of bpf(2) failed")
    return result


def steering_program(sockets: int) -> bytes:
    address = int.from_bytes(socket.inet_aton(ADDRESS), "little")
    instructions = [  # opcode, destination, source, offset, immediate
        (0xBF, 6, 1, 0, 0),  # r6 = the lookup
        (0x61, 2, 6, 40, 0),  # r2 = its local_ip4
        (0x55, 2, 0, 15, address),  # Pass any other address.
        (0x61, 2, 6, 60, 0),  # r2 = its local_port
        (0x63, 10, 2, -4, 0),  # Store that on the stack,
        (0xBF, 2, 10, 0, 0),
        (0x07, 2, 0, 0, -4),  # and point r2 at it.
        (0x18, 1, 1, 0, sockets),  # r1 = the map
        (0x00, 0, 0, 0, 0),
        (0x85, 0, 0, 0, 1),  # r0 = map_lookup_elem(r1, r2)
        (0x15, 0, 0, 8, 0),  # Refuse a port without a socket.
        (0xBF, 7, 0, 0, 0),
        (0xBF, 1, 6, 0, 0),
        (0xBF, 2, 7, 0, 0),
        (0xB7, 3, 0, 0, 0),
        (0x85, 0, 0, 0, 124),  # sk_assign(the lookup, the socket, 0)
        (0xBF, 1, 7, 0, 0),
        (0x85, 0, 0, 0, 86),  # sk_release(the socket)
        (0xB7, 0, 0, 0, 1),  # r0 = SK_PASS
        (0x95, 0, 0, 0, 0),
    ]
    return b"".join(struct.pack("<BBhi", code, to | source << 4, *rest) for code, to, source, *rest in instructions)


class Steering:
    """Leads ports of ADDRESS to one listening socket, for as long as this process lives."""

    def __init__(self) -> None:
        self.listener = socket.create_server((ADDRESS, OWN_PORT))
        self.sockets = bpf(MAP_CREATE, "<4I", MAP_TYPE_SOCKHASH, 4, 8, PORTS_MAX)
        code = steering_program(self.sockets)
        program = bpf(PROG_LOAD, "<IIQQ44xI", PROG_TYPE_SK_LOOKUP, len(code) // 8, code, b"", ATTACH_SK_LOOKUP)
        bpf(LINK_CREATE, "<4I", program, os.open("/proc/self/ns/net", os.O_RDONLY), ATTACH_SK_LOOKUP, 0)
        self.add(DNS_PORT, *WEB_PORTS)

    def add(self, *ports: int) -> None:
        for port in ports:
            bpf(MAP_UPDATE_ELEM, "<4Q", self.sockets, struct.pack("<I", port), struct.pack("<Q", self.listener.fileno()), 0)


# ---- DNS over TCP (RFC 1035) ----

HEADER_BYTES, TYPE_A, ANSWER_FLAGS, NO_SUCH_NAME, POINTER_TO_QUESTION = 12, 1, 0x8580, 3, 0xC00C


def resolve(query: bytes, steering: Steering) -> bytes:
    labels, at = [], HEADER_BYTES
    while query[at]:
        labels.append(query[at + 1 : at + 1 + query[at]].decode().lower())
        at += 1 + query[at]
    host = ".".join(labels)

    ports = b"" if host == INDEX_HOST else ask(f"ports {host}")
    steering.add(*map(int, (ports or b"").split()))
    # The resolver tries an unknown short name in the host's own domain.
    is_public = len(labels) > 1 and labels[-1] not in PRIVATE_DOMAINS and labels[1:] != socket.gethostname().split(".")[1:]
    exists = is_public or ports is not None

    has_record = exists and struct.unpack_from(">H", query, at + 1)[0] == TYPE_A
    header = query[:2] + struct.pack(">5H", ANSWER_FLAGS | (0 if exists else NO_SUCH_NAME), 1, has_record, 0, 0)
    record = struct.pack(">HHHIH", POINTER_TO_QUESTION, TYPE_A, 1, 0, 4) + socket.inet_aton(ADDRESS)
    return header + query[HEADER_BYTES : at + 5] + (record if has_record else b"")


def serve_dns(connection: socket.socket, steering: Steering) -> None:
    while length := connection.recv(2, socket.MSG_WAITALL):
        reply = resolve(connection.recv(int.from_bytes(length, "big"), socket.MSG_WAITALL), steering)
        connection.sendall(struct.pack(">H", len(reply)) + reply)


# ---- HTTP ----


def start_tls(connection: socket.socket) -> socket.socket:
    import ssl  # Many preparations never need it.

    def context_for(host: str) -> ssl.SSLContext:
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        with open(os.memfd_create("certificate"), "wb", buffering=0) as file:
            file.write(certificates.server(host).encode())
            context.load_cert_chain(f"/proc/self/fd/{file.fileno()}")
        return context

    def choose_certificate(client: ssl.SSLSocket | ssl.SSLObject, host: str | None, _context: object) -> None:
        if host:
            client.context = context_for(host)

    first = context_for(connection.getsockname()[0])
    first.sni_callback = choose_certificate
    return first.wrap_socket(connection, server_side=True)


def send_head(connection: socket.socket, status: str, length: int, kind: str = "application/octet-stream") -> None:
    connection.sendall(f"HTTP/1.1 {status}\r\nContent-Length: {length}\r\nContent-Type: {kind}\r\n\r\n".encode())


def send_index(connection: socket.socket) -> None:
    with open(INDEX_FILE, "rb") as file:
        index = file.read()
    send_head(connection, "200 OK", len(index))
    connection.sendall(index)


def send_file(connection: socket.socket, url: str, size: int, has_body: bool) -> None:
    piece = ask(f"read 0 {url}") or b""
    # Ansible's module `uri` parses JSON only if the type says so.
    send_head(connection, "200 OK", size, "application/json" if piece[:1] in (b"{", b"[") else "application/octet-stream")
    sent = 0
    while piece and has_body:
        connection.sendall(piece)
        sent += len(piece)
        piece = ask(f"read {sent} {url}") or b""


def serve_http(connection: socket.socket, scheme: str) -> None:
    """An unlisted URL gets no reply at all, because `curl URL | sh` would take a page of errors for a success."""
    with connection, connection.makefile("r", encoding="latin-1") as lines:
        while request := lines.readline().split():
            headers = {}
            while line := lines.readline().strip():
                key, _, value = line.lower().partition(":")
                headers[key] = value.strip()
            method, path, _ = request
            url = f"{scheme}://{headers['host']}{path}"
            if method not in ("GET", "HEAD"):
                return

            if headers["host"] == INDEX_HOST and path.endswith("/Packages"):
                send_index(connection)
                continue
            size = ask(f"{'size-for-apt' if 'apt-http' in headers.get('user-agent', '') else 'size'} {url}")
            if size is None:
                return
            if size:
                send_file(connection, url, int(size), method == "GET")
            else:
                send_head(connection, "404 Not Found", 0)
            if headers.get("connection") == "close":
                return


# ---- the whole ----


def serve(connection: socket.socket, steering: Steering) -> None:
    with connection:
        try:
            connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            if connection.getsockname()[1] == DNS_PORT:
                serve_dns(connection, steering)
            elif connection.recv(1, socket.MSG_PEEK) == TLS_HANDSHAKE:
                serve_http(start_tls(connection), "https")
            else:
                serve_http(connection, "http")
        except (OSError, ValueError, LookupError, struct.error) as error:
            os.write(2, f"the stand-in has dropped a connection: {error!r}\n".encode())


def accept_all(listener: socket.socket, steering: Steering) -> None:
    while True:
        _thread.start_new_thread(serve, (listener.accept()[0], steering))


def listen_at(endpoint: str) -> socket.socket:
    """Takes the address and port of a URL that needs no DNS."""
    address, port = endpoint.replace("localhost", "127.0.0.1").split(":")
    if not address.startswith("127."):
        os.spawnl(os.P_WAIT, "/.orrery/busybox", "ip", "route", "replace", "local", address, "dev", "lo")
    return socket.create_server((address, int(port)), reuse_port=True)


def main() -> None:
    steering = Steering()
    listeners = [listen_at(each) for each in (ask("endpoints") or b"").decode().split()]
    print(certificates.authority(), end="", flush=True)
    if os.fork() != 0:
        os._exit(0)

    for listener in listeners:
        _thread.start_new_thread(accept_all, (listener, steering))
    accept_all(steering.listener, steering)


if __name__ == "__main__":
    main()
