/* Reads the table that `kafka-consumer-groups.sh --describe` prints. */
#include "cli/kafka/cluster/cluster.h"

#include <strings.h>

enum column { GROUP, TOPIC, PARTITION, MEMBER, COLUMNS };
#define WORDS_MAX 64

static void add_member(struct cluster *c, const char *name, uint32_t topic, const char *id)
{
    uint32_t *last = &c->topics[topic].last_group, n = *last;
    while (n && strcmp(c->groups[n - 1].name, name) != 0) {
        n = c->groups[n - 1].earlier;
    }
    struct cluster_group *g =
        n ? &c->groups[n - 1] : cluster_append(&c->groups, &c->group_count, sizeof *g);
    if (!n) {
        *g = (struct cluster_group){.topic = topic, .earlier = *last};
        (void)snprintf(g->name, sizeof g->name, "%s", name);
        *last = c->group_count;
    }
    cluster_add_member(g, sim_hash_bytes(id, strlen(id)));
}

static bool is_number(const char *word)
{
    return cluster_take_number(&word) >= 0;
}

static bool is_offset(const char *word)
{
    return word && !word[strspn(word, "-0123456789")];
}

/* Undo the split of `count` words after `first`, and close the gap in the list. */
static void rejoin(char *words[WORDS_MAX], uint32_t first, uint32_t count)
{
    for (; count > 0 && words[first + 1]; count--) {
        char *end = strchr(words[first], '\0');
        *end = ' ';
        memmove(end + 1, words[first + 1], strlen(words[first + 1]) + 1);
        memmove(words + first + 1, words + first + 2, (WORDS_MAX - first - 2) * sizeof *words);
    }
}

/* A group's id may have blanks. They shift the partition and its two offsets to the right. */
static uint32_t blanks_in_group(char *const *partition)
{
    for (uint32_t i = 0; partition[i]; i++) {
        if (is_number(partition[i]) && is_offset(partition[i + 1]) && is_offset(partition[i + 2])) {
            return i;
        }
    }
    return 0;
}

/* `context`: the word of a line, from 1, that has each column; 0: none has. */
static bool read_group_line(struct cluster *c, uint32_t line, char *text, void *context)
{
    static const char *const titles[COLUMNS] = {"GROUP", "TOPIC", "PARTITION", "CONSUMER-ID"};
    const bool is_header = strcasestr(text, "CURRENT-OFFSET") != NULL;
    char unnamed[] = "group"; /* Old versions do not print the group's name. */
    char *words[WORDS_MAX] = {unnamed};
    uint32_t *columns = context;
    char *rest;
    for (uint32_t i = 1;
         i < WORDS_MAX - 1 && (words[i] = strtok_r(i == 1 ? text : NULL, " \t\r,", &rest)); i++) {
        for (uint32_t column = 0; is_header && column < COLUMNS; column++) {
            columns[column] = strcasecmp(words[i], titles[column]) == 0 ? i : columns[column];
        }
    }
    const uint32_t blanks = columns[GROUP] ? blanks_in_group(words + columns[PARTITION]) : 0;
    rejoin(words, columns[GROUP], blanks);
    if (!is_number(words[columns[PARTITION]])) {
        return true; /* A header, a remark, or a member without partitions. */
    }
    if (!words[columns[GROUP]] || !words[columns[TOPIC]] || !words[columns[MEMBER]]) {
        return cluster_fail(c, line, "the line has too few columns; " CLUSTER_CUT_OFF);
    }
    const struct cluster_topic *topic = cluster_topic(c, words[columns[TOPIC]]);
    if (!topic) {
        return cluster_fail(c, line, "the file of --topics has no topic %.250s",
                            words[columns[TOPIC]]);
    }
    if (strcmp(words[columns[MEMBER]], "-") != 0) {
        rejoin(words, columns[MEMBER], columns[MEMBER] ? blanks : 0); /* It has the group's id. */
        add_member(c, words[columns[GROUP]], (uint32_t)(topic - c->topics), words[columns[MEMBER]]);
    }
    return true;
}

bool cluster_read_groups(struct cluster *c, const char *text)
{
    uint32_t columns[COLUMNS] = {0};
    return cluster_each_line(c, text, read_group_line, columns) &&
           (columns[PARTITION] ||
            cluster_fail(c, 0,
                         "expected what `kafka-consumer-groups.sh --describe` prints, with its "
                         "header GROUP TOPIC PARTITION CURRENT-OFFSET ..."));
}
