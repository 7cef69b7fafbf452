name: shop
include: [other/compose.yaml]
x-common: &common {image: db, environment: {A: anchor, B: anchor}, user: "1:2"}
services:
  db:
    <<: *common
    command: [one, two]
    working_dir: /work
    hostname: primary
    container_name: shop.db
    networks: {default: {aliases: [store]}}
    volumes: [data:/var/lib/db, ./base/base.env:/etc/db.conf:ro]
    healthcheck: {test: [CMD, ping, a b], interval: 1s}
    secrets: [password, {source: token, target: renamed}]
    configs: [{source: inline, target: /etc/inline}, plain]
  web:
    extends: {file: base/compose.yaml, service: middle}
    environment: {C: own}
    depends_on: [db]
    links: [db:database]
  job:
    extends: web
    user: nobody
    environment: {D: job}
    healthcheck: {disable: true}
volumes: {data: }
secrets: {password: {file: base/base.env}, token: {environment: SHELL_WINS}}
configs: {inline: {content: "project $COMPOSE_PROJECT_NAME\n"}, plain: {file: ./other/.env}}
