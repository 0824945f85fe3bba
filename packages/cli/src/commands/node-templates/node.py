#!/usr/bin/env python3
"""A node for `quorate test`. It reads messages from standard input and writes
them to standard output, one JSON object per line. Standard error is its log."""

import json
import sys
import threading
import time

node_id = None  # This node's name, such as "n1". The init message sets it.
node_ids = []  # The names of all nodes, including this one.

handlers = {}
lock = threading.Lock()  # Handlers and timers run one at a time.


def send(dest, body):
    message = {"src": node_id, "dest": dest, "body": body}
    print(json.dumps(message), flush=True)


def reply(request, body):
    send(request["src"], {**body, "in_reply_to": request["body"].get("msg_id")})


def log(*values):
    print(*values, file=sys.stderr)


def handler(function):
    """Calls the function for each message whose type is the function's name."""
    handlers[function.__name__] = function
    return function


def every(seconds, function):
    """Calls the function repeatedly, with this pause before each call."""

    def repeat():
        while True:
            time.sleep(seconds)
            with lock:
                function()

    threading.Thread(target=repeat, daemon=True).start()


@handler
def init(request):
    global node_id, node_ids
    node_id = request["body"]["node_id"]
    node_ids = request["body"]["node_ids"]
    reply(request, {"type": "init_ok"})


@handler
def echo(request):
    reply(request, {"type": "echo_ok", "echo": request["body"]["echo"]})


# An example to replace with your own handlers: the g-set workload, a replicated
# set that only grows. It has a flaw, which --faults partition finds.
elements = set()


@handler
def add(request):
    element = request["body"]["element"]
    elements.add(element)
    for other in node_ids:
        if other != node_id:
            send(other, {"type": "replicate", "element": element})
    reply(request, {"type": "add_ok"})


@handler
def replicate(message):
    elements.add(message["body"]["element"])


@handler
def read(request):
    reply(request, {"type": "read_ok", "value": sorted(elements)})


def run():
    for line in sys.stdin:
        message = json.loads(line)
        kind = message["body"]["type"]
        with lock:
            if kind in handlers:
                handlers[kind](message)
            elif "in_reply_to" in message["body"]:
                log("ignored a reply of type", kind)
            else:
                text = f"there is no handler for {kind}"
                reply(message, {"type": "error", "code": 10, "text": text})


if __name__ == "__main__":
    run()
