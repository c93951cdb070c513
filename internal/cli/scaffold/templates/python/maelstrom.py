"""Maelstrom's protocol: one JSON object per line, on standard input and
output.

The asyncio loop runs one handler at a time, so handlers need no locks. But
another handler may run during an await.
"""

import asyncio
import json
import sys
import threading
from collections.abc import Callable, Coroutine
from typing import Any

type Body = dict[str, Any]  # the body of a message, or some of its fields
type Handler = Callable[[Body], Coroutine[Any, Any, Body | None]]
type Job = Callable[[], Coroutine[Any, Any, None]]

# Error codes from Maelstrom's doc/protocol.md. After a timeout, the request
# may have taken effect. After the others, it has not.
TIMEOUT, NOT_SUPPORTED, CRASH = 0, 10, 13
KEY_DOES_NOT_EXIST, PRECONDITION_FAILED, TXN_CONFLICT = 20, 22, 30


class RPCError(Exception):
    """A protocol error, with a code and a text."""

    def __init__(self, code: int, text: str) -> None:
        super().__init__(text)
        self.code, self.text = code, text


class Node:
    def __init__(self) -> None:
        self.id = ""  # these three are known after init
        self.ids: list[str] = []
        self.peers: list[str] = []
        self.handlers: dict[str, Handler] = {}
        self.starters: list[Job] = []
        self.waiting: dict[int, asyncio.Future[Body]] = {}  # by msg_id: the future of a reply
        self.last_id = 0
        self.background: set[asyncio.Task[None]] = set()

    def on(self, kind: str) -> Callable[[Handler], Handler]:
        """Registers a handler for a type of message. The handler receives
        the body, and returns the fields of the reply, or None for no
        reply."""

        def register(handler: Handler) -> Handler:
            self.handlers[kind] = handler
            return handler

        return register

    def every(self, seconds: float) -> Callable[[Job], Job]:
        """Calls a coroutine periodically, after init."""

        def register(act: Job) -> Job:
            async def repeat() -> None:
                while True:
                    await asyncio.sleep(seconds)
                    await act()

            self.starters.append(repeat)
            return act

        return register

    def send(self, dest: str, body: Body) -> None:
        """Sends a message without a reply."""
        print(json.dumps({"src": self.id, "dest": dest, "body": body}), flush=True)

    async def rpc(self, dest: str, body: Body, timeout: float = 1.0) -> Body:
        """Sends a request. Returns the body of the reply, or raises
        RPCError."""
        self.last_id += 1
        msg_id = self.last_id
        reply = self.waiting[msg_id] = asyncio.get_running_loop().create_future()
        self.send(dest, {**body, "msg_id": msg_id})
        try:
            answer: Body = await asyncio.wait_for(reply, timeout)
        except TimeoutError:
            raise RPCError(TIMEOUT, f"{dest} did not answer in {timeout} s") from None
        finally:
            del self.waiting[msg_id]
        if answer["type"] == "error":
            raise RPCError(answer["code"], answer.get("text", ""))
        return answer

    def run(self) -> None:
        """Runs the node until the end of its input."""
        asyncio.run(self.serve())

    async def serve(self) -> None:
        lines: asyncio.Queue[str | None] = asyncio.Queue()
        loop = asyncio.get_running_loop()

        def read() -> None:
            for line in sys.stdin:
                loop.call_soon_threadsafe(lines.put_nowait, line)
            loop.call_soon_threadsafe(lines.put_nowait, None)

        threading.Thread(target=read, daemon=True).start()
        requests = set()
        while (line := await lines.get()) is not None:
            message = json.loads(line)
            reply = self.waiting.get(message["body"].get("in_reply_to"))
            if reply is not None:
                if not reply.done():  # otherwise, it is a duplicate or has just timed out
                    reply.set_result(message["body"])
            elif "in_reply_to" not in message["body"]:  # otherwise, the reply is late
                task = asyncio.create_task(self.handle(message["src"], message["body"]))
                requests.add(task)
                task.add_done_callback(requests.discard)
        await asyncio.gather(*requests)

    async def handle(self, src: str, body: Body) -> None:
        try:
            fields = await self.answer(body)
            kind = body["type"] + "_ok"
        except RPCError as e:
            kind, fields = "error", {"code": e.code, "text": e.text}
        except Exception as e:  # noqa: BLE001 - a bug in a handler fails only its request
            print(f"{body}: {e!r}", file=sys.stderr, flush=True)
            kind, fields = "error", {"code": CRASH, "text": repr(e)}
        if fields is not None and "msg_id" in body:
            self.send(src, {"type": kind, "in_reply_to": body["msg_id"], **fields})

    async def answer(self, body: Body) -> Body | None:
        if body["type"] == "init":
            self.id, self.ids = body["node_id"], body["node_ids"]
            self.peers = [n for n in self.ids if n != self.id]
            for start in self.starters:
                task = asyncio.create_task(start())
                self.background.add(task)
                task.add_done_callback(self.ended)
            return {}
        handler = self.handlers.get(body["type"])
        if handler is None:
            raise RPCError(
                NOT_SUPPORTED, f"this node does not support messages of type {body['type']}"
            )
        return await handler(body)

    def ended(self, task: asyncio.Task[None]) -> None:
        self.background.discard(task)
        if not task.cancelled() and task.exception():
            print(f"background: {task.exception()!r}", file=sys.stderr, flush=True)
