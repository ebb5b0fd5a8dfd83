"""usage: toy_quorum.py NAME PEERS [DEAF].

n1 acknowledges a write once a majority has it. DEAF takes none, until many writes repair it.
"""

import socket
import sys

SNAPSHOT_WRITES = 40
name, peers, *deaf = sys.argv[1:]
followers = peers.split(",")[1:]
listener = socket.create_server(("127.0.0.1", 7000))
link = socket.socket(type=socket.SOCK_DGRAM)
link.bind(("", 7001))
print("leads" if name == "n1" else "follows", flush=True)
missed = 0
while name != "n1":
    packet = link.recvfrom(99)
    missed += 1
    if name not in deaf or missed > SNAPSHOT_WRITES:
        link.sendto(*packet)
connection = listener.accept()[0]
for line in connection.makefile("rb"):
    for follower in followers:
        link.sendto(line, (follower, 7001))
    copies = 1
    while copies <= len(followers) // 2:
        copies += link.recv(99) == line
    connection.sendall(b"%s 0\n" % line.split()[0])
