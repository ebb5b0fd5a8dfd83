"""A payment service. POST /ORDER charges the header Cents; GET /ORDER lists the charges."""

import json
import os
import time
from contextlib import closing, suppress
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any

import psycopg2  # type: ignore


def query(statement: str, *values: object) -> Any:
    """Runs a statement, and tries again while the database is away."""
    while True:
        try:
            with closing(psycopg2.connect(os.environ["DATABASE_URL"])) as db:
                db.autocommit = True
                cursor = db.cursor()
                cursor.execute(statement, values)
                return cursor.fetchall() if cursor.description else []
        except psycopg2.OperationalError as error:
            print("trying again:", str(error).splitlines()[0], flush=True)
            time.sleep(1)


class Payments(BaseHTTPRequestHandler):
    def handle(self) -> None:
        with suppress(ConnectionError):  # The client has gone.
            super().handle()

    def do_POST(self) -> None:
        cents = int(self.headers["Cents"])
        query("INSERT INTO charges VALUES (%s, %s)", self.path, cents)
        self.answer("charged")

    def do_GET(self) -> None:
        rows = query("SELECT cents FROM charges WHERE order_id = %s", self.path)
        self.answer([cents for (cents,) in rows])

    def answer(self, value: object) -> None:
        body = json.dumps(value).encode()
        self.send_response(200)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)


query("CREATE TABLE IF NOT EXISTS charges (order_id text, cents int)")
ThreadingHTTPServer(("", 8000), Payments).serve_forever()
