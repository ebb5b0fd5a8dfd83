/* Reads the listings of brokers and topics. A line of `kafka-topics.sh --describe` has fields
 * "Name: value" between tabs; versions differ in the order, in the blank after the colon and in
 * fields that are new. */
#include "cli/kafka/cluster/cluster.h"

#include <ctype.h>
#include <stdlib.h>
#include <strings.h>

#include "nodes/kafka/config/keys.h"
#include "nodes/kafka/metadata/topics.h"
#include "scenarios/src/text/decode.h"
#include "scenarios/src/values/suggest.h"
#include "sim/base/text.h"

#define BLANKS " \t\r"
#define VENDOR "confluent."

/* Copy a line. No name of Kafka's has quotes, so they become blanks, as do no-break spaces and the
 * semicolons of a spreadsheet. Returns the length of the original. */
static size_t copy_line(char *line, const char *text)
{
    const size_t length = strcspn(text, "\n");
    const bool has_tabs = memchr(text, '\t', length) != NULL;
    for (const char *at = text; at < text + length;) {
        const size_t odd = decode_quote(at) + (decode_blank(at) > 1 ? decode_blank(at) : 0) +
                           (*at == '"' || *at == '\'');
        *line++ = odd ? ' ' : *at == ';' && !has_tabs ? '\t' : *at;
        at += odd ? odd : 1;
    }
    *line = '\0';
    return length;
}

bool cluster_each_line(struct cluster *c, const char *text, cluster_line_fn read, void *context)
{
    char *line = cluster_alloc(strlen(text) + 1, 1);
    bool good = true;
    for (uint32_t number = 1; good && *text; number++) {
        const size_t length = copy_line(line, text);
        good = read(c, number, line, context);
        text += length + (text[length] == '\n');
    }
    free(line);
    return good;
}

/* ---- Fields -------------------------------------------------------------------------------- */

/* The start of a field's value, which ends at a blank; NULL if the line has no such field. */
static const char *find(const char *line, const char *name)
{
    const size_t length = strlen(name);
    for (const char *at = line; (at = strcasestr(at, name)) != NULL; at += length) {
        if ((at == line || strchr(BLANKS "(", at[-1])) && at[length] == ':') {
            at += length + 1;
            at += strspn(at, " ");
            /* If tabs have become blanks, an empty field is followed by the next name. */
            const size_t size = strcspn(at, BLANKS);
            return size > 0 && at[size - 1] == ':' ? "" : at;
        }
    }
    return NULL;
}

long cluster_take_number(const char **at)
{
    char *end;
    if (!*at || !isdigit((unsigned char)**at)) {
        return -1;
    }
    const long long number = strtoll(*at, &end, 10);
    *at = end;
    return number <= INT32_MAX && strchr(BLANKS ",:=", *end) ? (long)number : -1;
}

static long number_in(const char *line, const char *name)
{
    const char *at = find(line, name);
    return cluster_take_number(&at);
}

void cluster_add_id(struct cluster_ids *ids, int32_t id)
{
    if (ids->count <= KAFKA_REPLICAS_MAX) {
        ids->of[ids->count++] = id;
    }
}

struct cluster_ids cluster_read_ids(const char *text)
{
    struct cluster_ids ids = {0};
    if (text && !strchr(BLANKS, *text) && strncmp(text, "N/A", 3) != 0) {
        do {
            cluster_add_id(&ids, (int32_t)cluster_take_number(&text));
        } while (*text++ == ',');
    }
    return ids;
}

/* False unless they are different brokers of the cluster. */
static bool place_ids(const struct cluster *c, struct cluster_ids ids, struct kafka_assignment *a)
{
    bool good = true;
    *a = (struct kafka_assignment){0};
    for (uint32_t i = 0; good && i < ids.count; i++) {
        good = cluster_place(c, ids.of[i]) >= 0 && kafka_assign(a, cluster_place(c, ids.of[i]));
    }
    return good;
}

/* ---- Brokers ------------------------------------------------------------------------------- */

bool cluster_add_broker(struct cluster *c, uint32_t line, long id)
{
    uint32_t place = c->broker_count;
    if (place == KAFKA_BROKERS_MAX) {
        return cluster_fail(c, line, "too many brokers; the limit is %d", KAFKA_BROKERS_MAX);
    }
    for (; place > 0 && c->brokers[place - 1].id > id; place--) {
        c->brokers[place] = c->brokers[place - 1];
    }
    c->brokers[place] = (struct cluster_broker){.id = (int32_t)id};
    c->broker_count++;
    return true;
}

/* The words of a table's rows that have the id and the rack, from 1; 0 without such a header. */
struct rack_columns {
    uint32_t id, rack;
    uint32_t header_line;
};

static void read_rack_header(char *text, struct rack_columns *columns)
{
    const char *separators = strpbrk(text, "\t,") ? "\t," : " ";
    char *rest;
    const char *word;
    *columns = (struct rack_columns){0};
    for (uint32_t i = 1; (word = strtok_r(text, separators, &rest));
         i += !!word[strspn(word, " ")], text = NULL) {
        const bool is_rack = strcasestr(word, "rack") || strcasestr(word, "zone") ||
                             strcasecmp(word + strspn(word, " "), "az") == 0;
        const bool is_id =
            !is_rack && (strcasestr(word, "id") || (strcasestr(word, "broker") && !columns->id));
        columns->rack = is_rack ? i : columns->rack;
        columns->id = is_id ? i : columns->id;
    }
}

/* Reduce a row to "ID RACK", if the header has them elsewhere or has more columns. */
static void pick_columns(char *text, const struct rack_columns *columns)
{
    char picked[2][256] = {"", ""};
    const char *separators = strpbrk(text, "\t,") ? "\t," : " ";
    char *row = text;
    char *rest;
    const char *word;
    for (uint32_t i = 1; (word = strtok_r(row, separators, &rest));
         i += !!word[strspn(word, " ")], row = NULL) {
        if (i == columns->id || i == columns->rack) {
            (void)snprintf(picked[i == columns->rack], sizeof *picked, "%s", word);
        }
    }
    (void)sprintf(text, *picked[0] && *picked[1] ? "%s %s" : "%s%s", picked[0], picked[1]);
}

/* "1 eu-west-1a", or "host:9092 (id: 1 rack: eu-west-1a) -> (" of kafka-broker-api-versions.sh. */
static bool read_rack(struct cluster *c, uint32_t line, char *text, void *context)
{
    char rack[256];
    const char *at = find(text, "id") ? find(text, "id") : text + strspn(text, BLANKS ",");
    const bool is_header = c->broker_count == 0 && !strpbrk(text, "0123456789");
    struct rack_columns *columns = context;
    if (!*at || *at == '#') {
        return true;
    }
    if (is_header) {
        read_rack_header(text, columns);
        columns->header_line = line;
        return true;
    }
    if (columns->id && !columns->rack && !find(text, "rack")) {
        return cluster_fail(c, columns->header_line,
                            "the header has no rack column; name one \"rack\" or \"zone\"");
    }
    if (columns->id && columns->rack && !find(text, "id")) {
        pick_columns(text, columns);
        at = text + strspn(text, BLANKS);
    }
    at += strncasecmp(at, "broker", 6) == 0 ? 6 + strspn(at + 6, " -_") : 0;
    const long id = cluster_take_number(&at);
    at = find(text, "rack") ? find(text, "rack") : at + strspn(at, BLANKS ",:=");
    if (id < 0 || sscanf(at, "%255[^)," BLANKS "]", rack) != 1) {
        return cluster_fail(c, line, "expected a broker's id and its rack, such as: 1 eu-west-1a");
    }
    at += strlen(rack);
    if (!find(text, "id") && !strchr("#", at[strspn(at, BLANKS ",")])) {
        return cluster_fail(c, line, "a rack's name must be one word, but \"%.80s\" follows it",
                            at);
    }
    if (cluster_place(c, id) >= 0) {
        return cluster_fail(c, line, "broker %ld is listed twice", id);
    }
    if (!cluster_add_broker(c, line, id)) {
        return false;
    }
    if (strcasecmp(rack, "null") != 0) { /* Kafka prints this for a broker without a rack. */
        cluster_zone_name(rack, c->brokers[cluster_place(c, id)].zone);
    }
    return true;
}

bool cluster_read_racks(struct cluster *c, const char *text)
{
    if (!cluster_each_line(c, text, read_rack, &(struct rack_columns){0})) {
        return false;
    }
    if (c->broker_count == 0) {
        return cluster_fail(c, 0, "expected a line for each broker, such as: 1 eu-west-1a");
    }
    for (uint32_t i = 1; i < c->broker_count; i++) {
        for (uint32_t k = 0; k < i; k++) {
            const char *a = c->brokers[k].zone, *b = c->brokers[i].zone;
            if (strcasecmp(a, b) == 0 && strcmp(a, b) != 0) {
                return cluster_fail(c, 0,
                                    "the racks \"%s\" and \"%s\" differ only in letter case; spell "
                                    "them alike, or rename one",
                                    a, b);
            }
        }
        if (!c->brokers[i].zone[0] != !c->brokers[0].zone[0]) {
            return cluster_fail(c, 0,
                                "broker %d has no rack, although others have; replace its \"null\" "
                                "with the zone that it runs in",
                                c->brokers[c->brokers[0].zone[0] ? i : 0].id);
        }
    }
    return true;
}

static bool add_brokers(struct cluster *c, uint32_t line, struct cluster_ids ids)
{
    for (const int32_t *id = ids.of; id < ids.of + ids.count && *id >= 0; id++) {
        if (cluster_place(c, *id) < 0 && c->brokers[0].zone[0]) {
            return cluster_fail(c, line, "broker %d is missing in the file of --racks", *id);
        }
        if (cluster_place(c, *id) < 0 && !cluster_add_broker(c, line, *id)) {
            return false;
        }
    }
    return true;
}

static bool collect_brokers(struct cluster *c, uint32_t line, char *text, void *context)
{
    return !find(text, "Isr") || add_brokers(c, line, cluster_read_ids(find(text, "Replicas")));
}

/* ---- Topics -------------------------------------------------------------------------------- */

static bool read_name(struct cluster *c, uint32_t line, const char *at, char name[KAFKA_TOPIC_NAME])
{
    int length = 0;
    return (at && sscanf(at, "%249[A-Za-z0-9._-]%n", name, &length) == 1 &&
            strchr(BLANKS, at[length])) ||
           cluster_fail(c, line,
                        "expected a topic's name: up to 249 letters, digits, '.', '_' and '-'");
}

/* Append "key=value" in the form of kafka-topics.sh --create. Only cleanup.policy needs all of a
 * list, and a vendor's value, which may be JSON, is not needed at all. */
static bool add_config(struct cluster_topic *topic, const char *at)
{
    const size_t used = strlen(topic->configs);
    size_t length = strcspn(at, BLANKS ",;");
    if (strncmp(at, VENDOR, strlen(VENDOR)) == 0) {
        length = strcspn(at, "=") + 1;
    }
    if (strncmp(at, "cleanup.policy=compact,delete", 29) == 0 ||
        strncmp(at, "cleanup.policy=delete,compact", 29) == 0) {
        length = strchr(BLANKS ",", at[29]) ? 29 : length;
    }
    const size_t room = sizeof topic->configs - used;
    const bool fits =
        (size_t)snprintf(topic->configs + used, room, " --config %.*s", (int)length, at) < room;
    for (char *letter = topic->configs + used; *letter; letter++) {
        *letter = (char)tolower((unsigned char)*letter);
    }
    return fits;
}

/* A typo is refused; any other key that Kafka does not have is a vendor's. */
static bool take_unknown_key(struct cluster *c, uint32_t line, const char *topic, const char *key)
{
    struct suggestion s = {.word = key};
    for (const char *const *known = kafka_topic_keys; *known; known++) {
        suggest_consider(&s, *known);
    }
    if (s.nearest && s.distance <= PROPERTIES_TYPO_MAX) {
        return cluster_fail(c, line, "topic %.100s: unknown config \"%s\"; did you mean \"%s\"?",
                            topic, key, s.nearest);
    }
    if (properties_may_print(key) && !strstr(c->foreign, key)) {
        SIM_APPEND(c->foreign, "%s%s", *c->foreign ? ", " : "", key);
    }
    return true;
}

/* The loader checks the configs, too, but knows neither the line nor the topic. */
bool cluster_add_config(struct cluster *c, uint32_t line, struct cluster_topic *topic,
                        const char *at)
{
    char key[100], command[sizeof topic->configs + 16];
    const size_t used = strlen(topic->configs);
    (void)snprintf(key, sizeof key, "%.*s", (int)strcspn(at, "="), at);
    for (char *letter = key; *letter; letter++) {
        *letter = (char)tolower((unsigned char)*letter);
    }
    if (!suggest_is_listed(kafka_topic_keys, key) && strncmp(key, VENDOR, strlen(VENDOR)) != 0) {
        return take_unknown_key(c, line, topic->name, key);
    }
    if (!add_config(topic, at)) {
        return cluster_fail(c, line, "topic %.100s has too many configs", topic->name);
    }
    struct kafka_topic_reader reader = {.text = command};
    struct kafka_topic_order order;
    (void)snprintf(command, sizeof command, "--topic t%s", topic->configs + used);
    return kafka_topic_next(&reader, &order) ||
           cluster_fail(c, line, "INVALID_CONFIG: expected a value that %s allows", key);
}

/* "a=1,b=x,y,c=2": an item without '=' continues a list, unless it looks like a key. */
static bool read_configs(struct cluster *c, uint32_t line, const char *at,
                         struct cluster_topic *topic)
{
    topic->configs[0] = '\0';
    for (bool more = !strchr(BLANKS, *at); more;) {
        const size_t length = strcspn(at, BLANKS ",");
        const bool has_value = memchr(at, '=', length) != NULL;
        if (has_value && !cluster_add_config(c, line, topic, at)) {
            return false;
        }
        if (!has_value && (length == 0 || memchr(at, '.', length))) {
            return cluster_fail(c, line,
                                "Configs: expected key=value; is the line wrapped or cut off?");
        }
        more = at[length] == ',';
        at += length + strspn(at + length, ", ");
    }
    return true;
}

static bool read_header(struct cluster *c, uint32_t line, const char *text,
                        struct cluster_topic *topic)
{
    const long count = number_in(text, "PartitionCount");
    topic->stated = (uint32_t)count;
    if (count <= 0 || !find(text, "Configs")) {
        return cluster_fail(c, line,
                            "expected a PartitionCount above 0, and Configs; " CLUSTER_CUT_OFF);
    }
    c->old_header |= find(text, "PartitionCount")[-1] == ':';
    return read_configs(c, line, find(text, "Configs"), topic);
}

static kafka_set brokers_in(const struct cluster *c, const char *line, const char *name)
{
    struct kafka_assignment ids;
    return place_ids(c, cluster_read_ids(find(line, name)), &ids) ? ids.set : 0;
}

/* A leader that is neither an id nor "none" becomes -2, which no ISR has. */
static struct cluster_row row_of(uint32_t line, const char *text)
{
    const char *leader = find(text, "Leader");
    const bool none = leader && (strncmp(leader, "none", 4) == 0 || strncmp(leader, "-1", 2) == 0);
    const long id = cluster_take_number(&leader);
    return (struct cluster_row){.line = line,
                                .number = (int32_t)number_in(text, "Partition"),
                                .leader = id >= 0 || none ? (int32_t)id : -2,
                                .replicas = cluster_read_ids(find(text, "Replicas")),
                                .isr = cluster_read_ids(find(text, "Isr"))};
}

/* `text` has the fields that only kafka-topics.sh prints. */
static bool take_state(struct cluster *c, const struct cluster_row *row, const char *text,
                       struct cluster_partition *partition)
{
    struct kafka_partition_info *p = &partition->info;
    struct kafka_assignment isr;
    struct kafka_assignment elr;
    if (!place_ids(c, row->isr, &isr) || !place_ids(c, cluster_read_ids(find(text, "Elr")), &elr) ||
        ((isr.set | elr.set) & ~kafka_partition_replicas(p))) {
        return cluster_fail(c, row->line,
                            "Isr and Elr must list replicas of the partition; " CLUSTER_CUT_OFF);
    }
    partition->optional =
        (brokers_in(c, text, "Adding Replicas") | brokers_in(c, text, "Observers")) &
        ~brokers_in(c, text, "Offline");
    p->isr = isr.set;
    p->elr = c->elr ? elr.set : 0;
    p->leader = cluster_place(c, row->leader);
    p->last_known = p->leader < 0 ? cluster_place(c, number_in(text, "LastKnownElr")) : -1;
    return (p->isr & kafka_bit(p->leader)) || row->leader == -1 ||
           cluster_fail(c, row->line,
                        "expected a Leader that is in the Isr, or none; " CLUSTER_CUT_OFF);
}

static bool take_partition(struct cluster *c, const struct cluster_row *row, const char *text,
                           struct cluster_topic *topic)
{
    struct kafka_assignment replicas;
    if (row->number < 0) {
        return cluster_fail(c, row->line, "the line has no Partition; " CLUSTER_CUT_OFF);
    }
    if (!place_ids(c, row->replicas, &replicas) || replicas.count == 0) {
        return cluster_fail(c, row->line, "Replicas: expected 1 to %d different broker ids",
                            KAFKA_REPLICAS_MAX);
    }
    if (c->partition_count == KAFKA_PARTITIONS_MAX) {
        return cluster_fail(c, row->line, "too many partitions; the limit is %d",
                            KAFKA_PARTITIONS_MAX);
    }
    cluster_add_partition(c, (uint32_t)row->number, &replicas);
    struct cluster_partition *p = &c->partitions[c->partition_count - 1];
    p->info.topic = (uint32_t)(topic - c->topics);
    topic->count++;
    c->elr = c->elr || (find(text, "Elr") && *find(text, "Elr") != 'N');
    return take_state(c, row, text, p);
}

static bool read_partition(struct cluster *c, uint32_t line, const char *text,
                           struct cluster_topic *topic)
{
    static const char *const needed[] = {"Leader", "Replicas", "Isr"};
    const struct cluster_row row = row_of(line, text);
    for (size_t i = 0; row.number >= 0 && i < sizeof needed / sizeof *needed; i++) {
        if (!find(text, needed[i])) {
            return cluster_fail(c, line, "the line has no %s; " CLUSTER_CUT_OFF, needed[i]);
        }
    }
    return take_partition(c, &row, text, topic);
}

/* The topic whose name is at `at`, which is added if it is new; NULL if there is no name. */
static struct cluster_topic *take_topic(struct cluster *c, uint32_t line, const char *at)
{
    char name[KAFKA_TOPIC_NAME] = "";
    if (!read_name(c, line, at, name)) {
        return NULL;
    }
    struct cluster_topic *topic = cluster_topic(c, name);
    return topic ? topic : cluster_add_topic(c, name);
}

/* "[ops@host kafka]$", "ops@host:~$ exit", "bash-5.1#" or "PS C:\kafka>" */
static bool is_prompt(const char *text)
{
    const char *sign = text + strcspn(text, "$#%>");
    return *sign && strchr(BLANKS, sign[1]) && !memchr(text, '=', (size_t)(sign - text));
}

/* A blank line, a warning, a prompt, or what precedes the output. */
static bool is_harmless(const struct cluster *c, const char *text)
{
    const bool failed = strstr(text, "Error") || strstr(text, "ERROR") || strstr(text, "Exception");
    return strchr("#$", text[strspn(text, BLANKS)]) ||
           (!failed && (c->topic_count == 0 || strstr(text, "WARN") || is_prompt(text)));
}

static bool read_line(struct cluster *c, uint32_t line, char *text, void *context)
{
    if (!find(text, "Topic") && !find(text, "Isr")) {
        return is_harmless(c, text) ||
               cluster_fail(
                   c, line,
                   "expected a topic or a partition; did the tool fail, or is a line wrapped?");
    }
    struct cluster_topic *topic = take_topic(c, line, find(text, "Topic"));
    return topic &&
           (find(text, "PartitionCount") ? read_header : read_partition)(c, line, text, topic);
}

static int by_topic_and_number(const void *left, const void *right)
{
    const struct cluster_partition *a = left;
    const struct cluster_partition *b = right;
    return a->info.topic != b->info.topic ? (int)a->info.topic - (int)b->info.topic
                                          : (int)a->number - (int)b->number;
}

static bool is_whole(struct cluster *c)
{
    uint32_t first = 0;
    for (struct cluster_topic *t = c->topics; t < c->topics + c->topic_count; t++) {
        t->first = first;
        for (uint32_t i = 0; i < t->count; i++) {
            const uint32_t number = c->partitions[first++].number;
            if (number != i) {
                return cluster_fail(c, 0, "%s-%u is %s", t->name, number < i ? number : i,
                                    number < i ? "listed twice"
                                               : "missing; is the output filtered or cut off?");
            }
        }
        if (t->stated == 0) {
            return cluster_fail(
                c, 0, "%s has no line with PartitionCount and Configs; " CLUSTER_CUT_OFF, t->name);
        }
        if (t->stated != t->count) {
            return cluster_fail(c, 0, "%s has %u partitions, and %u are listed; " CLUSTER_CUT_OFF,
                                t->name, t->stated, t->count);
        }
    }
    return true;
}

/* A broker is down if it has replicas that should be in sync with a leader, and none is. */
static void infer_health(struct cluster *c)
{
    kafka_set used = 0;
    kafka_set up = 0;
    for (uint32_t i = 0; i < c->partition_count; i++) {
        const struct kafka_partition_info *p = &c->partitions[i].info;
        used |= kafka_partition_replicas(p) & ~c->partitions[i].optional;
        up |= p->leader >= 0 ? p->isr : 0;
    }
    c->down = used & ~up;
    for (struct cluster_partition *p = c->partitions; p < c->partitions + c->partition_count; p++) {
        const kafka_set replicas = kafka_partition_replicas(&p->info);
        p->lagging = replicas & ~c->down & ~p->info.isr;
        p->complete = p->info.isr | p->info.elr ? p->info.isr | p->info.elr : replicas;
    }
}

static bool end_listing(struct cluster *c)
{
    if (c->partition_count == 0) {
        return cluster_fail(
            c, 0, "there is no partition; expected what `kafka-topics.sh --describe` prints");
    }
    qsort(c->partitions, c->partition_count, sizeof *c->partitions, by_topic_and_number);
    infer_health(c);
    return is_whole(c);
}

bool cluster_take_rows(struct cluster *c, const struct cluster_row *rows, uint32_t count)
{
    bool good = true;
    for (uint32_t i = 0; good && i < count; i++) {
        good = add_brokers(c, rows[i].line, rows[i].replicas);
    }
    for (const struct cluster_row *row = rows; good && row < rows + count; row++) {
        struct cluster_topic *topic = take_topic(c, row->line, row->topic);
        good = topic && (row->stated || take_partition(c, row, "", topic));
        if (good && row->stated) {
            topic->stated = row->stated;
        }
    }
    return good && end_listing(c);
}

bool cluster_read_topics(struct cluster *c, const char *text)
{
    if (!cluster_each_line(c, text, collect_brokers, NULL) ||
        !cluster_each_line(c, text, read_line, NULL)) {
        return false;
    }
    if (c->partition_count == 0) {
        return end_listing(c);
    }
    const struct kafka_partition_info *last = &c->partitions[c->partition_count - 1].info;
    if (isdigit((unsigned char)text[strlen(text) - 1]) &&
        last->isr != kafka_partition_replicas(last)) {
        return cluster_fail(c, 0, "the last line has a short Isr and no newline; " CLUSTER_CUT_OFF);
    }
    const char *newline = strrchr(text, '\n');
    if (newline && find(newline + 1, "Configs")) {
        return cluster_fail(c, 0, "the last line has Configs and no newline; " CLUSTER_CUT_OFF);
    }
    return end_listing(c);
}

static bool read_state_line(struct cluster *c, uint32_t line, char *text, void *context)
{
    char name[KAFKA_TOPIC_NAME];
    const struct cluster_topic *topic =
        read_name(c, line, find(text, "Topic"), name) ? cluster_topic(c, name) : NULL;
    const struct cluster_row row = row_of(line, text);
    return (topic && (uint32_t)row.number < topic->count &&
            take_state(c, &row, text, &c->partitions[topic->first + (uint32_t)row.number])) ||
           cluster_fail(c, 0, "imported.partition.states does not match the topics: %.300s", text);
}

bool cluster_read_states(struct cluster *c, const char *text)
{
    const bool good = cluster_each_line(c, text, read_state_line, NULL);
    infer_health(c);
    for (uint32_t i = 0; i < c->partition_count; i++) {
        c->partitions[i].initial = cluster_service(c, i);
    }
    return good;
}
