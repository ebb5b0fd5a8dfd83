"""usage: zookeeper_members.py JOINING LEAVING

An incremental reconfig at the local server, which needs reconfigEnabled=true and skipACL=yes.
"""

import socket
import struct
import sys

RECONFIG = 16
SESSION_MS = 10000
ANY_VERSION = -1
connection = socket.create_connection(("127.0.0.1", 2181), SESSION_MS / 1000)
replies = connection.makefile("rb")


def sized(data: bytes) -> bytes:
    """An empty string is sent as null."""
    return struct.pack(">i", len(data) or -1) + data


def ask(request: bytes) -> bytes:
    connection.sendall(sized(request))
    return replies.read(int.from_bytes(replies.read(4), "big")) or sys.exit("the server does not serve")


ask(struct.pack(">iqiq", 0, 0, SESSION_MS, 0) + sized(bytes(16)) + b"\0")
lists = b"".join(sized(text.encode()) for text in [*sys.argv[1:], ""])
reply = ask(struct.pack(">ii", 1, RECONFIG) + lists + struct.pack(">q", ANY_VERSION))
if error := struct.unpack_from(">iqi", reply)[2]:
    sys.exit(f"ZooKeeper's error {error}; are reconfigEnabled=true and skipACL=yes in the configuration?")
