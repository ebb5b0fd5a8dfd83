/* The pages of a file, in sorted chunks, so that holes cost nothing. */
#include "nodes/supervisor/disk/disk_internal.h"

#define CHUNK_PAGES 32
#define CHUNK_BYTES ((uint64_t)CHUNK_PAGES * DISK_PAGE)

struct chunk {
    uint64_t offset;
    struct page pages[CHUNK_PAGES];
};

/* The index of the first chunk that ends after `offset`. */
static size_t chunk_index(const struct inode *inode, uint64_t offset)
{
    size_t low = 0;
    for (size_t high = inode->chunk_count; low < high;) {
        const size_t middle = low + (high - low) / 2;
        if (inode->chunks[middle]->offset + CHUNK_BYTES <= offset) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return low;
}

struct page *page_next(const struct inode *inode, uint64_t *offset)
{
    const size_t i = chunk_index(inode, *offset);
    if (i == inode->chunk_count) {
        return NULL;
    }
    *offset = sim_max(*offset - *offset % DISK_PAGE, inode->chunks[i]->offset);
    return &inode->chunks[i]->pages[*offset / DISK_PAGE % CHUNK_PAGES];
}

struct page *page_find(const struct inode *inode, uint64_t offset)
{
    uint64_t found = offset;
    struct page *page = page_next(inode, &found);
    return found <= offset ? page : NULL;
}

struct page *page_make(struct inode *inode, uint64_t offset)
{
    const size_t i = chunk_index(inode, offset);
    if (i == inode->chunk_count || inode->chunks[i]->offset > offset) {
        const size_t count = inode->chunk_count++;
        if ((count & (count + 1)) == 0) { /* The capacity is a power of two, less one. */
            inode->chunks = disk_resize(inode->chunks, (2 * count + 1) * sizeof(struct chunk *));
        }
        memmove(&inode->chunks[i + 1], &inode->chunks[i], (count - i) * sizeof(struct chunk *));
        inode->chunks[i] = disk_alloc(sizeof(struct chunk));
        inode->chunks[i]->offset = offset - offset % CHUNK_BYTES;
        inode->own.memory_bytes += sizeof(struct chunk);
    }
    return &inode->chunks[i]->pages[offset / DISK_PAGE % CHUNK_PAGES];
}

const uint8_t *page_or_zeros(const uint8_t *bytes)
{
    static const uint8_t zeros[DISK_PAGE];
    return bytes ? bytes : zeros;
}

uint8_t *page_cache(struct inode *inode, struct page *page)
{
    if (!page->cached) {
        page->cached = disk_alloc(DISK_PAGE);
        inode->own.memory_bytes += DISK_PAGE;
    }
    return page->cached;
}

static void uncache(struct inode *inode, struct page *page)
{
    inode->own.memory_bytes -= page->cached ? DISK_PAGE : 0;
    free(page->cached);
    page->cached = NULL;
    page->failed = false;
}

void page_set_space(struct inode *inode, struct page *page, uint64_t space_bytes)
{
    inode->page_count += (uint64_t)(space_bytes > 0) - (page->space_bytes > 0);
    inode->own.space_bytes += space_bytes - page->space_bytes;
    page->space_bytes = (uint16_t)space_bytes;
}

void page_store(struct inode *inode, uint64_t offset, const uint8_t *data, size_t size_bytes)
{
    if (size_bytes > 0) {
        struct page *page = page_make(inode, offset);
        page->durable = page->durable ? page->durable : disk_alloc(DISK_PAGE);
        memcpy(page->durable + offset % DISK_PAGE, data, size_bytes);
        inode->durable_bytes = sim_max(inode->durable_bytes, offset + size_bytes);
    }
}

void page_reload(struct inode *inode, struct page *page)
{
    uncache(inode, page);
    if (page->durable) {
        memcpy(page_cache(inode, page), page->durable, DISK_PAGE);
    }
}

void pages_clear(struct inode *inode, struct span span, bool durable)
{
    struct page *page;
    for (uint64_t at = span.begin; (page = page_next(inode, &at)) && at < span.end;
         at += DISK_PAGE) {
        const uint64_t begin = sim_max(span.begin, at) - at;
        const uint64_t end = sim_min(span.end - at, DISK_PAGE);
        uint8_t *bytes = durable ? page->durable : page->cached;
        if (!durable && end == DISK_PAGE) {
            page_set_space(inode, page, sim_min(page->space_bytes, begin));
        }
        if (!bytes) {
            continue;
        }
        if (end - begin < DISK_PAGE) {
            memset(bytes + begin, 0, end - begin);
        } else if (durable) {
            free(bytes);
            page->durable = NULL;
        } else {
            uncache(inode, page);
        }
    }
}

void pages_release(struct inode *inode)
{
    for (size_t i = 0; i < inode->chunk_count; i++) {
        for (size_t p = 0; p < CHUNK_PAGES; p++) {
            free(inode->chunks[i]->pages[p].cached);
            free(inode->chunks[i]->pages[p].durable);
        }
        free(inode->chunks[i]);
    }
    free(inode->chunks);
}
