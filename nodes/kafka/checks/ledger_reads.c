/* What consumers owned, polled, processed and committed. */
#include "nodes/kafka/checks/checks.h"
#include "nodes/kafka/checks/ledger.h"
#include "nodes/kafka/metadata/topics.h"
#include "sim/plan/measures.h"

#include <inttypes.h>

/* ---- Groups -------------------------------------------------------------------------------- */

/* The node on whose account a group's figures go. */
static uint32_t first_member(struct kafka_ledger *l, uint64_t group, uint32_t node)
{
    const uint64_t known = kafka_recall(l, KAFKA_KEY_GROUP, 0, group);
    if (!known) {
        kafka_retain(l, KAFKA_KEY_GROUP, 0, group, node + 1);
    }
    return known ? (uint32_t)known - 1 : node;
}

static struct kafka_share *share_of(struct kafka_ledger *l, uint32_t node,
                                    const struct kafka_observation *o, uint32_t partition)
{
    const uint64_t group = o->group ? o->group : (uint64_t)node << 32 | o->client;
    const uint64_t known = kafka_recall(l, KAFKA_KEY_SHARE, partition, group);
    struct kafka_share *share =
        kafka_row(l, &l->shares, known ? (uint32_t)known - 1 : l->shares.count, sizeof *share);
    if (share && !known) {
        struct kafka_final_log *log = kafka_final_log(l, partition);
        *share = (struct kafka_share){.next = log->shares,
                                      .group = group,
                                      .partition = partition,
                                      .account = first_member(l, group, node),
                                      .committed = -1,
                                      .first_processed = -1,
                                      .sent_ns = SIM_NEVER};
        log->shares = share;
        kafka_retain(l, KAFKA_KEY_SHARE, partition, group, l->shares.count);
    }
    return share;
}

#define FOR_EVER (UINT64_C(1) << 32) /* Beyond every generation. */

/* A member that was removed goes on until it finds out; fencing must make that harmless. */
static bool is_member(const struct kafka_ledger *l, uint64_t member)
{
    return member && !kafka_recall(l, KAFKA_KEY_REMOVED, 0, member);
}

/* Ownership ends with the process, even if no coordinator remembers the member and removes it. */
static bool is_owned(const struct kafka_ledger *l, const struct kafka_share *share)
{
    return is_member(l, share->owner) &&
           sim_checker_down_ns(l->checker, share->owner_node) < share->owned_ns;
}

static void judge_owner(struct kafka_ledger *l, uint32_t node, struct kafka_share *share,
                        const struct kafka_observation *o)
{
    const bool takes = o->what == KAFKA_SAW_ASSIGNMENT;
    if (!is_member(l, o->member)) {
        return;
    }
    kafka_judged(l, node, KAFKA_TWO_OWNERS, 1);
    if (share->owner != o->member && is_owned(l, share)) {
        struct kafka_finding *f =
            kafka_found(l, node, KAFKA_TWO_OWNERS, 1, NULL, "the first was %s at %" PRIu64 " ms",
                        kafka_checked_name(l->checker, o->partition).text,
                        sim_checker_now_ns(l->checker) / SIM_MS);
        if (f) {
            f->pair = (struct kafka_pair){node, share->owner_node,
                                          takes ? "took it while" : "read it while", "owned it"};
        }
    }
    if (takes) {
        share->owner = o->member;
        share->owner_node = node;
        share->owned_ns = sim_checker_now_ns(l->checker);
    }
}

/* ---- Records ------------------------------------------------------------------------------- */

static struct kafka_stretch *stretch_of(struct kafka_ledger *l, uint32_t node,
                                        const struct kafka_observation *o)
{
    const uint64_t consumer = (uint64_t)node << 32 | o->client;
    const bool begins = !(o->traits & KAFKA_TRAIT_CONTINUES);
    const uint32_t number =
        begins ? l->stretches.count
               : (uint32_t)kafka_recall(l, KAFKA_KEY_STRETCH, o->partition, consumer);
    struct kafka_stretch *stretch = kafka_row(l, &l->stretches, number, sizeof *stretch);
    if (stretch && begins) {
        struct kafka_final_log *log = kafka_final_log(l, o->partition);
        *stretch = (struct kafka_stretch){.next = log->stretches,
                                          .number = number,
                                          .read_committed = o->traits & KAFKA_TRAIT_READ_COMMITTED,
                                          .begin = o->offset};
        log->stretches = stretch;
        kafka_retain(l, KAFKA_KEY_STRETCH, o->partition, consumer, number);
    }
    return stretch;
}

/* Count the records that arrive after one which their producer sent later, to any partition. */
static void note_overtaking(struct kafka_ledger *l, uint32_t node, const struct kafka_write *write,
                            uint32_t count)
{
    if (write->sent_ns < kafka_recall(l, KAFKA_KEY_NEWEST, node, write->node)) {
        kafka_account(l, node)->overtaken += count;
    } else {
        kafka_retain(l, KAFKA_KEY_NEWEST, node, write->node, write->sent_ns);
    }
}

/* A gap begins when there is something to read, but not before the last poll or the consumer's
 * start. `sent_ns` is that of the next record for the consumer, or SIM_NEVER. */
static void measure_gap(struct kafka_ledger *l, const struct kafka_share *share, uint64_t sent_ns)
{
    struct kafka_account *account = kafka_account(l, share->account);
    uint64_t since_ns = sent_ns < share->sent_ns ? sent_ns : share->sent_ns;
    kafka_raise(&since_ns, share->read_ns ? share->read_ns : account->start_ns);
    if (since_ns != SIM_NEVER) {
        kafka_raise(&account->read_gap_ns, sim_checker_now_ns(l->checker) - since_ns);
    }
}

/* The time since the send() of a record. Those of a batch are taken to be evenly spaced. */
static uint64_t age_ns(const struct kafka_write *w, uint32_t index, uint64_t now_ns)
{
    const uint64_t later_ns =
        index + 1 < w->count ? w->spread_ns * index / (w->count - 1) : w->spread_ns;
    return now_ns - w->sent_ns + w->waited_ns - later_ns;
}

static void measure_delay(struct kafka_ledger *l, const struct kafka_read *read)
{
    struct kafka_account *account = kafka_account(l, read->node);
    const uint64_t now_ns = sim_checker_now_ns(l->checker);
    const uint64_t first_ns = age_ns(read->write, read->index, now_ns);
    const uint64_t last_ns = age_ns(read->write, read->index + read->count - 1, now_ns);
    kafka_raise(&account->delay_max_ns, first_ns);
    account->delay_sum_us += (first_ns + last_ns) / 2 / 1000 * read->count;
    account->polled += read->count;
}

static void note_poll(struct kafka_ledger *l, uint32_t node, struct kafka_share *share,
                      const struct kafka_observation *o)
{
    const struct kafka_write *write =
        kafka_write_of(l, o->partition, o->first_value, o->created_ns);
    struct kafka_stretch *stretch = stretch_of(l, node, o);
    struct kafka_read *read =
        write && stretch ? kafka_row(l, &l->reads, l->reads.count, sizeof *read) : NULL;
    if (!read) {
        return;
    }
    *read = (struct kafka_read){write,
                                stretch,
                                o->offset,
                                o->index,
                                o->count,
                                node,
                                write->txn && write->txn->state == KAFKA_SEEN_OPEN};
    stretch->end = o->offset + o->count;
    share->committed = o->group ? share->committed : stretch->end;
    measure_delay(l, read);
    if (o->traits & KAFKA_TRAIT_COMMITS_FIRST) {
        share->reason = ", which committing before processing allows";
        share->first_processed = share->first_processed < 0 ? o->offset : share->first_processed;
    }
    if (share->read_ns) { /* Else the start of the group would hide all shorter gaps. */
        const uint64_t waited_ns = write->waited_ns < write->sent_ns ? write->waited_ns : 0;
        const bool was_done = o->offset < share->read_end && o->offset < share->committed;
        measure_gap(l, share, was_done ? SIM_NEVER : write->sent_ns - waited_ns);
    }
    share->read_ns = sim_checker_now_ns(l->checker);
    share->sent_ns = SIM_NEVER;
    if (o->offset >= share->read_end && !(write->traits & KAFKA_TRAIT_SPLIT_OFF)) {
        share->read_end = stretch->end;
        note_overtaking(l, node, write, o->count);
    }
    judge_owner(l, node, share, o);
}

/* Processed offsets are bits, 32 to an entry of the map. */
static uint64_t done_key(const struct kafka_share *share, int64_t offset)
{
    return sim_mix64(share->group) + (uint64_t)offset / 32;
}

static void note_processing(struct kafka_ledger *l, uint32_t node, struct kafka_share *share,
                            const struct kafka_observation *o)
{
    struct kafka_account *account = kafka_account(l, node);
    for (int64_t offset = o->offset; offset < o->offset + o->count; offset++) {
        const uint64_t bits =
            kafka_recall(l, KAFKA_KEY_DONE, o->partition, done_key(share, offset));
        const uint64_t bit = UINT64_C(1) << (uint64_t)offset % 32;
        ++*(bits & bit ? &account->done_again : &account->processed);
        kafka_retain(l, KAFKA_KEY_DONE, o->partition, done_key(share, offset), bits | bit);
    }
    if (o->group && share->first_processed < 0) {
        share->first_processed = o->offset;
    }
    if (o->traits & KAFKA_TRAIT_POLLED_AHEAD) {
        share->reason = ", because a poll commits records that the application has not finished";
    }
}

static void note_reset(struct kafka_share *share, int cause)
{
    if (share->read_ns == 0) { /* It may skip all that was sent so far. */
        share->sent_ns = SIM_NEVER;
    }
    if (cause) {
        share->reason = ", because auto.offset.reset applies after OFFSET_OUT_OF_RANGE";
    } else if (share->read_ns > 0 && share->committed < 0) {
        share->reason = ", because auto.offset.reset applies before the first commit";
    }
}

/* ---- Observations -------------------------------------------------------------------------- */

static void note_of_partition(struct kafka_ledger *l, uint32_t node,
                              const struct kafka_observation *o)
{
    struct kafka_share *share = share_of(l, node, o, o->partition);
    if (!share) {
        return;
    }
    switch (o->what) {
    case KAFKA_SAW_POLL:
        note_poll(l, node, share, o);
        break;
    case KAFKA_SAW_PROCESSING:
        note_processing(l, node, share, o);
        break;
    case KAFKA_SAW_SUBSCRIPTION:
        share->added |= (o->traits & KAFKA_TRAIT_STARTS_LATE) != 0;
        break;
    case KAFKA_SAW_RESET:
        note_reset(share, o->error);
        break;
    case KAFKA_SAW_SKIP:
        share->reason = ", because an operator has reset the offsets";
        break;
    case KAFKA_SAW_ASSIGNMENT:
        judge_owner(l, node, share, o);
        break;
    case KAFKA_SAW_REVOCATION:
        share->owner = share->owner == o->member ? 0 : share->owner;
        break;
    case KAFKA_SAW_COMMIT:
        share->committed = o->offset > share->committed ? o->offset : share->committed;
        break;
    default:
        assert(o->what == KAFKA_SAW_EXPIRY);
        share->reason =
            ", because offsets without a subscriber expire after offsets.retention.minutes";
        break;
    }
}

void kafka_reads_observed(struct kafka_ledger *l, uint32_t node, const struct kafka_observation *o)
{
    struct kafka_account *account = kafka_account(l, node);
    const uint64_t now_ns = sim_checker_now_ns(l->checker);
    switch (o->what) {
    case KAFKA_SAW_START:
        if (!account->start.topics) {
            account->start = *o;
            account->start_ns = now_ns;
        }
        break;
    case KAFKA_SAW_SUBSCRIPTION:
        account->group = o->group;
        note_of_partition(l, node, o);
        break;
    case KAFKA_SAW_JOINING:
        account->joining_ns = now_ns + 1;
        break;
    case KAFKA_SAW_JOINED:
        kafka_raise(&account->join_max_ns, now_ns + 1 - account->joining_ns);
        account->joining_ns = 0;
        if (!is_member(l, o->member) &&
            o->index >= kafka_recall(l, KAFKA_KEY_REMOVED, 0, o->member)) {
            kafka_retain(l, KAFKA_KEY_REMOVED, 0, o->member, 0);
        }
        break;
    case KAFKA_SAW_REBALANCE:
        kafka_account(l, first_member(l, o->group, node))->rebalances++;
        break;
    case KAFKA_SAW_REMOVAL:
        kafka_retain(l, KAFKA_KEY_REMOVED, 0, o->member, o->index ? o->index : FOR_EVER);
        break;
    default:
        note_of_partition(l, node, o);
        break;
    }
}

/* ---- At the end ---------------------------------------------------------------------------- */

static void judge_read(struct kafka_ledger *l, const struct kafka_read *read)
{
    const struct kafka_write *w = read->write;
    if (!w->txn || !read->stretch->read_committed) {
        return;
    }
    kafka_judged(l, read->node, KAFKA_DIRTY_READ, read->count);
    if (read->early || w->fate == KAFKA_FATE_ABORTED || w->txn->state == KAFKA_SEEN_ABORTED) {
        kafka_found(l, read->node, KAFKA_DIRTY_READ, read->count, kafka_torn_reason(l, w->node),
                    "the transaction of offset %" PRId64 " of %s was %s", read->offset,
                    kafka_checked_name(l->checker, w->partition).text,
                    read->early ? "still open" : "aborted");
    }
}

/* The first offset that the group must process; -1: none. */
static int64_t first_due(const struct kafka_share *share)
{
    return share->added ? 0 : share->first_processed;
}

static const char *skip_reason(const struct kafka_ledger *l, const struct kafka_share *share,
                               int64_t offset)
{
    if (share->added && (share->first_processed < 0 || offset < share->first_processed)) {
        return ", because auto.offset.reset=latest also applies to added partitions";
    }
    return share->reason ? share->reason : l->damage;
}

static void judge_processing(struct kafka_ledger *l, const struct kafka_share *share,
                             const struct kafka_write *w, int64_t base, uint32_t count)
{
    for (int64_t offset = base > first_due(share) ? base : first_due(share);
         offset < base + count && offset < share->committed; offset++) {
        if (kafka_was_cleaned(l, w, (uint32_t)(offset - base))) {
            continue;
        }
        kafka_judged(l, share->account, KAFKA_SKIPPED, 1);
        if (!(kafka_recall(l, KAFKA_KEY_DONE, share->partition, done_key(share, offset)) >>
                  offset % 32 &
              1)) {
            kafka_found(l, share->account, KAFKA_SKIPPED, 1, skip_reason(l, share, offset),
                        "the first is at offset %" PRId64 " of %s", offset,
                        kafka_checked_name(l->checker, share->partition).text);
        }
    }
}

static bool was_readable_until_deleted(const struct kafka_final_log *log,
                                       const struct kafka_write *w)
{
    return kafka_write_is_deleted(log, w) && (!w->txn || w->txn->state == KAFKA_SEEN_COMMITTED);
}

/* Of the records that retention has deleted, and then of those in the log. */
static void judge_skips(struct kafka_ledger *l, const struct kafka_share *share,
                        const struct kafka_final_log *log)
{
    for (const struct kafka_write *w = l->first_acked; log->start > 0 && w; w = w->next_acked) {
        if (w->partition == share->partition && was_readable_until_deleted(log, w)) {
            judge_processing(l, share, w, w->offset, w->count);
        }
    }
    for (uint64_t number = log->begin; number < log->end; number++) {
        struct kafka_batch batch;
        const struct kafka_write *w = kafka_final_batch(l, share->partition, number, &batch);
        if (w && w->fate == KAFKA_FATE_COMMITTED) {
            judge_processing(l, share, w, batch.base, batch.count);
        }
    }
}

/* When the first record was sent that is still to be polled; SIM_NEVER if there is none. */
static uint64_t first_unread_ns(struct kafka_ledger *l, const struct kafka_share *share,
                                const struct kafka_final_log *log)
{
    const int64_t done = share->read_end > share->committed ? share->read_end : share->committed;
    for (const struct kafka_write *w = l->first_acked; log->start > done && w; w = w->next_acked) {
        if (w->partition == share->partition && w->offset >= done &&
            was_readable_until_deleted(log, w)) {
            return w->sent_ns;
        }
    }
    uint64_t sent_ns = SIM_NEVER;
    for (uint64_t number = log->end; number-- > log->begin;) {
        struct kafka_batch batch;
        const struct kafka_write *w = kafka_final_batch(l, share->partition, number, &batch);
        if (batch.base + batch.count <= done) {
            break;
        }
        sent_ns = w && w->fate != KAFKA_FATE_ABORTED ? w->sent_ns : sent_ns;
    }
    return sent_ns;
}

/* The offsets below `end`, without compacted records, and the markers and aborted records that the
 * log still has. */
static uint64_t records_below(struct kafka_ledger *l, uint32_t partition, int64_t end)
{
    const struct kafka_final_log *log = kafka_final_log(l, partition);
    int64_t count = end - (int64_t)kafka_cleaned_below(l, partition, end);
    for (uint64_t number = log->begin; number < log->end; number++) {
        struct kafka_batch batch;
        const struct kafka_write *w = kafka_final_batch(l, partition, number, &batch);
        if (batch.base + batch.count > end) {
            break;
        }
        count -= !w || (w->fate == KAFKA_FATE_ABORTED && !w->cleaned) ? batch.count : 0;
    }
    return (uint64_t)count;
}

static void judge_share(struct kafka_ledger *l, struct kafka_share *share)
{
    struct kafka_account *account = kafka_account(l, share->account);
    const struct kafka_final_log *log = kafka_final_log(l, share->partition);
    const int64_t done = share->committed > 0 ? share->committed : 0;
    measure_gap(l, share, first_unread_ns(l, share, log));
    share->lag = SIM_UNMEASURED;
    if (log->leader) {
        const int64_t stable = kafka_log_stable(&log->leader->log);
        share->lag = log->leader->log.hw > done ? (uint64_t)(log->leader->log.hw - done) : 0;
        account->lag += share->lag;
        kafka_raise(&account->partition_lag_max, share->lag);
        account->lag_stable += stable > done ? (uint64_t)(stable - done) : 0;
    }
    if (first_due(share) >= 0 || (account->group && share->read_end == 0)) {
        account->missed +=
            records_below(l, share->partition, first_due(share) >= 0 ? first_due(share) : done);
    }
    if (first_due(share) >= 0) {
        judge_skips(l, share, log);
    }
}

/* A consumer also lags in the partitions of its topics that it has never learned of. */
static void add_unknown_shares(struct kafka_ledger *l, uint32_t node,
                               const struct kafka_observation *start)
{
    const struct kafka_image *image = kafka_known_to_brokers(l->checker);
    for (uint32_t p = 0; image && p < image->partition_count && p < l->logs.count; p++) {
        if (kafka_final_log(l, p)->written && (start->group || p % start->count == start->index) &&
            kafka_topic_is_among(start->topics, UINT32_MAX,
                                 image->topics[image->partitions[p].topic].name)) {
            (void)share_of(l, node, start, p);
        }
    }
}

void kafka_reads_judge(struct kafka_ledger *l)
{
    for (uint32_t node = 0; node < l->accounts.count; node++) {
        struct kafka_account *const *account = kafka_row(l, &l->accounts, node, sizeof *account);
        if (*account && (*account)->start.topics) {
            add_unknown_shares(l, node, &(*account)->start);
        }
    }
    for (uint32_t i = 0; i < l->reads.count; i++) {
        judge_read(l, kafka_row(l, &l->reads, i, sizeof(struct kafka_read)));
    }
    for (uint32_t i = 0; i < l->shares.count; i++) {
        judge_share(l, kafka_row(l, &l->shares, i, sizeof(struct kafka_share)));
    }
    /* A coordinator that has lost the end of its journal may not know all members. */
    for (uint32_t node = 0; l->damage && node < l->accounts.count; node++) {
        struct kafka_account *account = kafka_account(l, node);
        if (account) {
            account->findings[KAFKA_TWO_OWNERS].reason = l->damage;
        }
    }
}
