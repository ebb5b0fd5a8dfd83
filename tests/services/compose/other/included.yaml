services:
  test: {image: busybox, command: echo $INNER $FILED, healthcheck: {test: [NONE]}}
