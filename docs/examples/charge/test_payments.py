import json
import time
from http.client import HTTPException
from urllib.request import Request, urlopen


def call(method: str, order: str, **headers: str) -> object:
    """Asks the payment service until it answers, as the shop does."""
    request = Request(f"http://localhost:8000/{order}", headers=headers, method=method)
    while True:
        try:
            with urlopen(request, timeout=2) as response:
                return json.load(response)
        except (OSError, HTTPException):
            time.sleep(1)


def test_each_order_is_charged_once() -> None:
    for order in ["book", "lamp", "desk"]:
        call("POST", order, cents="500")
        assert call("GET", order) == [500]
