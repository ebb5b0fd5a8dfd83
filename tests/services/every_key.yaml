services:
  idle:
    command: sleep 99
