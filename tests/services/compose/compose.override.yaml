services:
  db:
    command: serve "a b" 'c\d' e\ f ""
    environment: {ADDED: "yes"}
    healthcheck: {test: [CMD-SHELL, ready || exit 1]}
    hostname: !reset null
    volumes: ["./new:/etc/db:ro"]
  web:
    ports: !override ["81"]
