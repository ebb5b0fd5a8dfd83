# Most forms of the Compose specification. configs.json has what they mean.
name: shop
include: [other/included.yaml]
x-common: &common
  restart: on-failure:3
  user: nobody
services:
  db:
    <<: *common
    user: "70:70"
    image: postgres
    entrypoint: env -i
    command: [replaced]
    container_name: ${COMPOSE_PROJECT_NAME}-db
    hostname: store
    env_file: [db.env, {path: absent.env, required: false}, {path: other/.env, format: raw}]
    environment:
      - WINS=environment
      - FILED
      - REMOVED
      - FORMS=${EMPTY:-a}${EMPTY-b}${FILED:+c}${UNSET+d}${UNSET:-${FILED}} $$x $1
    healthcheck: {test: [CMD, replaced], interval: 1m30s, timeout: 0.5s, retries: 5}
    ports: ["127.0.0.1:15432:5432", "7000-7001:8000-8001/udp", 9000]
    volumes: ["data:/var/db", "./old:/etc/db", /anonymous]
    tmpfs: /run
    secrets: [key]
    configs: [{source: settings, target: /etc/settings}]
    networks: {back: {aliases: [primary]}}
    mem_limit: 1.5g
    cpus: 1.5
    labels: {a: b}
  web:
    extends: {file: other/base.yaml, service: base}
    environment: {OWN: 2}
    links: ["db:database"]
    networks: [back, default]
    ports: ["80"]
    depends_on:
      test: {condition: service_completed_successfully}
      debug: {condition: service_started, required: false}
    deploy:
      replicas: 2
      resources: {limits: {memory: 64M}}
      restart_policy: {condition: any, delay: 1s}
    x-fallacy: {spare: true, cpus: 3, operations: {flush: sync}}
  debug:
    image: busybox
    profiles: [tools]
volumes: {data: }
networks: {back: {driver: bridge}}
secrets: {key: {file: db.env}}
configs: {settings: {file: db.env}}
