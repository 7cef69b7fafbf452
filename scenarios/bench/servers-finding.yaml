# Redis answers before it syncs, so some plans in servers-finding.plans lose writes.
extends: servers-redis.yaml
vms:
  db:
    guest:
      services:
        redis: {run: redis-server --dir /data --protected-mode no --appendonly yes --appendfsync everysec}
