"""Registers in a file. A request is "NUMBER KEY" or "NUMBER KEY VALUE"; the arguments name defects."""

import os
import signal
import socket
import sys
import time


def panic(why: str) -> None:
    print(f"panic: {why}\n\tat first\npanic: while panicking\nthe last line", file=sys.stderr)
    sys.exit(2)


defects = sys.argv[1:]
restarted = os.path.exists("writes")
listener = socket.create_server(("127.0.0.1", 7000))
if restarted and "fails_at_restart" in defects:
    panic("cannot read the log")
if restarted and "fails_by_its_log" in defects:
    panic("the index is corrupt" if os.path.getsize("writes") else "the log is empty")
if restarted and "hangs_at_restart" in defects:
    time.sleep(1000)
file = os.open("writes", os.O_RDWR | os.O_CREAT | os.O_APPEND)
os.fsync(os.open(".", os.O_RDONLY))
# A failed sync can leave zeros in place of a line.
registers = dict(line.split() for line in os.read(file, 1 << 20).replace(b"\0", b"").splitlines())
print(f"leads in term {1 + restarted}", flush=True)
unapplied: list[tuple[float, bytes, bytes]] = []
connection = listener.accept()[0]
for line in connection.makefile("rb"):
    number, key, *value = line.split()
    if "crashes" in defects and int(number) == 20:
        panic("index out of range")
    if value:
        print("write", value[0].decode(), flush=True)
        unapplied.append((time.monotonic() + (10 if "applies_late" in defects else 0), key, value[0]))
        os.write(file, b"%s %s\n" % (key, value[0]))
        if "does_not_sync" not in defects:
            try:
                os.fsync(file)
            except OSError:
                if "mishandles_errors" in defects:
                    panic("no file")
                if "segfaults_at_errors" in defects:
                    os.kill(os.getpid(), signal.SIGSEGV)
                time.sleep(1.5 if "exits_soon" in defects else 2.5 if "exits_late" in defects else 0)
                raise
    while unapplied and unapplied[0][0] <= time.monotonic():
        registers.update([unapplied.pop(0)[1:]])
    if not (value and "drops_answers" in defects and int(number) % 5 == 0):
        connection.sendall(b"%s %s\n" % (number, registers.get(key, b"0")))
