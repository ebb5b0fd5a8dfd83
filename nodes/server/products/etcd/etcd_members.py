"""usage: etcd_members.py move_leader|remove_member|add_member ADDRESS

Asks the local server. etcd refuses changes until its members have been connected for 5 s, so this retries.
"""

import signal
import sys

from etcd_grpc import Grpc, decode, field
from fallacy_adapter import Body, Error, Unsupported, serve, sleep, spawn

LIMIT_SECONDS = 10
operation, address = sys.argv[1:]
url = f"http://{address}:2380".encode()
etcd = Grpc("127.0.0.1", 2379)


async def attempt() -> None:
    members = map(decode, (await etcd.call("Cluster/MemberList", b"")).get(2, []))
    ids = {member[3][0]: member[1][0] for member in members}
    if (url in ids) == (operation == "add_member"):
        sys.exit(f"{address} is {'already a' if url in ids else 'no'} member")
    if operation == "add_member":
        await etcd.call("Cluster/MemberAdd", field(1, url))
    else:
        method = "Maintenance/MoveLeader" if operation == "move_leader" else "Cluster/MemberRemove"
        await etcd.call(method, field(1, ids[url]))


async def main() -> None:
    while True:
        try:
            await attempt()
            sys.exit(0)
        except Error as error:
            print(error, flush=True)
            await sleep(1)


async def handle(_: Body) -> Body:
    raise Unsupported


signal.alarm(LIMIT_SECONDS)
spawn(main())
sleep(0)  # Wakes the loop, which gets no requests.
serve(handle)
