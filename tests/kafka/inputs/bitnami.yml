services:
  zookeeper:
    image: bitnami/zookeeper:3.8
  a:
    image: docker.io/bitnami/kafka:3.6
    environment:
      - KAFKA_BROKER_ID=4
      - KAFKA_CFG_ZOOKEEPER_CONNECT=zookeeper:2181
      - KAFKA_CFG_DEFAULT_REPLICATION_FACTOR=2
      - KAFKA_MIN_INSYNC_REPLICAS=2
      - KAFKA_CFG_REPLICA_LAG_TIME_MAX_MS=5000
      - KAFKA_CLIENT_PASSWORDS=hunter2
  b:
    image: docker.io/bitnami/kafka:3.6
    environment:
      - KAFKA_CFG_BROKER_ID=7
      - KAFKA_CFG_ZOOKEEPER_CONNECT=zookeeper:2181
      - KAFKA_CFG_DEFAULT_REPLICATION_FACTOR=2
  application:
    image: shop/orders
    environment:
      - KAFKA_ZOOKEEPER_CONNECT=zookeeper:2181
