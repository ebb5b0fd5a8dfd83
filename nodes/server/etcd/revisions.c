/* Strict serializability and durability, by revisions. Revisions put all requests into one order.
 * It must respect real time, and all that clients learn about a key must fit one history. */
#include <inttypes.h>

#include "nodes/server/etcd/etcd.h"

#define DEFINITELY_REFUSED 11 /* Maelstrom's error code. */

/* At revision `at`, the key's last change was at `revision`; 0: it was absent. */
struct state {
    struct state *older; /* By `at`. */
    uint64_t at;
    uint64_t revision;
    uint32_t node;
};

struct etcd_key {
    struct etcd_key *next;
    uint64_t key;
    struct etcd_change *changes; /* The newest first. */
    struct state *states;
    uint64_t open_deletes; /* Each may have made a change that no client has seen. */
};

static struct etcd_key *key_of(struct etcd_checks *c, uint64_t number)
{
    struct etcd_key *key = c->keys;
    while (key && key->key != number) {
        key = key->next;
    }
    if (!key && (key = sim_checker_alloc(c->checkers[0], sizeof *key))) {
        *key = (struct etcd_key){.next = c->keys, .key = number};
        c->keys = key;
    }
    return key;
}

static void judge_state(struct etcd_checks *c, const struct etcd_key *key,
                        const struct state *state)
{
    struct sim_checker *checker = c->checkers[ETCD_REVISIONS_AGREE];
    const struct etcd_change *last = key->changes;
    while (last && last->revision > state->at) {
        last = last->older;
    }
    if (!last || last->revision <= state->revision) {
        return;
    }
    if (state->revision > 0) {
        sim_checker_violate(checker, state->node,
                            "at revision %" PRIu64 ", %s has key %" PRIu64
                            " as of revision %" PRIu64 ", but it was changed at revision %" PRIu64,
                            state->at, sim_checker_name(checker, state->node), key->key,
                            state->revision, last->revision);
    } else if (last->value != ETCD_ABSENT &&
               (key->open_deletes == 0 || last->revision == state->at)) {
        sim_checker_violate(checker, state->node,
                            "at revision %" PRIu64 ", %s lacks key %" PRIu64
                            ", which was put at revision %" PRIu64 " and not deleted",
                            state->at, sim_checker_name(checker, state->node), key->key,
                            last->revision);
    }
}

void etcd_note_change(struct etcd_checks *c, uint32_t node, uint64_t number, uint64_t revision,
                      uint64_t value)
{
    struct sim_checker *checker = c->checkers[ETCD_REVISIONS_AGREE];
    struct etcd_key *key = key_of(c, number);
    struct etcd_change **link = key ? &key->changes : NULL;
    while (link && *link && (*link)->revision > revision) {
        link = &(*link)->older;
    }
    if (link && *link && (*link)->revision == revision) {
        sim_checker_exercise(checker);
        if ((*link)->value != value) {
            sim_checker_violate(checker, node,
                                "%s reports another change of key %" PRIu64 " at revision %" PRIu64
                                " than clients have seen before",
                                sim_checker_name(checker, node), number, revision);
        }
        return;
    }
    if (value != ETCD_ABSENT &&
        !sim_checker_get(c->checkers[0], etcd_map(ETCD_WRITTEN, number), value)) {
        sim_checker_violate(checker, node, "%s has a value of key %" PRIu64 " that no client put",
                            sim_checker_name(checker, node), number);
    }
    struct etcd_change *change = link ? sim_checker_alloc(checker, sizeof *change) : NULL;
    if (!change) {
        return;
    }
    *change = (struct etcd_change){*link,    c->changes, number,
                                   revision, value,      sim_checker_moment(checker)};
    *link = change;
    c->changes = change;
    for (const struct state *state = key->states; state && state->at >= revision;
         state = state->older) {
        judge_state(c, key, state);
    }
}

static void note_state(struct etcd_checks *c, uint32_t node, const cJSON *row)
{
    struct etcd_key *key = key_of(c, etcd_element(row, 0));
    struct state *state = key ? sim_checker_alloc(c->checkers[0], sizeof *state) : NULL;
    if (!state) {
        return;
    }
    *state =
        (struct state){.at = etcd_element(row, 1), .revision = etcd_element(row, 2), .node = node};
    if (state->revision > 0) {
        etcd_note_change(c, node, key->key, state->revision, etcd_element(row, 3));
    }
    struct state **link = &key->states;
    while (*link && (*link)->at > state->at) {
        link = &(*link)->older;
    }
    state->older = *link;
    *link = state;
    judge_state(c, key, state);
}

void etcd_note_request(struct etcd_checks *c, uint32_t node, const cJSON *body)
{
    struct sim_checker *map = c->checkers[0];
    const char *type = body_text(body, "type");
    const uint64_t id = etcd_number(body, "msg_id");
    const uint64_t number = etcd_number(body, "key");
    struct etcd_key *deleted = strcmp(type, "delete_key") == 0 ? key_of(c, number) : NULL;
    sim_checker_put(map, etcd_map(ETCD_FLOOR, node), id, c->revision);
    /* A restarted node counts its requests from 1 again, so an old entry must be replaced. */
    if (deleted || sim_checker_get(map, etcd_map(ETCD_DELETING, node), id)) {
        sim_checker_put(map, etcd_map(ETCD_DELETING, node), id, deleted ? number + 1 : 0);
    }
    if (deleted) {
        deleted->open_deletes++;
    }
    const uint64_t puts = strcmp(type, "put") == 0 ? 1 : strcmp(type, "put_pair") == 0 ? 2 : 0;
    for (uint64_t i = 0; i < puts; i++) {
        sim_checker_put(map, etcd_map(ETCD_WRITTEN, number + i), etcd_number(body, "value"), true);
    }
}

static void judge_revision(struct etcd_checks *c, uint32_t node, uint64_t id, uint64_t revision,
                           bool wrote)
{
    struct sim_checker *checker = c->checkers[ETCD_REVISIONS_INCREASE];
    const uint64_t floor = sim_checker_get(checker, etcd_map(ETCD_FLOOR, node), id);
    if (floor > 0) {
        sim_checker_exercise(checker);
    }
    if (revision < floor + wrote) {
        sim_checker_violate(checker, node,
                            "%s answers a %s with revision %" PRIu64
                            ", but a client had seen revision %" PRIu64 " before it began",
                            sim_checker_name(checker, node), wrote ? "write" : "read", revision,
                            floor);
    } else if (wrote && sim_checker_get(checker, etcd_map(ETCD_WRITER, revision), 0)) {
        sim_checker_violate(checker, node, "%s gives a second write the revision %" PRIu64,
                            sim_checker_name(checker, node), revision);
    }
    if (wrote) {
        sim_checker_put(checker, etcd_map(ETCD_WRITER, revision), 0, true);
    }
    c->revision = revision > c->revision ? revision : c->revision;
}

void etcd_note_reply(struct etcd_checks *c, uint32_t node, const cJSON *body)
{
    const uint64_t id = etcd_number(body, "in_reply_to");
    const uint64_t revision = etcd_number(body, "revision");
    const cJSON *row;
    if (id && revision) {
        judge_revision(c, node, id, revision, cJSON_IsTrue(cJSON_GetObjectItem(body, "wrote")));
    }
    cJSON_ArrayForEach(row, body_field(body, "changes"))
    {
        etcd_note_change(c, node, etcd_element(row, 0), etcd_element(row, 1), etcd_element(row, 2));
    }
    const uint64_t deleting = sim_checker_get(c->checkers[0], etcd_map(ETCD_DELETING, node), id);
    struct etcd_key *key = deleting ? key_of(c, deleting - 1) : NULL;
    if (key && (revision || etcd_number(body, "code") == DEFINITELY_REFUSED)) {
        key->open_deletes--;
    }
    cJSON_ArrayForEach(row, body_field(body, "states"))
    {
        note_state(c, node, row);
    }
}
