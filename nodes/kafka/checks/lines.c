#include "nodes/kafka/checks/checks.h"

static bool reserve(struct sim_checker *checker, struct kafka_line *line)
{
    if (line->count < line->capacity) {
        return true;
    }
    const uint32_t capacity = line->capacity ? 2 * line->capacity : 8;
    struct kafka_epoch *epochs = sim_checker_alloc(checker, capacity * sizeof *epochs);
    if (!epochs) {
        return false;
    }
    if (line->count > 0) {
        memcpy(epochs, line->epochs, line->count * sizeof *epochs);
    }
    line->epochs = epochs;
    line->capacity = capacity;
    return true;
}

static struct kafka_line *line_of(struct kafka_lines *lines, struct sim_checker *checker,
                                  uint32_t partition)
{
    if (partition >= lines->count) {
        const uint32_t count = 2 * partition + 16;
        struct kafka_line *list = sim_checker_alloc(checker, count * sizeof *list);
        if (!list) {
            return NULL;
        }
        if (lines->count > 0) {
            memcpy(list, lines->list, lines->count * sizeof *list);
        }
        for (uint32_t i = lines->count; i < count; i++) {
            list[i].leader_epoch = -1;
        }
        lines->list = list;
        lines->count = count;
    }
    return &lines->list[partition];
}

static bool replace(struct kafka_lines *lines, struct sim_checker *checker,
                    const struct sim_told *told)
{
    struct kafka_line *line = line_of(lines, checker, (uint32_t)told->words[0]);
    const int32_t epoch = (int32_t)told->words[1];
    const bool newer = line && epoch > line->leader_epoch;
    if (newer) {
        const struct kafka_line old = *line;
        *line = lines->heard;
        line->leader_epoch = epoch;
        line->end = (int64_t)told->words[2];
        line->leader = told->node;
        line->unclean_epoch = told->words[3] ? epoch : old.unclean_epoch;
        line->unclean_end = told->words[3] && (!old.unclean_epoch || line->end < old.unclean_end)
                                ? line->end
                                : old.unclean_end;
        lines->heard = (struct kafka_line){.epochs = old.epochs, .capacity = old.capacity};
    }
    lines->heard.count = 0;
    return newer;
}

bool kafka_lines_told(struct kafka_lines *lines, struct sim_checker *checker,
                      const struct sim_told *told)
{
    if (told->kind != &kafka_broker_kind) {
        return false;
    }
    if (told->tell == KAFKA_TELL_EPOCH && reserve(checker, &lines->heard)) {
        lines->heard.epochs[lines->heard.count++] =
            (struct kafka_epoch){(int32_t)told->words[1], (int64_t)told->words[2]};
    }
    return told->tell == KAFKA_TELL_LEADER && replace(lines, checker, told);
}

int32_t kafka_line_at(const struct kafka_line *line, int64_t offset)
{
    uint32_t i = line->count;
    while (i > 0 && line->epochs[i - 1].start > offset) {
        i--;
    }
    return i > 0 ? line->epochs[i - 1].epoch : -1;
}
