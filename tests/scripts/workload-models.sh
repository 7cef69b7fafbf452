#!/usr/bin/env bash
# The verdicts, sentences, exports and pages of queues, counters and banks, and operations back to back.
# shellcheck source=tests/lib/tools/script-test.sh
. "${0%/*}/../lib/tools/script-test.sh"
# shellcheck source=tests/lib/tools/stand-in.sh
. tests/lib/tools/stand-in.sh
expect_exit 0 "$orrery" image world.yaml

# Prints a timeline whose client reports these operations, one after another.
client() { # KEYS F:VALUE[:TYPE]...
    local each f value type ms=0
    printf '{when: db.ready, as: w, workload: {vm: db, for: 1s, run: hang, %s}}' "$1"
    for each in "${@:2}"; do
        IFS=: read -r f value type <<<"$each"
        for type in invoke "${type:-ok}"; do
            printf ", {when: w.start, delay: $((ms += 10))ms, exec: {vm: db, run: 'say %s'}}" \
                "{\"process\": 0, \"type\": \"$type\", \"f\": \"$f\", \"value\": $value}"
        done
    done
}

while IFS='|' read -r status keys operations expect said; do
    read -ra operations <<<"$operations"
    expect_run "$status" "$(client "$keys" "${operations[@]}")" "$expect"
    expect_said "$said"
done <<'END'
0||enqueue:1 dequeue:1 dequeue:null|w.lost == 0 and w.duplicated == 0|no acknowledged value was lost
1||enqueue:1 enqueue:2 dequeue:1 dequeue:null|w.lost == 0|lost 1 of 2 acknowledged values (the value 2)
1||enqueue:1 enqueue:2 dequeue:null:info dequeue:null|w.lost == 0|lost at least 1 of 2
1||enqueue:1 enqueue:2 dequeue:1:info dequeue:1 dequeue:null|w.lost == 0|(the value 2)
1||enqueue:1 dequeue:1 dequeue:1|w.duplicated == 0|more often than enqueued
1||enqueue:1:fail dequeue:1|w.invented == 0|that nobody enqueued
1||dequeue:1 enqueue:1|w.invented == 0|that nobody enqueued before
4||dequeue:null enqueue:1|w.lost == 0|was not drained
4||enqueue:1 enqueue:2 dequeue:null dequeue:1|w.lost == 0|was not drained
4||enqueue:1 dequeue:null:info dequeue:null|w.lost == 0|is known to be dequeued or lost
4||add:1 enqueue:1 dequeue:1 dequeue:null|w.lost == 0|both a set and a queue
0||count:null increment:2 increment:-5:info count:-3|w.counted|each count fits
1||increment:2 increment:3:info count:1|w.counted|with 1, but the increments add up to at least 2
1||increment:2 increment:3:fail count:5|w.counted|at most 2
4||count:0 increment:2|w.counted|no count followed
4||increment:9223372036854775807 count:1|w.counted|reported operations wrongly
0|accounts: 2|transfer:[1,0,5] balances:[105,95]|w.balanced|the accounts are balanced
1|accounts: 2|transfer:[1,0,5] balances:[105,100]|w.balanced|balances 105 100, wrong
1|accounts: 2|balances:[200]|w.balanced|1 balance, but `accounts` is 2
1|accounts: 2|balances:[201,-1]|w.balanced|a balance of -1
0|accounts: 2, balance: 0, overdraft: true|transfer:[1,0,1] balances:[1,-1]|w.balanced|are balanced
1|accounts: 2|balances:[9223372036854775807,1]|w.balanced|exceeds 64 bits
4|accounts: 2|transfer:[1,0,5] balances:[100,100]|w.balanced|showed a transfer
4|accounts: 2|transfer:5 balances:[105,95]|w.balanced|reported operations wrongly
END

expect_run 0 "$(client 'accounts: 2' 'transfer:[1,0,5]' 'balances:[105,95]')" w.balanced --record bank.orr
expect_exit 0 "$orrery" export bank.orr --elle bank.edn
expect_exit 0 cat bank.edn
expect_said ':f :transfer, :value {:from 1, :to 0, :amount 5}'
expect_said ':f :read, :value {0 105, 1 95}'

# Back to back, and the page of that.
expect_run 0 '{when: db.ready and other.ready, as: w, workload: {vm: db, servers: [db, other], clients: 2, every: 0s, for: 100ms, write: "write {value}", read: read}},
  {when: w.start, delay: 20ms, fault: {machine: other, freeze: true, for: 1ms}}' 'w.linearizable and w.operations > 10' --html page.html
for text in 'client 0 on db' 'client 1 on other' checkup latency 'other froze'; do
    grep -q ">${text}[^<]*</text>" page.html || fail "the page's picture lacks '$text'"
done
