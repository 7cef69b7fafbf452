services:
  db:
    command: three
    environment: [B=override]
    user: !reset null
    working_dir:
    networks: {default: {aliases: [second]}}
    volumes: [{type: bind, source: other/.env, target: /etc/db.conf, read_only: true}]
    healthcheck: {test: ping || exit 1}
  web:
    command:
    depends_on: {db: {condition: service_healthy}, job: {condition: service_completed_successfully}}
---
services:
  job:
    environment: !override {E: alone}
