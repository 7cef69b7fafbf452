# A checkpoint of SQLite 3.53.0 that copies only a part of the log does not sync the database. If the sync of a later checkpoint
# fails, the next one copies only the rest again, and the log is then discarded. The control has no partial checkpoint.
#     micromamba create -p ./sqlite-3.53.0 -c conda-forge sqlite=3.53.0
name: SQLite keeps its commits after a write error in a checkpoint
vary:
  checkpoint: {partial: pragma wal_checkpoint, none: select 1}
nodes: {node1: {memory: 4GiB, disks: [20GiB]}}
images:
  sqlite: {debian: [python3], file-times: equal, files: [{from: sqlite-3.53.0, to: /usr/local}]}
vms:
  db: {node: node1, memory: 192MiB, disks: [1GiB], guest: {image: sqlite}}
timeline:
  - when: db.ready
    as: create
    exec:
      vm: db
      run: >
        sqlite3 db 'pragma journal_mode = wal; create table t (id integer primary key, changed, filler);
        insert into t select value, 0, zeroblob(3000) from generate_series(1, 200)' && sync
  - when: create.end
    as: commits
    exec:
      vm: db
      run: |
        sqlite3 db <<END
        pragma synchronous = full;
        update t set changed = 1 where id = 10;
        -- A reader keeps the first checkpoint from copying the second commit.
        .connection 1
        .open db
        begin; select count(*) from t;
        .connection 0
        update t set changed = 1 where id = 150;
        $checkpoint;
        .connection close 1
        -- ext4 commits its journal now, so that the error hits only data.
        .shell touch other && sync other && sleep 1
        pragma wal_checkpoint;
        .shell sleep 1
        pragma wal_checkpoint;
        END
  - {when: create.end, delay: 500ms, fault: {machine: db, write-errors: 100%, for: 1s}}
  - {when: commits.end, as: flush, exec: {vm: db, run: sync}}
  - {when: flush.end, as: boot, fault: {machine: db, reboot: true, for: 1s}}
  - {when: boot.end, delay: 2s, as: kept, exec: {vm: db, run: "sqlite3 db 'select sum(changed) from t'"}}
end: {when: kept.end, at-most: 1min}
expect: [commits.status == 1, kept.value == 2]
