services:
  kafka:
    image: apache/kafka:3.9.0
    healthcheck:
      test: [CMD-SHELL, "kafka-topics.sh --bootstrap-server kafka:9092 --list"]
  init:
    image: apache/kafka:3.9.0
    entrypoint: /bin/sh -ec
    command:
      - |
        # Wait for the broker.
        until kafka-topics.sh --bootstrap-server "$$BROKER" --list >/dev/null 2>&1; do sleep 1; done
        kafka-topics.sh --bootstrap-server kafka:9092 --create --topic orders \
          --partitions 3 --config 'retention.ms=60000'
        kafka-configs.sh --bootstrap-server kafka:9092 --alter --entity-type topics \
          --entity-name orders --add-config 'cleanup.policy=[compact,delete]' --delete-config retention.ms
        for name in $$(cat /topics); do kafka-topics.sh --create --topic "$$name"; done
        kafka-console-producer.sh --bootstrap-server kafka:9092 --topic orders <<END
        first
        END
