// Plain words for the checks and measures that lessons name. Only the playground has them, so that
// reports stay small. A test demands an entry for each name in a step of the catalogue.
import { CHECKS, MEASURES, rowsOf } from '../words/vocabulary';

const CHECK_ROWS = rowsOf(`
acked_kept|every acknowledged record was kept|an acknowledged record was lost
as_documented|Kafka did only what its settings allow|Kafka did what its settings forbid
atomic_commit|shop and warehouses agreed on each order|shop and warehouses disagreed on an order
charged_once|no order was charged twice|an order was charged twice
clients_agree|producers and consumers saw the same logs|producers and consumers saw different logs
clock_bound|each clock stayed within its bound|a clock was further off than its bound
commit_durable_quorum|each committed entry was on a majority of disks|a committed entry was not on a majority of disks
complete_audit_trail|the log has every acknowledged command once|the log lacks or repeats an acknowledged command
confirmed_is_paid|each confirmed order was paid|a confirmed order was not paid
crash_free|no program crashed by itself|a program crashed by itself
dual_writes_match|ZooKeeper agrees with the metadata log|ZooKeeper differs from the metadata log
election_safety|no election had two winners|an election had two winners
every_event_projected|the read model has every event|the read model lacks an event
executed_once|no call was executed twice|a call was executed twice
external_consistency|later transactions got larger timestamps|a later transaction got a smaller timestamp
hybrid_order|by hybrid clocks, causes came first|by hybrid clocks, a cause did not come first
in_order|each partition has its records in the order of sending|a partition has records out of order
lamport_converse|a smaller Lamport time always meant a cause|a smaller Lamport time did not always mean a cause
lamport_order|by Lamport time, causes came first|by Lamport time, a cause did not come first
leader_completeness|each new leader had all committed entries|a new leader lacked a committed entry
log_matching|the logs agreed|two logs disagreed
match_honest|leaders knew what their followers had stored|a leader was wrong about what a follower had stored
money_conserved|customers paid for exactly their confirmed orders|a customer paid too much or too little
never_overdrawn|no account was overdrawn|an account was overdrawn
no_double_charge|no purchase was charged twice|a purchase was charged twice
no_hanging_reservation|no units stayed reserved|units stayed reserved for ever
no_lost_cart_update|no update of a cart was overwritten|an update of a cart was overwritten
no_lost_order|each charged order was confirmed or refunded|an order was lost
no_lost_writes|no acknowledged write@ was lost|an acknowledged write@ was lost
no_repeated_side_effect|no mail was sent twice|a mail was sent twice
none_skipped|the consumers skipped no record|the consumers skipped a record
not_oversold|no more was sold than was in stock|more was sold than was in stock
offset_order|by offsets, causes came first|by offsets, a cause did not come first
one_controller_an_epoch|no epoch had two controllers|an epoch had two controllers
past_state_correct|queries for a past time were right|a query for a past time was wrong
projected_in_order|the events were applied in order|an event was applied out of order
projected_once|no event was applied twice|an event was applied twice
query_sees_own_commands|each client saw its own commands|a client missed its own command
rebuild_equals_live|the rebuilt model equals the live one|the rebuilt model differs from the live one
session_reads_own_writes|each cart kept its items|a cart lacked an item that its customer had added
single_primary|only one primary served at a time|two primaries served at once
snapshot_equals_replay|the snapshot agrees with the events|the snapshot differs from the events
state_machine_safety|all servers applied the same writes|two servers applied different writes
timeout_means_not_done|no call that timed out was executed|a call timed out, but was executed
vector_order|vector clocks told causes from concurrent events|vector clocks got the order of events wrong
wall_clock_order|by wall clocks, causes came first|by wall clocks, an effect came before its cause
wars_model|the stale reads match the published formula|the stale reads differ from the published formula
writable|in the end, each partition took writes|in the end, a partition took no writes
`);

const MEASURE_ROWS = rowsOf(`
ack_gap|longest wait for an “ok”
ack_mean|mean wait for an “ok”
acked|acknowledged writes@
acked_lost|acknowledged writes@ that were lost
calls_executed|calls executed
calls_repeated|calls executed again
calls_timed_out|calls that timed out
charges|charges of a card
clock_inversions|writes with a smaller timestamp than an earlier one
commit_max|entries in the log
compactable_bytes|bytes written
compacted_bytes|bytes left after compaction
concurrent_pairs|pairs of concurrent events
consistent|reads that were not stale
controller_failover|time without a controller
cost|cost of the traffic
crashes|crashed servers
delay_max|longest time from sending to reading
delay_mean|mean time from sending to reading
disk_max|data on the fullest disk
elections|elections
event_skew|largest difference between two clocks
events_committed|events in the log
events_loaded_max|most events replayed for one command
events_missed|events that the read model lacks
falsely_ordered_pairs|concurrent pairs with different Lamport times
forged_accepted|forged messages that were believed
given_up|records that the producer gave up on
idle_consumers|consumers without a partition
imbalanced_partitions|partitions without their preferred leader
isr_shrinks|times that the in-sync replicas became fewer
lag|records not yet consumed
lag_stable|committed records not yet consumed
latency_max|slowest request@
latency_p50|median request@
latency_p99|time within which 99 % of the requests@ end
leader_changes|leaders elected
leader_failover|longest time without a leader
lock_time_max|longest time that an item was locked
messages_delivered|messages delivered
messages_dropped_mtu|messages dropped as too large
messages_lost|messages lost
missed|records that the consumers missed
not_enough_replicas|attempts refused for too few in-sync replicas
offline_partitions|partitions without a leader
offset_inversions|causes without a smaller offset than their effect
operations_failed|requests that failed
ordered_pairs|pairs of cause and effect
overtaken|records that arrived after a later one
partition_lag_max|most records not yet consumed in one partition
processed|records processed
quorum_voters|voters behind the active controller
read_gap|longest time in which consumers got nothing
read_lag_max|longest lag of the read model
read_latency_mean|mean time of a read@
read_outage_max|longest time without a successful read@
read_success|successful reads@
rebuild_time_max|longest rebuild
reordered|records stored out of order
sent_lost|records sent with acks=0 that were lost
skipped|records skipped
stale_reads|stale reads@
stale_znodes|outdated entries in ZooKeeper
term_max|highest term
timed_out_but_done|calls that timed out but were executed
units_oversold|units sold beyond the stock
units_sold|units sold
write_availability|time in which clients@ could write
write_latency_mean|mean time of a write@
write_latency_p50|median time of a write@
write_outage_max|longest time without a successful write@
write_success|successful writes@
`);

for (const [name, ...phrases] of CHECK_ROWS) CHECKS.set(name, phrases);
for (const [name, phrase] of MEASURE_ROWS) MEASURES.set(name, phrase);
