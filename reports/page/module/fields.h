/* The data that a lesson draws on the lanes of its diagram: `fields` of sim/drawing.h, whenever one
 * changes. They are a JSON array of rows, which reports/page/src/course/fields.ts reads:
 *
 *     time in nanoseconds, node, name, thing as a text or "", numbers
 */
#ifndef SCENARIOS_PAGE_FIELDS_H
#define SCENARIOS_PAGE_FIELDS_H

#include "reports/page/module/session.h"

/* Run an open session to its end. The caller frees the text. After NULL, the session's
 * `runner.problem` says why. */
char *page_fields_take(struct page_session *session);

#endif
