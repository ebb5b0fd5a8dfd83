# Needs the Debian packages postgresql, python3-psycopg2 and python3-pytest.
services:
  db:
    command: ./start-db
    restart: always

  payments:
    command: /usr/bin/python3 payments.py
    environment:
      DATABASE_URL: postgresql://shop@db/postgres?sslmode=disable
    depends_on: [db]
    healthcheck:
      test: [CMD, bash, -c, "</dev/tcp/127.0.0.1/8000"]
      interval: 1s
      start_period: 1m
    ports: ["8000:8000"]
    restart: always
