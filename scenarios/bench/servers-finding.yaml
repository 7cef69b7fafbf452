# Redis answers before it syncs, so the plan in servers-finding.plans loses a write.
extends: servers-redis.yaml
vms:
  db:
    guest:
      services:
        redis: {run: redis-server --dir /data --protected-mode no --appendonly yes --appendfsync everysec}
