/* Between store.c and journal.c. A sealed packet is | kind 8 | words of 8 | checksum 8 |. */
#ifndef NODES_STORE_STORE_INTERNAL_H
#define NODES_STORE_STORE_INTERNAL_H

#include "nodes/store/store.h"

/* Add the checksum to the composed packet. Returns its size; 0 if it must not leave the node. */
uint32_t store_seal(struct store *s);
/* False if the bytes are no sealed packet. */
bool store_open(struct store_packet *packet, uint32_t from, const uint8_t *bytes,
                uint32_t size_bytes);
void store_transmit(struct store *s, uint32_t to, const uint8_t *bytes, uint32_t size_bytes);

/* Queue the composed packet for the node itself, ahead of all that wait for a sync. */
void journal_loop_back(struct store *s);
void journal_boot(struct store *s, const struct store_handlers *handlers);
void journal_synced(struct store *s, const struct store_handlers *handlers,
                    const struct sim_event *event);
/* After every event: release the messages that may leave, and sync new records. */
void journal_flush(struct store *s, const struct store_handlers *handlers);

#endif
