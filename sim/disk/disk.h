/* A host's disk: files of numbered records with a cached image, which the node reads and
 * writes, and a durable image, which is what a crash leaves. Writes go to the cache and join
 * a list of unsynced changes; a sync applies the changes made before it to the durable image.
 *
 *     write, truncate, discard --> cached image --+--> [unsynced changes] --sync--> durable
 *                                                                    \--crash--> lost, torn
 *
 * Syncs run one at a time: each begins when those before it are done. A write takes no time, as
 * into a page cache.
 *
 * An image of a file is a window of positions, begin .. end. A fault can leave a hole in it
 * (a change lost before one that survived): a position within the window without a record.
 *
 * Chance comes from the disk's own stream, with a fixed number of outputs for each write,
 * sync, crash and restart, whatever the knobs are: so turning a fault on changes no latency. */
#ifndef SIM_DISK_H
#define SIM_DISK_H

#include "sim/base/arena.h"
#include "sim/base/dist.h"
#include "sim/node.h"

struct sim_disk_knobs {
#define KNOB(field, type, member, ...) type member;
#include "sim/disk/disk_knobs.def"
};

struct sim_disk; /* In the arena. */

/* Called when something becomes durable, for the invariants: a write, a truncation (every position
 * from `position` on is gone) or a discard (every position before it); `label` is a write's, or
 * NULL. Calls come in the order in which the durable image changed. Damage (a torn or corrupt
 * record, a wipe) is not reported; sim_disk_durable_label() shows the present state. The function
 * must not call the disk. */
enum sim_durable_kind { SIM_DURABLE_WRITE, SIM_DURABLE_TRUNCATE, SIM_DURABLE_DISCARD };
typedef void (*sim_disk_durable_fn)(void *context, uint32_t node, enum sim_durable_kind kind,
                                    uint32_t file, uint64_t position,
                                    const struct sim_label *label);

/* An empty disk, without faults or delays until sim_disk_set_knobs() is called. `context` must be
 * in the arena or constant. Returns NULL if the arena is full; lives as long as the arena. */
SIM_NODISCARD struct sim_disk *sim_disk_new(struct sim_arena *arena, struct sim_rng rng,
                                            uint32_t node, sim_disk_durable_fn durable,
                                            void *context);

/* Continue with another random stream; a sync in progress keeps its fate. */
void sim_disk_reseed(struct sim_disk *disk, struct sim_rng rng);

/* Knobs may change at any time (a fault, an administrator). Borrowed: constant data or in the
 * arena. A sync in progress keeps the fate that it was given when it began, and also its time
 * unless sim_disk_hurry_sync() shortens it. */
void sim_disk_set_knobs(struct sim_disk *disk, const struct sim_disk_knobs *knobs);

/* The effects of sim/node.h. Into a file that is not empty, a write must be at begin .. end:
 * anywhere else is a bug of the node, and asserts. A truncation below the end moves the end to its
 * position, and a discard above the begin moves the begin (so an emptied file continues at that
 * position); any other changes nothing.
 *
 * Errors: SIM_EIO and SIM_ENOSPC for writes (one that does not grow its record always has
 * room); SIM_ENOMEM, the world is full. Nothing is changed then. If memory runs out during a crash
 * or a restart, which cannot return an error, a surviving change counts as lost, and every later
 * request returns SIM_ENOMEM until the disk is wiped. */
SIM_NODISCARD enum sim_status sim_disk_do_write(struct sim_disk *disk, uint32_t file,
                                                uint64_t position, const void *data,
                                                uint32_t size_bytes, uint32_t padding_bytes,
                                                struct sim_label label);
SIM_NODISCARD enum sim_status sim_disk_do_truncate(struct sim_disk *disk, uint32_t file,
                                                   uint64_t from);
SIM_NODISCARD enum sim_status sim_disk_do_discard(struct sim_disk *disk, uint32_t file,
                                                  uint64_t before);
bool sim_disk_may_swap(const struct sim_disk *disk, uint32_t file, uint64_t before);
SIM_NODISCARD enum sim_status sim_disk_do_swap(struct sim_disk *disk, uint32_t file,
                                               uint64_t before,
                                               const struct sim_disk_record *records,
                                               uint32_t count);

/* Begin a sync at `now_ns`; *done_ns says when to call sim_disk_finish_sync(): the syncs
 * before it come first, then a sample of the latency and the time for the bytes written since
 * the last sync began. Whether it will lie or fail is drawn here.
 *
 * Errors: SIM_ENOMEM; no sync has begun. */
SIM_NODISCARD enum sim_status sim_disk_begin_sync(struct sim_disk *disk, uint64_t now_ns,
                                                  uint64_t token, uint64_t *done_ns);
/* After a change of knobs, shorten the `i`-th sync in progress (0 is the oldest) to at most the
 * time that it would take if it began now, after those before it; call this for the older ones
 * first. So a fault that has ended no longer delays it. Returns whether its time has changed, to
 * *done_ns. */
bool sim_disk_hurry_sync(struct sim_disk *disk, size_t i, uint64_t now_ns, uint64_t *done_ns);
/* Is a sync in progress due to finish? */
bool sim_disk_is_done(const struct sim_disk *disk, uint64_t now_ns);
/* The oldest sync under way is over: applies its changes, fills in its token and the number of
 * records really made durable, and returns SIM_OK or SIM_EIO (or SIM_ENOMEM, as above).
 *
 * A failed sync leaves each of its changes durable or not, by chance, and forgets them all:
 * the cached image keeps them, but no later sync covers them again. So do ext4, XFS and
 * Btrfs, which mark a page clean when writing it back failed: a node that retries the sync
 * gets SIM_OK for data that is gone (Rebello et al., "Can Applications Recover from fsync
 * Failures?", USENIX ATC 2020). A sync that lied leaves its changes to the next one. */
enum sim_status sim_disk_finish_sync(struct sim_disk *disk, uint64_t *token, uint32_t *records);

bool sim_disk_is_dirty(const struct sim_disk *disk); /* Has it unsynced changes? */
/* The cached image becomes the durable one, without what failed syncs left in it. The disk must
 * have no unsynced changes. */
void sim_disk_drop_cache(struct sim_disk *disk);

/* Power is cut: unsynced changes are lost, survive or are torn as the knobs say; syncs in progress
 * never finish (the owner must ignore their times). Returns the number of changes lost, the torn
 * one included. The cached image is then the durable one.
 *
 * With survive_any a change can survive although an earlier one is lost. The lost record is then a
 * hole. A surviving write that does not adjoin the durable window (the node had emptied the file in
 * between) replaces the window, and this is reported as a truncation or a discard.
 *
 * A torn write leaves a record of the full size with a proper prefix of the bytes, zero from
 * there on, and no label. If its bytes equal those of the whole record, the write has survived.
 * Only the first change lost can be torn, if it is a write; with survive_any, the first write
 * lost. */
uint32_t sim_disk_crash(struct sim_disk *disk);
/* The process ends and its machine does not: nobody hears of the syncs in progress, and what they
 * covered waits for the next sync. The cached image stays as it is. */
void sim_disk_forget_syncs(struct sim_disk *disk);
/* Before a restart, one durable record may become corrupt (with a chance of corrupt_ppm, each
 * record equally likely). It then has no label. True if one did. */
bool sim_disk_restart(struct sim_disk *disk);
/* A disk replaced by an empty one, or a wiped member: nothing is left, no sync in progress
 * finishes, and all memory but the disk itself is released. Knobs and random stream are kept. */
void sim_disk_wipe(struct sim_disk *disk);

/* The cached image. Reading a hole or outside the window gives NULL; an empty record gives a
 * pointer. `size_bytes` may be NULL. */
uint64_t sim_disk_cached_begin(const struct sim_disk *disk, uint32_t file);
uint64_t sim_disk_cached_end(const struct sim_disk *disk, uint32_t file);
const uint8_t *sim_disk_cached(const struct sim_disk *disk, uint32_t file, uint64_t position,
                               uint32_t *size_bytes);

/* The durable image, for the invariants: false if there is no whole record there. */
uint64_t sim_disk_durable_begin(const struct sim_disk *disk, uint32_t file);
uint64_t sim_disk_durable_end(const struct sim_disk *disk, uint32_t file);
bool sim_disk_durable_label(const struct sim_disk *disk, uint32_t file, uint64_t position,
                            struct sim_label *label);

/* Bytes of the records of the cached image. */
uint64_t sim_disk_used_bytes(const struct sim_disk *disk);
uint64_t sim_disk_peak_bytes(const struct sim_disk *disk); /* The most that it has held. */
/* Has a write failed because its node used up the capacity, since the disk was empty? */
bool sim_disk_was_full(const struct sim_disk *disk);

enum sim_disk_event {
    SIM_DISK_POWER_CUT, /* Unsynced changes are lost. */
    SIM_DISK_SHUT_DOWN, /* Everything is synced. */
    SIM_DISK_DISCARDED, /* By a wipe, or because the run is over. */
};

/* The content of a disk that is kept outside of the world. It outlives crashes. `event` is called
 * after the kind's `stopped`, and returns the number of changes lost. */
struct sim_outside_disk {
    void *content; /* NULL: none yet. The world resets it after SIM_DISK_DISCARDED. */
    uint32_t (*event)(void *content, enum sim_disk_event event);
};

#endif
