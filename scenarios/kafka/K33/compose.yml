# Three servers that are brokers and controllers, and a job that creates a topic.
x-settings: &settings
  KAFKA_PROCESS_ROLES: broker,controller
  KAFKA_CONTROLLER_QUORUM_VOTERS: 1@kafka1:9093,2@kafka2:9093,3@kafka3:9093
  KAFKA_CONTROLLER_LISTENER_NAMES: CONTROLLER
  KAFKA_LISTENERS: PLAINTEXT://:9092,CONTROLLER://:9093
  KAFKA_MIN_INSYNC_REPLICAS: ${ORDERS_MIN_ISR:-2}

services:
  kafka1:
    image: apache/kafka:3.9.1
    environment: {<<: *settings, KAFKA_NODE_ID: 1, KAFKA_BROKER_RACK: a}
  kafka2:
    image: apache/kafka:3.9.1
    environment: {<<: *settings, KAFKA_NODE_ID: 2, KAFKA_BROKER_RACK: a}
  kafka3:
    image: apache/kafka:3.9.1
    environment: {<<: *settings, KAFKA_NODE_ID: 3, KAFKA_BROKER_RACK: b}
  create-topics:
    image: apache/kafka:3.9.1
    command: >
      /opt/kafka/bin/kafka-topics.sh --bootstrap-server kafka1:9092
      --create --topic orders --partitions 6 --replication-factor 3
