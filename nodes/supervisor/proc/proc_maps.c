/* /proc/ID/maps: the regions that the real kernel knows, under the names of the simulated files. */
#include "nodes/supervisor/proc/proc.h"

#include <sys/sysmacros.h>

#define NAME_COLUMN 72

struct real_region {
    uint64_t begin;
    uint64_t end;
    const char *access; /* Four letters. */
    uint64_t offset;
    uint64_t file_number;
    const char *path;
};

static struct real_region split_line(char *at) /* begin-end rw-s offset major:minor inode path */
{
    struct real_region region;
    at[strcspn(at, "\n")] = '\0';
    region.begin = strtoull(at, &at, 16);
    region.end = strtoull(at + 1, &at, 16);
    region.access = at + 1;
    region.offset = strtoull(region.access + 4, &at, 16);
    region.file_number = strtoull(strchrnul(at + 1, ' '), &at, 10);
    region.path = at + strspn(at, " ");
    return region;
}

static bool shows(const struct real_region *region, const struct inode *inode)
{
    char real[PATH_MAX];
    struct stat status;
    if (!inode->real) {
        return inode->file >= 0 && strstr(region->path, "/memfd:") &&
               fstat(inode->file, &status) == 0 && status.st_ino == region->file_number;
    }
    const bool is_mount = !inode->parent || !inode->parent->real; /* Its real path may be a link. */
    return (is_mount || strcmp(basename(inode->real), basename(region->path)) == 0) &&
           realpath(inode->real, real) && strcmp(real, region->path) == 0;
}

static struct inode *inode_of(const struct disk *disk, const struct real_region *region)
{
    struct inode *inode = NULL;
    for (const struct mounted *each = &disk->own; each && !inode; each = each->next) {
        inode = region->file_number ? LIST_FIRST(&each->disk->inodes) : NULL;
        while (inode && !(S_ISREG(inode->mode) && shows(region, inode))) {
            inode = LIST_NEXT(inode, of_disk);
        }
    }
    return inode;
}

static void print_region(FILE *out, const struct real_region *region, struct inode *inode,
                         const struct guest_layout *layout)
{
    struct stat status = {0};
    if (inode) {
        inode_status(inode, &status);
    }
    const char *name =
        inode                                                                           ? ""
        : region->begin <= layout->stack_pointer && layout->stack_pointer < region->end ? "[stack]"
        : region->begin < layout->heap_end && layout->heap_begin < region->end          ? "[heap]"
                                                                                        : NULL;
    const int width =
        fprintf(out, "%08" PRIx64 "-%08" PRIx64 " %.4s %08" PRIx64 " %02x:%02x %lu ", region->begin,
                region->end, region->access, inode ? region->offset : 0, major(status.st_dev),
                minor(status.st_dev), status.st_ino);
    if (name) {
        say(out, "%*s %s", width < NAME_COLUMN ? NAME_COLUMN - width : 0, "", name);
    }
    if (inode) {
        proc_print_path(out, inode);
    }
    say(out, "\n");
}

void proc_print_maps(FILE *out, const struct subject *s)
{
    struct guest_layout layout;
    char path[32];
    if (!s->thread || !guest_layout(&s->thread->guest, &layout)) {
        return;
    }
    (void)snprintf(path, sizeof path, "/proc/%d/maps", (int)s->thread->guest.id);
    FILE *real = fopen(path, "re");
    if (!real) {
        return;
    }
    char *line = NULL;
    struct inode *inode = NULL;
    for (size_t capacity = 0; getline(&line, &capacity, real) > 0;) {
        const struct real_region region = split_line(line);
        if (region.begin >= GUEST_HIDDEN_AT) {
            break;
        }
        inode = inode && shows(&region, inode) ? inode : inode_of(s->machine->disk, &region);
        print_region(out, &region, inode, &layout);
        if (strcmp(basename(s->pattern), "smaps") == 0) {
            say(out,
                "Size: %" PRIu64 " kB\nKernelPageSize: 4 kB\nRss: 0 kB\nPss: 0 kB\nShared_Dirty: 0 "
                "kB\nPrivate_Dirty: 0 kB\nAnonHugePages: 0 kB\nSwap: 0 kB\nVmFlags:\n",
                (region.end - region.begin) >> 10);
        }
    }
    free(line);
    (void)fclose(real);
}
