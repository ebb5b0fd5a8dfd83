services:
  root: {image: nginx, working_dir: /srv, stop_grace_period: 2s, environment: [BASE=1, OWN=1]}
  base: {extends: root, command: serve, volumes: ["./pages:/srv"]}
