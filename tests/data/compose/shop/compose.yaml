services:
  db:
    image: postgres:15
    secrets: [password]
    volumes: [db:/var/lib/postgresql]
    networks: {default: {aliases: [database]}}
    healthcheck: {test: [CMD, pg_isready, -h, localhost], interval: 5s}
  schema:
    image: postgres:15
    entrypoint: sh -c 'PGPASSWORD=$$(cat /run/secrets/password) psql -v ON_ERROR_STOP=1 -f /schema'
    env_file: db.env
    secrets: [password]
    configs: [schema]
    depends_on: {db: {condition: service_healthy}}
  queue:
    image: redis:7
    command: --protected-mode no --appendonly yes --appendfsync ${SYNC:-always}
    restart: unless-stopped
  web:
    image: python:3
    command: python3 web.py
    working_dir: /app
    user: nobody
    environment: {queue.host: queue}
    volumes: [./web.py:/app/web.py:ro]
    ports: [8080:80]
    healthcheck: {test: wget -qO- localhost/}
    depends_on: {queue: {condition: service_healthy}, schema: {condition: service_completed_successfully}}
volumes: {db: }
secrets: {password: {file: password}}
configs: {schema: {content: create table orders (id int);}}
