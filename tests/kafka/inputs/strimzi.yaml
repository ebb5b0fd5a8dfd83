apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaNodePool
metadata:
  name: voters
  labels: {strimzi.io/cluster: shop}
spec: {replicas: 3, roles: [controller]}
---
apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaNodePool
metadata:
  name: data
  labels: {strimzi.io/cluster: shop}
  annotations: {strimzi.io/next-node-ids: "[10-11, 20-29]"}
spec: {replicas: 4, roles: [broker], storage: {type: ephemeral}}
---
apiVersion: v1
kind: Secret
stringData: {password: hunter2}
---
apiVersion: kafka.strimzi.io/v1beta2
kind: Kafka
metadata: {name: shop}
spec:
  kafka:
    version: 4.1.0
    rack: {topologyKey: topology.kubernetes.io/zone}
    config:
      default.replication.factor: 3
      min.insync.replicas: 2
      strimzi.authorization.client.secret: hunter2
---
apiVersion: v1
kind: List
items:
  - apiVersion: kafka.strimzi.io/v1beta2
    kind: KafkaTopic
    metadata: {name: first}
    spec:
      topicName: Orders_1
      partitions: 8
      config: {min.insync.replicas: 3, cleanup.policy: "compact, delete", vendor.token: hunter2}
  - apiVersion: kafka.strimzi.io/v1beta2
    kind: KafkaTopic
    metadata:
      name: elsewhere
      labels: {strimzi.io/cluster: other}
