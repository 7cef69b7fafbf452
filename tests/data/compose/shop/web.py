"""GET /N queues the order N, and GET / lists the orders."""
import os
import socket

server = socket.create_server(("", 80))
while True:
    with server.accept()[0] as client:
        try:
            order = client.recv(4096).split()[1][1:]
            with socket.create_connection((os.environ["queue.host"], 6379), 1) as queue:
                queue.sendall((b"sadd orders " + order if order else b"smembers orders") + b"\nquit\n")
                answer = queue.makefile("rb").read().split()
            if answer[-1] == b"+OK" and not answer[0].startswith(b"-"):
                client.sendall(b"HTTP/1.0 200 OK\r\n\r\n" + b"\n".join(filter(bytes.isdigit, answer)))
        except (OSError, IndexError) as error:
            print(error, flush=True)
