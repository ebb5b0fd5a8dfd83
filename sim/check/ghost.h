/* Ghost state: what the invariants remember of a run, for each group with a replicated log and for
 * each of its nodes. Only for the files of sim/check/.
 *
 * A group's ghost outlives crashes; the part of a node's ghost that mirrors its memory starts
 * anew with every incarnation. All of it is in the world's arena. */
#ifndef SIM_CHECK_GHOST_H
#define SIM_CHECK_GHOST_H

#include "sim/world/world_internal.h"

/* ---- A map from two numbers to a third that is never 0 ---------------------------------- */

struct sim_ghost_slot {
    uint64_t a;
    uint64_t b;
    uint64_t value; /* 0: the slot is free. */
};

struct sim_ghost_map {
    struct sim_ghost_slot *slots;
    size_t capacity; /* A power of two, or 0. */
    size_t count;
};

/* 0 if (a, b) is not in the map. */
uint64_t sim_ghost_get(const struct sim_ghost_map *map, uint64_t a, uint64_t b);
/* Add or replace. Without memory: false, and the world's out_of_memory is set. */
bool sim_ghost_put(struct sim_world *world, struct sim_ghost_map *map, uint64_t a, uint64_t b,
                   uint64_t value);

/* ---- A group ---------------------------------------------------------------------------- */

#define SIM_GHOST_UNKNOWN UINT64_MAX /* The term of the previous entry is unknown. */

/* What is known of one log index. Entries of several terms may appear at an index: the first one is
 * kept here, and the rare others in `others`. */
struct sim_ghost_index {
    uint64_t term; /* The first entry seen here, */
    uint64_t digest;
    uint64_t previous_term; /* and the term of the entry before it. */
    uint64_t decided_term;  /* The first entry that a leader committed or a node applied. */
    uint64_t decided_digest;
    uint64_t committed_ns;    /* When a leader first committed it; 0: none has. */
    uint32_t seen_by;         /* Node + 1; 0: nothing seen here. */
    uint32_t decided_by : 28; /* Node + 1; 0: nothing decided here. */
    uint32_t acked : 1;       /* Its operation was acknowledged to a client. */
    uint32_t snapshot : 1;    /* Some node's snapshot ends here. */
    uint32_t effect : 1;      /* In `effects`: the decided operation took effect here. */
    uint32_t acked_write : 1; /* That operation is a write, and was acknowledged: lost.c. */
};

#define SIM_GHOST_PAGE 219

struct sim_ghost_page {
    uint64_t number; /* First index / SIM_GHOST_PAGE. */
    bool needed;     /* Only within discard.c. */
    struct sim_ghost_index at[SIM_GHOST_PAGE];
};

struct sim_ghost_entry { /* An entry of another term than the first seen at its index. */
    uint64_t digest;
    uint64_t previous_term;
    uint32_t seen_by;
};

struct sim_ghost_leader {
    uint64_t term;
    uint64_t since_ns;
    uint64_t commit_high;      /* The highest index it has committed as leader. */
    uint64_t handed_over_last; /* The end of its log at its last leadership transfer, */
    bool handed_over;          /* if it did. */
    uint32_t node;
};

struct sim_ghost_voters {
    uint32_t *nodes;
    size_t capacity;
    uint32_t count;
};

struct sim_ghost_config { /* A configuration that some node has used. */
    uint64_t index;
    struct sim_entry_id id;
    uint32_t node;                     /* The first one that used it. */
    struct sim_ghost_voters voters[2]; /* New and, while both are in force, old. */
    bool decided; /* It was the decided entry when indices were last discarded. */
};

struct sim_ghost_candidacy {
    uint64_t last_term;
    uint64_t last_index;
};

struct sim_ghost_discarded { /* What remains of discarded indices: discard.c. */
    uint64_t page_end;       /* Every missing page with a lower number was discarded. */
    size_t pages_kept;       /* By the last discard. */
    uint64_t acked_writes;
    uint64_t acked_high;                /* The highest one with an acknowledged operation, */
    struct sim_entry_id acked_id;       /* and its entry. */
    struct sim_ghost_map last_effects;  /* (client, 0) -> its highest sequence in `effects` + 1 */
    struct sim_ghost_map sequence_ends; /* (client, 0) -> its highest discarded sequence + 1 */
    uint64_t unjudged;                  /* Bit set of the checks that needed something discarded. */
};

struct sim_ghost_group {
    uint32_t first_node;
    uint32_t node_count;
    const struct sim_consensus *consensus;
    uint64_t events; /* Handled by its nodes. */

    struct sim_ghost_map pages;  /* index / SIM_GHOST_PAGE -> page */
    struct sim_ghost_page *page; /* The last one used. */
    struct sim_ghost_map others; /* (index, term) -> place in other_entries + 1 */
    struct sim_ghost_entry *other_entries;
    size_t other_count;
    size_t other_capacity;
    uint64_t other_free; /* A free place + 1, whose `digest` is the next one; 0: none. */
    struct sim_ghost_discarded discarded;

    struct sim_ghost_map leader_places; /* term -> place in leaders + 1 */
    struct sim_ghost_leader *leaders;   /* In the order of their elections. */
    size_t leader_count;
    size_t leader_capacity;
    uint64_t leader_term_high;             /* The highest `term` */
    uint64_t commit_high;                  /* and `commit_high` of the leaders. */
    struct sim_ghost_map candidacy_places; /* (node, term) -> place in candidacies + 1 */
    struct sim_ghost_candidacy *candidacies;
    size_t candidacy_count;
    size_t candidacy_capacity;
    struct sim_ghost_map votes; /* (node and its disk's life, term) -> durable vote + 1 */

    struct sim_ghost_map effects; /* (client, sequence) -> index where it took effect */
    /* Empty unless nodes apply different entries at one index: lost.c. */
    struct sim_ghost_map forks;        /* (index, node) -> the entry that it applied there last */
    struct sim_ghost_map fork_effects; /* (client, sequence) -> index of another effect */
    struct sim_ghost_map fork_entries; /* (client, sequence) -> the entry at that index */
    struct sim_ghost_map acked_early;  /* (client, sequence) -> 1 + the node that answered */
    struct sim_ghost_map
        unapplied_writes; /* (client, sequence) -> 1: acknowledged without an effect */
    uint64_t acked_high;  /* The highest index with an acknowledged operation. */
    /* Voters of the leader with the latest term that committed something: those of its
     * configuration and, while both were in force, of the old one. */
    struct sim_ghost_voters voters[2];
    uint64_t voters_term;
    struct sim_ghost_config *configs; /* In the order in which they were first seen. */
    size_t config_count;
    size_t config_capacity;
    uint64_t config_high; /* The highest index of one. */
    /* Where a snapshot ends: (index, 0) -> digest, (index, 1) -> node + 1 */
    struct sim_ghost_map states;
};

/* ---- A node ----------------------------------------------------------------------------- */

struct sim_ghost_list { /* Positions of a log, in no order. */
    uint64_t *positions;
    size_t count;
    size_t capacity;
};

struct sim_ghost_node {
    struct sim_ghost_group *group; /* NULL: not a replicated log. */
    const struct sim_consensus *consensus;

    /* Of this incarnation. */
    uint32_t incarnation; /* SIM_NOBODY before the first. */
    bool attention;       /* Check its next event in full even if its view is unchanged: */
    bool fresh;           /* it has booted, */
    bool disk_changed;    /* or its disk changed in more than a single record, */
    bool acked_changed;   /* or at an index with an acknowledged operation. */
    bool applied_known;
    bool failed;                 /* Its code has failed, so its state is not inspected. */
    struct sim_view seen;        /* Its last view; voters are not kept. */
    struct sim_entry_id last_id; /* While it leads: the entry at seen.last_index, */
    bool last_known;             /* if there is one. */
    uint64_t applied;            /* The last index applied. */
    uint64_t scanned_last;       /* Of the last scan of its log in memory. */
    uint64_t scanned_commit;
    struct sim_entry_id scanned_id; /* The entry at scanned_last. */
    /* While it leads: the progress of its peers, by place in the group, at its last event and
     * now. */
    struct sim_progress *peers;
    struct sim_progress *peers_now;
    /* By place: the node's term when it last got a message from that peer. */
    uint64_t *heard_terms;
    /* Its voters, and its voters before its last change of configuration. */
    struct sim_ghost_voters voters[2];
    struct sim_ghost_voters voters_before[2];

    /* Of all its incarnations. */
    uint64_t term_high;      /* The highest term it has been in, in memory or on disk. */
    uint64_t durable_term;   /* The last one. */
    uint64_t durable_high;   /* The highest index that was ever durable. */
    uint64_t hole;           /* The lowest missing position of its durable log; 0: none. */
    uint64_t past_hole;      /* A position beyond it that became durable later; 0: none. */
    bool gap;                /* A record became durable without the one before it. */
    uint64_t suspect;        /* The first durable entry that may not fit the one before it; 0: */
    uint64_t suspect_last;   /* none, and the last. */
    uint64_t suspect_errors; /* Failed disk requests when it was seen. */
    struct sim_ghost_list unreadable; /* Torn or missing when it last crashed. */
    struct sim_ghost_list rotten;     /* Corrupt: unreadable, but whole at an earlier crash. */
    uint64_t snapshot_last;           /* The last snapshot that became durable. */
    uint64_t forgiven;                /* Indices up to this were on a disk that was wiped. */
    uint32_t disk_life;               /* How often its disk was wiped. */
    bool durable_seen;                /* Something has become durable in this life of the disk. */

    /* What a kind's own checks have asked it last at the end, and when the first client that asked
     * it for that stops waiting; 0: nothing was asked. */
    uint32_t question;
    uint64_t answer_due_ns;
};

struct sim_checks { /* Of one group. */
    struct sim_world *world;
    uint32_t number;   /* The group's. */
    uint64_t enabled;  /* Bit set of enum sim_check, of those that the plan names for the group. */
    uint64_t watching; /* Enabled and not violated yet: the others cost nothing. */
    struct sim_ghost_node *nodes; /* By number, of all groups. */
    uint32_t node_count;          /* Servers. */
    bool finished;
    struct sim_ghost_group group;
    struct sim_check_state states[SIM_CHECK_COUNT];
    struct sim_checker *own; /* Checks of the group's kind, in the order of its table. */
    uint32_t own_count;
    struct sim_checker *listeners; /* Lists of those that take tells, */
    struct sim_checker *observers; /* and observations. */
    struct sim_promises *promises; /* NULL if none verifies a promise about logs. */
    bool *hears; /* By group: they get its tells, too. NULL without such checks. */
    struct sim_figure_part *parts; /* See sim_checker_part(). */
};

/* ---- check.c ------------------------------------------------------------------------------ */

/* The detail of a verdict that sim_uses_real_clock() makes unknown. */
#define SIM_CHECK_REAL_CLOCK "not judged, because a program's timers use the real clock"

#define SIM_CHECK_BIT(check) (UINT64_C(1) << (check))

static inline bool sim_check_watched(const struct sim_checks *checks, uint32_t check)
{
    return checks->watching >> check & 1;
}

/* Latch a violation seen at a node, unless the check is off or has one already. */
void sim_check_violate(struct sim_checks *checks, uint32_t check, uint32_t node, const char *format,
                       ...) __attribute__((cold, format(printf, 4, 5)));
/* The same for a violation detected later: gives its time, and the record that shows it. */
void sim_check_violate_at(struct sim_checks *checks, uint32_t check, uint32_t node, uint64_t at_ns,
                          uint64_t event, const char *format, ...)
    __attribute__((format(printf, 6, 7)));
/* Set a verdict other than holds or violated, with the reason; `stuck` also counts as a
 * violation. */
void sim_check_judge(struct sim_checks *checks, uint32_t check, uint32_t verdict,
                     const char *detail);

/* Note the first violation of a check that is on, whose details are in `state`. */
void sim_check_latch(struct sim_checks *checks, uint32_t number, struct sim_check_state *state,
                     uint32_t node, uint64_t at_ns, uint64_t event);
/* The verdict at the end. */
void sim_check_conclude(const struct sim_checks *checks, struct sim_check_state *state);

static inline void sim_check_exercise(struct sim_checks *checks, uint32_t check)
{
    checks->states[check].exercised++;
}

/* A node's name for a message. The node becomes one of the `nodes` of the next violation, if that
 * is reported before the trace has another record. */
const char *sim_check_node_name(const struct sim_checks *checks, uint32_t node);
/* The message for which names were taken is not used. */
void sim_check_forget_names(const struct sim_checks *checks);
/* Of the node whose session asked for an operation. */
static inline const char *sim_check_client_name(const struct sim_checks *checks, uint32_t client)
{
    return sim_check_node_name(checks, sim_session_node(client));
}

/* ---- checker.c: checks of the group's kind ------------------------------------------------- */
bool sim_checkers_init(struct sim_checks *checks); /* False without memory. */
void sim_checkers_ended(struct sim_checks *checks, const struct sim_history_row *row);
void sim_checkers_finish(struct sim_checks *checks);
const struct sim_check_state *sim_checkers_state(const struct sim_checks *checks, uint32_t place);

/* ---- ghost.c ------------------------------------------------------------------------------ */

/* Remove the slots for which `keeps` returns false. It must not look into the same map. */
void sim_ghost_retain(struct sim_checks *checks, struct sim_ghost_map *map,
                      bool (*keeps)(struct sim_checks *checks, struct sim_ghost_slot *slot));

/* NULL if nothing is known of this index. */
struct sim_ghost_index *sim_ghost_find(const struct sim_ghost_group *group, uint64_t index);
/* Creates the page if needed; NULL without memory, or if it was discarded. Nearly always it is the
 * page of the last call. */
struct sim_ghost_page *sim_ghost_page_at(struct sim_world *world, struct sim_ghost_group *group,
                                         uint64_t number);
static inline struct sim_ghost_index *sim_ghost_at(struct sim_world *world,
                                                   struct sim_ghost_group *group, uint64_t index)
{
    const uint64_t number = index / SIM_GHOST_PAGE;
    struct sim_ghost_page *page = group->page;
    if (SIM_UNLIKELY(!page || page->number != number)) {
        page = sim_ghost_page_at(world, group, number);
    }
    return page ? &page->at[index % SIM_GHOST_PAGE] : NULL;
}
/* Note the first decision at an index. Returns whether `id` is the decided entry. */
bool sim_ghost_decide(struct sim_ghost_index *known, struct sim_entry_id id, uint32_t node);

void sim_ghost_start_anew(struct sim_ghost_node *ghost, uint32_t incarnation);

/* The ghost of a node, started anew if the node has booted since; NULL if it is no
 * replicated log. */
static inline struct sim_ghost_node *sim_ghost_node_now(struct sim_checks *checks, uint32_t node)
{
    if (SIM_UNLIKELY(node >= checks->node_count || !checks->nodes[node].group)) {
        return NULL;
    }
    struct sim_ghost_node *ghost = &checks->nodes[node];
    const uint32_t incarnation = checks->world->nodes[node].incarnation;
    if (SIM_UNLIKELY(ghost->incarnation != incarnation)) {
        sim_ghost_start_anew(ghost, incarnation);
    }
    return ghost;
}

/* Grow an array by one zeroed element. Without memory, the world's out_of_memory is set. */
bool sim_ghost_grow(struct sim_world *world, void *array, size_t *capacity, size_t *count,
                    size_t element_bytes);

/* The durable snapshot (index, term): the newest of several copies, which a crash may leave
 * different. False if there is none. */
bool sim_ghost_snapshot(const struct sim_checks *checks, uint32_t node, struct sim_label *label);
/* Notice a wiped disk, if it was. */
void sim_ghost_note_wipe(struct sim_checks *checks, uint32_t node);
/* Does a node hold an entry durably, in its log or under its snapshot? Entries from before a wipe
 * count as held. */
bool sim_ghost_holds(struct sim_checks *checks, uint32_t node, uint64_t index,
                     struct sim_entry_id id);
/* Count these nodes that hold an entry; append their names to `names` unless it is NULL. */
uint32_t sim_ghost_holders(struct sim_checks *checks, const uint32_t *voters, uint32_t voter_count,
                           uint64_t index, struct sim_entry_id id, char names[SIM_DETAIL_MAX]);
static inline uint32_t sim_ghost_majority(uint32_t voter_count)
{
    return voter_count / 2 + 1;
}

/* The term and index at the end of a node's log in memory, or of its durable log. False if it is
 * unknown. */
bool sim_ghost_last(const struct sim_ghost_node *ghost, const void *state,
                    const struct sim_view *view, struct sim_ghost_candidacy *last);
bool sim_ghost_durable_last(const struct sim_checks *checks, uint32_t node,
                            struct sim_ghost_candidacy *last);

/* ---- election.c: I1, I2, I3, I6, I14 -------------------------------------------------------- */
void sim_check_election(struct sim_checks *checks, uint32_t node, const struct sim_view *view);
void sim_check_corrupt_hard_state(struct sim_checks *checks, uint32_t node);
void sim_check_hard_state(struct sim_checks *checks, uint32_t node, struct sim_label label);

/* ---- disruption.c: I23 ----------------------------------------------------------------------- */
/* A node has got a message. */
void sim_check_heard(struct sim_checks *checks, uint32_t node, uint32_t from);
/* It may have become a candidate, by a message from `from` or otherwise. */
void sim_check_candidacy(struct sim_checks *checks, uint32_t node, uint32_t from,
                         const struct sim_view *view);

/* ---- discard.c ------------------------------------------------------------------------------- */
void sim_ghost_discard(
    struct sim_checks *checks); /* Between events; does nothing until it is due. */
bool sim_ghost_is_discarded(const struct sim_ghost_group *group, uint64_t index);
/* The same for an index that `check` needs: if it is discarded, the check can no longer hold. */
bool sim_ghost_misses(struct sim_ghost_group *group, uint64_t index, uint32_t check);
/* The entry decided at an index; false if there is none. Of discarded indices it knows those with
 * a configuration, and `discarded.acked_high`. */
bool sim_ghost_decided(const struct sim_ghost_group *group, uint64_t index,
                       struct sim_entry_id *id);
static inline bool sim_ghost_config_is_decided(const struct sim_ghost_group *group,
                                               const struct sim_ghost_config *config)
{
    const struct sim_ghost_index *known =
        config->decided ? NULL : sim_ghost_find(group, config->index);
    return config->decided ||
           (known && known->decided_by != 0 && known->decided_term == config->id.term &&
            known->decided_digest == config->id.digest);
}

/* ---- log.c: I4, I5 --------------------------------------------------------------------------- */
void sim_check_append_only(struct sim_checks *checks, uint32_t node, const struct sim_view *view);
/* A log entry has become durable; an entry that may not match its predecessor is judged; a sync is
 * complete. */
void sim_check_durable_entry(struct sim_checks *checks, uint32_t node, uint64_t index,
                             struct sim_entry_id id);
void sim_check_suspect(struct sim_checks *checks, uint32_t node, uint64_t index);
void sim_check_suspects(struct sim_checks *checks, uint32_t node);
/* Scan the logs in memory: the part changed since the last scan or, if `whole`, everything
 * including all disks. */
void sim_check_scan(struct sim_checks *checks, struct sim_ghost_group *group, bool whole);

/* ---- config.c: I15 --------------------------------------------------------------------------- */
void sim_check_config(struct sim_checks *checks, uint32_t node, const struct sim_view *view);
/* Both sets of a view. False without memory. */
bool sim_ghost_copy_voters(struct sim_world *world, struct sim_ghost_voters to[2],
                           const struct sim_view *view);

/* ---- continuity.c: I17 ----------------------------------------------------------------------- */
void sim_check_durable_log(struct sim_checks *checks, uint32_t node, enum sim_durable_kind kind,
                           uint64_t position, const struct sim_label *label);
void sim_check_disk(struct sim_checks *checks, uint32_t node); /* After a sync or a crash. */
void sim_check_corrupt_log(struct sim_checks *checks, uint32_t node);
void sim_check_disk_left(struct sim_checks *checks, uint32_t node);  /* At a crash, */
void sim_check_disk_found(struct sim_checks *checks, uint32_t node); /* and at a boot. */
/* Is the record at an index corrupt, and still on the disk? */
bool sim_check_rotten(const struct sim_ghost_node *ghost, uint64_t index);

/* ---- snapshot.c: I16 ------------------------------------------------------------------------- */
void sim_check_snapshot(struct sim_checks *checks, uint32_t node, const struct sim_view *view);
/* A node has just applied the entry at `index`, or has a snapshot up to it: compare its state with
 * the one that another node had there. */
void sim_check_state_at(struct sim_checks *checks, uint32_t node, uint64_t index);

/* ---- commit.c: I8, I9, I10, I11, I12 -------------------------------------------------------- */
void sim_check_commit(struct sim_checks *checks, uint32_t node, const struct sim_view *view);
void sim_check_progress(struct sim_checks *checks, uint32_t node, const struct sim_view *view);

/* ---- apply.c: I7, I13, I19 ------------------------------------------------------------------ */
/* Is the highest acknowledged operation still safe after an event at `node`? */
void sim_check_acked_high(struct sim_checks *checks, struct sim_ghost_group *group, uint32_t node);
void sim_check_acked_all(struct sim_checks *checks, struct sim_ghost_group *group);

/* ---- lost.c ---------------------------------------------------------------------------------- */
/* A node applies an entry, and some node has applied another one than was decided at its index.
 * `effect` is the operation that takes effect, or NULL. */
void sim_lost_note_fork(struct sim_checks *checks, uint32_t node, uint64_t index,
                        struct sim_entry_id id, const struct sim_operation *effect);

/* ---- storm.c: I24 ---------------------------------------------------------------------------- */
void sim_check_storm(struct sim_checks *checks);

/* ---- convergence.c -------------------------------------------------------------------------- */
void sim_check_convergence(struct sim_checks *checks); /* At the end. */

/* ---- consistency.c -------------------------------------------------------------------------- */
void sim_check_consistency(struct sim_checks *checks); /* At the end. */

/* ---- logs/promises.c ------------------------------------------------------------------------ */
/* Let a check verify a set of enum sim_promise, which no other check of the group has. */
void sim_promises_add(struct sim_checks *checks, struct sim_checker *checker, uint32_t promises);
void sim_promises_finish(struct sim_checks *checks);

#endif
