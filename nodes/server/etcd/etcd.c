/* The tables of etcd's operations and checks. */
#include "nodes/server/etcd/etcd.h"

#define KEY .key = {"key"}
#define VALUE .value = {"value"}
#define OWN .object = SIM_OBJECT_COUNT

static const struct sim_operation_type operations[ETCD_OPERATION_COUNT] = {
    [ETCD_PUT] = {"put", "Puts a key.", KEY, VALUE, OWN},
    [ETCD_PUT_PAIR] = {"put_pair", "Puts a key and the next one in one transaction.", KEY, VALUE,
                       OWN},
    [ETCD_DELETE] = {"delete_key", "Deletes a key.", KEY, OWN},
    [ETCD_GET] = {"get", "Reads a key.", KEY, .reads = true, OWN},
    [ETCD_GET_PAST] = {"get_past", "Reads a key at an earlier revision.", KEY,
                       .expected = {"back", 0, 30}, .reads = true, OWN},
    [ETCD_COMPACT] = {"compact",
                      "Discards the history before the newest revision, or an earlier one.",
                      .expected = {"back", 0, 50}, OWN},
    [ETCD_WATCH] = {"watch",
                    "Watches all keys from now, from a past or a future revision, or from where "
                    "the last watch was. It replaces that watch; a node's first watch stays.",
                    .expected = {"choice", 0, 999}, .reads = true, OWN},
    [ETCD_WATCH_PROGRESS] = {"watch_progress", "Asks a node's watches for their revision.",
                             .reads = true, OWN},
    [ETCD_KEEP_LEASE] = {"keep_lease",
                         "Attaches a key to a new lease of 5 s, which the node's adapter renews.",
                         VALUE, OWN},
    [ETCD_DROP_LEASE] = {"drop_lease", "Stops renewing a node's oldest lease.", .reads = true, OWN},
    [ETCD_GET_LEASES] = {"get_leases", "Reads the keys of all leases.", .reads = true, OWN},
    [ETCD_DEFRAGMENT] = {"defragment", "Makes a node rewrite its database file.", .reads = true,
                         OWN},
};

static cJSON *request(const struct sim_operation *operation)
{
    const struct sim_operation_type *type = &operations[operation->function - SIM_FUNCTION_OWN];
    const char *const names[] = {type->key.name, type->value.name, type->expected.name};
    const uint64_t numbers[] = {operation->key, operation->value, operation->expected};
    cJSON *body = body_new(type->name);
    for (size_t i = 0; i < sizeof names / sizeof *names; i++) {
        if (names[i]) {
            (void)cJSON_AddItemToObject(body, names[i], body_number(numbers[i]));
        }
    }
    return body;
}

static enum body_verdict answer(const struct sim_operation *operation, const cJSON *body,
                                struct body_answer *words)
{
    body_add_word(words, body_field(body, "revision"));
    return BODY_ANSWERED;
}

static uint64_t number_of(const cJSON *item)
{
    int64_t value = 0;
    return body_integer(item, &value) && value > 0 ? (uint64_t)value : 0;
}

uint64_t etcd_number(const cJSON *object, const char *name)
{
    return number_of(body_field(object, name));
}

uint64_t etcd_element(const cJSON *array, int index)
{
    return number_of(cJSON_GetArrayItem(array, index));
}

static const struct sim_check_kind checks[ETCD_CHECK_COUNT];

static struct etcd_checks *with_checkers(void *state, struct sim_checker *first)
{
    struct etcd_checks *c = state;
    for (uint32_t i = 0; i < ETCD_CHECK_COUNT && !c->checkers[ETCD_CHECK_COUNT - 1]; i++) {
        c->checkers[i] = sim_checker_find(first, checks[i].name, &(void *){NULL});
    }
    return c;
}

static void observed(void *state, struct sim_checker *checker, uint32_t node,
                     const void *observation)
{
    struct etcd_checks *c = with_checkers(state, checker);
    const struct server_observation *o = observation;
    if (o->news == SERVER_BOOTED) {
        etcd_note_boot(c, node);
    } else if (o->news == SERVER_REQUEST) {
        etcd_note_request(c, node, o->body);
    } else if (o->news == SERVER_MESSAGE) {
        etcd_note_reply(c, node, o->body);
        etcd_note_watch(c, node, o->body);
        etcd_note_leases(c, node, o->body);
    }
}

/* The state is that of the first check, which may have no verdict of its own. */
static struct etcd_checks *shared(const struct sim_checker *checker)
{
    void *state = NULL;
    struct sim_checker *first = sim_checker_find(checker, checks[0].name, &state);
    return with_checkers(state, first);
}

static void finish_watches(void *state, struct sim_checker *checker)
{
    etcd_finish_watches(shared(checker));
}

static uint32_t asks_for_leases(void *state, struct sim_checker *checker, uint32_t node)
{
    return etcd_awaits_expiry(shared(checker)) ? SIM_FUNCTION_OWN + ETCD_GET_LEASES : SIM_NOBODY;
}

static const struct sim_check_kind checks[ETCD_CHECK_COUNT] = {
    [ETCD_REVISIONS_INCREASE] = {"revisions_increase",
                                 "A request gets at least the revision of every request that ended "
                                 "before it began, and each write gets a new one.",
                                 sizeof(struct etcd_checks), .observed = observed},
    [ETCD_REVISIONS_AGREE] = {"revisions_agree",
                              "All reads, writes and watches agree on each key at each revision."},
    [ETCD_WATCH_ORDERED] = {"watch_ordered", "A watch delivers events in the order of revisions."},
    [ETCD_WATCH_UNIQUE] = {"watch_unique", "A watch delivers no event twice."},
    [ETCD_WATCH_RELIABLE] = {"watch_reliable", "A watch skips no event.", .finish = finish_watches},
    [ETCD_WATCH_ATOMIC] = {"watch_atomic", "A watch delivers the events of one revision together.",
                           .finish = finish_watches},
    [ETCD_WATCH_RESUMABLE] = {"watch_resumable",
                              "A watch begins with the first event from its start revision on.",
                              .finish = finish_watches},
    [ETCD_WATCH_BOOKMARKABLE] =
        {"watch_bookmarkable",
         "A watch reports progress only after all events up to that revision.",
         .finish = finish_watches},
    [ETCD_LEASES_LAST] =
        {"leases_last",
         "A lease's key exists for the time to live after each renewal, while the term lasts."},
    [ETCD_LEASES_EXPIRE] = {"leases_expire", "The key of a lease that is not renewed disappears.",
                            .asks = asks_for_leases},
    [ETCD_LEASES_OUTLAST_TERMS] =
        {"leases_outlast_terms",
         "As leases_last, even if another leader is elected. etcd does not guarantee this."},
};

const struct server_extension etcd_extension = {.name = "etcd",
                                                .operations = operations,
                                                .operation_count = ETCD_OPERATION_COUNT,
                                                .checks = checks,
                                                .check_count = ETCD_CHECK_COUNT,
                                                .request = request,
                                                .answer = answer};
