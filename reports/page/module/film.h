/* A run for the live cluster: what the kinds declare of their nodes and messages (sim/drawing.h),
 * whenever it changes. The scenario's first group keeps register 1, and has at most one log.
 *
 * The film is a JSON array of rows, each an array that begins with its type. Times are nanoseconds,
 * and sets of nodes have a bit for each. reports/page/src/live/film.ts reads it.
 *
 *     node      name, kind; "" for a client
 *     state     time, node, 0 running | 1 down | 2 paused, leads, campaigns, term, value, votes,
 *               in sync, last index, commit index, the values of the last entries, their terms
 *     timer     time, node, since, earliest, latest
 *     cuts      time, for each node those that it cannot reach
 *     send      time, from, to, ordinal, name, enum sim_says, value, periodic, must be sent again
 *     arrive    time, from, to, ordinal, dropped
 *     held      time, value: a server has this write for the first time
 *     lost      time, value, 1: the leader of the highest term lacks this acknowledged write, which
 *               a server has had; 0: no longer
 *     timeout   time, client: its operation ends, but not by an answer
 *     operation client, writes, value, begin, end or -1, enum sim_outcome, staleness, server or -1
 *     end       hash
 */
#ifndef SCENARIOS_PAGE_FILM_H
#define SCENARIOS_PAGE_FILM_H

#include "reports/page/module/session.h"

/* Run an open session to its end. Messages and timers before `from_ns` are left out, and until then
 * a state is read only after other events. The caller frees the text. After NULL, the session's
 * `runner.problem` says why. */
char *page_film_take(struct page_session *session, uint64_t from_ns);

#endif
